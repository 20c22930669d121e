export type Verdict = 'caught' | 'missed' | 'undecided';

export interface Fault {
  /** The number by which the instrumented code switches it on. */
  id: string;
  /** Names the fault in every run, also after its line has moved. */
  name: string;
  path: string;
  line: number;
  /** Of the text of its line. It chooses the sample, which changes elsewhere in the file therefore leave as it is. */
  lineHash: number;
  original: string;
  replacement: string;
}

export interface TriedFault extends Fault {
  verdict: Verdict;
  /** The failure of a test, or why there was none. */
  reason: string;
}

/** Stryker ends a loop that runs a hundred times as often as without the fault. No clock takes part in that. */
export const ENDLESS_LOOP = 'the fault makes a loop endless';
/** The words of vitest, of the test servers and of gRPC for a wait that ran out. */
const OUT_OF_TIME = /timed out|in time|not within|DEADLINE_EXCEEDED/i;

/** A timeout does not count as caught, because a busy machine causes one as well. */
export function verdictOf(failure: string | undefined): Verdict {
  if (failure === undefined) return 'missed';
  return OUT_OF_TIME.test(failure) ? 'undecided' : 'caught';
}

/** Returns a line for each fault that was not caught, and then the counts. */
export function describeFaults(area: string, faults: readonly TriedFault[]): string {
  const sorted = faults.toSorted((left, right) => left.path.localeCompare(right.path) || left.line - right.line);
  const having = (verdict: Verdict): TriedFault[] => sorted.filter((fault) => fault.verdict === verdict);
  const [caught, missed, undecided] = [having('caught'), having('missed'), having('undecided')];
  const lines = [...missed, ...undecided].map((fault) => `${describeFault(fault)}  (${short(fault.reason)})`);
  const counts = `${caught.length} caught, ${missed.length} missed, ${undecided.length} undecided by a timeout`;
  return [...lines, `${area}: of ${faults.length} faults, ${counts}`].join('\n');
}

export function describeFault({ path, line, original, replacement }: Fault): string {
  return `${path}:${line} ${short(original)}  =>  ${short(replacement)}`;
}

function short(text: string): string {
  return text.replaceAll(/\s+/g, ' ').slice(0, 100);
}
