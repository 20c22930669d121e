import { EtcdOpsError, isEtcdOpsError, plainDigest, type Revision } from '@etcd-ops/core';
import { catchUpByFull } from './catch-up-full.ts';
import { chooseCatchUpStrategy, type CatchUpStrategy } from './catch-up-way.ts';
import { BEFORE_WATCH, type ForkEvidence, type RaftProgress } from './continuation.ts';
import type { ResumePoint } from './resume-point.ts';
import { sampleBacklog } from './sample-backlog.ts';
import type { NewHistory, OpenWatch, SessionTools, Tools } from './session-tools.ts';
import { settleAnchor } from './settle-anchor.ts';

/** The last fork that was logged for each cluster. While another daemon uses the repository, each reconnect finds the same fork. */
const REPORTED_FORKS = new WeakMap<SessionTools['telemetry'], string>();

type AnnounceTools = Tools<'writer' | 'context' | 'telemetry' | 'leases'>;
type CatchUpTools = AnnounceTools & Tools<'member' | 'spec' | 'settings' | 'memory' | 'signal' | 'onWaiting'>;
type ResumeTools = CatchUpTools & Tools<'budget' | 'takeHead' | 'openWatch' | 'repositoryLease'>;

/**
 * Opens the watch at the last captured revision. If capture is very far behind, it first catches up from a full snapshot.
 *
 * If the cluster does not continue from that revision, the function returns a description of the new history that the backups must begin.
 * The cause in that description is `fork` if etcd was restored or replaced, and `gap` if etcd has compacted revisions that were not
 * captured.
 */
export async function resumeCapture(resume: ResumePoint, tools: ResumeTools): Promise<OpenWatch | NewHistory> {
  // The repository already has a later timeline, so this history cannot be continued.
  if (resume.timeline < resume.newestTimeline) return fork(resume, 'timeline-begun', tools);
  let point = resume;
  let behindBefore: number | undefined;
  // A catch-up from a snapshot moves the resume point, and the remaining lag is then assessed again.
  for (;;) {
    const { evidence, ...seen } = await checkBeforeWatch(point, tools);
    if (evidence !== undefined) return fork(point, evidence, tools);
    const strategy = await chooseStrategyFrom(point, { ...seen, behindBefore }, tools);
    tools.telemetry.metrics.catchUps.add({ cluster: tools.telemetry.cluster, way: strategy.way });
    if (strategy.way === 'snapshot') {
      const caughtUp = await catchUpBySnapshot(point, strategy.reason, seen, tools);
      behindBefore = seen.headRevision - point.revision;
      if (caughtUp !== undefined) {
        point = caughtUp;
        continue;
      }
    }
    // After a snapshot that suggests a fork, the watch decides whether there is one.
    return await watchFrom(point, seen, strategy, tools);
  }
}

interface ObservedHead {
  clusterId: bigint;
  headRevision: Revision;
  dbBytes: number | undefined;
  version: string | undefined;
}

async function watchFrom(
  point: ResumePoint,
  { clusterId, headRevision, version }: ObservedHead,
  strategy: CatchUpStrategy,
  tools: AnnounceTools & Tools<'settings' | 'signal' | 'openWatch' | 'onWaiting'>,
): Promise<OpenWatch | NewHistory> {
  const { context, settings, telemetry, onWaiting, signal } = tools;
  const { timeline, revision, digest, source } = point;
  const segments = strategy.way === 'segments' ? { headRevision, segmentsMax: strategy.segmentsMax } : undefined;
  const watch = tools.openWatch(revision, digest, segments);
  const settled = await settleAnchor(watch, digest, {
    ...settings,
    clock: context.clock,
    headRevision,
    onWaiting,
    signal,
  });
  if (settled.decision === 'fork') return fork(point, settled.evidence, tools);
  if (settled.decision === 'gap') {
    return { cause: 'gap', timeline, after: revision, compacted: settled.compactRevision ?? revision };
  }
  const logFields = {
    timeline,
    revision,
    source,
    proven: settled.proven,
    way: strategy.way,
    behind: Math.max(0, headRevision - revision),
  };
  // If the event stream does not lead up to this point, a start event tells its readers which revision precedes the next changes.
  const anchorDigest = plainDigest(digest) ?? watch.overlap.seen?.digest ?? null;
  if (source !== 'stream') {
    await publishStart({ ...point, digest: anchorDigest }, { cause: 'resume', after: revision, clusterId }, tools);
  }
  const digestRows = watch.overlap.seen?.rowCount ?? 0;
  const inSegments = segments !== undefined;
  const publishedPoint = { timeline, clusterId, revision, digest: anchorDigest, digestRows };
  const logResumed = (): void => {
    telemetry.logger.info(settled.proven ? 'capture-resumed' : 'capture-resumed-unproven', logFields);
  };
  return { watch, point: publishedPoint, inSegments, isCompared: settled.proven, version, logResumed };
}

async function chooseStrategyFrom(
  { revision }: ResumePoint,
  { headRevision, dbBytes, behindBefore }: ObservedHead & { behindBefore: number | undefined },
  { member, memory, budget, settings, signal }: Tools<'member' | 'memory' | 'budget' | 'settings' | 'signal'>,
): Promise<CatchUpStrategy> {
  const facts = {
    revisionsBehind: headRevision - revision,
    revisionBytes: memory.revisionBytes,
    dbBytes,
    isCompacted: false,
    revisionsBehindBefore: behindBefore,
  };
  let strategy = chooseCatchUpStrategy(facts, settings);
  // The estimate of a revision's size may be too low, so sample the missed revisions. A small database needs no samples, because the missed
  // revisions cannot be larger than it.
  if (strategy.way !== 'snapshot' && (dbBytes ?? Infinity) > settings.plainBytesMax) {
    for await (const sampled of sampleBacklog(member, { after: revision, headRevision, budget, signal })) {
      facts.revisionBytes = Math.max(sampled, facts.revisionBytes ?? settings.revisionBytesGuess);
      strategy = chooseCatchUpStrategy(facts, settings);
      if (strategy.way === 'snapshot') break;
    }
  }
  if (strategy.way === 'plain') return strategy;
  // The costlier strategies are useless if the revisions are compacted, which only a read shows.
  return chooseCatchUpStrategy({ ...facts, isCompacted: (await member.readAt(revision)) === 'compacted' }, settings);
}

/**
 * Catches up with etcd by means of a full snapshot, and returns the point at which capture resumes. Returns undefined if the snapshot
 * suggests that the history has diverged. Only a watch from the last captured revision can confirm a divergence.
 */
async function catchUpBySnapshot(
  point: ResumePoint,
  reason: string,
  { clusterId, headRevision }: ObservedHead,
  tools: CatchUpTools,
): Promise<ResumePoint | undefined> {
  const { telemetry, member } = tools;
  const { timeline, revision } = point;
  const behind = headRevision - revision;
  telemetry.logger.warn('capture-behind', { timeline, revision, behind, reason });
  const setLagMetrics = (head: Revision): void => {
    telemetry.metrics.headRevision.set({ cluster: telemetry.cluster }, head);
    telemetry.metrics.lagRevisions.set({ cluster: telemetry.cluster }, Math.max(0, head - revision));
  };
  setLagMetrics(headRevision);
  tools.onWaiting(`${behind} revisions behind etcd: taking a full snapshot to catch up`);
  const caughtUp = await catchUpByFull(point, tools, async () =>
    setLagMetrics((await member.linearizableRead()).revision),
  );
  if (caughtUp === 'forked') return undefined;
  const { kind, digest, compactRevision } = caughtUp;
  const next: ResumePoint = { ...point, revision: caughtUp.revision, digest, clusterId, source: 'stream' };
  const start = kind === 'gap' ? { cause: kind, compacted: compactRevision } : { cause: 'caught-up' as const };
  await publishStart(next, { ...start, after: revision, clusterId }, tools);
  telemetry.logger[kind === 'gap' ? 'warn' : 'info'](kind === 'gap' ? 'capture-gap' : 'capture-caught-up', {
    timeline,
    after: revision,
    revision: next.revision,
    compactRevision,
  });
  return next;
}

/** Checks the cluster id, the revision and the raft index for evidence of a fork, before a watch is opened. */
async function checkBeforeWatch(
  resume: ResumePoint,
  { member, memory, takeHead }: Tools<'member' | 'memory' | 'takeHead'>,
): Promise<ObservedHead & { evidence?: ForkEvidence }> {
  const earlierHead = takeHead();
  // Reuse the etcd revision that was read earlier, unless it is below the last captured revision. A lower value may simply be out of date,
  // because capture may have advanced since the read. It would not prove that the history has diverged.
  const isReusable = earlierHead !== undefined && earlierHead.revision >= resume.revision;
  const { clusterId, memberId, revision } = isReusable ? earlierHead : await member.linearizableRead();
  const identity = resume.clusterId === undefined || resume.clusterId === clusterId ? 'same' : 'other';
  const head = revision >= resume.revision ? 'reached' : 'below';
  // The status is read after the linearizable read, so that the member has applied all entries that the comparison depends on.
  const status = await member.status().catch((error: unknown) => {
    // etcd 3.5.30 returns its status only to users with the role root.
    if (isEtcdOpsError(error, 'ETCD_AUTH')) return undefined;
    throw error;
  });
  const raft: RaftProgress = status === undefined ? 'unknown' : memory.compareRaftIndex(memberId, status.raftIndex);
  // `BEFORE_WATCH` is the decision table for these three observations.
  const decided = BEFORE_WATCH[identity][head][raft];
  const seen = { clusterId, headRevision: revision, dbBytes: status?.dbInUseBytes, version: status?.version };
  if (decided.decision === 'fork') return { ...seen, evidence: decided.evidence };
  if (status !== undefined) memory.rememberRaftIndex(memberId, status.raftIndex);
  return seen;
}

/** The sentence in the error message for each kind of evidence of a fork. The log event has only the id, in its field `evidence`. */
const EVIDENCE_TEXTS: Record<ForkEvidence, string> = {
  'timeline-begun': 'A newer backup history (timeline) has already begun',
  'cluster-id': 'The cluster id has changed',
  'head-below': 'The current revision of the cluster is lower than the last captured revision',
  'raft-index': 'The raft index of a member has gone backwards',
  'rows-differ': 'At the last captured revision, the cluster has different changes than the backups',
  'rows-missing': 'The cluster does not have the changes of the last captured revision',
};

function fork(resume: ResumePoint, evidence: ForkEvidence, { telemetry }: Tools<'telemetry'>): NewHistory {
  const { timeline, revision, newestTimeline } = resume;
  const error = new EtcdOpsError('CLUSTER_FORKED', {
    message: `The history of ${telemetry.cluster} has diverged from its backups, and does not continue from revision ${revision} of timeline ${timeline}. ${EVIDENCE_TEXTS[evidence]}`,
  });
  const forkKey = `${timeline}/${revision}/${evidence}`;
  const logForked = (): void => {
    const level = REPORTED_FORKS.get(telemetry) === forkKey ? 'debug' : 'warn';
    REPORTED_FORKS.set(telemetry, forkKey);
    telemetry.logger[level]('capture-forked', { error, timeline, revision, evidence });
  };
  return { cause: 'fork', timeline: newestTimeline + 1, after: revision, logForked };
}

async function publishStart(
  { timeline, revision, digest }: ResumePoint,
  start: { cause: 'resume' | 'caught-up' | 'gap'; after: Revision; compacted?: Revision; clusterId: bigint },
  { writer, context, telemetry, leases }: AnnounceTools,
): Promise<void> {
  const anchorDigest = plainDigest(digest);
  const progress = { observedMs: context.clock.now(), leasesAskedTo: leases.askedTo(revision) };
  await writer.publish({ kind: 'start', timeline, revision, digest: anchorDigest, ...start, ...progress });
  telemetry.metrics.starts.add({ cluster: telemetry.cluster, cause: start.cause });
}
