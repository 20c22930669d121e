import { OUTAGE_PHASE, OUTAGE_RETRIES } from '@etcd-ops/core';
import { displayWidth, formatBytes, terminalLanguage } from '@etcd-ops/texts';
import { countsItems, phaseName } from './phase-names.ts';

export type ProgressMode = 'auto' | 'plain' | 'json' | 'none';

export interface ProgressOutput {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
}

const REDRAW_PERIOD_MS = 100;
const JSON_PERIOD_MS = 1_000;
const PLAIN_PERIOD_MS = 2_000;
/** How long a phase must run before its rate and remaining time are shown. Earlier estimates are too inaccurate. */
const ETA_AFTER_MS = 500;
/** The smallest number of bytes that is shown. Below it, the line shows only the phase, and the percentage if it is known. */
const SHOWN_BYTES_MIN = 10_000;
/** The lowest rate that is shown, in bytes per second. A lower rate means that the command is mostly waiting. */
const SHOWN_RATE_MIN = 1_000;
const OF = { en: 'of', zh: '/' };
const CLEAR_LINE = '\r\u001B[K';
const OUTAGE_MINUTES = OUTAGE_RETRIES.deadlineMs / 60_000;
const OUTAGE_TEXT = {
  en: `The store is unavailable. The restore waits up to ${OUTAGE_MINUTES} minutes for the store, and resumes when it is available.`,
  zh: `存储不可用。恢复最多等待 ${OUTAGE_MINUTES} 分钟，存储可用后从中断处继续。`,
};

/** Several progress lines may share one output stream. This map holds the most recently updated line of each stream. */
const latestByOutput = new WeakMap<ProgressOutput, { line: ProgressLine; atMs: number }>();

/** Shows the phase, the amount of data, the rate and the remaining time of a command's work. */
export class ProgressLine implements Disposable {
  readonly #output: ProgressOutput;
  /** `line` redraws one line on a terminal. `plain` and `json` print a new line for each update. */
  readonly #style: 'line' | 'plain' | 'json' | 'none';
  readonly #now: () => number;
  #phase = '';
  #phaseBeganMs = 0;
  #isInOutage = false;
  #printedAtMs: number;

  constructor(output: ProgressOutput, mode: ProgressMode = 'auto', now: () => number = () => performance.now()) {
    this.#output = output;
    this.#style = mode === 'auto' ? (output.isTTY === true ? 'line' : 'plain') : mode;
    this.#now = now;
    this.#printedAtMs = now();
  }

  get isLatest(): boolean {
    return latestByOutput.get(this.#output)?.line === this;
  }

  /** The time at which another progress line last wrote to the same output stream. It is -Infinity if this line wrote more recently. */
  get othersUpdatedMs(): number {
    return this.isLatest ? -Infinity : (latestByOutput.get(this.#output)?.atMs ?? -Infinity);
  }

  /** Starts the clock for the rate of a phase. `update` calls this method when the phase changes. */
  begin(phase: string): void {
    this.#phase = phase;
    this.#phaseBeganMs = this.#now();
  }

  /** Shows the progress. `bytesTotal` is 0 if it is unknown. `counter` is shown after the phase, and does not restart the clock. */
  update(phase: string, bytesDone: number, bytesTotal: number, counter?: string): void {
    if (this.#style === 'none') return;
    if (phase === OUTAGE_PHASE) return this.#showOutage();
    this.#isInOutage = false;
    if (phase !== this.#phase) this.begin(phase);
    const now = this.#now();
    latestByOutput.set(this.#output, { line: this, atMs: now });
    const hasNoFigures = bytesDone < SHOWN_BYTES_MIN && bytesTotal === 0;
    if (now - this.#printedAtMs < PERIODS_MS[this.#style]) return;
    // In a log, a line with nothing but the phase is not worth printing.
    if (hasNoFigures && this.#style === 'plain' && counter === undefined) return;
    this.#printedAtMs = now;
    const [elapsedMs, suffix] = [now - this.#phaseBeganMs, counter === undefined ? '' : ` ${counter}`];
    const facts = progressFacts({ phase, bytesDone, bytesTotal, elapsedMs });
    if (this.#style === 'json') {
      return void this.#output.write(`${JSON.stringify({ progress: { ...facts, phase: phase + suffix } })}\n`);
    }
    const text = progressText(facts, { elapsedMs, counter: suffix });
    if (this.#style === 'plain') this.#output.write(`${text}\n`);
    else this.#output.write(CLEAR_LINE + cutToWidth(text, (this.#output.columns ?? 80) - 1));
  }

  /** Prints a lasting notice once for each outage of the store. */
  #showOutage(): void {
    if (this.#isInOutage) return;
    this.#isInOutage = true;
    const progress = progressFacts({ phase: OUTAGE_PHASE, bytesDone: 0, bytesTotal: 0, elapsedMs: 0 });
    this.aside().write(`${this.#style === 'json' ? JSON.stringify({ progress }) : OUTAGE_TEXT[terminalLanguage()]}\n`);
  }

  /** Returns a writer for other output, such as a log. It clears the progress line before each write. */
  aside(): { write(text: string): void } {
    return {
      write: (text) => {
        this.clear();
        this.#output.write(text);
      },
    };
  }

  clear(): void {
    if (this.#style === 'line') this.#output.write(CLEAR_LINE);
  }

  [Symbol.dispose](): void {
    this.clear();
  }
}

const PERIODS_MS = { line: REDRAW_PERIOD_MS, plain: PLAIN_PERIOD_MS, json: JSON_PERIOD_MS } as const;

/** A line of `--progress json`. Fields may be added, but never removed. */
export interface ProgressFacts {
  phase: string;
  bytesDone: number;
  /** The total number of bytes, or 0 if it is unknown. */
  bytesTotal: number;
  bytesPerSecond: number;
  etaSeconds?: number;
}

function progressFacts(given: {
  phase: string;
  bytesDone: number;
  bytesTotal: number;
  elapsedMs: number;
}): ProgressFacts {
  const { phase, bytesDone, bytesTotal, elapsedMs } = given;
  const bytesPerSecond = Math.round((bytesDone / Math.max(1, elapsedMs)) * 1000);
  const hasEta = bytesTotal > 0 && bytesPerSecond > 0 && elapsedMs >= ETA_AFTER_MS;
  return {
    phase,
    bytesDone,
    bytesTotal,
    bytesPerSecond,
    ...(hasEta ? { etaSeconds: Math.ceil(Math.max(0, bytesTotal - bytesDone) / bytesPerSecond) } : {}),
  };
}

/** Formats a line such as `copying: 50 MB of 100 MB (50 %), 10 MB/s, 0:05 left`, without the figures that are too small to be useful. */
function progressText(facts: ProgressFacts, { elapsedMs, counter }: { elapsedMs: number; counter: string }): string {
  const { phase, bytesDone, bytesTotal, bytesPerSecond, etaSeconds } = facts;
  const language = terminalLanguage();
  const name = `${phaseName(phase, bytesTotal)[language]}${counter}`;
  const percent = `${Math.min(100, Math.floor((bytesDone / bytesTotal) * 100))} %`;
  if (bytesDone < SHOWN_BYTES_MIN || countsItems(phase)) return bytesTotal > 0 ? `${name}: ${percent}` : `${name} ...`;
  const share = bytesTotal > 0 ? ` ${OF[language]} ${formatBytes(bytesTotal)} (${percent})` : '';
  const amount = `${name}: ${formatBytes(bytesDone)}${share}`;
  if (elapsedMs < ETA_AFTER_MS || bytesPerSecond < SHOWN_RATE_MIN) return amount;
  const clock = etaSeconds === undefined ? undefined : formatClock(etaSeconds);
  const left = clock === undefined ? '' : { en: `, ${clock} left`, zh: `, 剩余 ${clock}` }[language];
  return `${amount}, ${formatBytes(bytesPerSecond)}/s${left}`;
}

/** Cuts a line to the width of the terminal, in which a Chinese character takes two columns. */
function cutToWidth(text: string, columns: number): string {
  return text.slice(0, columns - (displayWidth(text) - text.length));
}

/** Formats 75 seconds as `1:15`, and 3675 as `1:01:15`. */
function formatClock(seconds: number): string {
  const parts = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60];
  const shown = parts[0] === 0 ? parts.slice(1) : parts;
  return shown.map((part, index) => (index === 0 ? String(part) : String(part).padStart(2, '0'))).join(':');
}

/** Shows the progress of some work on standard error, and clears the line when the work ends. */
export async function withProgress<Result>(
  mode: ProgressMode | undefined,
  work: (onProgress: (phase: string, done: number, total: number) => void, line: ProgressLine) => Promise<Result>,
): Promise<Result> {
  using line = new ProgressLine(process.stderr, mode);
  return await work((phase, done, total) => line.update(phase, done, total), line);
}
