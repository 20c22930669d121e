import { hostname } from 'node:os';
import { isDeepStrictEqual } from 'node:util';
import {
  authDiffers,
  membershipFields,
  monotonicMs,
  nextMembership,
  readWriters,
  recordedCluster,
  type AuthState,
  type ListedWriter,
  type RecordedCluster,
  type RecordedMember,
  type SeenRevision,
  type WriterRecord,
} from '@etcd-ops/core';
import {
  RepositoryLeaseKeeper,
  type RepositoryLeaseKeeperOptions,
  type ObservedCluster,
  type RecordContent,
  type WriterFacts,
} from '@etcd-ops/writer';
import { findMajorityElsewhere, tryReadRecordedCluster } from '@etcd-ops/health/members';
import { SeenHead } from './seen-head.ts';

type Options = Pick<RepositoryLeaseKeeperOptions, 'spec' | 'context'> & { isOneOff?: boolean | undefined };
type LeaseKeeper = Pick<RepositoryLeaseKeeper, 'isHeld' | 'stored' | 'renewMs' | 'renewNow'>;

/** The maximum number of writes of etcd's revision between two renewals of the repository's lease, while capture is stalled. */
const STALLED_WRITES_PER_RENEWAL = 20;

/** The lease that allows writing to a cluster's repository, and the recorder that supplies the data for each renewal of that lease. */
export interface RecordedRepositoryLease {
  repositoryLease: RepositoryLeaseKeeper;
  recorder: ClusterRecorder;
}

export function createRecordedRepositoryLease(
  options: Omit<RepositoryLeaseKeeperOptions, 'content'> & Options,
): RecordedRepositoryLease {
  const recorder: ClusterRecorder = new ClusterRecorder(options, () => repositoryLease);
  const repositoryLease = new RepositoryLeaseKeeper({ ...options, content: recorder });
  return { repositoryLease, recorder };
}

/**
 * Keeps etcd's member list, auth revision and newest revision up to date in the writer record. If the cluster is lost, a restore reads
 * these values to rebuild the same members, and to warn about changes that are missing from the backups.
 */
export class ClusterRecorder implements RecordContent {
  readonly #options: Options;
  readonly #repositoryLease: () => LeaseKeeper;
  readonly #head: SeenHead;
  /** The cluster as this process knows it, from etcd or from the previous writer record. */
  #observed: Pick<WriterFacts, 'clusterId' | 'timeline' | 'auth'> | undefined;
  /** The member list to write into the record. */
  #recordedMembers: RecordedCluster | undefined;
  /** The member list from the most recent connection. It is kept until `settle` can compare it with the list in the store. */
  #unsettledList:
    | { clusterId: bigint; members: ReturnType<ObservedCluster['members']>; isNewHistory: boolean }
    | undefined;
  /** True once the watcher has connected to etcd and compared it with the backups. */
  #hasCompared = false;
  /** True once the writer record of the previous daemon process has been loaded. */
  #hasLoaded = false;
  /** That record, which this process overwrites. */
  #previous: WriterRecord | undefined;
  /** The monotonic time before which `noteStalled` writes no record. */
  #nextStalledWriteMs = -Infinity;

  constructor(options: Options, repositoryLease: () => LeaseKeeper) {
    this.#options = options;
    this.#repositoryLease = repositoryLease;
    this.#head = new SeenHead(options.context.clock, options.spec.snapshots.deltaPeriodMs);
  }

  get isKnown(): boolean {
    return this.#observed !== undefined;
  }

  /** The newest revision that this process has seen in etcd. */
  get seen(): SeenRevision | undefined {
    return this.#head.last;
  }

  /** The last recorded members, which are available without a request to the store. */
  get lastRecorded(): RecordedCluster | undefined {
    return this.#recordedMembers;
  }

  /** Returns the members that this process saw most recently. If it has seen none, returns those in the repository. It never throws. */
  async recorded(): Promise<RecordedCluster | undefined> {
    if (this.#recordedMembers !== undefined) return this.#recordedMembers;
    const { context, spec } = this.#options;
    const store = await context.openStore(spec.store).catch(() => undefined);
    const stored = store && (await tryReadRecordedCluster(store, spec.name));
    return (this.#recordedMembers ??= stored);
  }

  /** Returns the times at which, by the writer records, etcd still had this revision. It never throws. */
  async timesAt(
    { timeline, revision }: { timeline: number; revision: number },
    listed: readonly ListedWriter[],
    signal: AbortSignal,
  ): Promise<number[]> {
    const { context, spec } = this.#options;
    const read = async () => await readWriters(await context.openStore(spec.store), spec.name, listed, { signal });
    const stored = await read().catch(() => []);
    return [...stored.map(({ record }) => record), this.#previous].flatMap((record) =>
      record?.timeline === timeline && record.headRevision === revision ? Date.parse(record.seenAt) : [],
    );
  }

  /** Records the revision that etcd has just reported. */
  noteSeen(headRevision: number): void {
    this.#head.note(headRevision);
  }

  /** Records the revision that the watch has reached. It is often newer than the revision that etcd reported in its latest response. */
  noteCaptured({ timeline, revision }: { timeline: number; revision: number }): void {
    const isRecordedTimeline = timeline === (this.#observed?.timeline ?? timeline);
    if (isRecordedTimeline && revision > (this.seen?.revision ?? 0)) this.#head.note(revision);
  }

  /** Saves etcd's newest revision immediately while capture is stalled, because this host may be about to fail. It never throws. */
  async noteStalled(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options.context;
    const repositoryLease = this.#repositoryLease();
    // `due` is the revision that should have been uploaded by now. No write is needed if the record already has it.
    const due = this.#head.noteStalled();
    const isRecorded = (due?.revision ?? 0) <= (repositoryLease.stored?.due?.revision ?? 0);
    if (isRecorded || !repositoryLease.isHeld || monotonicMs(clock) < this.#nextStalledWriteMs) return;
    // Block further writes until this one has finished.
    this.#nextStalledWriteMs = Infinity;
    await repositoryLease.renewNow(signal);
    this.#nextStalledWriteMs = monotonicMs(clock) + repositoryLease.renewMs / STALLED_WRITES_PER_RENEWAL;
  }

  /**
   * Records the state of etcd's users and roles, so that a restore can warn if they changed after the last full snapshot. The state is
   * normally uploaded when the daemon next renews its record in the store. If `isUrgent` is true, a changed state is uploaded immediately.
   * It never throws.
   */
  async noteAuth(state: AuthState, { isUrgent, signal }: { isUrgent: boolean; signal: AbortSignal }): Promise<void> {
    const { authRevision, authEnabled } = state;
    if (this.#observed === undefined || !hasAuthChanged(state, this.#observed.auth)) return;
    const auth = {
      ...(authRevision === undefined ? {} : { authRevision }),
      ...(authEnabled === undefined ? {} : { authEnabled }),
      since: new Date(this.#options.context.clock.now()).toISOString(),
    };
    this.#observed = { ...this.#observed, auth };
    if (isUrgent) await this.#repositoryLease().renewNow(signal);
  }

  /** Records the member list, which must come from a member that has a quorum. A changed list is uploaded immediately. */
  async noteMembers(clusterId: bigint, list: readonly RecordedMember[], signal: AbortSignal): Promise<void> {
    // Ignore the list until the watcher has established that it belongs to the cluster of the backups.
    if (this.#observed?.clusterId !== clusterId.toString(16) || !this.#hasCompared) return;
    const before = this.#recordedMembers?.members;
    this.#setMembers(clusterId, list);
    if (!isDeepStrictEqual(before, this.#recordedMembers?.members)) await this.#repositoryLease().renewNow(signal);
  }

  /** Called when the watcher has connected. The timeline 1 is a placeholder until `noteCompared`. */
  noteConnected({ clusterId, headRevision }: ObservedCluster): void {
    this.noteSeen(headRevision);
    this.#observed ??= { timeline: 1, clusterId: clusterId.toString(16) };
  }

  /** Called when the watcher has compared etcd with the backups, and so knows the timeline. `isNew` means that a new history begins. */
  noteCompared(
    seen: ObservedCluster,
    { timeline, isNew }: { timeline: number; isNew: boolean },
  ): { isNewTimeline: boolean } {
    const clusterId = seen.clusterId.toString(16);
    const before = this.#observed?.clusterId === clusterId ? this.#observed : { timeline: 1, clusterId };
    const isNewTimeline = before.timeline !== timeline;
    this.#observed = { ...before, timeline };
    this.#unsettledList = { clusterId: seen.clusterId, members: seen.members(), isNewHistory: isNew };
    this.#hasCompared = true;
    this.#head.noteCompared({ isNewTimeline });
    return { isNewTimeline };
  }

  async load(readStored: () => Promise<WriterRecord | undefined>): Promise<void> {
    if (this.#options.spec.snapshots.deltaPeriodMs === 0) this.#adoptFromUploader(await readStored());
    else if (!this.#hasLoaded) this.#continuePrevious(await readStored());
  }

  /**
   * Updates the recorded member list with the list that etcd reported on the watcher's most recent connection. The recorded list is kept
   * instead if a majority of the recorded members is still running elsewhere. That can happen after one member was started with
   * `--force-new-cluster`, which continues the same history with a new member list.
   */
  async settle(): Promise<void> {
    const listed = this.#unsettledList;
    // There is no new list, and the recorded list has been read already.
    if (listed === undefined && this.#hasLoaded && this.#hasCompared) return;
    const [before, list] = await Promise.all([this.recorded(), listed?.members]);
    if (listed === undefined || list === undefined) return;
    const { endpoints } = this.#options.spec;
    const isPartitioned =
      !listed.isNewHistory &&
      before !== undefined &&
      (await findMajorityElsewhere(before, list, { endpoints })).length > 0;
    // A newer connection may have replaced the list during the awaits.
    if (!isPartitioned && this.#unsettledList === listed) this.#setMembers(listed.clusterId, list);
  }

  fields(): ReturnType<RecordContent['fields']> {
    const cluster = this.#clusterFields();
    const { seenAtMs, ...head } = this.#head.fields(cluster.timeline);
    const { isOneOff } = this.#options;
    return { cluster: { ...cluster, ...head, ...(isOneOff && { isOneOff }) }, seenAtMs };
  }

  /** Adopts the member list that the uploader records with each full snapshot if deltas are disabled. */
  #adoptFromUploader(record: WriterRecord | undefined): void {
    if (record?.state !== 'writes') return;
    this.#observed = { clusterId: record.clusterId, timeline: record.timeline };
    this.#recordedMembers = recordedCluster([{ record }]);
  }

  /** Takes over the values of the previous process's record. A record in the state `ended` stays unchanged until etcd responds. */
  #continuePrevious(record: WriterRecord | undefined): void {
    // A record in the state `claims` is from a process that had not begun to write.
    if (record === undefined || record.state === 'claims') return;
    this.#previous ??= record;
    const isFromThisHost = record.renewal === undefined || record.host === hostname();
    this.#head.inherit(record, isFromThisHost);
    if (record.state === 'ended' && (this.seen === undefined || !isFromThisHost)) return;
    const { clusterId, timeline, auth } = record;
    // What this process has already observed takes precedence.
    this.#observed = { clusterId, timeline, ...(auth && record.state === 'writes' && { auth }), ...this.#observed };
    this.#hasLoaded = true;
  }

  #setMembers(clusterId: bigint, list: readonly RecordedMember[]): void {
    const { endpoints } = this.#options.spec;
    const timeline = this.#observed?.timeline ?? 1;
    this.#unsettledList = undefined;
    this.#recordedMembers = {
      clusterId,
      timeline,
      endpoints,
      localEndpoints: endpoints,
      ...nextMembership(this.#recordedMembers, list),
    };
  }

  /**
   * Returns the cluster id and the timeline for the writer record in the store. Until the watcher has compared etcd with the backups, the
   * values that are already in the repository are kept.
   */
  #clusterFields(): ReturnType<RecordContent['fields']>['cluster'] {
    const observed = this.#observed ?? { clusterId: '0', timeline: 1 };
    const recorded = this.#recordedMembers;
    if (recorded === undefined) return observed;
    const clusterId = recorded.clusterId.toString(16);
    const isRecordOutdated = this.#hasCompared || observed.timeline > recorded.timeline;
    const cluster = isRecordOutdated ? observed : { ...observed, clusterId, timeline: recorded.timeline };
    // The recorded members are included only if they belong to this cluster.
    return cluster.clusterId === clusterId ? { ...cluster, ...membershipFields(recorded) } : cluster;
  }
}

function hasAuthChanged(state: AuthState, known: AuthState | undefined): boolean {
  if (known === undefined || authDiffers(known, state)) return true;
  return known.authRevision === undefined && state.authRevision !== undefined;
}
