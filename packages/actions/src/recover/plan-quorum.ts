import { resolve, join } from 'node:path';
import { callApi, planAnswerSchema, poolsWithoutRestorer, type Bus, type PlanAnswer } from '@etcd-ops/bus';
import {
  EtcdOpsError,
  formatInitialCluster,
  isEtcdOpsError,
  orError,
  parseInitialCluster,
  planRestore,
  recordedCluster,
  requireIdentity,
  type RecordedMember,
  type MemberSpec,
  skimLog,
} from '@etcd-ops/core';
import { memberWords } from '@etcd-ops/etcd-client';
import { type LocalizedText, sentWarningsIn, warningTexts } from '@etcd-ops/texts';
import {
  AdvisedError,
  findListeningAddresses,
  manual,
  runCommand,
  sharesPeerUrl,
  urlsFromHere,
} from '@etcd-ops/health/members';
import type { WantedFull, MemberContext } from '../members/member-context.ts';
import { DATA_DIR } from '../members/plan-join.ts';
import { v2Warnings } from '../restore/applications/v2-warning.ts';
import { readBackupWriters } from '../restore/backup-origin.ts';
import { planMemberDirectories, type MemberPlan } from '../restore/member-directories.ts';
import { refuseOpenLoss } from '../restore/open-loss.ts';
import { FILE_CLUSTER } from '../restore/snapshot-file.ts';
import { planClusterRestore, type PlannedRestore } from '../restore/plan-restore.ts';
import type { OnRestoreProgress, RestoreBackups } from '../restore/restore-request.ts';
import { checkDirectories, checkRebuild, newestOf } from './check-rebuild.ts';
import { chooseNewestState, inventoryOf } from './choose-state.ts';
import type { BackupsContext } from './compare-with-backups.ts';
import { DIRECTORY_TEXTS } from './directory-texts.ts';
import { pathForMember } from './host-commands.ts';
import { readLastState, withoutDamaged, type LastState } from './last-state.ts';
import { findNewCluster, newClusterOf } from './new-cluster.ts';
import { askOldAddresses, obstacleOf, type OldCluster } from './old-members.ts';
import { keptClientUrls } from './plan-member.ts';
import { membersWithoutData, readRecord, type QuorumRecord } from './quorum-record.ts';
import { quorumRequestSchema, type QuorumRequest, type SettledQuorumRequest } from './recover-request.ts';
import { newRecoveryToken, shouldResume } from './resume-rules.ts';

export interface QuorumContext extends MemberContext, BackupsContext {
  clusterName: string;
  /** The state directory. It contains the progress record from which a later run resumes. */
  stateDir: string;
  /** True if the bucket is read as it was at an earlier time (`--store-as-of`). */
  isStoreAsOf?: boolean | undefined;
  /** Connects to the services of a fleet. Its restorer services may be able to restore the data directly on the members' hosts. */
  connect?: (() => Promise<Bus>) | undefined;
  onRestoreProgress?: OnRestoreProgress | undefined;
}

interface Rebuild {
  members: MemberSpec[];
  record: QuorumRecord;
  /** True if this record was created by an interrupted run. */
  isContinued: boolean;
}

export interface NewMembers {
  members: readonly MemberSpec[];
  /** `name=url` for each member, as the user gave it or as in the old cluster. Undefined unless the URLs of all members are known. */
  clientUrls: string[] | undefined;
  /** True if an earlier run has begun a recovery, so that its start files may exist. */
  isBegun: boolean;
}

export type QuorumStep =
  /** The data is restored, and members of the new cluster are running. */
  | { kind: 'compare'; record: QuorumRecord }
  /** Old members may still be running. This step backs up their last state, and throws `obstacle`, which asks the user to stop them. */
  | { kind: 'stop-first'; backup: WantedFull | undefined; obstacle: EtcdOpsError }
  /** A restorer service on each member's host restores the data. `pools` gives, for each member, that service's pool. */
  | ({ kind: 'on-hosts'; newest: PlanAnswer; pools: ReadonlyMap<string, string> } & Rebuild)
  /** This machine restores the data directories of all members. */
  | ({ kind: 'here'; restore: PlannedRestore; directories: MemberPlan } & Rebuild);

/** The plan of a quorum recovery. Disposing of it deletes the temporary files of converted backups and salvaged states. */
export type QuorumPlan = QuorumStep &
  AsyncDisposable & { newMembers?: NewMembers; request: SettledQuorumRequest; notes: LocalizedText[] };

const PLAN_TIMEOUT_MS = 70_000;

/** The note for --store-as-of. No snapshot is taken, because a restore that reads the bucket at an earlier time would not see it. */
const NOT_INTO_THE_PAST = {
  en: 'the last state of the running members is not backed up, because --store-as-of is read-only; after stopping them, pass one of their data directories with --from-data-dir',
  zh: '--store-as-of 只读取存储，因此不备份存活成员的最后状态；请在其停止后用 --from-data-dir 指定其中一个数据目录',
};

/**
 * Plans the next step of `etcd-ops recover quorum` without `--ssh`. The command builds a new cluster from the newest state that a surviving
 * member, a data directory or the backups have. The user stops and starts etcd by hand and repeats the command, which keeps its progress in
 * a record in `stateDir`. Changes nothing.
 * @throws EtcdOpsError NOTHING_TO_DO, NO_BACKUP, USAGE, DATA_DIR_*, ETCD_TLS, ETCD_AUTH, the errors of planning a restore, CANCELLED.
 */
export async function planQuorumRecovery(given: QuorumRequest, context: QuorumContext): Promise<QuorumPlan> {
  const request = quorumRequestSchema.parse(given);
  const notes: LocalizedText[] = [];
  const step = await nextStep(request, notes, context);
  const dispose = async (): Promise<void> =>
    await (step.kind === 'here' ? step.restore[Symbol.asyncDispose]() : undefined);
  return { ...step, request, notes, [Symbol.asyncDispose]: dispose };
}

async function nextStep(
  request: SettledQuorumRequest,
  notes: LocalizedText[],
  context: QuorumContext,
): Promise<QuorumStep & { newMembers?: NewMembers }> {
  const { access, signal, stateDir } = context;
  const record = request.isPreview ? undefined : await readRecord(stateDir);
  // `startRevision` is recorded once the data is restored. Only then can a new cluster be running.
  const newClusterState =
    record?.startRevision === undefined ? undefined : await findNewCluster(newClusterOf(record), access, signal);
  // `over` means that the new cluster was in service and lost its quorum again. The restored data is then stale, so nothing is resumed.
  const kind = record === undefined || newClusterState === 'over' ? 'none' : 'interrupted';
  const resumed = !request.isPreview && shouldResume({ kind }, request) ? record : undefined;
  if (resumed !== undefined && (newClusterState === 'running' || newClusterState === 'starting')) {
    return { kind: 'compare', record: resumed };
  }
  const lastState = await readLastState(access, signal);
  // `lastState.backup` is either the snapshot to take, or a text (with `en`) that says why none is taken.
  if (context.isStoreAsOf === true && !('en' in lastState.backup)) lastState.backup = NOT_INTO_THE_PAST;
  if ('en' in lastState.backup) notes.push(lastState.backup);
  // If the backups cannot be opened, keep the error instead of throwing it. A fleet's restorer service may be able to reach the store even
  // if this host cannot.
  const backups = await orError(context.openBackups);
  if (!isEtcdOpsError(backups) && backups.kind === 'repository' && request.timeline === undefined) {
    refuseOpenLoss(backups.inventory);
  }
  const { old, clusterId, newMembers } = await inspectOldCluster(
    request,
    lastState,
    isEtcdOpsError(backups) ? undefined : backups,
    context,
  );
  if (!request.isPreview) {
    const obstacle = obstacleOf(old, await askOldAddresses(old, { clusterId, tls: access.tls }));
    if (obstacle !== undefined) {
      const wanted = 'en' in lastState.backup ? undefined : lastState.backup;
      // The survivors are checked against the backups only if both are of the same cluster.
      const isSameCluster = !isEtcdOpsError(lastState.cluster) && lastState.cluster.facts.clusterId === clusterId;
      const isCompared = wanted !== undefined && isSameCluster && !isEtcdOpsError(backups);
      // Check that the rebuild is possible before the user is asked to stop a surviving member. A failure is not thrown yet, so that the
      // member's last state is still backed up.
      const rebuildError = await orError(async () => {
        const hosts = await orError(async () => await planOnHosts(request, old.members, [], context));
        if (isEtcdOpsError(hosts, 'USAGE')) throw hosts;
        if (hosts === undefined) await checkRebuild(request, backups, context);
      });
      return {
        kind: 'stop-first',
        newMembers,
        backup: isCompared ? await withoutDamaged(wanted, backups, notes, context) : wanted,
        obstacle: isEtcdOpsError(rebuildError) ? rebuildError : obstacle,
      };
    }
  }
  return {
    ...(await planNewCluster({ request, old, clusterId, earlier: resumed, notes }, backups, context)),
    newMembers,
  };
}

/** Collects the old cluster's members and id, and the members of the new cluster, from a surviving member and the backups. */
async function inspectOldCluster(
  { initialCluster, stopped, timeline, clientUrls }: SettledQuorumRequest,
  { cluster }: LastState,
  backups: RestoreBackups | undefined,
  { access, signal, stateDir }: QuorumContext,
): Promise<{ old: OldCluster; clusterId: bigint | undefined; newMembers: NewMembers }> {
  const live = isEtcdOpsError(cluster) ? undefined : cluster;
  const writers =
    backups?.kind === 'repository' ? await readBackupWriters(backups.store, backups.inventory, signal) : [];
  const recordedInfo = recordedCluster(writers);
  const recorded = recordedInfo?.members ?? [];
  const listed: readonly RecordedMember[] = live?.listed.value === 'yes' ? live.members : recorded;
  const wordOf = memberWords(listed);
  const specsOf = (some: typeof listed): MemberSpec[] =>
    some.map(({ id, peerUrls }) => ({ name: wordOf(id), peerUrls }));
  const voters = specsOf(listed.filter(({ name, isLearner }) => name !== '' && !isLearner));
  // Without --initial-cluster, the new members must come from a live member list, because the recorded one may be outdated.
  if (initialCluster === undefined && (listed === recorded || voters.length === 0)) throw membersUnknownError(voters);
  const answering = [...(live?.members ?? []), ...(live?.members.length === 0 ? live.facts.endpoints : [])];
  const restoredTimeline = inventoryOf(backups)?.timelines.findLast(
    (one) => one.timeline === (timeline ?? one.timeline),
  );
  const id = restoredTimeline?.fulls.at(-1)?.manifest.clusterId ?? recordedInfo?.clusterId.toString(16);
  const members = initialCluster === undefined ? voters : parseInitialCluster(initialCluster);
  const recordedClientUrls = clientUrlsOf(members, [...recorded, ...(recordedInfo?.former ?? [])]);
  const knownClientUrls = clientUrlsOf(members, listed) ?? recordedClientUrls;
  // Include the members that the backups list as former members, because they may start again. A member is listed as former, for example,
  // if it was off while another member continued alone.
  const former = recordedInfo?.former ?? [];
  const listening = await findListeningAddresses(
    urlsFromHere(
      former.flatMap(({ peerUrls }) => peerUrls),
      access.endpoints,
    ),
  );
  const differsFromRecord = clientUrls === undefined && knownClientUrls?.join() !== recordedClientUrls?.join();
  return {
    newMembers: {
      members,
      clientUrls: clientUrls ?? knownClientUrls,
      isBegun: (await readRecord(stateDir)) !== undefined,
    },
    // An imported backup has the cluster id 0 if the real id was unknown.
    clusterId: id === undefined || id === '0' ? undefined : BigInt(`0x${id}`),
    old: {
      members,
      // The next run must be given the URLs only if it can neither find them in the backups nor assume the default port.
      clientUrls:
        differsFromRecord && knownClientUrls?.some((url) => !url.endsWith(':2379')) === true
          ? knownClientUrls
          : undefined,
      oldMembers: [
        ...specsOf(listed),
        ...former.filter(({ peerUrls }) => peerUrls.some((url) => listening.includes(url))),
      ],
      endpoints: access.endpoints,
      answering: answering.flatMap((one) =>
        one.status === undefined ? [] : 'peerUrls' in one ? one.peerUrls : [one.endpoint],
      ),
      unsaved: isEtcdOpsError(cluster) ? cluster : undefined,
      mayHaveQuorum: live === undefined || live.quorum.value === 'unknown',
      stopped,
    },
  };
}

/** Returns the old client URLs of the new members as `name=url`, or undefined unless they are known for every member. */
function clientUrlsOf(members: readonly MemberSpec[], old: readonly RecordedMember[]): string[] | undefined {
  const urls = members.map((member) => {
    const before = old.find((one) => one.name !== '' && sharesPeerUrl(one, member));
    return before && keptClientUrls(before, old)?.map((url) => `${member.name}=${url}`);
  });
  return urls.every((one) => one !== undefined) ? urls.flat() : undefined;
}

/** Builds the error that asks the user to list the new members. It only suggests the recorded members, which may be out of date. */
function membersUnknownError(recorded: readonly MemberSpec[]): EtcdOpsError {
  const message = {
    en: 'No old member is reachable from this machine, so you must list the members of the new cluster',
    zh: '从本机得不到任何旧成员的响应，因此需要给出新集群的成员',
  };
  const example = 'm1=https://10.0.0.1:2380,m2=https://10.0.0.2:2380,m3=https://10.0.0.3:2380';
  const words = ['recover', 'quorum', '--initial-cluster', formatInitialCluster(recorded)];
  const wayOut =
    recorded.length === 0
      ? {
          manual: manual('check-hosts', {
            en: `Add --initial-cluster ${example}.`,
            zh: `请给出 --initial-cluster ${example}。`,
          }),
        }
      : {
          command: runCommand(words, {
            en: 'Add --ssh user@host to let this command run all steps on the hosts. To run the steps by hand instead, using the most recent member list in the backups',
            zh: '加上 --ssh user@host，本命令即可完成各主机上的全部步骤。若要手动执行，则使用备份最后记录的成员',
          }),
        };
  return new AdvisedError('USAGE', { message, wayOut });
}

interface Rebuilding {
  request: SettledQuorumRequest;
  old: OldCluster;
  clusterId: bigint | undefined;
  earlier: QuorumRecord | undefined;
  notes: LocalizedText[];
}

async function planNewCluster(
  rebuilding: Rebuilding,
  backups: RestoreBackups | EtcdOpsError,
  context: QuorumContext,
): Promise<QuorumStep> {
  const { request, old, notes } = rebuilding;
  const members = [...old.members];
  const onHosts = await planOnHosts(request, members, notes, context);
  // This machine needs the backups, unless the restorers do the whole restore.
  if (isEtcdOpsError(backups) && (onHosts === undefined || request.fromDataDirs.length > 0)) throw backups;
  if (onHosts === undefined && request.isPreview) checkDirectories(request, context.stateDir);
  const restore = isEtcdOpsError(backups) ? undefined : await planNewest(rebuilding, backups, onHosts?.newest, context);
  if (restore === undefined) {
    const { timeline, revision } = onHosts!.newest;
    // Take the warnings about missing changes from the reply to the planning request. The restorer services will not repeat these warnings
    // in their replies to the restore requests, because those requests specify an exact revision.
    const [en, zh] = [sentWarningsIn('en', onHosts!.newest), sentWarningsIn('zh', onHosts!.newest)];
    notes.push(...en.map((text, index) => ({ en: text, zh: zh[index]! })));
    const dataDirFor = (token: string): string => request.dataDir ?? `${request.startDataDir ?? DATA_DIR}/${token}`;
    return {
      kind: 'on-hosts',
      ...onHosts!,
      members,
      ...recordFor(rebuilding, { timeline, revision, isOnHosts: true }, dataDirFor),
    };
  }
  const { timeline, revision } = restore.plan;
  // A plan from a data directory looks like the plan of a file, which has no cluster name and no origin.
  const fromDataDir =
    restore.plan.cluster === FILE_CLUSTER && restore.origin === undefined ? { isFromDataDir: true } : {};
  const dataDirFor = (token: string): string => resolve(request.dataDir ?? `${token}/{name}`);
  const begun = recordFor(rebuilding, { timeline, revision, isOnHosts: false, ...fromDataDir }, dataDirFor);
  const { dataDir, initialCluster, token } = begun.record;
  const directories = planMemberDirectories({
    dataDir,
    initialCluster,
    initialClusterToken: token,
    name: '',
    allMembers: true,
  });
  return { kind: 'here', restore, directories, members, ...begun };
}

/**
 * Plans the restore from the newest data directory or from the backups. Returns undefined if a fleet's restorer services can restore the
 * newest state. Those services can restore only from the backups, not from a data directory.
 */
async function planNewest(
  { request, old, clusterId, notes }: Rebuilding,
  backups: RestoreBackups,
  ofRestorers: PlanAnswer | undefined,
  context: QuorumContext,
): Promise<PlannedRestore | undefined> {
  const { signal, onRestoreProgress: onProgress } = context;
  const wanted = { to: newestOf(request), allowOlder: request.allowOlder, ...request.history } as const;
  await using opened = new AsyncDisposableStack();
  const plan = async (): Promise<PlannedRestore> =>
    opened.use(await planClusterRestore(wanted, { backups, signal, onProgress, isPreview: request.isPreview }));
  // Step 1: plan from the backups, unless the restorers have done so. A failure is fatal only if no data directory was given.
  const planned = ofRestorers === undefined ? await orError(plan) : undefined;
  if (isEtcdOpsError(planned) && request.fromDataDirs.length === 0) {
    await context.onProgress({ kind: 'note', text: DIRECTORY_TEXTS.noSource });
    throw planned;
  }
  const ofBackups = isEtcdOpsError(planned) ? undefined : planned;
  const inventory = inventoryOf(backups)!;
  // If the newest backup cannot be restored, fall back to the newest restorable state. A data directory is used only if it is newer than
  // that state.
  const older = async () => planRestore(inventory, wanted.to, { allowOlder: true });
  const restorable = isEtcdOpsError(planned) ? await orError(older) : planned?.plan;
  const usable = isEtcdOpsError(restorable) ? undefined : restorable;
  const backupsEnd = ofRestorers ?? usable;
  const full = usable?.full ?? inventory.timelines.at(-1)?.fulls.at(-1);
  const isOlderTimeline = (request.timeline ?? Infinity) < (inventory.timelines.at(-1)?.timeline ?? 0);
  const memberPaths = (path: string): string[] =>
    [...old.members, ...old.oldMembers].map(({ name }) => pathForMember(path, name));
  // Step 2: compare the backups with the data directories.
  const { restore, notes: choiceNotes } = await chooseNewestState(
    {
      named: request.fromDataDirs.flatMap(memberPaths),
      // The usual data directories belong to the newest timeline, whose revisions cannot be compared with an earlier one.
      usual: isOlderTimeline ? [] : memberPaths(request.startDataDir ?? DATA_DIR),
      backups,
      timeline: request.timeline,
      ofBackups,
      wanted,
      newest: backupsEnd && { revision: backupsEnd.revision, users: full?.manifest ?? {}, clusterId },
    },
    opened,
    context,
  );
  if (restore === undefined && isEtcdOpsError(planned)) throw planned;
  notes.push(...choiceNotes);
  // Step 3: warn about keys of the v2 API, which are lost, and check that the chosen backups can be decrypted.
  for (const dataDir of new Set([...request.fromDataDirs, request.startDataDir ?? DATA_DIR].flatMap(memberPaths))) {
    const { v2Keys } = await skimLog(join(dataDir, 'member'), undefined, signal);
    notes.push(...v2Warnings(v2Keys, { dataDir }).map((warning) => warningTexts(warning)));
    if (v2Keys.length > 0) break;
  }
  if (restore === ofBackups && ofBackups !== undefined && backups.kind === 'repository') {
    await requireIdentity(backups.store, ofBackups.plan, { identities: backups.identities, signal });
  }
  if (restore === undefined) return undefined;
  const kept = opened.move();
  return { ...restore, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

/** Plans a restore by the restorers on the members' hosts. Returns undefined if there is no fleet, or if a host has no restorer. */
async function planOnHosts(
  request: SettledQuorumRequest,
  members: readonly MemberSpec[],
  notes: LocalizedText[],
  { connect, clusterName: cluster }: QuorumContext,
): Promise<{ newest: PlanAnswer; pools: Map<string, string> } | undefined> {
  if (connect === undefined) return undefined;
  const given = readPools(request.pools);
  const pools = new Map(members.map(({ name }) => [name, given.get(name) ?? name]));
  await using bus = await connect();
  const missing = await poolsWithoutRestorer(bus, [...pools.values()]);
  if (missing.length === 0) {
    const answer = { answer: planAnswerSchema, timeoutMs: PLAN_TIMEOUT_MS };
    const { kind: _, ...timeline } = newestOf(request);
    return {
      newest: await callApi(bus, 'plan', { cluster, ...timeline, ...request.history, safeBump: true }, answer),
      pools,
    };
  }
  const unserved = [...pools].filter(([, pool]) => missing.includes(pool));
  const names = unserved.map(([name, pool]) => (name === pool ? name : `${name} (${pool})`)).join(', ');
  notes.push({
    en: `there is no restorer service for ${names} (ETCD_OPS_RESTORE_POOL), so all members are restored on this machine`,
    zh: `${names} 没有 restorer（ETCD_OPS_RESTORE_POOL），因此在本机恢复全部成员`,
  });
  return undefined;
}

/** Parses the `member=pool` entries of `--pools`. */
function readPools(words: readonly string[]): Map<string, string> {
  return new Map(
    words.map((word): [string, string] => {
      const at = word.lastIndexOf('=');
      if (at > 0 && at < word.length - 1) return [word.slice(0, at), word.slice(at + 1)];
      throw new EtcdOpsError('USAGE', {
        message: {
          en: `--pools: ${word} does not specify a pool of restorer services`,
          zh: `--pools：${word} 没有指明 pool`,
        },
        remedy: {
          en: "Write --pools m1=host-a,m2=host-b. In each entry, give a member name before the =. After the =, give the ETCD_OPS_RESTORE_POOL of the restorer service on that member's host.",
          zh: '请写 --pools m1=host-a,m2=host-b：成员名称，以及其主机上 restorer 的 ETCD_OPS_RESTORE_POOL。',
        },
      });
    }),
  );
}

/**
 * Returns the progress record for this recovery. The record of an interrupted run is reused if both runs restore the same state, and both
 * restore it on this machine or both on the members' hosts. Otherwise a new record is created with a new cluster token, so that old members
 * cannot join the new cluster.
 */
function recordFor(
  { request, old, earlier, notes }: Rebuilding,
  wanted: Pick<QuorumRecord, 'timeline' | 'revision' | 'isOnHosts' | 'isFromDataDir'>,
  dataDirFor: (token: string) => string,
): Pick<Rebuild, 'record' | 'isContinued'> {
  const initialCluster = formatInitialCluster(old.members);
  if (earlier?.initialCluster === initialCluster && earlier.isOnHosts === wanted.isOnHosts) {
    // The host scripts may have moved aside the directory that the interrupted run restored from. That run's data may then be newer than
    // what can be found now. At the same revision, data from a directory counts as newer than the backups.
    const revisionsAhead = earlier.revision - wanted.revision || Number(wanted.isFromDataDir !== true);
    const isNewer = earlier.isFromDataDir === true && earlier.startRevision !== undefined && revisionsAhead > 0;
    const isSame =
      earlier.timeline === wanted.timeline &&
      earlier.revision === wanted.revision &&
      earlier.isFromDataDir === wanted.isFromDataDir;
    const isMoved = request.dataDir !== undefined && dataDirFor(earlier.token) !== earlier.dataDir;
    // Resume the earlier recovery instead of restoring again. A second restore would start at a different revision than the data that some
    // hosts may already have.
    if ((isSame || isNewer) && !isMoved && membersWithoutData(earlier).length === 0) {
      // The notes so far describe a state that is not used.
      if (isNewer) notes.length = 0;
      notes.push({
        en: `continuing the interrupted recovery ${earlier.token}`,
        zh: `继续上次中断的恢复 ${earlier.token}`,
      });
      return { record: earlier, isContinued: true };
    }
  }
  const token = newRecoveryToken();
  return { record: { version: 1, token, initialCluster, ...wanted, dataDir: dataDirFor(token) }, isContinued: false };
}
