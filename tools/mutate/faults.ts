import { readFileSync } from 'node:fs';

/** The part of a mutant in Stryker's report that is read here. */
export interface Mutant {
  status: string;
  statusReason?: string;
  replacement: string;
  location: { start: { line: number; column: number } };
}

export interface Fault extends Mutant {
  path: string;
}

type Verdict = 'caught' | 'missed' | 'undecided';

/** Stryker ends a loop that runs a hundred times as often as without the fault. No clock takes part in that. */
const ENDLESS_LOOP = /^Hit limit reached/;
/** The words of vitest, of the test servers and of gRPC for a wait that ran out. */
const OUT_OF_TIME = /timed out|in time|not within|DEADLINE_EXCEEDED/i;

export function readFaults(report: string): Fault[] {
  const { files } = JSON.parse(readFileSync(report, 'utf8')) as { files: Record<string, { mutants: Mutant[] }> };
  return Object.entries(files).flatMap(([path, { mutants }]) => mutants.map((mutant) => ({ path, ...mutant })));
}

/** Stryker counts a timeout as caught, but a busy machine causes one as well. Returns undefined for a fault that was not planted. */
export function verdictOf({ status, statusReason = '' }: Mutant): Verdict | undefined {
  if (status === 'Ignored') return undefined;
  if (status === 'Survived' || status === 'NoCoverage') return 'missed';
  if (status === 'Killed') return OUT_OF_TIME.test(statusReason) ? 'undecided' : 'caught';
  return ENDLESS_LOOP.test(statusReason) ? 'caught' : 'undecided';
}

/** Returns a line for each fault that was not caught, and then the counts. */
export function describeFaults(area: string, faults: readonly Fault[]): string {
  const having = (verdict: Verdict): Fault[] => faults.filter((fault) => verdictOf(fault) === verdict);
  const [caught, missed, undecided] = [having('caught'), having('missed'), having('undecided')];
  const lines = [...missed, ...undecided].map(
    ({ path, location: { start }, status, replacement }) =>
      `${path}:${start.line}:${start.column} ${status}: ${replacement.replaceAll(/\s+/g, ' ').slice(0, 100)}`,
  );
  const counts = `${caught.length} caught, ${missed.length} missed, ${undecided.length} undecided by a timeout or a crash`;
  return [...lines, `${area}: of ${caught.length + lines.length} faults, ${counts}`].join('\n');
}
