import { setTimeout as delay } from 'node:timers/promises';
import type { Answer, Duty, Evidence, Period, Reading, Truth } from '../../oracle/reports.ts';
import type { Observer } from './observers.ts';

const TRUTH_PERIOD_MS = 250;
/** The pause between two questions to one observer. Each command takes CPU time from the services, so the pace drops between the acts. */
export const PAUSE_MS = { act: 3_000, rest: 20_000 };
const ANSWER_MS_MAX = 180_000;

/** Keeps asking all observers, and records their answers together with the problems that were true at the time. */
export class Survey implements AsyncDisposable {
  readonly #observers: readonly Observer[];
  readonly #answers: Answer[] = [];
  readonly #truths: (Truth & Period)[] = [];
  readonly #acts: (Period & { name: string })[] = [];
  readonly #loops: Promise<void>[];
  readonly #note: (text: string) => void;
  readonly #lastSaid = new Map<string, string>();
  #pauseMs = PAUSE_MS.rest;
  #isOver = false;

  /** @param note Gets each answer that differs from the previous answer to the same question. */
  constructor(observers: readonly Observer[], truths: () => readonly Truth[], note: (text: string) => void) {
    this.#note = note;
    this.#observers = observers;
    this.#loops = [this.#followTruths(truths), ...observers.map((observer) => this.#keepAsking(observer))];
  }

  /** Runs an act, during which every observer must answer. */
  async during(name: string, pauseMs: number, work: () => Promise<void>): Promise<void> {
    const act = { name, fromMs: Date.now(), untilMs: Infinity };
    this.#acts.push(act);
    this.#pauseMs = pauseMs;
    try {
      await work();
    } finally {
      act.untilMs = Date.now();
      this.#pauseMs = PAUSE_MS.rest;
    }
  }

  /** Whether every observer has known the state once. Prometheus knows nothing before its first scrape, and a fault may prevent that. */
  get isReady(): boolean {
    return this.#observers.every(({ name }) =>
      this.#answers.some(({ observer, kind }) => observer === name && kind === 'known'),
    );
  }

  /** Returns whether each observer has answered a question about the duty's cluster that was asked after the limit. */
  hasHeard(duties: readonly Duty[]): boolean {
    return duties.every(({ observer, cluster, faultMs, limitMs }) =>
      this.#answers.some(
        (one) => one.observer === observer && (one.cluster ?? cluster) === cluster && one.fromMs >= faultMs + limitMs,
      ),
    );
  }

  /** Waits for the questions that are under way, and returns the record. */
  async end(): Promise<Omit<Evidence, 'duties'>> {
    await this[Symbol.asyncDispose]();
    const lagsMs = Object.fromEntries(this.#observers.map(({ name, lagMs }) => [name, lagMs]));
    return { lagsMs, answers: this.#answers, truths: this.#truths, acts: this.#acts };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#loops);
  }

  async #followTruths(read: () => readonly Truth[]): Promise<void> {
    let open = new Map<string, Truth & Period>();
    for (let lastMs = Date.now(); !this.#isOver; await delay(TRUTH_PERIOD_MS)) {
      const now = new Map(read().map((truth) => [JSON.stringify(truth), truth]));
      for (const [key, period] of open) if (!now.has(key)) period.untilMs = Date.now();
      // A new problem began at some time after the previous look.
      const begin = (truth: Truth) => {
        this.#truths.push({ ...truth, fromMs: lastMs, untilMs: Infinity });
        return this.#truths.at(-1)!;
      };
      open = new Map([...now].map(([key, truth]) => [key, open.get(key) ?? begin(truth)]));
      lastMs = Date.now();
    }
  }

  async #keepAsking(observer: Observer): Promise<void> {
    while (!this.#isOver) {
      const fromMs = Date.now();
      const timeout = delay(ANSWER_MS_MAX, failure('no answer in time'), { ref: false });
      const reading = await Promise.race([observer.ask().catch(failure), timeout]);
      const untilMs = Date.now();
      if (reading !== undefined) this.#record({ ...reading, observer: observer.name, fromMs, untilMs });
      // On a busy machine, a probe rests for as long as it has run, unless an act begins.
      const acts = this.#acts.length;
      const isResting = (): boolean => Date.now() - untilMs < Math.max(this.#pauseMs, untilMs - fromMs);
      while (!this.#isOver && acts === this.#acts.length && isResting()) await delay(TRUTH_PERIOD_MS);
    }
  }

  #record(answer: Answer): void {
    this.#answers.push(answer);
    const { observer, machine, cluster, fromMs, untilMs, reason, reports } = answer;
    const question = [observer, machine, cluster].filter(Boolean).join(', ');
    const names = reports.map((one) => `${one.isCritical ? 'CRITICAL ' : ''}${one.id} ${one.cluster ?? ''}`.trim());
    const said = reason ?? ([...new Set(names)].join(', ') || 'no problem');
    const message = reports.find(({ isCritical }) => isCritical)?.message ?? '';
    const line = `${question} (${untilMs - fromMs} ms): ${said}  ${message}`;
    if (this.#lastSaid.get(question) !== said) this.#note(line);
    this.#lastSaid.set(question, said);
  }
}

function failure(error: unknown): Reading {
  return { kind: 'failed', reports: [], reason: String(error) };
}
