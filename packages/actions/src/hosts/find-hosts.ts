import { EtcdOpsError, isDefaultMember, openLosses, parseInitialCluster, type MemberSpec } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { failureTexts } from '@etcd-ops/texts/failures';
import { AdvisedError, manual, runCommand } from '@etcd-ops/health/members';
import { newClusterId } from '@etcd-ops/health/recovery';
import { DATA_DIR } from '../members/plan-join.ts';
import { runScript } from './host-shell.ts';
import type { HostSite, HostProbe } from './host-site.ts';
import { onEach } from './run-steps.ts';
import type { HostsContext, RebuildRequest } from './hosts-request.ts';
import type { KnownBackups } from './known-backups.ts';
import { combineFailures, isSameMember } from './member-host.ts';
import { probePort } from './reach/dial-from-host.ts';
import { liveMembers } from './split-cluster.ts';
import { configuredMembers, findStandIns } from './stand-ins.ts';

export interface AbsentMember {
  member: MemberSpec;
  why: LocalizedText;
}

/**
 * Connects to the host of every member before a recovery, and adds the host to `site`. An overlooked member would keep the old cluster
 * alive. Members are therefore collected from the request, the backups, the previous recovery's progress record and every running etcd.
 * Returns the members that have no usable host and are left out.
 * @throws EtcdOpsError HOST_UNREACHABLE if the user has not confirmed that a member may be left out; DATA_DIR_IN_USE if etcd is running on
 * a member that is left out; HOST_*, USAGE.
 */
export async function findHosts(
  site: HostSite,
  known: KnownBackups,
  request: RebuildRequest,
  confirmStopped?: HostsContext['confirmStopped'],
): Promise<AbsentMember[]> {
  const given = request.initialCluster === undefined ? [] : parseInitialCluster(request.initialCluster);
  const hasOpenLoss = known.inventory !== undefined && openLosses(known.inventory).length > 0;
  // The lists are functions, because each host that is found may add members.
  const listedMembers = (): MemberSpec[] => {
    const { record } = site;
    const isRecordNewerThanBackups =
      record !== undefined && (record.step !== 'done' || !known.clusterIds.includes(newClusterId(record)));
    return [
      ...given,
      ...(isRecordNewerThanBackups ? record.members : []),
      ...site.hosts.flatMap((host) => liveMembers(host) ?? []),
      ...(known.recorded?.members ?? []),
      // If a member has restarted without its data, the newest backups may list only that member. So add the members from before the data
      // loss.
      ...(hasOpenLoss ? (known.recorded?.former.filter((one) => !isDefaultMember(one)) ?? []) : []),
    ].filter(({ name }) => name !== '');
  };
  // The hosts' own `--initial-cluster` flags may be outdated, so they are used only if no other source lists the members.
  const isConfigUsed = known.recorded === undefined && given.length === 0 && !site.hosts.some(liveMembers);
  const initialClusterMembers = (): MemberSpec[] =>
    site.hosts
      .flatMap(({ etcd }) => etcd.flags.get('initial-cluster') ?? [])
      .flatMap((text) => parseInitialCluster(text));
  const missing = await site.locateAll(() => {
    // A stand-in is a new host that replaces a lost member. Its configured members are searched, and the replaced ones are not.
    const { hosts, replaced } = findStandIns(site, known, request);
    const all = [
      ...listedMembers(),
      ...(isConfigUsed ? initialClusterMembers() : []),
      ...hosts.flatMap(configuredMembers),
    ];
    return all.filter((one) => one.name !== '' && !replaced.some((member) => isSameMember(member, one)));
  });
  // An unreachable host from --ssh may run a member that is missing from every member list.
  if (site.unreached.length > missing.length) {
    throw new EtcdOpsError('HOST_UNREACHABLE', {
      message: failureTexts(combineFailures(site.unreached)).message,
      remedy: {
        en: 'If one of these hosts no longer belongs to the cluster, remove it from --ssh.',
        zh: '若其中某台主机已不属于该集群，请把它从 --ssh 中去掉。',
      },
    });
  }
  // Do not trust the member list in the settings of a single kubeadm host. The host on which `kubeadm init` ran lists only itself, even if
  // other members have joined since.
  if (
    listedMembers().length === 0 &&
    missing.length === 0 &&
    site.hosts.length === 1 &&
    site.hosts[0]!.facts.way === 'pod'
  ) {
    const own = `${site.hosts[0]!.name}=${site.hosts[0]!.peerUrls[0]}`;
    throw new EtcdOpsError('USAGE', {
      message: {
        en: 'The members of the cluster are unknown, because no backup and no running etcd lists them',
        zh: '无法得知集群的成员：备份和运行中的 etcd 都没有给出成员列表',
      },
      remedy: {
        en: `List all hosts with --ssh. If this is the only host, add --initial-cluster ${own}.`,
        zh: `请用 --ssh 给出全部主机。若只有这一台，请加上 --initial-cluster ${own}。`,
      },
    });
  }
  missing.sort((left, right) => left.member.name.localeCompare(right.member.name));
  // Decide whether each member without a host may be left out.
  const absences = await onEach(missing, ({ member, visit }) => judgeAbsence(member, visit, site, request));
  const failures = absences.flatMap(({ failure }) => failure ?? []);
  if (failures.length > 0) {
    throw combineFailures([...failures, ...missing.flatMap(({ visit }) => ('failure' in visit ? visit.failure : []))]);
  }
  if (absences.some(({ isRunning }) => isRunning)) throw stillRunning(absences, request);
  const unconfirmed = absences.filter(({ needsConsent }) => needsConsent);
  if (unconfirmed.length > 0 && (await confirmStopped?.(describeRisk(unconfirmed))) !== true) {
    throw withoutConsent(unconfirmed, request);
  }
  return absences;
}

interface Absence extends AbsentMember {
  /** True if the member could come back with its old data, and the user has not yet confirmed that it is stopped. */
  needsConsent?: boolean;
  /** True if the member's peer port is open. */
  isRunning?: boolean;
  /** Set if the member's host is reachable, but cannot take part in the recovery. */
  failure?: EtcdOpsError;
}

async function judgeAbsence(
  { name, peerUrls }: MemberSpec,
  visit: HostProbe,
  { hosts, record }: HostSite,
  { stopped = [] }: RebuildRequest,
): Promise<Absence> {
  const member = { name, peerUrls };
  const wasLeftOut = record?.absent.some((one) => isSameMember(one, member)) === true;
  // The confirmation of an unfinished recovery still holds when that recovery is resumed.
  const isDeclaredStopped = stopped.includes(name) || (wasLeftOut && record.step !== 'done');
  let why = { en: 'its host has no etcd', zh: '其主机上没有 etcd' };
  // Whether the member could start again with its old data. Only a blank host without data is known not to.
  let mayReturn = true;
  if ('failure' in visit) {
    why = failureTexts(visit.failure).message;
    if (visit.failure.code !== 'HOST_UNREACHABLE' && !isDeclaredStopped) return { member, why, failure: visit.failure };
  } else if ('blank' in visit) {
    why = visit.why ?? why;
    mayReturn = (await runScript(visit.blank, `find "$root${DATA_DIR}/" -maxdepth 2 -name member || :`)) !== '';
    if (mayReturn) {
      why = {
        en: 'its host has etcd data, but no static pod manifest or systemd unit for etcd',
        zh: '其主机上有数据，但没有 etcd 的清单或 unit',
      };
    }
  }
  // The port is probed from another member's host, because this machine may have no route to it.
  const isRunning = (await probePort({ shell: hosts[0]!.shell, url: peerUrls[0]! })) === 'listens';
  return { member, why, isRunning, needsConsent: mayReturn && !isDeclaredStopped };
}

function stillRunning(absences: readonly Absence[], { ssh }: RebuildRequest): EtcdOpsError {
  const running = absences.filter(({ isRunning }) => isRunning).map(({ member }) => member.name);
  const others = ssh.filter((entry) => !running.some((name) => entry.startsWith(`${name}=`)));
  const hosts = [...others, ...running.map((name) => `${name}=user@host`)].join(',');
  const { en, zh } = describeAbsent(absences);
  return new EtcdOpsError('DATA_DIR_IN_USE', {
    message: {
      en: `etcd is running on ${running.join(', ')}, and cannot be stopped from this machine. No usable host was found for ${en}`,
      zh: `etcd 正在 ${running.join('、')} 上运行，且无法从本机停止。以下成员没有可用的主机：${zh}`,
    },
    remedy: {
      en: `Nothing was changed. Specify the hosts with --ssh ${hosts}, or stop etcd on them.`,
      zh: `未改动任何内容。请用 --ssh ${hosts} 指定这些主机，或停止其上的 etcd。`,
    },
  });
}

function describeAbsent(absent: readonly AbsentMember[]): LocalizedText {
  return {
    en: absent.map(({ member, why }) => `${member.name} (${why.en})`).join(' and '),
    zh: absent.map(({ member, why }) => `${member.name}（${why.zh}）`).join('、'),
  };
}

function describeRisk(absent: readonly AbsentMember[]): LocalizedText {
  const { en, zh } = describeAbsent(absent);
  return { en: `The old cluster may still run on ${en}`, zh: `旧集群可能仍在 ${zh}上运行` };
}

function withoutConsent(
  unconfirmed: readonly AbsentMember[],
  { action, targetFlags, ssh, stopped = [], resume, restart }: RebuildRequest,
): EtcdOpsError {
  const names = unconfirmed.map(({ member }) => member.name);
  const words = [
    'recover',
    action,
    ...targetFlags,
    ...(resume === true ? ['--resume'] : []),
    ...(restart === true ? ['--restart'] : []),
    '--ssh',
    ssh.join(','),
    '--stopped',
    [...stopped, ...names].join(','),
  ];
  return new AdvisedError('HOST_UNREACHABLE', {
    message: describeRisk(unconfirmed),
    wayOut: {
      manual: manual('check-hosts', {
        en: `Make each of these hosts reachable again, or specify its address with --ssh ${names[0]}=user@host.`,
        zh: `请恢复这些主机，或用 --ssh ${names[0]}=user@host 指定。`,
      }),
      command: runCommand(words, {
        en: 'If you are sure that these hosts are off, continue without them',
        zh: '若确认主机已停机，并在没有它们的情况下继续',
      }),
    },
  });
}
