import { describeError, EtcdOpsError, isEtcdOpsError, monotonicMs, pollUntil } from '@etcd-ops/core';
import { countOpenCalls, readMemberDisk, type EtcdAccess, type EtcdCluster } from '@etcd-ops/etcd-client';
import { isRetriable, type Clock, type Logger } from '@etcd-ops/service-kit';
import { formatBytes, type LocalizedText } from '@etcd-ops/texts';
import { MemberReader } from '@etcd-ops/health/members';
import { hasNoSpace, observeCluster, type ClusterView, type MemberView } from './cluster-view.ts';
import { healthProblems, nextDefragStep, shown, type DefragLimits } from './defrag-plan.ts';
import { defragmentMember, memberHarmed } from './defragment-member.ts';
import { skippedForDiskSpace } from './disk-space.ts';
import { skippedAsRisky } from './scheduled-risk.ts';

export interface DefragOptions {
  limits: DefragLimits;
  /** Timeout of one Defragment call. etcd continues after the caller has given up. */
  defragTimeoutMs: number;
  /** How long the whole cluster may take to recover after each step. */
  recoveryTimeoutMs: number;
  requestTimeoutMs: number;
  /** How long to wait for the end of a full snapshot; default: 15 minutes. */
  snapshotTimeoutMs?: number;
  /** Returns whether a full snapshot is running or about to start. etcd's metrics show a snapshot only while it is being sent. */
  isFullRunning?: () => Promise<boolean>;
  /** The daemon's state directory. A local member whose data directory is not found is assumed to use the same disk. */
  stateDir?: string;
  /** Whether the user has confirmed that each disk has enough free space. */
  skipDiskCheck?: boolean;
  clock: Clock;
  logger: Logger;
  /** The deadline for starting the defragmentation of another member. Undefined means no deadline. */
  startBeforeMs?: number | undefined;
  /** Cancels the run before the next member is defragmented. A defragmentation that has already started is always awaited. */
  signal: AbortSignal;
  onProgress?: (phase: LocalizedText) => void;
}

export interface MemberResult {
  name: string;
  /** The member id in lower-case hex. */
  memberId: string;
  endpoint: string;
  outcome: 'defragmented' | 'left-alone';
  reason?: string;
  bytesBefore: number;
  bytesAfter: number;
  durationMs: number;
}

export interface DefragReport {
  members: MemberResult[];
  leaderMoves: { from: string; to: string }[];
  reclaimedBytes: number;
  /** Whether the NOSPACE alarm is still active, and must be disarmed by an operator. */
  noSpaceAlarmStays: boolean;
}

const POLL_MS = 250;
const SNAPSHOT_POLL_MS = 1_000;
const SNAPSHOT_TIMEOUT_MS = 900_000;

/**
 * Defragments the members that would gain enough space, one at a time, and stops at the first problem.
 * @throws EtcdOpsError DEFRAG_REFUSED before or between members, with the list of members that are done. The error's `facts` have `isFull`
 * if NOSPACE is active and nothing can be freed. Also ETCD_* of the call that failed, and CANCELLED. The error is not retriable in two
 * cases: a member was skipped, or the error occurred while a member was being defragmented or had not yet recovered.
 */
export async function defragCluster(cluster: EtcdCluster | EtcdAccess, options: DefragOptions): Promise<DefragReport> {
  using reader = new MemberReader(cluster, { timeoutMs: options.requestTimeoutMs, electionMs: 0, quotas: false });
  return await new DefragRun(reader, 'endpoints' in cluster ? cluster : cluster.access, options).toEnd();
}

class DefragRun {
  readonly #reader: MemberReader;
  readonly #tls: EtcdAccess['tls'];
  readonly #options: DefragOptions;
  readonly #done = new Set<bigint>();
  readonly #results: MemberResult[] = [];
  readonly #leaderMoves: { from: string; to: string }[] = [];
  /** When the current wait for a snapshot began. Undefined while there is no such wait. */
  #waitingSinceMs: number | undefined;

  constructor(reader: MemberReader, { tls }: EtcdAccess, options: DefragOptions) {
    this.#tls = tls;
    this.#reader = reader;
    this.#options = options;
  }

  /** Reads the cluster, chooses the next step and performs it, until the run is finished. */
  async toEnd(): Promise<DefragReport> {
    for (;;) {
      if (this.#options.signal.aborted) {
        throw new EtcdOpsError('CANCELLED', { message: `Defragmentation was cancelled; ${this.#describeProgress()}` });
      }
      const { view, problems } = await this.#checkHealth(this.#options.limits.lagEntriesMax);
      // Only a cluster that cannot be read is refused here. `nextDefragStep` checks the health of the members itself.
      if (view === undefined) throw this.#refused(problems);
      const step = nextDefragStep(await this.#withDisks(view), this.#done, this.#options.limits);
      const hasWork = step.kind === 'defragment' || step.kind === 'move-leader';
      if (hasWork && this.#isPastDeadline()) {
        const remaining = view.members.filter(({ id }) => !this.#done.has(id));
        this.#results.push(...remaining.map((member) => leftAlone(member, 'the time window is over')));
        return this.#report(view);
      }
      // Wait for a running snapshot. The snapshot may use up disk space, so the next step is chosen again after the wait.
      if (hasWork && (await this.#isSnapshotOpen(view))) {
        await this.#waitForSnapshot();
        continue;
      }
      this.#waitingSinceMs = undefined;
      switch (step.kind) {
        case 'no-room':
          throw skippedForDiskSpace(step.skipped, this.#describeProgress());
        case 'risky':
          throw skippedAsRisky(step.skipped, this.#describeProgress());
        case 'refuse':
          throw this.#refused(step.reasons, step.isFull);
        case 'finished':
          for (const { member, reason } of step.left) this.#results.push(leftAlone(member, reason));
          return this.#report(view);
        case 'move-leader':
          await this.#moveLeader(step.from, step.to);
          break;
        case 'defragment':
          await this.#defragment(step.member).catch((error: unknown) => {
            // The defragmentation may have crashed the member, so the error must not lead to a retry.
            throw isEtcdOpsError(error) && error.retriable ? memberHarmed(step.member.name, error) : error;
          });
          break;
      }
    }
  }

  /** Adds each member's free disk space to the view, unless the user has skipped that check. */
  async #withDisks(view: ClusterView): Promise<ClusterView> {
    if (this.#options.skipDiskCheck === true) return view;
    const members = view.members.map(async (member) => {
      if (member.endpoint === undefined) return member;
      const lookup = { tls: this.#tls, name: member.name, otherwise: this.#options.stateDir };
      return { ...member, disk: await readMemberDisk(member.endpoint, lookup) };
    });
    return { ...view, members: await Promise.all(members) };
  }

  /** Returns whether a snapshot is in progress. A defragmentation would wait for it, and the member would serve nothing meanwhile. */
  async #isSnapshotOpen({ members }: ClusterView): Promise<boolean> {
    const counts = await Promise.all(
      members.map(({ id, endpoint }) => countOpenCalls('Snapshot', endpoint!, { tls: this.#tls, memberId: id })),
    );
    // `isFullRunning` is deliberately checked last, just before the defragmentation starts. A full snapshot that is requested after this
    // check waits until the defragmentation has finished.
    return counts.some((count = 0) => count > 0) || (await this.#options.isFullRunning?.()) === true;
  }

  async #waitForSnapshot(): Promise<void> {
    const { clock, signal, onProgress, snapshotTimeoutMs = SNAPSHOT_TIMEOUT_MS } = this.#options;
    if (this.#waitingSinceMs === undefined) {
      this.#waitingSinceMs = monotonicMs(clock);
      onProgress?.({ en: 'waiting for the end of a full snapshot', zh: '正在等待全量备份结束' });
    }
    const waitedMs = monotonicMs(clock) - this.#waitingSinceMs;
    if (waitedMs >= snapshotTimeoutMs) throw this.#refused(['a full snapshot is still running']);
    // Each poll downloads the metrics of every member, so the interval grows during a long wait.
    await clock.sleep(Math.max(SNAPSHOT_POLL_MS, waitedMs / 10), signal);
  }

  #isPastDeadline(): boolean {
    const { clock, startBeforeMs } = this.#options;
    return startBeforeMs !== undefined && clock.now() >= startBeforeMs;
  }

  async #defragment(member: MemberView): Promise<void> {
    const { clock, logger, onProgress, defragTimeoutMs } = this.#options;
    const neededBytes = member.status?.dbInUseBytes ?? 0;
    const isMeasured = member.disk?.kind === 'measured';
    if (member.disk !== undefined && !isMeasured) {
      logger.warn('member-disk-unknown', { member: member.name, reason: member.disk.kind });
    }
    onProgress?.({
      en: `defragmenting ${shown(member)}, which needs ${formatBytes(neededBytes)} of free disk${isMeasured ? '' : ' (not measured)'}`,
      zh: `正在对 ${member.name} 做碎片整理，需要 ${formatBytes(neededBytes)} 磁盘空间${isMeasured ? '' : '（未测量）'}`,
    });
    const startedMs = monotonicMs(clock);
    // The abort signal is not passed to this call. Cancelling the call would not stop etcd, and we must know when etcd has finished.
    await defragmentMember(
      this.#reader.clientOf(member),
      { name: member.name, neededBytes },
      { timeoutMs: defragTimeoutMs },
    );
    const durationMs = monotonicMs(clock) - startedMs;
    this.#done.add(member.id);
    const view = await this.#awaitHealthy(`after defragmenting ${shown(member)}`, () => true);
    const bytesAfter = view.members.find(({ id }) => id === member.id)?.status?.dbBytes ?? 0;
    const result: MemberResult = {
      ...identify(member),
      outcome: 'defragmented',
      bytesBefore: member.status?.dbBytes ?? 0,
      bytesAfter,
      durationMs,
    };
    this.#results.push(result);
    logger.info('defragmented', { ...result });
  }

  async #moveLeader(from: MemberView, to: MemberView): Promise<void> {
    // Leadership is moved away from each member at most once. If the member becomes the leader again, the cluster has some other problem.
    if (this.#leaderMoves.some((move) => move.from === shown(from))) {
      throw this.#refused([`the leadership came back to ${shown(from)} after it had been moved away`]);
    }
    this.#options.onProgress?.({
      en: `moving the leadership from ${shown(from)} to ${shown(to)}`,
      zh: `正在将 leader 从 ${from.name} 转移到 ${to.name}`,
    });
    await this.#reader.clientOf(from).moveLeader(to.id, {
      timeoutMs: this.#options.requestTimeoutMs,
      signal: this.#options.signal,
    });
    this.#leaderMoves.push({ from: shown(from), to: shown(to) });
    await this.#awaitHealthy('after the leadership was moved', (view) =>
      view.members.some(({ id, status }) => status?.isLeader === true && id !== from.id),
    );
    this.#options.logger.info('leader-moved', { from: shown(from), to: shown(to) });
  }

  /** Waits until every member is healthy and `isDone` returns true. This wait follows each step of a defragmentation. */
  async #awaitHealthy(when: string, isDone: (view: ClusterView) => boolean): Promise<ClusterView> {
    const { clock, recoveryTimeoutMs, limits, signal } = this.#options;
    let problems: readonly string[] = [];
    const probe = async () => {
      const health = await this.#checkHealth(limits.lagEntriesMax);
      problems = health.problems;
      // `pollUntil` repeats the probe while it returns false, and returns undefined on timeout.
      return health.view !== undefined && problems.length === 0 && isDone(health.view) && health.view;
    };
    const view = await pollUntil(probe, { everyMs: POLL_MS, timeoutMs: recoveryTimeoutMs, signal, clock });
    if (view !== undefined) return view;
    // If all members were healthy, `isDone` was never met. That happens only in the wait for a new leader.
    const shownProblems = problems.length === 0 ? ['the leadership did not move'] : problems;
    throw this.#refused([`the cluster was not healthy within ${recoveryTimeoutMs} ms ${when}`, ...shownProblems]);
  }

  /** Reads the cluster and lists its health problems. A retriable error becomes a problem, because the cluster may recover shortly. */
  async #checkHealth(lagEntriesMax: number): Promise<{ view?: ClusterView; problems: string[] }> {
    try {
      const view = await observeCluster(this.#reader, this.#options.signal);
      return { view, problems: healthProblems(view, lagEntriesMax) };
    } catch (error) {
      if (!isRetriable(error)) throw error;
      return { problems: [describeError(error)] };
    }
  }

  #report(view: ClusterView): DefragReport {
    return {
      members: this.#results,
      leaderMoves: this.#leaderMoves,
      reclaimedBytes: this.#results.reduce(
        (sum, { bytesBefore, bytesAfter }) => sum + Math.max(0, bytesBefore - bytesAfter),
        0,
      ),
      noSpaceAlarmStays: hasNoSpace(view),
    };
  }

  #refused(reasons: string[], isFull = false): EtcdOpsError {
    return new EtcdOpsError('DEFRAG_REFUSED', {
      message: `No member may be defragmented now: ${reasons.join('; ')}; ${this.#describeProgress()}`,
      facts: isFull ? { isFull: 1 } : {},
    });
  }

  #describeProgress(): string {
    const names = this.#results.map(({ name }) => name);
    return names.length === 0 ? 'nothing was defragmented' : `done so far: ${names.join(', ')}`;
  }
}

function identify(member: MemberView): Pick<MemberResult, 'name' | 'memberId' | 'endpoint'> {
  return { name: member.name, memberId: member.id.toString(16), endpoint: member.endpoint ?? '' };
}

function leftAlone(member: MemberView, reason: string): MemberResult {
  const bytes = member.status?.dbBytes ?? 0;
  return { ...identify(member), outcome: 'left-alone', reason, bytesBefore: bytes, bytesAfter: bytes, durationMs: 0 };
}
