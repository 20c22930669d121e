import { readClusterView, type MemberView } from '@etcd-ops/actions/defrag';
import {
  positionKey,
  readSummary,
  TaskOutcome,
  type ClusterSpec,
  type LastDone,
  type Position,
  type TaskSummary,
} from '@etcd-ops/bus';
import {
  describeError,
  isEtcdOpsError,
  listWitnesses,
  readWitness,
  writeWitness,
  type ObjectStore,
  type WitnessRecord,
} from '@etcd-ops/core';
import {
  compareHistory,
  type HistoryOutcome,
  type CallOptions,
  type EtcdCluster,
  type EtcdMember,
} from '@etcd-ops/etcd-client';
import type { Clock, Logger, Metrics } from '@etcd-ops/service-kit';
import { readCompactRevision } from './compact-revision.ts';
import { planWitness, type WitnessPlan } from './witness-plan.ts';

export interface WitnessTaskOptions {
  spec: ClusterSpec;
  /** The NATS key-value bucket that records up to which revision each cluster is uploaded. */
  positions: { get(key: string): Promise<{ value: Position } | undefined> };
  store: ObjectStore;
  etcd: EtcdCluster;
  logger: Logger;
  metrics: WitnessMetrics;
  clock: Clock;
  signal: AbortSignal;
  /** The result of this cluster's previous `witness` task, which records etcd's hashes. */
  lastDone?: LastDone | undefined;
}

export type WitnessMetrics = ReturnType<typeof createWitnessMetrics>;

export function createWitnessMetrics(metrics: Metrics) {
  const labels = { cluster: 'cluster' } as const;
  return {
    taken: metrics.counter({
      name: 'witnesses_total',
      help: 'Number of data hashes (HashKV) that were read from etcd members and saved. Backups are verified against these hashes.',
      labels,
    }),
    disagreements: metrics.counter({
      name: 'witness_disagreements_total',
      help: 'Number of times that etcd members returned different hashes for the same revision. Different hashes mean that the members have different data.',
      labels,
    }),
  };
}

/**
 * How long to wait for a compaction to finish. etcd continues to compact in the background after it has set the compact revision. If a
 * member is asked for a hash during that time, it has to scan all its data.
 */
const COMPACTION_MS = 60_000;

/** Stores witnesses. A member is asked only if it has cached the hash during a compaction, or if the cluster's spec allows a full scan. */
export async function runWitnessTask(options: WitnessTaskOptions): Promise<TaskOutcome<'witness'>> {
  const { spec, store, etcd, logger, clock, signal } = options;
  const cluster = spec.name;
  const timeline = (await readPosition(options))?.timeline;
  if (spec.proof.witnesses === 'off' || timeline === undefined) {
    return TaskOutcome.of(
      'witness',
      { reason: 'no changes have been captured from this cluster yet' },
      { changed: false },
    );
  }
  const call: CallOptions = { signal, timeoutMs: spec.timeouts.requestMs };
  // Use the result of the previous task, which often makes a listing of the store unnecessary.
  const { known, disagreeing } = readSummary(
    'witness',
    options.lastDone?.ok === true ? options.lastDone.summary : undefined,
  );
  const fromLastTask = knownWitnesses(known, timeline);
  const { members } = await readClusterView(etcd, {
    signal,
    timeoutMs: spec.timeouts.requestMs,
    electionMs: 0,
    isGivenOnly: true,
    quotas: false,
  });
  // A disagreement stands until the members are compared again, or until one of them is replaced or the cluster is restored.
  const isStanding = disagreeing?.every((id) => members.some((one) => one.id.toString(16) === id)) === true;
  const standing = isStanding && known?.timeline === timeline && { disagreeing };
  const noWitness = (reason: string, last: LastWitnesses = fromLastTask): TaskOutcome<'witness'> =>
    TaskOutcome.of('witness', { reason, known: { timeline, ...last }, ...standing }, { changed: false });
  const healthy = members.find(
    ({ status, failure, isLearner }) => status !== undefined && failure === undefined && !isLearner,
  );
  if (healthy === undefined) return noWitness('no member answers');
  const compactRevision = await readCompactRevision(memberOf(etcd, healthy), fromLastTask.compactRevision, call);
  const planFrom = ({ compactRevision: lastCompactRevision, scanMs: lastScanMs }: LastWitnesses): WitnessPlan => {
    const mode = spec.proof.witnesses === 'follower' ? 'follower' : 'free';
    return planWitness({ members, compactRevision, mode, nowMs: clock.now(), lastCompactRevision, lastScanMs });
  };
  const preliminaryPlan = planFrom(fromLastTask);
  if (preliminaryPlan.kind === 'none') return noWitness(preliminaryPlan.reason);
  // List only the hashes that were recorded at or after the compact revision. That is enough, because the revision of a hash is never below
  // its compact revision. In the mode `follower`, start at an earlier compaction, because the listing must also show when a member last
  // scanned all its data.
  const since = spec.proof.witnesses === 'follower' ? fromLastTask.compactRevision : compactRevision;
  const from = { timeline, revision: Math.max(1, since) };
  // Something may be due, so the plan is made again with what the store really has.
  const stored = await readLastWitnesses(store, cluster, from, signal);
  const plan = planFrom(stored);
  if (plan.kind === 'none') return noWitness(plan.reason, stored);
  const asked = plan.kind === 'free' ? plan.members : [plan.member];
  // First check that the member's history has not diverged from the backups. Otherwise a member could scan all its data for a hash that
  // cannot be stored afterwards.
  const history = await checkHistory(memberOf(etcd, asked[0]!), { ...options, timeline });
  if (history !== 'same') return noWitness(HISTORY_MISMATCH[history], stored);
  if (plan.kind === 'free') await clock.sleep(COMPACTION_MS, signal);
  const collected: WitnessRecord[] = [];
  for (const view of asked) {
    // Revision 0 asks for a full scan at the current revision.
    const record = await requestWitness(view, plan.kind === 'free' ? compactRevision : 0, {
      ...options,
      timeline,
      call,
    });
    if (record !== undefined) collected.push(record);
  }
  // The cluster's history has diverged in the meantime, which began a new timeline. The hashes could belong to the old or the new timeline.
  if ((await readPosition(options))?.timeline !== timeline) return noWitness('a new timeline began meanwhile');
  const distinct = distinctHashes(collected);
  const differing = collected.filter((one) => collected.some((other) => contradicts(one, other)));
  if (differing.length > 0) {
    options.metrics.disagreements.add({ cluster });
    logger.error('members-disagree', {
      cluster,
      hashes: distinct.map(({ memberId, revision, hash }) => ({ memberId, revision, hash })),
    });
  }
  for (const record of distinct) await writeWitness(store, record, { signal });
  options.metrics.taken.add({ cluster }, distinct.length);
  const isFree = plan.kind === 'free';
  const updated: LastWitnesses = isFree ? { ...stored, compactRevision } : { ...stored, scanMs: clock.now() };
  const areAllCompared = disagreeing?.every((id) => collected.some(({ memberId }) => memberId === id)) === true;
  // `known` is what the next task starts from.
  const summary = {
    kind: plan.kind,
    ...(differing.length > 0
      ? { disagreeing: differing.map(({ memberId }) => memberId) }
      : !areAllCompared && standing),
    known: { timeline, ...(distinct.length > 0 ? updated : stored) },
    witnesses: distinct.map(({ revision, hash, memberId }) => ({ revision, hash, memberId })),
  };
  return TaskOutcome.of('witness', summary, { changed: distinct.length > 0 });
}

async function requestWitness(
  view: MemberView,
  revision: number,
  options: WitnessTaskOptions & { timeline: number; call: CallOptions },
): Promise<WitnessRecord | undefined> {
  const { spec, etcd, logger, clock, timeline, call } = options;
  const { version } = view.status!;
  try {
    const member = memberOf(etcd, view);
    // Revision 0 means the current revision. That hash needs a full scan, so the request timeout is not passed.
    const answer = await member.hashKV(revision, revision === 0 ? { signal: call.signal } : call);
    // Check for a diverged history after reading the hash. If the member has the backed-up changes now, it also had them when it computed
    // the hash.
    const history = await checkHistory(member, options);
    if (history !== 'same') {
      logger.warn('witness-not-stored', {
        cluster: spec.name,
        endpoint: view.endpoint,
        reason: HISTORY_MISMATCH[history],
      });
      return undefined;
    }
    return {
      version: 1,
      kind: 'witness',
      cluster: spec.name,
      timeline,
      clusterId: etcd.clusterId.toString(16),
      memberId: answer.memberId.toString(16),
      etcdVersion: version,
      revision: answer.revision,
      // -1 means that etcd has never been compacted.
      compactRevision: answer.compactRevision > 0 ? answer.compactRevision : -1,
      hash: answer.hash,
      // A compaction computes its hash before it removes anything. A hash from a compaction therefore reports the previous compact
      // revision.
      source: revision > 0 && answer.compactRevision < revision ? 'compaction' : 'scan',
      askedAt: new Date(clock.now()).toISOString(),
    };
  } catch (error) {
    if (isEtcdOpsError(error, 'CANCELLED')) throw error;
    // The member has restarted, or was compacted again. Skip it, because the next compaction provides a new hash.
    logger.debug('witness-none', { cluster: spec.name, endpoint: view.endpoint, reason: describeError(error) });
    return undefined;
  }
}

function memberOf(etcd: EtcdCluster, { endpoint }: MemberView): EtcdMember {
  return etcd.members().find((member) => member.endpoint === endpoint)!;
}

async function readPosition({
  positions,
  spec,
}: Pick<WitnessTaskOptions, 'positions' | 'spec'>): Promise<Position | undefined> {
  return (await positions.get(positionKey(spec.name)))?.value;
}

const HISTORY_MISMATCH: Readonly<Record<Exclude<HistoryOutcome, 'same'>, string>> = {
  other: 'the member does not have the last captured changes: the cluster was restored, or the member lags behind',
  unknown: 'no captured changes are available to compare with the cluster',
};

/**
 * Checks whether a member's history continues the current timeline. A restore can keep the cluster and member ids, so the watcher service
 * may not yet have noticed that the history has diverged. Storing the member's hashes under the old timeline would then cause a false
 * report of corruption.
 */
async function checkHistory(
  member: EtcdMember,
  { spec, positions, signal, timeline }: WitnessTaskOptions & { timeline: number },
): Promise<HistoryOutcome> {
  const position = await readPosition({ positions, spec });
  if (position?.timeline !== timeline) return 'other';
  return await compareHistory(member, position, { signal, timeoutMs: spec.timeouts.requestMs });
}

interface LastWitnesses {
  /** The compact revision of the newest witness, or -1 if there is none. */
  compactRevision: number;
  scanMs: number | undefined;
}

/** Lists the witnesses by their object names, and reads the newest record. */
async function readLastWitnesses(
  store: ObjectStore,
  cluster: string,
  from: { timeline: number; revision: number },
  signal: AbortSignal,
): Promise<LastWitnesses> {
  const entries = (await listWitnesses(store, cluster, { from, signal })).filter(
    ({ timeline }) => timeline === from.timeline,
  );
  const newest = entries.at(-1);
  if (newest === undefined) return { compactRevision: -1, scanMs: undefined };
  const record = await readWitness(store, newest.key, [], { signal });
  const lastMs = Math.max(...entries.map(({ askedAtMs }) => askedAtMs));
  // The newest record is unreadable, so its compact revision is unknown.
  if (record === undefined) return { compactRevision: -1, scanMs: lastMs };
  // For a hash that was computed during a compaction, `revision` is the revision of that compaction.
  return { compactRevision: record.source === 'compaction' ? record.revision : record.compactRevision, scanMs: lastMs };
}

function distinctHashes(records: readonly WitnessRecord[]): WitnessRecord[] {
  return [...new Map(records.map((one) => [`${one.revision}/${one.compactRevision}/${one.hash}`, one])).values()];
}

function contradicts(one: WitnessRecord, other: WitnessRecord): boolean {
  return one.revision === other.revision && one.compactRevision === other.compactRevision && one.hash !== other.hash;
}

/** Returns the information about witnesses that the previous task saved. Information about another timeline is ignored. */
function knownWitnesses(known: TaskSummary<'witness'>['known'], timeline: number): LastWitnesses {
  if (known?.timeline !== timeline) return { compactRevision: -1, scanMs: undefined };
  return { compactRevision: known.compactRevision ?? -1, scanMs: known.scanMs };
}
