import {
  assessCluster,
  chooseFallback,
  MemberReader,
  partitionedError,
  QuotaCache,
  surveyCluster,
  type Assessment,
  type HashMode,
} from '@etcd-ops/health/members';
import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, fallbackRecord, monotonicMs, type RecordedCluster } from '@etcd-ops/core';
import type { EtcdCluster } from '@etcd-ops/etcd-client';
import type { Logger, ServiceContext } from '@etcd-ops/service-kit';
import type { RepositoryLeaseKeeper } from '@etcd-ops/writer';
import type { ClusterRecorder } from '../resume/cluster-recorder.ts';

export interface MemberTrackerOptions {
  spec: ClusterSpec;
  context: ServiceContext;
  repositoryLease: RepositoryLeaseKeeper;
  recorder: ClusterRecorder;
  logger: Logger;
  /** Called when a poll finds that the members at the endpoints in use have diverged from the majority. */
  onWatchedDiverged: (reason: EtcdOpsError) => void;
}

const MEMBER_TIMEOUT_MS = 5_000;
/** The reader of the members is replaced at this age, to refresh the cached quotas and close connections to removed members. */
const READER_AGE_MS_MAX = 3_600_000;
/** How long a partition must last before the active daemon steps down. A member restart or a leader election takes less time. */
const STEP_DOWN_MS = 30_000;

/**
 * Ensures that capture reads from the majority of the cluster's members.
 *
 * - It records the member list in the repository, so that the members can be found when the configured endpoints fail.
 * - While the configured endpoints are down or have diverged, it directs this process to *fallback endpoints* of other members.
 * - If the majority is running but cannot be reached, this host is *partitioned*. The daemon then steps down, so that a standby can take
 *   over.
 *
 * `facts.elsewhere` lists recorded members that still form a majority, separately from the cluster at the configured endpoints. That
 * happens, for example, after one member was restarted with `--force-new-cluster`.
 */
export class MemberTracker implements Disposable {
  readonly #options: MemberTrackerOptions;
  #polled: { cluster: EtcdCluster; reader: MemberReader; sinceMs: number } | undefined;
  /** True if `requireMajority` has just chosen fallback endpoints, so that `reroute` does not need to inspect the cluster again. */
  #isRerouted = false;
  #partitionedSinceMs: number | undefined;

  constructor(options: MemberTrackerOptions) {
    this.#options = options;
  }

  [Symbol.dispose](): void {
    this.#polled?.reader[Symbol.dispose]();
    this.#polled = undefined;
  }

  /** Queries all members, over connections that stay open between polls. It throws if nothing is known about the cluster. */
  async read(cluster: EtcdCluster, signal: AbortSignal): Promise<Assessment> {
    const { context, recorder, onWatchedDiverged } = this.#options;
    const nowMs = monotonicMs(context.clock);
    if (this.#polled?.cluster !== cluster || nowMs - this.#polled.sinceMs >= READER_AGE_MS_MAX) {
      this[Symbol.dispose]();
      const reader = new MemberReader(cluster, {
        timeoutMs: MEMBER_TIMEOUT_MS,
        isPolling: true,
        quotas: new QuotaCache(),
      });
      this.#polled = { cluster, reader, sinceMs: nowMs };
    }
    const { reader } = this.#polled;
    // Read the recorded member list from the store only once for each new `reader`. Otherwise a cluster behind a gRPC proxy, for which no
    // members are ever recorded, would cause a read from the store at every poll.
    const recorded = this.#polled.sinceMs === nowMs ? await recorder.recorded() : recorder.lastRecorded;
    // With `split: 'sides'`, endpoints that belong to different clusters cause no error. They are reported as the sides of a split brain.
    const facts = await reader.observe({ signal, hash: 'never', split: 'sides', recorded });
    if (facts.failure !== undefined && facts.elsewhere === undefined) throw facts.failure;
    const assessed = assessCluster({ ...facts, atMs: context.clock.now() });
    const { endpoints } = cluster.access;
    // A linearizable read (`readRevision`) succeeds only with a quorum.
    const hasQuorum = facts.endpoints.some(({ readRevision }) => readRevision !== undefined);
    // If the members differ and others would be a better source, end the watch. Otherwise record a member list that can be trusted.
    if (assessed.equal.value === 'no' && chooseFallback(assessed, { endpoints, recorded }) !== undefined) {
      onWatchedDiverged(divergedError(endpoints));
    } else if (hasQuorum && assessed.listed.value === 'yes' && facts.elsewhere === undefined) {
      // The write is not awaited, because an unreachable store must not delay the assessment.
      void recorder.noteMembers(facts.clusterId, facts.members, signal);
    }
    return assessed;
  }

  /** Chooses between the configured and the fallback endpoints for the next watch. No request is sent if there can be no fallback. */
  async reroute(hash: HashMode, signal: AbortSignal): Promise<void> {
    const { recorder, context, spec } = this.#options;
    if (this.#isRerouted) {
      this.#isRerouted = false;
      return;
    }
    const stored = await recorder.recorded();
    const hasFallback = context.etcd.fallbackEndpoints(spec) !== undefined;
    // `fallbackRecord` returns the recorded members only if they can provide fallback endpoints.
    const recorded = fallbackRecord(stored, hasFallback);
    if (recorded === undefined && !hasFallback) return;
    const { facts } = await this.#inspectAndRoute(recorded, hash, signal);
    if (facts.elsewhere !== undefined) await this.#notePartitioned();
  }

  /**
   * Looks for fallback endpoints after the configured ones have stopped responding, and returns whether there are any. Callers do this
   * before they report an outage, because the restart of one member is not an outage.
   */
  async findFallback(signal: AbortSignal): Promise<boolean> {
    const { recorder, context, spec } = this.#options;
    const recorded = fallbackRecord(recorder.lastRecorded);
    if (recorded === undefined) return false;
    // The caller reports its own error if this search fails too.
    await this.#inspectAndRoute(recorded, 'never', signal).catch(() => undefined);
    return context.etcd.fallbackEndpoints(spec) !== undefined;
  }

  /**
   * Checks that a member belongs to the majority of its cluster. The check is used when a member's history differs from the captured
   * history. It runs before the watcher accepts the difference and begins a new timeline.
   * @throws EtcdOpsError ETCD_WRONG_CLUSTER or PROOF_FAILED if a majority may still continue the captured history.
   */
  async requireMajority(endpoint: string, signal: AbortSignal): Promise<Assessment> {
    const { context, spec, recorder } = this.#options;
    const assessment = await this.#inspectAndRoute(await recorder.recorded(), 'auto', signal);
    const { facts, members, majority } = assessment;
    // The inspection has chosen fallback endpoints that exclude this member.
    if (context.etcd.fallbackEndpoints(spec)?.includes(endpoint) === false) {
      this.#isRerouted = true;
      throw divergedError([endpoint]);
    }
    const memberId = [...facts.endpoints, ...members].find((candidate) => candidate.endpoint === endpoint)?.status
      ?.memberId;
    const hasDiverged = members.some((member) => member.id === memberId && member.sound.value === 'no');
    const isMajorityUnreachable = hasDiverged && majority.every(({ status }) => status === undefined);
    if (facts.elsewhere === undefined && !isMajorityUnreachable) return assessment;
    await this.#notePartitioned();
    throw partitionedError([endpoint], facts.elsewhere ?? majority);
  }

  /** Records that this host is no longer cut off from the majority of the members, because changes are being captured again. */
  noteWatching(): void {
    this.#partitionedSinceMs = undefined;
  }

  /** Assesses the cluster, and sets or clears the fallback endpoints. */
  async #inspectAndRoute(
    recorded: RecordedCluster | undefined,
    hash: HashMode,
    signal: AbortSignal,
  ): Promise<Assessment> {
    const { context, spec, logger } = this.#options;
    const access = { ...(await context.etcd.accessOf(spec)), recorded };
    const assessment = await surveyCluster(access, signal, hash);
    const endpoints = chooseFallback(assessment, access);
    if (endpoints !== undefined && context.etcd.fallbackEndpoints(spec) === undefined) {
      logger.info('other-members-used', { endpoints });
    }
    // Keep the fallback endpoints while the majority is running but slow to respond, because the configured member is not a better choice.
    if (endpoints !== undefined || assessment.facts.elsewhere === undefined) context.etcd.setFallback(spec, endpoints);
    return assessment;
  }

  /** Gives up the role of the active daemon once the network partition has lasted for `STEP_DOWN_MS`. */
  async #notePartitioned(): Promise<void> {
    const { context, repositoryLease, logger } = this.#options;
    this.#partitionedSinceMs ??= monotonicMs(context.clock);
    if (monotonicMs(context.clock) - this.#partitionedSinceMs < STEP_DOWN_MS) return;
    if (repositoryLease.isHeld) logger.warn('stepped-down');
    await repositoryLease.stepDown();
  }
}

export function divergedError(endpoints: readonly string[]): EtcdOpsError {
  return new EtcdOpsError('PROOF_FAILED', {
    message: `The data at ${endpoints.join(', ')} differs from the data of the majority of members`,
    remedy: (say) => ({
      en: `Backups continue from the members in the majority. Run ${say.command('status')} to see how to repair the cluster.`,
      zh: `备份会继续从多数成员获取。请运行 ${say.command('status')} 查看如何修复集群。`,
    }),
  });
}
