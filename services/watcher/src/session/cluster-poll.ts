import { isEtcdOpsError, monotonicMs, repeatEvery } from '@etcd-ops/core';
import type { MemberStatus } from '@etcd-ops/etcd-client';
import type { Clock, Pace } from '@etcd-ops/service-kit';

/** Delay before all members are queried for the first time, because a starting capture has more urgent requests. */
const FIRST_PAUSE_MS = 5_000;
const TICK_MS_MAX = 3_000;
/** After etcd denies a request, the poll pauses for this many intervals, because etcd logs each denied request. */
const POLLS_PER_REFUSAL = 20;

export interface Reading {
  /** The statuses that the members returned, in the order of the endpoints. */
  statuses: MemberStatus[];
  /** The base interval until all members are queried again. The actual interval is between one and two times this value. */
  pauseMs: number;
}

export interface ClusterPollOptions {
  statusEveryMs: number;
  /** Rate-limits the status requests of all clusters of this watcher. */
  pace: Pick<Pace, 'turn'>;
  askStatus: () => Promise<MemberStatus>;
  /** Queries all members. It MUST NOT reject. */
  readMembers: () => Promise<Reading>;
  onStatus: (status: MemberStatus) => void;
  clock: Clock;
  signal: AbortSignal;
}

/**
 * Polls a cluster at two rates. A frequent poll (a *tick*) requests the status of one member, which shows whether anything was written. A
 * less frequent poll (a *reading*) queries all members, and replaces the tick that is due at that time. All members are also queried
 * immediately if the leader, the alarms or the responding member have changed.
 */
export class ClusterPoll {
  readonly #options: ClusterPollOptions;
  #nextStatus: PromiseWithResolvers<MemberStatus> | undefined;
  #lastStatus: MemberStatus | undefined;
  /** The member, leader and alarms in the last status, or `silent` after a failed request. A change starts a reading. */
  #fingerprint: string | undefined;
  #statusDueMs = 0;
  #readingDueMs = 0;
  #reading: Promise<void> | undefined;

  constructor(options: ClusterPollOptions) {
    this.#options = options;
  }

  /** Returns the result of the next status request. It rejects if that request fails, or if the poll ends. */
  async nextStatus(): Promise<MemberStatus> {
    this.#options.signal.throwIfAborted();
    return await (this.#nextStatus ??= Promise.withResolvers()).promise;
  }

  async run(): Promise<void> {
    const { statusEveryMs, clock, signal } = this.#options;
    const tickMs = Math.min(statusEveryMs, TICK_MS_MAX);
    this.#readingDueMs = this.#dueWithJitter(FIRST_PAUSE_MS);
    const poll = async (): Promise<void> => {
      // Look half a tick ahead, so that a request runs at the tick that is nearest to its due time.
      const horizonMs = monotonicMs(clock) + tickMs / 2;
      if (this.#reading === undefined && horizonMs >= this.#readingDueMs) this.#beginReading();
      else if (horizonMs >= this.#statusDueMs) await this.#tick();
    };
    await repeatEvery(poll, { everyMs: tickMs, clock, signal });
    this.#nextStatus?.reject(signal.reason);
    await this.#reading;
  }

  async #tick(): Promise<void> {
    const { statusEveryMs, pace, askStatus, clock, signal } = this.#options;
    const before = this.#fingerprint;
    try {
      await pace.turn(signal);
      this.#noteStatus(await askStatus());
    } catch (error) {
      if (isEtcdOpsError(error, 'ETCD_AUTH')) {
        this.#statusDueMs = monotonicMs(clock) + POLLS_PER_REFUSAL * statusEveryMs;
      }
      this.#fingerprint = 'silent';
      this.#nextStatus?.reject(error);
      this.#nextStatus = undefined;
    }
    // `before` is undefined at the first poll, which shows no change.
    if (before !== undefined && before !== this.#fingerprint && !signal.aborted) this.#beginReading();
  }

  /** Starts querying all members. This runs in the background, because a frozen member would otherwise delay the status polls. */
  #beginReading(): void {
    this.#reading ??= this.#read();
  }

  async #read(): Promise<void> {
    const { readMembers, statusEveryMs, clock } = this.#options;
    const { statuses, pauseMs } = await readMembers();
    this.#reading = undefined;
    this.#readingDueMs = this.#dueWithJitter(pauseMs);
    // Prefer the member that answered the previous poll, because raft positions can be compared only if they come from the same member.
    const status = statuses.find(({ memberId }) => memberId === this.#lastStatus?.memberId) ?? statuses[0];
    // The reading also serves as the status poll, if that is due within half a tick.
    if (status !== undefined && monotonicMs(clock) + Math.min(statusEveryMs, TICK_MS_MAX) / 2 >= this.#statusDueMs) {
      this.#noteStatus(status);
    }
  }

  #noteStatus(status: MemberStatus): void {
    const { statusEveryMs, onStatus, clock } = this.#options;
    this.#lastStatus = status;
    this.#fingerprint = [status.memberId, status.leaderId, ...status.errors.toSorted()].join();
    this.#statusDueMs = monotonicMs(clock) + statusEveryMs;
    onStatus(status);
    this.#nextStatus?.resolve(status);
    this.#nextStatus = undefined;
  }

  /** Returns the next due time with jitter, which spreads the polls when a watcher takes over many clusters at once. */
  #dueWithJitter(pauseMs: number): number {
    return monotonicMs(this.#options.clock) + pauseMs * (1 + Math.random());
  }
}
