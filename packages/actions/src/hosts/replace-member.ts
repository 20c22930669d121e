import { EtcdOpsError, isEtcdOpsError, orError, WAL_START_BYTES, type MemberSpec } from '@etcd-ops/core';
import { EtcdMember } from '@etcd-ops/etcd-client';
import { AdvisedError, runCommand, type HashMode } from '@etcd-ops/health/members';
import { currentClusterId, RECORD_FOLDER, SNAPSHOT_FILE } from '@etcd-ops/health/recovery';
import type { TakenFull, WantedFull } from '../members/member-context.ts';
import { urlsOf } from '../members/plan-join.ts';
import {
  applyMemberRecovery,
  planMemberRecovery,
  type MemberRecoveryContext,
  type MemberRecoveryPlan,
} from '../recover/recover-member.ts';
import type { MemberRecoveryResult } from '../recover/recover-result.ts';
import { startKubernetes } from './host-services.ts';
import { runScript } from './host-shell.ts';
import { HostSite } from './host-site.ts';
import { onEach } from './run-steps.ts';
import type { HostsContext, HostsRequest } from './hosts-request.ts';
import { joinHost, kubeadmSteps } from './join-host.ts';
import { readKnownBackups, refuseOtherCluster, type KnownBackups } from './known-backups.ts';
import {
  checkManifests,
  fetchMemberList,
  failedOn,
  isSameMember,
  unsupported,
  writeRecord,
  type MemberHost,
  type RunningCluster,
} from './member-host.ts';
import { refuseFullHost } from './plan-rebuild.ts';
import { removePlaceholderLearner, isPlaceholderLearner, addPlaceholderLearner } from './placeholder-learner.ts';

export interface ReplaceRequest extends HostsRequest {
  /** The members to replace, as names, ids or peer URLs. */
  members: readonly string[];
  /** The new peer URLs, as `URL` or `name=URL`, for a newly installed host with a new address. */
  peerUrls?: readonly string[] | undefined;
  hash: HashMode;
}

/** A member to replace. `host` is undefined for a newly installed host, which the user sets up with `kubeadm join`. */
type Target = MemberSpec & { host: MemberHost | undefined };

interface Replacement {
  request: ReplaceRequest;
  site: HostSite;
  targets: Target[];
  /** The healthy hosts: all hosts that run the cluster, except those of the members to replace. */
  sound: MemberHost[];
}

/** The plan of a member replacement over SSH. Disposing of the plan releases the locks on the hosts. */
export interface ReplacePlan extends Replacement, AsyncDisposable {
  /**
   * The planned changes to the member list. They are undefined if an interrupted join must be finished first. They are also undefined if
   * the cluster has a placeholder for another missing member. A placeholder is a learner that never starts.
   */
  changes: MemberRecoveryPlan | undefined;
  result: MemberRecoveryResult;
}

/**
 * Plans `etcd-ops recover member --ssh`, which removes lost or damaged members and lets them rejoin with empty data directories. It
 * inspects the hosts, and changes nothing.
 * @throws EtcdOpsError HOST_*, RECOVERY_RUNNING, DATA_DIR_FOREIGN, and those of `planMemberRecovery`.
 */
export async function planReplacement(request: ReplaceRequest, context: HostsContext): Promise<ReplacePlan> {
  await using opened = new AsyncDisposableStack();
  const site = opened.use(new HostSite(request, context));
  const known = await readKnownBackups(context);
  const recorded = known.recorded?.members ?? [];
  await site.enter(recorded);
  const liveMembers = () => site.hosts.flatMap(({ running }) => running?.members ?? []);
  await site.locateAll(() => [...liveMembers(), ...recorded].filter(({ name }) => name !== ''));
  const targets: Target[] = [];
  for (const word of request.members) {
    const target = await findTarget(word, site, known, request);
    if (!targets.some((other) => isSameMember(other, target))) targets.push(target);
  }
  checkManifests(targets.flatMap(({ host }) => host ?? []));
  const sound = healthyHosts(site, targets, request);
  const cluster = sound[0]!.running!;
  // Each host that will rejoin needs space for the data. A host that was never a member must not have another cluster's data.
  for (const { host } of targets) {
    if (host === undefined) continue;
    if (!isJoining(host, cluster)) refuseFullHost(host, sound[0]!.disk.usedBytes + WAL_START_BYTES);
    const isExpected = [
      ...cluster.members,
      ...recorded,
      ...(known.recorded?.former ?? []),
      ...(site.record?.absent ?? []),
    ].some((one) => isSameMember(one, host));
    if (!isExpected && request.allowOtherCluster !== true) {
      refuseOtherCluster([host], [...known.clusterIds, cluster.clusterId], site.record);
    }
  }
  await site.route([
    ...cluster.members,
    ...targets.map((one) => ({ ...one, clientUrls: one.host ? [] : kubeadmClientUrls(one) })),
  ]);
  const replacement = { request, site, targets, sound };
  // etcd accepts only one learner. If that place is taken, the changes are planned later, once `applyReplacement` has freed it.
  const isDeferred =
    cluster.members.some((member) => isPlaceholderLearner(member, othersAbsent(replacement))) ||
    targets.some(({ host }) => host !== undefined && isJoining(host, cluster));
  const planned = isDeferred ? undefined : await orError(() => planChanges(replacement, context));
  // An earlier run may have been interrupted after it promoted the new member. Its snapshot or its outdated record is then still there.
  const needsCleanup =
    sound.some(({ disk }) => disk.hasSnapshot) || othersAbsent(replacement).length < (site.record?.absent.length ?? 0);
  if (isEtcdOpsError(planned) && !(planned.code === 'NOTHING_TO_DO' && needsCleanup)) throw planned;
  const changes = isEtcdOpsError(planned) ? undefined : planned;
  const members = targets.map(({ name }) => name);
  const result = changes?.result ?? {
    isPlan: true,
    member: members[0]!,
    members,
    why: 'an interrupted run has left steps unfinished',
    steps: isDeferred ? ['start', 'promote'] : [],
    alsoRemoved: [],
  };
  const kept = opened.move();
  return { ...replacement, changes, result, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

/** Runs `recover member`, including its steps on the hosts. After any failure, repeating the request resumes the work. */
export async function applyReplacement(plan: ReplacePlan, context: HostsContext): Promise<MemberRecoveryResult> {
  const { request, site, targets, sound } = plan;
  const wait = { timeoutMs: request.timeoutMs, signal: context.signal };
  const hosts = targets.flatMap(({ host }) => host ?? []);
  const absent = othersAbsent(plan);
  // Finish an interrupted join, and remove the placeholder, so that the deferred changes can be planned.
  for (const host of hosts.filter((one) => one.etcd.service.isDisabled && isJoining(one, sound[0]!.running!))) {
    await joinHost(host, sound[0]!.running!, wait);
  }
  await removePlaceholderLearner(site, sound, absent, context);
  const changes = plan.changes ?? (await orError(() => planChanges(plan, context)));
  if (isEtcdOpsError(changes) && changes.code !== 'NOTHING_TO_DO') throw changes;
  const result = isEtcdOpsError(changes)
    ? plan.result
    : await applyMemberRecovery(changes, memberContext(plan, context));
  // If other members are still missing, add a placeholder, which triggers the alert about them. Do not wait for the API servers to start.
  await onEach(
    [addPlaceholderLearner(site, sound, absent, request, context), ...hosts.map((host) => startKubernetes(host, wait))],
    (work) => work,
  );
  // Delete the safety snapshot, and remove the replaced members from the record's list of absent members.
  const { record } = site;
  await onEach([...sound, ...hosts], async (host) => {
    await host.change(`rm -f "$root${SNAPSHOT_FILE}"`);
    if (record !== undefined) await writeRecord(host, { ...record, absent, serial: record.serial + 1 });
  });
  return { ...result, isPlan: false };
}

/** Resolves a member's name, hex id or peer URL (`word`) to the member and its host. */
async function findTarget(
  word: string,
  site: HostSite,
  { recorded }: KnownBackups,
  request: ReplaceRequest,
): Promise<Target> {
  const knownMembers: (MemberSpec & { id?: bigint })[] = [
    ...site.hosts.flatMap(({ running }) => running?.members ?? []),
    ...(site.record?.absent ?? []),
    ...(recorded?.members ?? []),
    ...(recorded?.former.toReversed() ?? []),
  ];
  const listed = knownMembers.find(({ name, id, peerUrls }) => [name, id?.toString(16), ...peerUrls].includes(word));
  // A member that has not started has no name in the live list, so its name is taken from another entry with the same peer URL.
  const name =
    listed?.name || (knownMembers.find((one) => one.name !== '' && listed && isSameMember(one, listed))?.name ?? word);
  // A host that the user has specified may have a new address.
  const ofHost = site.hosts.find((host) => host.name === name)?.peerUrls;
  const peerUrls = urlsOf(word, request.peerUrls) ?? ofHost ?? listed?.peerUrls ?? [];
  const visit = await site.locate({ name, peerUrls });
  if ('host' in visit) return { name: visit.host.name, peerUrls: visit.host.peerUrls, host: visit.host };
  if (peerUrls.length === 0) {
    const names = [...new Set(knownMembers.map((one) => one.name).filter(Boolean))];
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `There is no member ${word}; the members are ${names.join(', ')}`,
        zh: `没有成员 ${word}；现有成员为 ${names.join('、')}`,
      },
      remedy: {
        en: 'If the member has already been removed, pass its peer URLs with --peer-urls.',
        zh: '若该成员已被移除，请用 --peer-urls 给出其 peer URL。',
      },
    });
  }
  if ('failure' in visit) throw visit.failure;
  // The host is blank. Only a kubeadm cluster, which runs etcd as a pod, can set it up with `kubeadm join`.
  if (site.hosts[0]!.facts.way !== 'pod') throw unsupported(visit.blank, 'none');
  return { name, peerUrls, host: undefined };
}

/**
 * Returns the hosts that run the current cluster, except the hosts of the members to replace. A host that was left out of a recovery may
 * still run the old cluster. Such a host is excluded too, because the new member must not join the old cluster.
 */
function healthyHosts({ hosts, record }: HostSite, targets: readonly Target[], { ssh }: ReplaceRequest): MemberHost[] {
  const running = hosts.filter((host) => host.running !== undefined);
  const others = running.filter((host) => !targets.some((target) => target.host === host));
  const recoveredId = record && currentClusterId(record);
  const isRecoveredOnDisks =
    recoveredId !== undefined && hosts.some(({ disk }) => disk.identity?.clusterId === recoveredId);
  const currentId = isRecoveredOnDisks && record!.absent.length > 0 ? recoveredId : others[0]?.running!.clusterId;
  const sound = others.filter((host) => host.running!.clusterId === currentId);
  if (sound.length > 0) return sound;
  const words = ['recover', 'quorum', '--ssh', ssh.join(',')];
  throw new AdvisedError('MEMBER_CHANGE_REFUSED', {
    message: {
      en: 'The member cannot be replaced, because no other member of the cluster is running on the reachable hosts',
      zh: '无法更换该成员：在有响应的主机上，没有该集群的其他成员在运行',
    },
    wayOut: {
      command: runCommand(words, {
        en: 'If most members are lost, rebuild the cluster',
        zh: '若多数成员已丢失，请重建集群',
      }),
    },
  });
}

/** Returns whether an interrupted run has left this host in the middle of a join: it has a listed member's data, but stopped services. */
function isJoining({ facts, disk: { identity } }: MemberHost, { members }: RunningCluster): boolean {
  return facts.services.some(({ isDisabled }) => isDisabled) && members.some(({ id }) => id === identity?.memberId);
}

/**
 * Returns the members that an earlier recovery left out, except those that this run replaces. A learner that never starts is kept in the
 * member list as a placeholder for them, so that they are reported as missing.
 */
function othersAbsent({ site, targets }: Replacement): MemberSpec[] {
  return (
    site.record?.absent.filter(
      (one) => !targets.some((target) => target.name === one.name || isSameMember(target, one)),
    ) ?? []
  );
}

/** Guesses the client URLs of a host that has not joined yet. kubeadm uses the peer address with port 2379. */
function kubeadmClientUrls({ peerUrls }: MemberSpec): string[] {
  return peerUrls.map((url) => url.replace(/:\d+$/, ':2379'));
}

async function planChanges(replacement: Replacement, context: HostsContext): Promise<MemberRecoveryPlan> {
  const {
    targets,
    request: { timeoutMs, hash, stopped = [] },
  } = replacement;
  const members = targets.map(({ name }) => name);
  const peerUrls = targets.flatMap((one) => one.peerUrls.map((url) => `${one.name}=${url}`));
  const clientUrls = targets.flatMap(({ name, host }) =>
    host ? [`${name}=${replacement.site.accessTo([host]).endpoints[0]}`] : [],
  );
  return await planMemberRecovery(
    { members, peerUrls, clientUrls, timeoutMs, hash, stopped: [...stopped] },
    memberContext(replacement, context),
  );
}

function memberContext(replacement: Replacement, context: HostsContext): MemberRecoveryContext {
  const { site, sound, targets, request } = replacement;
  const { clusterId } = sound[0]!.running!;
  // The members to replace are queried too, if they still run in this cluster and have not formed a cluster of their own.
  const comparable = site.hosts.filter(({ running }) => running?.clusterId === clusterId && running.members.length > 1);
  return {
    ...context,
    access: site.accessTo([...new Set([...sound, ...comparable])]),
    takeFull: (wanted) => keepSnapshot(replacement, wanted, context.signal),
    // The event `start` asks the user to start the added member. Over SSH, that is done here instead.
    async onProgress(event) {
      if (event.kind !== 'start') return await context.onProgress(event);
      const target = targets.find((one) => isSameMember(one, { peerUrls: event.start.advertisePeerUrls }))!;
      const { name, host } = target;
      if (host === undefined) {
        return await context.onProgress({ kind: 'instructions', text: kubeadmSteps(target, sound[0]!) });
      }
      const text = {
        en: `stopping ${name}, moving its old data aside, and starting it with an empty data directory`,
        zh: `正在停止 ${name}，移开其旧数据，并用空的数据目录重新启动`,
      };
      await context.onProgress({ kind: 'note', text });
      // The added member has no name yet. Not every healthy member may list it yet, so all of them are asked.
      const isAdded = (seen?: RunningCluster) =>
        seen?.members.some((one) => one.name === '' && isSameMember(one, host));
      const cluster = (await Promise.all(sound.map(fetchMemberList))).find(isAdded);
      if (cluster === undefined) {
        throw failedOn(sound[0]!.shell, { en: `etcd does not list ${name}`, zh: `etcd 的成员列表中没有 ${name}` });
      }
      await joinHost(host, cluster, { timeoutMs: request.timeoutMs, signal: context.signal });
    },
  };
}

/** This script saves its standard input as the snapshot file, if the disk has more than `$kib` KiB free. */
const SAVE_SNAPSHOT = `umask 077; mkdir -p "$root${RECORD_FOLDER}"; file=$root${SNAPSHOT_FILE}
[ "$(df -Pk "$root${RECORD_FOLDER}" | awk 'NR == 2 { print $4 }')" -gt "$kib" ] || { echo "not enough disk space for $file" >&2; exit 1; }
cat >"$file"; sync "$file"`;

/**
 * Saves a snapshot on a healthy host, where it stays until the member has rejoined. The snapshot is not uploaded, because a workstation may
 * not have permission to write to the bucket.
 */
async function keepSnapshot(
  { site, sound }: Replacement,
  { endpoints }: WantedFull,
  signal: AbortSignal,
): Promise<TakenFull> {
  const access = site.accessTo(sound);
  const { shell } = sound[0]!;
  using member = new EtcdMember((endpoints ?? access.endpoints)[0]!, access);
  const { revision, dbBytes } = await member.status({ signal });
  const values = { kib: Math.ceil((dbBytes + WAL_START_BYTES) / 1024) };
  await runScript(shell, SAVE_SNAPSHOT, { values, input: member.snapshot({ signal }), signal });
  return { key: SNAPSHOT_FILE, revision, location: `${shell.label}:${SNAPSHOT_FILE}`, captured: undefined };
}
