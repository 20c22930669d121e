export type Verdict = 'caught' | 'missed' | 'undecided';

export interface Fault {
  /** The number that activates this fault in the instrumented code. */
  id: string;
  /** Names the fault in every run, also after its line has moved. */
  name: string;
  path: string;
  line: number;
  /** A hash of the text of the fault's line. Sampling uses this hash, so edits elsewhere in the file do not change the sample. */
  lineHash: number;
  original: string;
  replacement: string;
}

export interface TriedFault extends Fault {
  verdict: Verdict;
  /** The test failure that the fault caused, or the reason why no test failed. */
  reason: string;
}

/**
 * Stryker aborts a loop that runs a hundred times as often as it does without the fault. It counts iterations, so this is not a timeout.
 */
export const ENDLESS_LOOP = 'the fault makes a loop endless';
/** Matches the timeout messages of vitest, the test servers and gRPC. */
const OUT_OF_TIME = /timed out|in time|not within|DEADLINE_EXCEEDED/i;

/**
 * Classifies a fault by the test failure that it caused. A timeout does not count as caught, because a busy machine also causes timeouts.
 */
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
