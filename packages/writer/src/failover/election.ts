import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import {
  candidateKey,
  discardRecord,
  isLiveWriter,
  mayReturn,
  monotonicMs,
  processState,
  putCandidate,
  readCandidates,
  readUntil,
  responseTimeout,
  withTimeout,
  type Clock,
  type ObjectStore,
} from '@etcd-ops/core';
import { ownProcess } from '../lease/writer-facts.ts';
import type { WriterPoll } from './writer-poll.ts';

export interface ElectionOptions {
  cluster: { name: string };
  writers: WriterPoll;
  /** The id under which this host's daemon last wrote to the repository. */
  own: string;
  clock: Clock;
  signal: AbortSignal;
}

/** If the chosen host crashes before it has the lease, the next one follows after this time. */
const CANDIDATE_TTL_MS = 9_000;
const RENEW_MS = 2_000;
/** How long the chosen daemon may take to acquire a lease that is free, and how long it may wait for one in all. */
const START_MS_MAX = { free: 45_000, total: 300_000 };
/** How a candidate waits for those that rank below it to withdraw. */
const WITHDRAWALS = { everyMs: 200, attemptsMax: 8 };
/** With the renewals of a chosen host, a key then has at most about 300 versions. */
const ATTEMPTS_PER_KEY = 75;
const STORE_TIMEOUT_MS = 10_000;
/** A record that is not withdrawn in this time expires by itself. */
const WITHDRAW_MS_MAX = 2_000;

/**
 * Chooses one among the standbys that could take over, before any of them starts its services. Without it, all of them would start during
 * the seconds that the first one needs to acquire the lease.
 *
 * This is the one-bit algorithm of Burns and Lamport, which needs no conditional write. Each candidate stores its record before it reads
 * the others, so at least one of two sees the other. It withdraws if it sees a record with a lower key, and it wins only when it sees no
 * other record at all. The winner's record stays until its daemon holds the lease.
 *
 * The election only avoids needless starts. The lease decides who writes, also beside version 0.11, which does not take part.
 */
export class Election implements AsyncDisposable {
  readonly #options: ElectionOptions;
  readonly #ended = new AbortController();
  readonly #signal: AbortSignal;
  #key = '';
  #attempts = 0;
  #keeping: Promise<void> | undefined;

  constructor(options: ElectionOptions) {
    this.#options = options;
    this.#signal = AbortSignal.any([options.signal, this.#ended.signal]);
  }

  /**
   * Returns the host that takes over instead of this one, or undefined if this host does. A failure of the store counts as a win, because
   * the lease still protects the repository, and because the last writer must be able to capture without the store.
   */
  async findWinner(): Promise<string | undefined> {
    const { cluster, writers, own } = this.#options;
    if (this.#keeping !== undefined) return undefined;
    if (this.#attempts++ % ATTEMPTS_PER_KEY === 0) this.#key = candidateKey(cluster.name, randomUUID());
    let [winner, standsSinceMs]: [string | undefined, number] = [undefined, writers.storeNowMs];
    try {
      const [store, signal] = [await writers.openStore(), this.#timeout()];
      await this.#stand(store, signal);
      const field = await readUntil(
        () => this.#readField(store, signal),
        ({ rivals }) => rivals.length === 0 || rivals[0]!.key < this.#key,
        { ...WITHDRAWALS, clock: this.#options.clock, signal },
      );
      standsSinceMs = field.nowMs;
      winner = field.rivals[0]?.record.host;
      // An earlier winner withdraws its record once it holds the lease, so the leases must be read after the candidates.
      winner ??= writers.active((await writers.list(signal)).filter(({ writer }) => writer !== own))?.record.host;
      if (winner === undefined && field.expired.length > 0) void store.delete(field.expired).catch(() => undefined);
    } catch {
      // The services report the failure of the store.
    }
    if (winner === undefined) this.#keeping = this.#keepUntilActive(standsSinceMs);
    else await this.#withdraw();
    return winner;
  }

  /** Lets the next host follow at once if this one was chosen, but has not acquired the lease. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#ended.abort();
    await withTimeout(this.#keeping ?? Promise.resolve(), WITHDRAW_MS_MAX);
  }

  async #stand(store: ObjectStore, signal: AbortSignal): Promise<void> {
    const process = ownProcess();
    const facts = { host: hostname(), ttlMs: CANDIDATE_TTL_MS, ...(process && { process }) };
    await putCandidate(store, this.#key, { version: 1, kind: 'candidate', ...facts }, signal);
  }

  /** Reads the other candidates, in the order of their keys. The time of this host's own record shows the store's clock. */
  async #readField(store: ObjectStore, signal: AbortSignal) {
    const { cluster, writers } = this.#options;
    const all = await readCandidates(store, cluster.name, signal);
    const nowMs = all.find(({ key }) => key === this.#key)?.modifiedAtMs ?? writers.storeNowMs;
    const { rivals = [], expired = [] } = Object.groupBy(
      all.filter(({ key }) => key !== this.#key),
      ({ modifiedAtMs, record }) =>
        nowMs - modifiedAtMs > record.ttlMs || processState(record.process ?? {}) === 'dead' ? 'expired' : 'rivals',
    );
    return { nowMs, rivals, expired: expired.map(({ key }) => key) };
  }

  /** Renews the winner's record until a daemon has acquired the lease, or until this host has had enough time to do so. */
  async #keepUntilActive(standsSinceMs: number): Promise<void> {
    const { writers, clock } = this.#options;
    let freeSinceMs = monotonicMs(clock);
    const isOver = async (): Promise<boolean> => {
      const signal = this.#timeout();
      await this.#stand(await writers.openStore(), signal);
      const entries = await writers.list(signal);
      if (writers.active(entries.filter(({ modifiedAtMs }) => modifiedAtMs >= standsSinceMs)) !== undefined) {
        return true;
      }
      // While the previous lease blocks this daemon, it would block any other too.
      const { storeNowMs } = writers;
      if (entries.some((entry) => isLiveWriter(entry, storeNowMs) || mayReturn(entry, storeNowMs))) {
        freeSinceMs = monotonicMs(clock);
      }
      return monotonicMs(clock) - freeSinceMs >= START_MS_MAX.free;
    };
    const polling = {
      everyMs: RENEW_MS,
      pausesFirst: true,
      timeoutMs: START_MS_MAX.total,
      clock,
      signal: this.#signal,
    };
    await readUntil(() => isOver().catch(() => false), Boolean, polling).catch(() => undefined);
    await this.#withdraw();
  }

  async #withdraw(): Promise<void> {
    const withdrawal = this.#options.writers.openStore().then((store) => discardRecord(store, this.#key));
    // The next attempt uses the same key, so it must not begin before this request has ended.
    await withdrawal.catch(() => undefined);
  }

  #timeout(): AbortSignal {
    return AbortSignal.any([this.#signal, responseTimeout(STORE_TIMEOUT_MS)]);
  }
}
