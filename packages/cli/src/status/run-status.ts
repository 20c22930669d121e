/**
 * `etcd-ops status` combines three sources of information. A given machine may have access to only some of them:
 *
 * - The repository shows what can be restored and which host is active, and takes precedence over the other sources on these two points
 *   (`find-repositories.ts`).
 * - This host's daemon, or a fleet, reports on the capture, the tasks and the open alarms (`ask-services.ts`).
 * - The etcd members are queried with the daemon's settings, or else with those recorded in the repository (`members-from-here.ts`).
 *
 * `judgeCluster` derives the health checks (invariants) and problems from these sources. If a source is unreachable, the values that depend
 * on it are shown as unknown. A cluster that appears in no source is not shown.
 */
import { askMembers, databaseBytes, describeEtcd, describeMembers } from '@etcd-ops/health/members';
import {
  compareChain,
  groupOf,
  judgeCluster,
  judgeDisk,
  judgeApply,
  judgeMemberDisks,
  judgeNodes,
  judgeServices,
  readHostDisk,
  withStoredEnd,
  type HealthFacts,
  type HealthProblem,
  type HostDisk,
} from '@etcd-ops/health';
import { readHostRecovery } from '@etcd-ops/health/recovery';
import { readConnectionFile, type ClusterSpec, type StatusAnswer } from '@etcd-ops/bus';
import { EtcdOpsError, isCriticallyFull } from '@etcd-ops/core';
import { etcdAccess } from '@etcd-ops/service-kit';
import {
  natsAccess,
  readDaemonRecord,
  readHostFilesFailures,
  readStateProblems,
  requestOptions,
  stateDirectory,
} from '@etcd-ops/daemon';
import { shellLine, terminalLanguage, type Language } from '@etcd-ops/texts';
import { findRetention } from '@etcd-ops/actions/retention';
import { DEFAULT_CLUSTER } from '../options/repository-options.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { describeProblems } from '../output/render-problems.ts';
import { say } from '../output/say.ts';
import { specsOfStateDir } from '../store/daemon-specs.ts';
import { describeStore } from '../store/places.ts';
import { findRecovery } from '../store/recovery-note.ts';
import { askServices, reportOf, type ServicesAnswer } from './ask-services.ts';
import { describeCluster, withPinsLeft, type ClusterStatus, type Status } from './cluster-status.ts';
import { emptyNatsProblems, isNatsEmpty, rememberedClusters } from './empty-nats.ts';
import { exposedStateNotes } from './exposed-state.ts';
import { findRepositories, type FoundRepositories } from './find-repositories.ts';
import {
  findEditedFile,
  findHostProblems,
  findRemovedCluster,
  findStandbyProblems,
  findWaitingStandby,
} from './host-problems.ts';
import { isBackedUp, membersFromHere } from './members-from-here.ts';
import { missingFilesNotes } from './missing-files.ts';
import { renderOldRestores } from './render-old-restores.ts';
import { renderStatus, type ShownCluster } from './render-status.ts';
import { hasBackups, type RepositoryReading } from './repository-status.ts';
import { withReceipts } from './replica-status.ts';
import { outdatedKeyNotes } from '../failure/outdated-key.ts';
import { describeCopy } from '../failure/offsite-failure.ts';
import type { StatusOptions } from './status-flags.ts';

/** The sources that `status` could access on this host. */
interface StatusContext extends FoundRepositories {
  options: StatusOptions;
  language: Language;
  stateDir: string;
  isFleet: boolean;
  /** Whether the fleet's NATS has lost its data. If so, the fleet's reports cannot be used. */
  isEmpty: boolean;
  hasAnswer: boolean;
  /** The clusters of this host's daemon. */
  specs: readonly ClusterSpec[];
  /** The disk that this host's daemon uses. */
  disk: HostDisk | undefined;
}

/**
 * Runs `etcd-ops status`. The status is printed even if the function then throws.
 * @throws EtcdOpsError BUS_UNREACHABLE if the fleet or this host's daemon does not respond, or if no daemon is active on any host.
 */
export async function runStatus(options: StatusOptions): Promise<void> {
  const stateDir = options.stateDir ?? stateDirectory(options);
  const nats = natsAccess(requestOptions(options));
  const isFleet = nats !== undefined;
  const language = options.output === 'json' ? 'en' : terminalLanguage();
  // The services are queried before the repository is read. That way, every backup that they report is already in the repository's listing.
  const asked = await askServices({ nats, stateDir, named: options.clusterName });
  const answer = asked instanceof EtcdOpsError ? undefined : asked;
  const services = answer?.status.services;
  const isEmpty = isFleet && services === undefined && (await isNatsEmpty(options));
  const specs = answer?.specs ?? (isFleet ? [] : specsOfStateDir(stateDir));
  const remembered = isEmpty ? rememberedClusters(answer?.status) : [];
  const reported = answer?.status.clusters.map(({ cluster }) => cluster) ?? [];
  const [found, members] = await Promise.all([
    findRepositories(options, { specs: [...specs, ...remembered], reported }),
    askMembers(answer?.specs ?? []),
  ]);
  const hasDaemon = !isFleet && (answer !== undefined || specs.length > 0);
  const disk = hasDaemon ? await readHostDisk(stateDir, readDaemonRecord(stateDir)?.reserveBytes) : undefined;
  const context: StatusContext = {
    ...found,
    hasAnswer: answer !== undefined,
    options,
    language,
    stateDir,
    isFleet,
    isEmpty,
    specs,
    disk,
  };
  if (found.others !== undefined) say(found.others);
  // A repository without backups is shown only if no daemon answered, and no other cluster exists that the user may have meant.
  const showsEmptyRepositories =
    answer === undefined && !isFleet && (found.others === undefined || options.output === 'json');
  const stored = found.readings.filter(
    (one) => !reported.includes(one.cluster) && (showsEmptyRepositories || hasBackups(one)),
  );
  const clusters = await Promise.all([
    ...(answer?.status.clusters ?? []).map((one) => reportedCluster(one, answer!, members.get(one.cluster), context)),
    ...stored.map((one) => storedCluster(one, context)),
  ]);
  const absence = answer === undefined ? await judgeAbsence(context) : undefined;
  const problems = isEmpty
    ? emptyNatsProblems(remembered)
    : (absence?.problems ?? judgeServices(services ?? {}, { isFleet }));
  const status: Status = {
    daemon: { running: answer !== undefined, ...(isFleet ? {} : { stateDir }) },
    ...(services === undefined ? {} : { services }),
    problems: describeProblems(
      [...problems, ...judgeApply(answer?.lastApply), ...judgeNodes(answer?.degradedNodes)],
      undefined,
      language,
    ),
    ...(answer?.status.oldRestores && { oldRestores: answer.status.oldRestores }),
    clusters: clusters.map((cluster) => cluster.status),
  };
  // The JSON output lists all clusters even if the user specified one, because programs rely on that.
  if (options.output === 'json') emitJson(status);
  else if (answer !== undefined || isEmpty || clusters.length > 0) {
    const named = options.clusterName === DEFAULT_CLUSTER ? undefined : options.clusterName;
    const { verbose } = options;
    const { rows, columns } = process.stdout;
    const screen = rows > 0 && columns > 0 ? { rows, columns } : undefined;
    emitText(renderStatus(status.problems, clusters, { nowMs: Date.now(), language, verbose, named, screen }));
    if (status.oldRestores) emitText(`\n${renderOldRestores(status.oldRestores, { language, verbose })}`);
    for (const note of isFleet ? [] : missingFilesNotes(found.readings, specs)) {
      say(note);
    }
  }
  if (options.offsite !== undefined && options.output !== 'json' && !found.readings.some(hasBackups)) {
    say(describeCopy(options.offsite));
  }
  for (const { cluster, place, isEncrypted, recipients } of found.readings) {
    const notes = place !== undefined && isEncrypted === true ? exposedStateNotes(cluster, place, stateDir) : [];
    if (cluster === options.clusterName && options.output !== 'json') {
      notes.push(...(await outdatedKeyNotes(cluster, recipients, options)));
    }
    for (const { en, zh } of notes) say({ en: `WARNING: ${en}`, zh: `警告：${zh}` });
  }
  if (asked instanceof EtcdOpsError && absence?.isFailure === true) {
    const daemon = isFleet ? undefined : await readConnectionFile(stateDir);
    if (daemon !== undefined) throw notAnswering(stateDir, asked);
    if (absence.isStandingBy) throw notTakenOver();
    // The error has a `path` only if it says that no daemon is running in the state directory.
    if (!isFleet && asked.facts['path'] !== undefined && stored.some(hasBackups)) {
      const ofHost = options.stateDir ?? options.daemonStateDir;
      if (ofHost !== undefined || stored.length === 1) throw stoppedDaemon(status.clusters, ofHost);
    }
    // The default state directory is relevant only if the selected cluster has backups.
    const isMeant = options.stateDir !== undefined || stored.some(({ cluster }) => cluster === options.clusterName);
    if (isFleet || isMeant) throw asked;
    throw noDaemon(stored.filter((one) => !isBackedUp(one)).map(({ cluster }) => cluster));
  }
}

/**
 * Decides whether it is a problem that no daemon answered. It is normal on a standby host or a workstation while another host backs up the
 * cluster.
 */
async function judgeAbsence({
  options,
  readings,
  stateDir,
  isFleet,
  disk,
}: StatusContext): Promise<{ problems: HealthProblem[]; isFailure: boolean; isStandingBy?: true }> {
  // --store-as-of reads a past state of the bucket, which needs no daemon. The daemon has usually been stopped in that situation.
  if (options.storeAsOf !== undefined && readings.some(hasBackups)) return { problems: [], isFailure: false };
  // A hung daemon's record in the repository stays valid for a few minutes, so a valid record does not prove that the daemon works.
  const hangs = isFleet || (await readConnectionFile(stateDir)) !== undefined;
  // A full disk is already reported as a problem of each cluster. Advice to start the daemon would not help in that case.
  if (hangs && disk !== undefined && isCriticallyFull(disk)) return { problems: [], isFailure: true };
  if (!hangs && !readings.some(isBackedUp)) {
    const waiting = findWaitingStandby(options.stateDir ?? options.daemonStateDir ?? stateDir);
    if (waiting !== undefined) return { problems: waiting, isFailure: true, isStandingBy: true };
  }
  if (hangs || !readings.some(isBackedUp)) return { problems: judgeServices(undefined, { isFleet }), isFailure: true };
  return { problems: [], isFailure: readDaemonRecord(stateDir)?.hasEnded === true || !readings.every(isBackedUp) };
}

function notTakenOver(): EtcdOpsError {
  return new EtcdOpsError('BUS_UNREACHABLE', {
    message: { en: 'The standby on this host has not become active', zh: '本机的备用守护进程尚未成为活动守护进程' },
    cause: new Error('The standby is waiting until the store accepts writes and etcd responds.'),
    facts: { whyZh: '它在等待存储可以写入且 etcd 有响应。' },
    remedy: (surface) => ({
      en: `Test the store and etcd with ${surface.command('check')}. The daemon's log shows what it is waiting for.`,
      zh: `请用 ${surface.command('check')} 检查两者。守护进程的日志会说明它在等待什么。`,
    }),
  });
}

function notAnswering(stateDir: string, cause: EtcdOpsError): EtcdOpsError {
  return new EtcdOpsError(cause.code, {
    message: { en: `The daemon of ${stateDir} does not respond`, zh: `${stateDir} 的守护进程没有响应` },
    cause,
    remedy: {
      en: 'Run the command again. If the daemon still does not respond, check its log and restart it.',
      zh: '请重新查询。若仍无响应，请查看其日志并重启它。',
    },
  });
}

/** Returns the error for a stopped daemon. This error ends the output, so it repeats the command that fixes the most urgent problem. */
function stoppedDaemon(clusters: readonly ClusterStatus[], stateDir: string | undefined): EtcdOpsError {
  const names = clusters.map(({ cluster }) => cluster).join(', ');
  const urgent = clusters.flatMap(({ problems }) => problems).find(({ severity }) => severity === 'critical');
  const first = urgent && `\`${shellLine(urgent.command)}\``;
  const place = stateDir === undefined ? '' : ` (${stateDir})`;
  return new EtcdOpsError('BUS_UNREACHABLE', {
    message: { en: `No daemon runs for ${names} on this host${place}`, zh: `本机没有守护进程在备份 ${names}${place}` },
    cause: new Error('The daemon has stopped, or was never started on this host. You can restore without it.'),
    facts: { whyZh: '它已停止，或从未在本机启动。恢复并不需要它。' },
    remedy: {
      en: `${first ? `Begin with the critical problem above: ${first}. ` : ''}To continue the backups, start \`etcd-ops snapshot\` or its service. If the daemon is already running, pass its --state-dir.`,
      zh: `${first ? `请先处理上面的严重问题：${first}。` : ''}要继续备份，请启动 \`etcd-ops snapshot\` 或其服务；若它已在运行，请用 --state-dir 指定。`,
    },
  });
}

function noDaemon(clusters: readonly string[]): EtcdOpsError {
  return new EtcdOpsError('BUS_UNREACHABLE', {
    message:
      clusters.length > 0
        ? { en: `No daemon runs for ${clusters.join(', ')}`, zh: `没有守护进程在备份 ${clusters.join('、')}` }
        : { en: 'No daemon runs here, and no backups were found', zh: '此处没有守护进程在运行，也没有找到备份' },
    cause: new Error('No daemon is registered for this user, and no repository has a record of an active daemon.'),
    facts: { whyZh: '当前用户没有登记的守护进程，仓库中也没有其记录。' },
    remedy: {
      en: 'Specify the backups with --bucket, a daemon with --state-dir, or a fleet with --nats. `etcd-ops snapshot` starts a daemon.',
      zh: '请用 --bucket 指定备份，用 --state-dir 指定守护进程，或用 --nats 指定多集群服务。`etcd-ops snapshot` 可启动守护进程。',
    },
  });
}

/** Builds the status of a cluster that no daemon has reported, from its repository and by asking its members directly. */
async function storedCluster(reading: RepositoryReading, context: StatusContext): Promise<ShownCluster> {
  const { options, language, specs, readings } = context;
  const { cluster: name, backups } = reading;
  const own = specs.find((spec) => spec.name === name);
  const isPresent = options.storeAsOf === undefined;
  const { members, compared } = isPresent && !context.isFleet ? await membersFromHere(reading, own, options) : {};
  const found = [
    ...(reading.remote?.found ?? []),
    ...(reading.replicas?.problems ?? []),
    ...judgeDisk(own && context.disk, databaseBytes(members && describeEtcd(members))),
    ...(await findMemberDiskProblems(own, members, context)),
    ...(own === undefined ? [] : await readStateProblems(context.stateDir)),
    ...(await findHostProblems(own, backups, context.stateDir)),
  ];
  if (isPresent && isBackedUp(reading)) {
    const stateDir = options.stateDir ?? options.daemonStateDir ?? context.stateDir;
    found.push(...findStandbyProblems(reading, stateDir), ...(await findEditedFile(stateDir, name)));
  }
  const seenAt = reading.status.repository?.writer?.seenAt;
  const recovery = isPresent ? await findRecovery({ ...options, clusterName: name }, seenAt) : undefined;
  const facts = { ...reading.remote, recovery, backups, members, compared, found };
  const { invariants, problems: ofCluster } = judgeCluster(facts, { nowMs: Date.now() });
  // If some clusters are being backed up, a missing daemon is reported as a problem of each cluster that has none. If no cluster is being
  // backed up, it is reported only once, for all clusters.
  const lacksDaemon = isPresent && !isBackedUp(reading) && readings.some(isBackedUp);
  const removed = isPresent && !context.isFleet ? await askWhetherRemoved(reading, context) : [];
  const judged = [...(lacksDaemon && removed.length === 0 ? judgeServices(undefined) : removed), ...ofCluster];
  const isPlaceholderName = name === DEFAULT_CLUSTER && own === undefined && !hasBackups(reading);
  const problems = describeProblems(
    judged,
    isPlaceholderName ? undefined : name,
    language,
    checkDecryptionKey(reading, context),
  );
  const etcd = members === undefined || members.facts.failure !== undefined ? {} : { etcd: describeMembers(members) };
  const { destinations = [] } = reading.replicas ?? {};
  const status = {
    cluster: name,
    problems,
    invariants,
    last: {},
    failures: [],
    ...reading.status,
    ...retentionOf(reading),
    ...etcd,
    ...(destinations.length > 0 && { destinations }),
  };
  const groups = judged.map((problem) => groupOf(problem));
  return { status, facts, groups, title: isPlaceholderName ? describeStore({ ...options }) : undefined };
}

/**
 * Checks whether the cluster was removed from this host's daemon. After a removal, a search by cluster name no longer finds the daemon. The
 * daemon that the configuration file describes is therefore queried too.
 */
async function askWhetherRemoved(reading: RepositoryReading, context: StatusContext): Promise<HealthProblem[]> {
  if (context.hasAnswer) return await findRemovedCluster(reading, context.stateDir);
  const stateDir = context.options.daemonStateDir;
  if (stateDir === undefined || stateDir === context.stateDir) return [];
  const asked = await askServices({ nats: undefined, stateDir });
  if (asked instanceof EtcdOpsError) return [];
  if (asked.status.clusters.some(({ cluster }) => cluster === reading.cluster)) return [];
  return await findRemovedCluster(reading, stateDir);
}

/** Builds the status of a cluster that the daemon or fleet has reported, and adds the information from its repository. */
async function reportedCluster(
  given: StatusAnswer['clusters'][number],
  answer: ServicesAnswer,
  members: HealthFacts['members'],
  context: StatusContext,
): Promise<ShownCluster> {
  const { cluster: name, deletions } = given;
  const { store: _, ...own } = given;
  const found = context.readings.find(({ cluster }) => cluster === name);
  // If the user did not specify the store, it is possible that only the daemon's or fleet's services have access to it. So if this host
  // cannot read the store, use the services' report instead.
  const isUsable = found && (!context.isImplied || (context.isFleet ? hasBackups(found) : found.place !== undefined));
  const reading = isUsable === true ? found : undefined;
  const isOfHost = name === context.options.clusterName || answer.status.clusters.length === 1;
  const hostFailures = isOfHost ? await readHostFilesFailures(context.stateDir) : [];
  const reported = { ...own, failures: [...hostFailures, ...(given.failures ?? [])] };
  const { backups: read, pins, status: stored } = reading ?? {};
  // Only the repository that a daemon writes to is compared with etcd. A copy, or a view with --store-as-of, is expected to lag.
  const isActiveRepository = stored?.repository?.writer !== undefined && context.options.storeAsOf === undefined;
  const backups =
    isActiveRepository && read && !(read instanceof EtcdOpsError) ? withStoredEnd(read, given.durable) : read;
  const spec = answer.specs.find((one) => one.name === name);
  const compared = spec && isActiveRepository ? await compareChain(spec, members, backups) : undefined;
  const nowMs = Date.now();
  const recovery = context.isFleet ? undefined : await readHostRecovery(name, nowMs);
  const facts = {
    recovery,
    report: context.isEmpty ? undefined : reportOf(reported, answer, pins),
    members,
    backups,
    compared,
    found: [
      ...(await readStateProblems(context.stateDir)),
      ...(await findEditedFile(context.stateDir, name)),
      ...judgeDisk(context.disk, databaseBytes(members ? describeEtcd(members) : given.owner?.capture?.etcd)),
      ...(await findMemberDiskProblems(spec, members, context)),
    ],
  };
  const { problems: judged, invariants } = judgeCluster(facts, { nowMs });
  const status = {
    ...describeCluster(reported, nowMs, reading?.status ?? {}),
    ...retentionOf(reading, spec),
    ...(given.destinations && { destinations: withReceipts(given.destinations, reading?.replicas) }),
    ...(deletions === undefined ? {} : { deletions: withPinsLeft(deletions, pins, nowMs) }),
    ...(members === undefined ? {} : { etcd: describeMembers(members) }),
    problems: describeProblems(judged, name, context.language, checkDecryptionKey(reading, context)),
    invariants,
  };
  return { status, facts, groups: judged.map((problem) => groupOf(problem, facts.report)) };
}

/**
 * Returns the problems of the etcd members' disks. A disk that cannot be measured causes only a note, because on some hosts the user cannot
 * make it measurable.
 */
async function findMemberDiskProblems(
  spec: ClusterSpec | undefined,
  members: HealthFacts['members'],
  { disk, options }: StatusContext,
): Promise<HealthProblem[]> {
  if (spec === undefined || members === undefined || disk === undefined) return [];
  const { problems, notes } = await judgeMemberDisks(members, etcdAccess(spec), disk);
  if (options.output !== 'json') for (const note of notes) say(note);
  return problems;
}

/**
 * Returns the retention policy. A running daemon's settings take precedence, because the policy recorded in the repository is only updated
 * by the daemon's next task.
 */
function retentionOf(reading: RepositoryReading | undefined, spec?: ClusterSpec): Pick<ClusterStatus, 'retention'> {
  const record = reading?.backups instanceof EtcdOpsError ? undefined : reading?.backups.record;
  const retention = findRetention(typeof record === 'object' ? record : undefined, { spec, place: reading?.place });
  return retention === undefined ? {} : { retention };
}

function checkDecryptionKey(
  reading: RepositoryReading | undefined,
  { options, stateDir }: StatusContext,
): { lacksKey: boolean } {
  const key = options.identityFile ?? options.identityCommand ?? readDaemonRecord(stateDir)?.identityFiles;
  return { lacksKey: reading?.isEncrypted === true && key === undefined };
}
