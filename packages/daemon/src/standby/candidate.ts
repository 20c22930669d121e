import { existsSync } from 'node:fs';
import { failureOf, privateStorePath } from '@etcd-ops/bus';
import { describeError, orError, type EtcdOpsError } from '@etcd-ops/core';
import type { Logger, ServiceHealth } from '@etcd-ops/service-kit';
import {
  Election,
  Handover,
  LastWriterCheck,
  nextRole,
  TakeoverCheck,
  type Role,
  type Situation,
  type TakeoverOptions,
} from '@etcd-ops/writer';
import { noteFastClock } from '../run/fast-clock.ts';
import { Backlog } from '../backlog/backlog.ts';
import type { DiscardOptions } from '../backlog/discard-backlog.ts';
import { findLack } from './find-lack.ts';

export interface CandidateOptions extends TakeoverOptions, Pick<DiscardOptions, 'identities'> {
  stateDir: string;
  logger: Logger;
  /**
   * Whether the daemon uses an external NATS server. In that setup, there is no fencing. The daemon therefore neither captures nor uploads
   * until it becomes the active daemon.
   */
  hasExternalNats?: boolean;
  /** Whether this process has already been active, and handed over to a standby because it could not capture changes. */
  hasYielded: boolean;
}

export const STARTING: ServiceHealth = {
  live: true,
  ready: true,
  detail: 'looking for another daemon',
  isStarting: true,
};

/** Returns the health of a standby that this error keeps from taking over. */
export function failingHealth(error: unknown): ServiceHealth {
  return { live: true, ready: false, detail: describeError(error), failure: failureOf(error) };
}

/** Collects the facts (the `Situation`) that decide whether a standby daemon becomes active. It also reports each change of those facts. */
export class Candidate implements AsyncDisposable {
  health = STARTING;
  readonly backlog: Backlog | undefined;
  readonly #options: CandidateOptions;
  readonly #lastWriter: LastWriterCheck | undefined;
  readonly #takeover: TakeoverCheck;
  readonly #handover: Handover;
  readonly #election: Election;
  /** The number of consecutive polls that found no active daemon. */
  #vacantPolls = 0;

  constructor(options: CandidateOptions) {
    this.#options = options;
    this.#takeover = new TakeoverCheck(options);
    this.#handover = new Handover(options, findLack);
    this.#election = new Election(options);
    // Only a host with the data of a private NATS can have been the last writer, or have a backlog.
    if (options.hasExternalNats === true || !existsSync(privateStorePath(options.stateDir))) return;
    this.#lastWriter = new LastWriterCheck(options);
    this.backlog = new Backlog(options);
  }

  /** If set, this error keeps the daemon from reading in the store whether this host ran the most recent active daemon. */
  get doubt(): EtcdOpsError | undefined {
    return this.#lastWriter?.doubt;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#election[Symbol.asyncDispose]();
  }

  /** Observes the current situation of a daemon that has this role. It never throws: an error is recorded in `health`. */
  async observe(role: Role): Promise<Situation> {
    const { stateDir, writers, fenceFiles } = this.#options;
    const situation: Situation = {};
    try {
      const lastWriter = (await this.#lastWriter?.read()) ?? 'other';
      if (lastWriter === 'unconfirmed') return { lastWriter };
      situation.lastWriter = lastWriter;
      // Once the backlog is uploaded, end the writer record that this host's previous daemon has left.
      if (this.backlog?.isDrained === true) await this.#lastWriter?.endRecord().catch(() => undefined);
      const activeHost = await this.#takeover.findActiveHost();
      await noteFastClock(stateDir, writers.clockAheadMs);
      if (activeHost === undefined) {
        situation.successor = await this.#handover.findBetterStandby(this.#options).catch(() => undefined);
      }
      this.#vacantPolls = activeHost === undefined ? this.#vacantPolls + 1 : 0;
      if (nextRole(role, { ...situation, vacantPolls: this.#vacantPolls }) === 'active') {
        situation.successor = await this.#election.findWinner();
      }
      this.#noteHost(activeHost ?? situation.successor);
    } catch (error) {
      this.#noteFailure(error);
    }
    const isDue = this.backlog?.isDue({ wroteLast: situation.lastWriter === 'this' }) === true;
    // A host that is fenced, or cannot read its fence file, must not upload its backlog.
    const hasBacklog = isDue && (await orError(() => fenceFiles.readFencing())) === undefined;
    return { ...situation, vacantPolls: this.#vacantPolls, hasBacklog };
  }

  #noteFailure(error: unknown): void {
    const { cluster, logger, signal } = this.#options;
    const health = failingHealth(error);
    if (health.detail !== this.health.detail && !signal.aborted) {
      logger.warn('standby-blind', { cluster: cluster.name, error });
    }
    this.#vacantPolls = 0;
    this.health = health;
  }

  #noteHost(host: string | undefined): void {
    const { cluster, logger } = this.#options;
    const detail = host === undefined ? 'taking over' : `${host} backs up the cluster`;
    if (host !== undefined && detail !== this.health.detail) {
      logger.info('standing-by', { cluster: cluster.name, host });
    }
    this.health = { live: true, ready: true, detail };
  }
}
