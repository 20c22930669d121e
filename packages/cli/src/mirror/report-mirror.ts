import { lastEvent, mirrorKey, mirrorReports, type Bus, type MirrorReport } from '@etcd-ops/bus';
import { isEtcdOpsError, repeatEvery } from '@etcd-ops/core';
import { findStateDir } from '@etcd-ops/daemon';
import type { EtcdKeys } from '@etcd-ops/etcd-client';
import { readCompared, type Checkpoint } from '@etcd-ops/etcd-client/mirror-records';
import type { MirrorMetrics } from '@etcd-ops/mirror';
import type { Logger } from '@etcd-ops/service-kit';
import { EventSource } from './event-source.ts';
import type { MirrorCommandOptions } from './mirror-flags.ts';

const REPORT_MS = 5_000;
const TARGET_LENGTH_MAX = 2_048;

export interface ReportedMirror {
  /** The names of the mirror and of its source cluster. */
  name: string;
  cluster: string;
  endpoints: readonly string[];
  delayMs: number;
  /** The KV client of the target etcd. */
  keys: EtcdKeys;
  /** Returns the mirror's checkpoint, or undefined if it has none yet. */
  checkpoint: () => Checkpoint | undefined;
  metrics: Pick<MirrorMetrics, 'lag'>;
  /** Returns the connection to the NATS of the source cluster, if there is one. */
  events: () => Promise<Bus | undefined>;
  logger: Logger;
  signal: AbortSignal;
}

/**
 * Publishes the replication lag of a mirror to NATS every few seconds, for `etcd-ops status` and the console. A failure does not stop the
 * mirror, because an older NATS configuration may not permit these reports.
 */
export class MirrorReporter {
  readonly #mirror: ReportedMirror;
  #hasLoggedFailure = false;

  constructor(mirror: ReportedMirror) {
    this.#mirror = mirror;
  }

  async run(): Promise<void> {
    const { signal, logger } = this.#mirror;
    const tryReport = async (): Promise<void> => {
      try {
        await this.#report();
        this.#hasLoggedFailure = false;
      } catch (error) {
        if (!this.#hasLoggedFailure && !signal.aborted) {
          logger.info('mirror-not-reported', { error });
        }
        this.#hasLoggedFailure = true;
      }
    };
    await repeatEvery(tryReport, { everyMs: REPORT_MS, atOnce: true, signal });
  }

  /** Removes the report of a mirror that has ended permanently. */
  async end(): Promise<void> {
    await removeReport(this.#mirror);
  }

  async #report(): Promise<void> {
    const { name, cluster, endpoints, delayMs, keys, checkpoint, metrics, events } = this.#mirror;
    const bus = await events();
    const { state, lagMs, revisions } = metrics.lag();
    // Skip the report without NATS, before the mirror has a state, and after its promotion, when the report is removed instead.
    if (bus?.connected !== true || state === undefined || state === 'promoted') return;
    const position = checkpoint();
    const compared = await readCompared(keys, name);
    const behindRevisions = revisions ?? (await this.#revisionsBehind(bus, position));
    const report: MirrorReport = {
      version: 1,
      name,
      state,
      at: new Date().toISOString(),
      target: endpoints.join(',').slice(0, TARGET_LENGTH_MAX),
      ...(position === undefined ? {} : { timeline: position.source.timeline, revision: position.revision }),
      ...(behindRevisions === undefined ? {} : { behindRevisions }),
      ...(lagMs === undefined ? {} : { lagMs }),
      ...(delayMs === 0 ? {} : { delayMs }),
      ...(compared === undefined
        ? {}
        : { compared: { at: new Date(compared.atMs).toISOString(), differences: compared.differences } }),
    };
    await mirrorReports(bus).put(mirrorKey(cluster, name), report);
  }

  /**
   * Returns how many revisions the mirror is behind the newest captured revision. Returns undefined if the mirror's revision and the
   * captured revision belong to different timelines, for example after a restore.
   */
  async #revisionsBehind(bus: Bus, position: Checkpoint | undefined): Promise<number | undefined> {
    if (position === undefined) return undefined;
    const newestEvent = await lastEvent(bus, this.#mirror.cluster).catch((error: unknown) => {
      if (isEtcdOpsError(error)) return undefined;
      throw error;
    });
    if (newestEvent === undefined || newestEvent.timeline !== position.source.timeline) return undefined;
    return Math.max(0, newestEvent.last - position.revision);
  }
}

/**
 * Removes a promoted mirror's status report from NATS. The mirror process may already have stopped, and its final report would otherwise
 * keep causing a warning.
 */
export async function forgetMirror(options: MirrorCommandOptions, name: string): Promise<void> {
  await using source = new EventSource(options, options.stateDir ?? findStateDir(options));
  await removeReport({ events: async () => await source.bus(), cluster: options.clusterName, name });
}

/**
 * Removes the mirror's report from NATS if possible. Errors are ignored, because a mirror is often promoted after the source's site,
 * including its NATS server, has been lost.
 */
async function removeReport({
  events,
  cluster,
  name,
}: Pick<ReportedMirror, 'events' | 'cluster' | 'name'>): Promise<void> {
  const bus = await events().catch(() => undefined);
  if (bus?.connected !== true) return;
  await mirrorReports(bus)
    .delete(mirrorKey(cluster, name))
    .catch(() => undefined);
}
