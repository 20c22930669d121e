import { setTimeout as delay } from 'node:timers/promises';
import { Semaphore } from '@etcd-ops/core';
import { describeReports, isAbout, MOMENT_PERIOD_MS } from './judge.ts';
import type { Answer, Evidence, Period, Reading } from './judge.ts';
import type { Observer } from './observers.ts';
import { deriveTruths, type Moment, type Truth } from './truth.ts';

/** The pause between two questions to one observer. Each command takes CPU time from the services, so the pace drops between the acts. */
export const PAUSE_MS = { act: 3_000, rest: 20_000 };
/** A round starts at most one command in this time, which keeps its commands below a fifth of a core. */
const COMMAND_PERIOD_MS = 8_000;
const ANSWER_MS_MAX = 180_000;

/** Keeps asking all observers, and records their answers together with the truth. */
export class Survey implements AsyncDisposable {
  readonly #observers: readonly Observer[];
  readonly #answers: Answer[] = [];
  readonly #moments: Moment[] = [];
  readonly #acts: (Period & { name: string })[] = [];
  readonly #loops: Promise<void>[];
  readonly #note: (text: string) => void;
  readonly #lastSaid = new Map<string, string>();
  /** The commands take turns. Together they would starve the services, and each answer would span many seconds. */
  readonly #commands = new Semaphore(1);
  #pauseMs = PAUSE_MS.rest;
  #isOver = false;

  /** @param note Gets each answer that differs from the previous answer to the same question. */
  constructor(observers: readonly Observer[], moments: () => readonly Moment[], note: (text: string) => void) {
    this.#note = note;
    this.#observers = observers;
    this.#loops = [this.#followTruth(moments), ...observers.map((observer) => this.#keepAsking(observer))];
  }

  /** Runs an act, during which every observer must answer. */
  async during(name: string, pauseMs: number, work: () => Promise<void>): Promise<void> {
    const act = { name, fromMs: Date.now(), untilMs: Infinity };
    this.#acts.push(act);
    this.#pauseMs = pauseMs;
    try {
      await work();
      // A command may still be waiting for its turn.
      const endMs = Date.now() + ANSWER_MS_MAX;
      while (!this.#hasAnswers(act.fromMs) && Date.now() < endMs) await delay(MOMENT_PERIOD_MS);
    } finally {
      act.untilMs = Date.now();
      this.#pauseMs = PAUSE_MS.rest;
    }
  }

  /** Whether every observer has answered once. Prometheus knows nothing before its first scrape, and a fault may prevent that. */
  get isReady(): boolean {
    return this.#hasAnswers(0);
  }

  /** Returns whether each observer has answered a question about each cluster that was asked after a time. */
  hasHeard(clusters: readonly string[], sinceMs: number): boolean {
    const answers = this.#answers.filter(({ fromMs }) => fromMs >= sinceMs);
    return this.#observers.every(({ name }) =>
      clusters.every((cluster) => answers.some((one) => one.observer === name && isAbout(one, cluster))),
    );
  }

  truthOf(cluster: string): Truth {
    return deriveTruths(this.#moments.filter((moment) => moment.cluster === cluster)).at(-1)!;
  }

  /** Waits for the questions that are under way, and returns the record. */
  async end(): Promise<Omit<Evidence, 'duties'>> {
    await this[Symbol.asyncDispose]();
    return { observers: this.#observers, answers: this.#answers, moments: this.#moments, acts: this.#acts };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#loops);
  }

  #hasAnswers(sinceMs: number): boolean {
    const answers = this.#answers.filter(({ untilMs }) => untilMs >= sinceMs);
    return this.#observers.every(({ name }) => answers.some(({ observer }) => observer === name));
  }

  async #followTruth(read: () => readonly Moment[]): Promise<void> {
    for (; !this.#isOver; await delay(MOMENT_PERIOD_MS)) this.#moments.push(...read());
  }

  async #keepAsking(observer: Observer): Promise<void> {
    while (!this.#isOver) {
      await (observer.isCommand === true ? this.#askInTurn(observer) : this.#ask(observer));
      const untilMs = Date.now();
      // A probe rests, unless an act begins.
      const acts = this.#acts.length;
      const isResting = (): boolean => Date.now() - untilMs < this.#pauseMs;
      while (!this.#isOver && acts === this.#acts.length && isResting()) await delay(MOMENT_PERIOD_MS);
    }
  }

  async #askInTurn(observer: Observer): Promise<void> {
    await this.#commands.run(() => Promise.all([this.#ask(observer), delay(this.#isOver ? 0 : COMMAND_PERIOD_MS)]));
  }

  async #ask(observer: Observer): Promise<void> {
    if (this.#isOver) return;
    const fromMs = Date.now();
    const timeout = delay(ANSWER_MS_MAX, failure('no answer in time'), { ref: false });
    const reading = await Promise.race([observer.ask().catch(failure), timeout]);
    if (reading !== undefined) this.#record({ ...reading, observer: observer.name, fromMs, untilMs: Date.now() });
  }

  #record(answer: Answer): void {
    this.#answers.push(answer);
    const { observer, machine, cluster, fromMs, untilMs, reports } = answer;
    const question = [observer, machine, cluster].filter(Boolean).join(', ');
    const said = answer.failure ?? describeReports(reports);
    const message = reports.find((report) => report.message !== undefined)?.message ?? '';
    if (this.#lastSaid.get(question) !== said) this.#note(`${question} (${untilMs - fromMs} ms): ${said}  ${message}`);
    this.#lastSaid.set(question, said);
  }
}

function failure(error: unknown): Reading {
  return { reports: [], failure: String(error) };
}
