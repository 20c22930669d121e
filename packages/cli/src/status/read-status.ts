/**
 * `etcd-ops status` and the console's verdict combine three sources of information. A given machine may have access to only some of them:
 *
 * - The repository shows what can be restored and which host is active, and takes precedence over the other sources on these two points
 *   (`find-repositories.ts`).
 * - This host's daemon, or a fleet, reports on the capture, the tasks and the open alarms (`ask-services.ts`).
 * - The etcd members are queried with the daemon's settings, or else with those recorded in the repository (`members-from-here.ts`).
 *
 * `judgeCluster` derives the verdict and the problems from these sources. If a source is unreachable, the values that depend on it are shown
 * as unknown. A cluster that appears in no source is not shown.
 */
import { askMembers, describeMembers } from '@etcd-ops/health/members';
import {
  compareChain,
  groupOf,
  judgeAbsence,
  judgeCluster,
  judgeFleet,
  judgeMemberDisks,
  withStoredEnd,
  type AbsentServices,
  type HealthFacts,
  type HealthProblem,
} from '@etcd-ops/health';
import { readHostRecovery } from '@etcd-ops/health/recovery';
import type { ClusterSpec, StatusAnswer } from '@etcd-ops/bus';
import { EtcdOpsError, isCriticallyFull } from '@etcd-ops/core';
import { etcdAccess } from '@etcd-ops/service-kit';
import { natsAccess, readDaemonRecord, readHostFilesFailures, requestOptions, findStateDir } from '@etcd-ops/daemon';
import type { Language, LocalizedText } from '@etcd-ops/texts';
import { findRetention } from '@etcd-ops/actions/retention';
import { DEFAULT_CLUSTER } from '../options/repository-options.ts';
import { describeProblems } from '../output/render-problems.ts';
import { specsOfStateDir } from '../store/daemon-specs.ts';
import { describeStore } from '../store/locations.ts';
import { findRecovery } from '../store/recovery-note.ts';
import { findAbsentServices } from './absent-services.ts';
import { askServices, reportOf, type ServicesAnswer } from './ask-services.ts';
import {
  describeCluster,
  withPinsLeft,
  type ClusterStatus,
  type Status,
  type UnjudgedStatus,
} from './cluster-status.ts';
import { emptyNatsProblems, isNatsEmpty, rememberedClusters } from './empty-nats.ts';
import { findRepositories, type FoundRepositories } from './find-repositories.ts';
import { findHostProblems, findRemovedCluster, readDaemonDisk, type ThisHost } from './host-problems.ts';
import { membersFromHere } from './members-from-here.ts';
import type { ShownCluster } from './render-status.ts';
import { hasBackups, type RepositoryReading } from './repository-status.ts';
import { withReceipts } from './replica-status.ts';
import type { StatusOptions } from './status-flags.ts';

/** The sources that `status` could access on this host. */
interface StatusContext extends FoundRepositories, ThisHost {
  options: StatusOptions;
  language: Language;
  tell: (note: LocalizedText) => void;
  isFleet: boolean;
  /** Whether the fleet's NATS has lost its data. If so, the fleet's reports cannot be used. */
  isEmpty: boolean;
  hasAnswer: boolean;
  /** The clusters of this host's daemon. */
  specs: readonly ClusterSpec[];
  /** The problems of the daemon or fleet as a whole. */
  fleetProblems: readonly HealthProblem[];
}

export interface StatusReading extends StatusContext {
  status: Status;
  clusters: ShownCluster[];
  /** Why no daemon or fleet has answered. */
  unanswered?: { error: EtcdOpsError; services: AbsentServices } | undefined;
}

/** Reads the status from all sources that this machine can reach. A source that fails is reported in the result. */
export async function readStatus(
  options: StatusOptions,
  { language, tell }: Pick<StatusContext, 'language' | 'tell'>,
): Promise<StatusReading> {
  const stateDir = options.stateDir ?? findStateDir(options);
  const nats = natsAccess(requestOptions(options));
  const isFleet = nats !== undefined;
  // The services are queried before the repository is read. That way, every backup that they report is already in the repository's listing.
  const answerOrError = await askServices({ nats, stateDir, named: options.clusterName });
  const answer = answerOrError instanceof EtcdOpsError ? undefined : answerOrError;
  const services = answer?.status.services;
  const hasEmptyNats = isFleet && services === undefined && (await isNatsEmpty(options));
  // A daemon that is down has left its specs in its state directory.
  const specs = answer?.specs ?? (isFleet ? [] : specsOfStateDir(stateDir));
  const rememberedSpecs = hasEmptyNats ? rememberedClusters(answer?.status) : [];
  const reported = answer?.status.clusters.map(({ cluster }) => cluster) ?? [];
  const [repositories, members] = await Promise.all([
    findRepositories(options, { specs: [...specs, ...rememberedSpecs], reported }),
    askMembers(answer?.specs ?? []),
  ]);
  // This comes after the slow reading of the store, during which a daemon may have finished its restart.
  const ownStateDir = options.stateDir ?? options.daemonStateDir ?? stateDir;
  const absent: AbsentServices =
    answerOrError instanceof EtcdOpsError
      ? await findAbsentServices(answerOrError, { isFleet, stateDir, ownStateDir })
      : { state: 'none' };
  const disk = isFleet ? undefined : await readDaemonDisk(stateDir, answer !== undefined);
  // --store-as-of reads a past state of the bucket, which needs no daemon. The daemon has usually been stopped in that situation.
  const isPast = options.storeAsOf !== undefined && repositories.readings.some(hasBackups);
  const leases = repositories.readings.map(({ lease }) => lease);
  const absence = isPast ? undefined : judgeAbsence(absent, leases);
  // A full disk is already reported as a problem of each cluster. Advice to start the daemon would not help in that case.
  const isDownForFullDisk = 'pid' in absent && disk !== undefined && isCriticallyFull(disk);
  const absenceProblems = isDownForFullDisk ? [] : (absence?.problems ?? []);
  const fleetProblems = hasEmptyNats ? emptyNatsProblems(rememberedSpecs) : (answer?.problems ?? absenceProblems);
  const context: StatusContext = {
    ...repositories,
    hasAnswer: answer !== undefined,
    options,
    language,
    tell,
    stateDir,
    ownStateDir,
    isFleet,
    isEmpty: hasEmptyNats,
    specs,
    disk,
    fleetProblems,
  };
  if (repositories.others !== undefined) tell(repositories.others);
  // A repository without backups is shown only if no daemon answered, and no other cluster exists that the user may have meant. Without
  // access to the daemon or fleet, the user may have meant one of its repositories.
  const showsEmptyRepositories =
    answer === undefined && !isFleet && (repositories.others === undefined || options.output === 'json');
  // The lease is `unknown` if the store could not be read. Such a repository is shown for its error, unless services can report instead.
  const isShown = (one: RepositoryReading): boolean =>
    hasBackups(one) ||
    (one.lease.state === 'unknown'
      ? answer === undefined && !isFleet
      : showsEmptyRepositories && absent.state !== 'forbidden');
  // First come the clusters that a daemon or fleet has reported, and then those that are known only from their repositories.
  const clusters = await Promise.all([
    ...(answer?.status.clusters ?? []).map((one) => reportedCluster(one, answer!, members.get(one.cluster), context)),
    ...repositories.readings.flatMap((one, index) =>
      reported.includes(one.cluster) || !isShown(one)
        ? []
        : storedCluster(one, absence?.ofClusters[index] ?? [], context),
    ),
  ]);
  const statuses = clusters.map((cluster) => cluster.status);
  const fleet = judgeFleet(fleetProblems, statuses, { nowMs: Date.now() });
  const status: Status = {
    verdict: fleet.verdict,
    daemon: { running: answer !== undefined, ...(isFleet ? {} : { stateDir }) },
    ...(services === undefined ? {} : { services }),
    problems: describeProblems(fleet.problems, undefined, language),
    ...(answer?.status.oldRestores && { oldRestores: answer.status.oldRestores }),
    clusters: statuses,
  };
  const unanswered = answerOrError instanceof EtcdOpsError ? { error: answerOrError, services: absent } : undefined;
  return { ...context, status, clusters, unanswered };
}

/**
 * Builds the status of a cluster that no daemon has reported, from its repository and by asking its members directly.
 * @param leaseProblems The problems that the repository's lease shows.
 */
async function storedCluster(
  reading: RepositoryReading,
  leaseProblems: readonly HealthProblem[],
  context: StatusContext,
): Promise<ShownCluster> {
  const { options, specs } = context;
  const { cluster: name, backups } = reading;
  const ownSpec = specs.find((spec) => spec.name === name);
  const isCurrentState = options.storeAsOf === undefined;
  const { members, compared } =
    isCurrentState && !context.isFleet ? await membersFromHere(reading, ownSpec, options) : {};
  const lease = isCurrentState ? reading.lease : undefined;
  const observedProblems = [
    ...(reading.remote?.found ?? []),
    ...(reading.replicas?.problems ?? []),
    ...(await findMemberDiskProblems(ownSpec, members, context)),
    ...(await findHostProblems({ members, backups, lease }, { ...context, cluster: name })),
  ];
  const seenAt = reading.status.repository?.writer?.seenAt;
  const recovery = isCurrentState ? await findRecovery({ ...options, clusterName: name }, seenAt) : undefined;
  const removalProblems = isCurrentState && !context.isFleet ? await askWhetherRemoved(reading, context) : [];
  // The removal of the cluster from the daemon explains the state of the lease, so it replaces the lease's problems.
  const found = [...(removalProblems.length === 0 ? leaseProblems : removalProblems), ...observedProblems];
  const facts = { ...reading.remote, recovery, backups, members, compared, found };
  const isPlaceholderName = name === DEFAULT_CLUSTER && ownSpec === undefined && !hasBackups(reading);
  const etcd = members === undefined || members.facts.failure !== undefined ? {} : { etcd: describeMembers(members) };
  const { destinations = [] } = reading.replicas ?? {};
  const status = {
    cluster: name,
    last: {},
    failures: [],
    ...reading.status,
    ...retentionOf(reading),
    ...etcd,
    ...(destinations.length > 0 && { destinations }),
  };
  return withHealth(
    { status, facts, title: isPlaceholderName ? describeStore({ ...options }) : undefined },
    reading,
    context,
  );
}

/** Judges a cluster, and adds the result to its status. */
function withHealth(
  { status, facts, title }: Pick<ShownCluster, 'facts' | 'title'> & { status: UnjudgedStatus },
  reading: RepositoryReading | undefined,
  { options, stateDir, language, fleetProblems }: StatusContext,
): ShownCluster {
  const { verdict, outcomes, invariants, problems } = judgeCluster({ ...facts, fleetProblems }, { nowMs: Date.now() });
  const key = options.identityFile ?? options.identityCommand ?? readDaemonRecord(stateDir)?.identityFiles;
  const lacksKey = reading?.isEncrypted === true && key === undefined;
  const described = describeProblems(problems, title === undefined ? status.cluster : undefined, language, {
    lacksKey,
  });
  const groups = problems.map((problem) => groupOf(problem, facts.report));
  return { status: { ...status, verdict, outcomes, problems: described, invariants }, facts, groups, title };
}

/**
 * Checks whether the cluster was removed from this host's daemon. After a removal, a search by cluster name no longer finds the daemon. The
 * daemon that the configuration file describes is therefore queried too.
 */
async function askWhetherRemoved(reading: RepositoryReading, context: StatusContext): Promise<HealthProblem[]> {
  if (context.hasAnswer) return await findRemovedCluster(reading, context.stateDir);
  const stateDir = context.options.daemonStateDir;
  if (stateDir === undefined || stateDir === context.stateDir) return [];
  const answerOrError = await askServices({ nats: undefined, stateDir });
  if (answerOrError instanceof EtcdOpsError) return [];
  if (answerOrError.status.clusters.some(({ cluster }) => cluster === reading.cluster)) return [];
  return await findRemovedCluster(reading, stateDir);
}

/** Builds the status of a cluster that the daemon or fleet has reported, and adds the information from its repository. */
async function reportedCluster(
  clusterAnswer: StatusAnswer['clusters'][number],
  answer: ServicesAnswer,
  members: HealthFacts['members'],
  context: StatusContext,
): Promise<ShownCluster> {
  const { cluster: name, deletions } = clusterAnswer;
  const { store: _, ...withoutStore } = clusterAnswer;
  const listedReading = context.readings.find(({ cluster }) => cluster === name);
  // If the user did not specify the store, it is possible that only the daemon's or fleet's services have access to it. So if this host
  // cannot read the store, use the services' report instead.
  const isUsable =
    listedReading &&
    (!context.isImplied || (context.isFleet ? hasBackups(listedReading) : listedReading.location !== undefined));
  const reading = isUsable === true ? listedReading : undefined;
  // Failed backups of the host's files belong to no cluster, so they are shown with the selected or only one.
  const ownsHostFiles = name === context.options.clusterName || answer.status.clusters.length === 1;
  const hostFailures = ownsHostFiles ? await readHostFilesFailures(context.stateDir) : [];
  const reported = { ...withoutStore, failures: [...hostFailures, ...(clusterAnswer.failures ?? [])] };
  const { backups: readBackups, pins, status: stored } = reading ?? {};
  // Only the repository that a daemon writes to is compared with etcd. A copy, or a view with --store-as-of, is expected to lag.
  const isActiveRepository = stored?.repository?.writer !== undefined && context.options.storeAsOf === undefined;
  // `withStoredEnd` detects that the store ends before the revision that the services have uploaded.
  const backups =
    isActiveRepository && readBackups && !(readBackups instanceof EtcdOpsError)
      ? withStoredEnd(readBackups, clusterAnswer.durable)
      : readBackups;
  const spec = answer.specs.find((one) => one.name === name);
  const compared = spec && isActiveRepository ? await compareChain(spec, members, backups) : undefined;
  const nowMs = Date.now();
  const recovery = context.isFleet ? undefined : await readHostRecovery(name, nowMs);
  const report = reportOf(name, answer, hostFailures);
  const facts = {
    recovery,
    report: context.isEmpty ? undefined : report,
    lease: reading?.remote?.lease,
    members,
    backups,
    compared,
    found: [
      ...(await findHostProblems({ report, members }, { ...context, cluster: name, ownStateDir: context.stateDir })),
      ...(await findMemberDiskProblems(spec, members, context)),
    ],
  };
  const status = {
    ...describeCluster(reported, nowMs, reading?.status ?? {}),
    ...retentionOf(reading, spec),
    ...(clusterAnswer.destinations && { destinations: withReceipts(clusterAnswer.destinations, reading?.replicas) }),
    ...(deletions === undefined ? {} : { deletions: withPinsLeft(deletions, pins, nowMs) }),
    ...(members === undefined ? {} : { etcd: describeMembers(members) }),
  };
  return withHealth({ status, facts }, reading, context);
}

/**
 * Returns the problems of the etcd members' disks. A disk that cannot be measured causes only a note, because on some hosts the user cannot
 * make it measurable.
 */
async function findMemberDiskProblems(
  spec: ClusterSpec | undefined,
  members: HealthFacts['members'],
  { disk, options, tell }: StatusContext,
): Promise<HealthProblem[]> {
  if (spec === undefined || members === undefined || disk === undefined) return [];
  const { problems, notes } = await judgeMemberDisks(members, etcdAccess(spec), disk);
  if (options.output !== 'json') for (const note of notes) tell(note);
  return problems;
}

/**
 * Returns the retention policy. A running daemon's settings take precedence, because the policy recorded in the repository is only updated
 * by the daemon's next task.
 */
function retentionOf(reading: RepositoryReading | undefined, spec?: ClusterSpec): Pick<ClusterStatus, 'retention'> {
  const record = reading?.backups instanceof EtcdOpsError ? undefined : reading?.backups.record;
  const retention = findRetention(typeof record === 'object' ? record : undefined, {
    spec,
    location: reading?.location,
  });
  return retention === undefined ? {} : { retention };
}
