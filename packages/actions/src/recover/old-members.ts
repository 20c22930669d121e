import { EtcdOpsError, formatInitialCluster, type MemberSpec } from '@etcd-ops/core';
import type { EtcdTlsAccess } from '@etcd-ops/etcd-client';
import type { LocalizedText } from '@etcd-ops/texts';
import {
  AdvisedError,
  askAddresses,
  isAmong,
  manual,
  readPeerCluster,
  runCommand,
  type PeerAnswer,
} from '@etcd-ops/health/members';

/** The information about the old cluster that `recover quorum` needs to check that all its members are stopped. */
export interface OldCluster {
  /** The members of the new cluster. Their addresses are usually the old ones. */
  members: readonly MemberSpec[];
  /** The old members, as a running member lists them, or as they are recorded in the backups. */
  oldMembers: readonly MemberSpec[];
  /**
   * Client URLs that were learned from a running member. They must be passed to the next run of the command, because that member will be
   * stopped by then and cannot be asked again.
   */
  clientUrls?: readonly string[] | undefined;
  endpoints: readonly string[];
  /** The addresses of the members that responded to a client request. They are running, even if a firewall hides their peer URLs. */
  answering: readonly string[];
  /** The error, if no member could be queried for its last state. */
  unsaved: EtcdOpsError | undefined;
  /** True if the members that could not be queried may have a quorum. */
  mayHaveQuorum: boolean;
  /** The values of `--stopped`: members that the user has confirmed to be stopped, and URLs that are confirmed not to be an etcd. */
  stopped: readonly string[];
}

/** The result of probing an address. `foreign` is an etcd of another cluster, and `ours` is a member of the old cluster. */
export type AddressAnswer = PeerAnswer | 'foreign' | 'ours';

/** How long a TCP load balancer may take to close a connection that it has accepted but cannot forward. */
const BALANCER_MS = 1_000;

/** Probes every old and new member address, and returns the results. */
export async function askOldAddresses(
  { members, oldMembers, endpoints }: OldCluster,
  { clusterId, tls }: { clusterId: bigint | undefined; tls: EtcdTlsAccess | undefined },
): Promise<Map<string, AddressAnswer>> {
  const [peers, clients] = await Promise.all([
    askAddresses([...members, ...oldMembers].flatMap(({ peerUrls }) => peerUrls)),
    askAddresses(endpoints, { stayOpenMs: BALANCER_MS }),
  ]);
  const identify = async ([url, answer]: [string, PeerAnswer]): Promise<[string, AddressAnswer]> => {
    // Another cluster may have taken over an old address. A new member's address must be free in any case, so it is not identified.
    const isOldOnly = !members.some(({ peerUrls }) => peerUrls.includes(url));
    const found = answer === 'listens' && isOldOnly ? await readPeerCluster(url, tls) : undefined;
    if (found === undefined) return [url, answer];
    return [url, clusterId === undefined || found.clusterId === clusterId ? 'ours' : 'foreign'];
  };
  return new Map([...clients, ...(await Promise.all([...peers].map(identify)))]);
}

/**
 * Returns an error if an old member may still be running, because old members could form a second cluster beside the new one. An address
 * that neither accepts nor refuses connections (`silent`) may be an etcd behind a firewall. The user must confirm with `--stopped` that the
 * member at that address is off. This function has no side effects.
 * @throws EtcdOpsError USAGE if an entry of `stopped` matches no known member or URL.
 */
export function obstacleOf(old: OldCluster, answers: ReadonlyMap<string, AddressAnswer>): EtcdOpsError | undefined {
  const { members, oldMembers, endpoints, answering, stopped } = old;
  const all = [...members, ...oldMembers];
  const names = [...new Set(all.map(({ name }) => name))];
  const peerUrls = [...new Set(all.flatMap((member) => member.peerUrls))];
  const isDeclaredStopped = (url: string): boolean =>
    stopped.some((word) => isAmong(word, [url]) || isAmong(url, [word]));
  const unknown = stopped.find((word) => !names.includes(word) && !isAmong(word, [...peerUrls, ...endpoints]));
  if (unknown !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `--stopped: there is no member ${unknown}; the members are ${names.join(', ')}`,
        zh: `--stopped：没有成员 ${unknown}；现有成员为 ${names.join('、')}`,
      },
      remedy: {
        en: 'Use the member names from --initial-cluster, for example --stopped m2,m3.',
        zh: '请按 --initial-cluster 中的名称书写：--stopped m2,m3。',
      },
    });
  }
  const urlsThatAre = (answer: AddressAnswer, urls: readonly string[]): string[] =>
    urls.filter((url) => answers.get(url) === answer);
  // Classify the addresses. A `hanging` one accepts connections, but could not be identified.
  const newUrls = members.flatMap((member) => member.peerUrls);
  const running = [...new Set([...answering, ...urlsThatAre('ours', peerUrls), ...urlsThatAre('listens', newUrls)])];
  const hanging = urlsThatAre('listens', peerUrls).filter((url) => !running.includes(url) && !isDeclaredStopped(url));
  const silent = all.filter((member) => urlsThatAre('silent', member.peerUrls).some((url) => !isDeclaredStopped(url)));
  // An endpoint counts only if the old members are unknown, and its host has no peer URL that was probed.
  const hosts = new Set(peerUrls.map(hostOf));
  const silentEndpoints = urlsThatAre('silent', endpoints).filter(
    (url) => oldMembers.length === 0 && !hosts.has(hostOf(url)),
  );
  // Each refusal suggests the command to run next, with the silent members added to --stopped.
  const assumedStopped = [...new Set([...stopped, ...silent.map(({ name }) => name), ...silentEndpoints])];
  const nextCommand = (more: readonly string[] = []): string[] => [
    'recover',
    'quorum',
    '--initial-cluster',
    formatInitialCluster(members),
    ...(assumedStopped.length + more.length === 0 ? [] : ['--stopped', [...assumedStopped, ...more].join(',')]),
    ...(old.clientUrls === undefined ? [] : ['--client-urls', old.clientUrls.join(',')]),
  ];
  const refuse = (message: LocalizedText, step: LocalizedText, words = nextCommand()): EtcdOpsError =>
    new AdvisedError('DATA_DIR_IN_USE', {
      message,
      wayOut: {
        manual: manual('check-hosts', { en: step.en, zh: step.zh }),
        command: runCommand(words, { en: 'Then run', zh: '然后执行' }),
      },
      // `isStep` marks the error as an expected step of the recovery.
      facts: { isStep: 1 },
      cause: old.unsaved,
    });
  const stopAdvice = stopAllAdvice(
    old,
    assumedStopped.filter((word) => !stopped.includes(word)),
  );
  // Refuse for the first of three reasons: a member runs, a host is silent, or an endpoint still accepts connections.
  if (running.length + hanging.length > 0) return refuse(stillRuns([...running, ...hanging], old), stopAdvice);
  const unconfirmed = [
    ...silent.filter(({ name }) => !stopped.includes(name)).map((one) => `${one.name} (${one.peerUrls.join(', ')})`),
    ...silentEndpoints.filter((url) => !isDeclaredStopped(url)),
  ];
  if (unconfirmed.length > 0) {
    const addresses = [...new Set(unconfirmed)].join(', ');
    const message = {
      en: `No response from ${addresses}: either the host is down, or etcd is still running there behind a firewall`,
      zh: `${addresses} 没有响应：主机已停机，或防火墙隐藏了仍在运行的 etcd`,
    };
    return refuse(message, stopAdvice);
  }
  const stillListening = urlsThatAre('listens', endpoints).filter((url) => !isDeclaredStopped(url));
  if (stillListening.length === 0) return undefined;
  const message = {
    en: `${stillListening.join(', ')} accepts connections but does not respond: it may be an old member that hangs and could resume`,
    zh: `${stillListening.join('、')} 接受连接但没有响应：那里可能有卡住的旧成员，它可能恢复运行`,
  };
  const step = {
    en: 'Stop etcd at that address, or make sure that it is only a proxy or load balancer with no running member behind it.',
    zh: '请停止那里的 etcd，或确认那里只是没有后端成员的代理或负载均衡器。',
  };
  return refuse(message, step, nextCommand(stillListening));
}

function stillRuns(urls: readonly string[], { unsaved }: OldCluster): LocalizedText {
  const address = urls.join(', ');
  return unsaved === undefined
    ? {
        en: `An old member is still running at ${address}, and could form a second cluster with other old members`,
        zh: `旧成员仍在 ${address} 运行：它可能与其他成员组成第二个集群`,
      }
    : {
        en: `An old member is still running or hanging at ${address}, and its last changes could not be backed up`,
        zh: `旧成员仍在 ${address} 运行或已卡住，且其最后的变更未能备份`,
      };
}

function stopAllAdvice({ mayHaveQuorum }: OldCluster, silent: readonly string[]): LocalizedText {
  const hostsOff =
    silent.length === 0
      ? { en: '', zh: '' }
      : {
          en: `, and make sure that the unreachable hosts of ${silent.join(',')} are off`,
          zh: `，并确认没有响应的 ${silent.join('、')} 的主机已停机`,
        };
  const first = mayHaveQuorum
    ? {
        en: 'The cluster may still have a quorum: check its hosts, and try their addresses with --endpoints. If you have confirmed that the quorum is lost, stop all members',
        zh: '集群可能仍达到法定人数：请查看各主机，并尝试用其地址作为 --endpoints。只有确认集群已失去法定人数后，才停止其全部成员',
      }
    : { en: 'Stop etcd on every host', zh: '请在每台主机上停止 etcd' };
  return {
    en: `${first.en}${hostsOff.en}. The members' data directories may contain later writes than the backups, so pass a copy of each with --from-data-dir.`,
    zh: `${first.zh}${hostsOff.zh}。数据目录中可能有比备份更新的写入：请用 --from-data-dir 给出各目录的副本。`,
  };
}

function hostOf(url: string): string | undefined {
  return URL.parse(url.includes('://') ? url : `http://${url}`)?.hostname;
}
