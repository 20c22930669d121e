import { EtcdOpsError, type MemberSpec } from '@etcd-ops/core';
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

/** What `recover quorum` knows of the cluster that it replaces, in order to check that all its members are stopped. */
export interface OldCluster {
  /** The members of the new cluster. Their addresses are usually the old ones. */
  members: readonly MemberSpec[];
  /** As a live member lists them, or as they were recorded beside the backups. */
  oldMembers: readonly MemberSpec[];
  /** The client URLs that only a live member knows, so that the next call must be given them. */
  clientUrls?: readonly string[] | undefined;
  endpoints: readonly string[];
  /** Addresses of the members that have answered a client: those run, although a firewall may hide their peer URLs. */
  answering: readonly string[];
  /** Why no member could be asked for its last state. */
  unsaved: EtcdOpsError | undefined;
  /** The members that could not be asked may have a quorum. */
  mayHaveQuorum: boolean;
  /** The user declares that these members are stopped, or that something other than etcd listens at these URLs. */
  stopped: readonly string[];
}

/** `foreign`: an etcd of another cluster has the address now. `ours`: a member of the old cluster answers there. */
export type AddressAnswer = PeerAnswer | 'foreign' | 'ours';

/** Time in which a TCP balancer closes a connection that it cannot pass on. */
const BALANCER_MS = 1_000;

/** Returns how every old and new address answers. */
export async function askOldAddresses(
  { members, oldMembers, endpoints }: OldCluster,
  { clusterId, tls }: { clusterId: bigint | undefined; tls: EtcdTlsAccess | undefined },
): Promise<Map<string, AddressAnswer>> {
  const [peers, clients] = await Promise.all([
    askAddresses([...members, ...oldMembers].flatMap(({ peerUrls }) => peerUrls)),
    askAddresses(endpoints, { stayOpenMs: BALANCER_MS }),
  ]);
  const identify = async ([url, answer]: [string, PeerAnswer]): Promise<[string, AddressAnswer]> => {
    const isOldOnly = !members.some(({ peerUrls }) => peerUrls.includes(url));
    const found = answer === 'listens' && isOldOnly ? await readPeerCluster(url, tls) : undefined;
    if (found === undefined) return [url, answer];
    return [url, clusterId === undefined || found.clusterId === clusterId ? 'ours' : 'foreign'];
  };
  return new Map([...clients, ...(await Promise.all([...peers].map(identify)))]);
}

/**
 * Returns an error if an old member may still run, because old members could form a second cluster beside the new one. An address that
 * neither accepts nor refuses connections (`silent`) may be an etcd behind a firewall, so the user must confirm it with `--stopped`. Pure.
 * @throws EtcdOpsError USAGE when `stopped` names nothing known.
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
        en: `--stopped: there is no member ${unknown}; there are ${names.join(', ')}`,
        zh: `--stopped：没有成员 ${unknown}；现有成员为 ${names.join('、')}`,
      },
      remedy: {
        en: 'Name the members as in --initial-cluster: --stopped m2,m3.',
        zh: '请按 --initial-cluster 中的名称书写：--stopped m2,m3。',
      },
    });
  }
  const having = (answer: AddressAnswer, urls: readonly string[]): string[] =>
    urls.filter((url) => answers.get(url) === answer);
  const newUrls = members.flatMap((member) => member.peerUrls);
  const running = [...new Set([...answering, ...having('ours', peerUrls), ...having('listens', newUrls)])];
  const hanging = having('listens', peerUrls).filter((url) => !running.includes(url) && !isDeclaredStopped(url));
  const silent = all.filter((member) => having('silent', member.peerUrls).some((url) => !isDeclaredStopped(url)));
  // The hosts of known members are judged by their peer URLs.
  const hosts = new Set(peerUrls.map(hostOf));
  const hidden = having('silent', endpoints).filter((url) => oldMembers.length === 0 && !hosts.has(hostOf(url)));
  const off = [...new Set([...stopped, ...silent.map(({ name }) => name), ...hidden])];
  const again = (more: readonly string[] = []): string[] => [
    'recover',
    'quorum',
    '--initial-cluster',
    initialClusterOf(members),
    ...(off.length + more.length === 0 ? [] : ['--stopped', [...off, ...more].join(',')]),
    ...(old.clientUrls === undefined ? [] : ['--client-urls', old.clientUrls.join(',')]),
  ];
  const refuse = (message: LocalizedText, step: LocalizedText, words = again()): EtcdOpsError =>
    new AdvisedError('DATA_DIR_IN_USE', {
      message,
      wayOut: {
        manual: manual('check-hosts', { en: step.en, zh: step.zh }),
        command: runCommand(words, { en: 'Then run', zh: '然后执行' }),
      },
      facts: { isStep: 1 },
      cause: old.unsaved,
    });
  const stop = stopAll(
    old,
    off.filter((word) => !stopped.includes(word)),
  );
  if (running.length + hanging.length > 0) return refuse(stillRuns([...running, ...hanging], old), stop);
  const unconfirmed = [
    ...silent.filter(({ name }) => !stopped.includes(name)).map((one) => `${one.name} (${one.peerUrls.join(', ')})`),
    ...hidden.filter((url) => !isDeclaredStopped(url)),
  ];
  if (unconfirmed.length > 0) {
    const places = [...new Set(unconfirmed)].join(', ');
    const message = {
      en: `No answer from ${places}: the host is down, or a firewall hides an etcd that still runs`,
      zh: `${places} 没有响应：主机已停机，或防火墙隐藏了仍在运行的 etcd`,
    };
    return refuse(message, stop);
  }
  const open = having('listens', endpoints).filter((url) => !isDeclaredStopped(url));
  if (open.length === 0) return undefined;
  const message = {
    en: `${open.join(', ')} accepts connections and does not answer: an old member may hang there, and return`,
    zh: `${open.join('、')} 接受连接但没有响应：那里可能有卡住的旧成员，它可能恢复运行`,
  };
  const step = {
    en: 'Stop etcd there, or make sure that only a proxy or balancer without a running member listens there.',
    zh: '请停止那里的 etcd，或确认那里只是没有后端成员的代理或负载均衡器。',
  };
  return refuse(message, step, again(open));
}

function stillRuns(urls: readonly string[], { unsaved }: OldCluster): LocalizedText {
  const place = urls.join(', ');
  return unsaved === undefined
    ? {
        en: `An old member still runs at ${place}: together with others it could form a second cluster`,
        zh: `旧成员仍在 ${place} 运行：它可能与其他成员组成第二个集群`,
      }
    : {
        en: `An old member still runs or hangs at ${place}, and its last changes could not be backed up`,
        zh: `旧成员仍在 ${place} 运行或已卡住，且其最后的变更未能备份`,
      };
}

function stopAll({ mayHaveQuorum }: OldCluster, silent: readonly string[]): LocalizedText {
  const off =
    silent.length === 0
      ? { en: '', zh: '' }
      : {
          en: `, and make sure that the hosts of ${silent.join(',')}, which do not answer, are off`,
          zh: `，并确认没有响应的 ${silent.join('、')} 的主机已停机`,
        };
  const first = mayHaveQuorum
    ? {
        en: 'The cluster may still have a quorum: look at its hosts, and try their --endpoints. Only if it is lost, stop all its members',
        zh: '集群可能仍达到法定人数：请查看各主机，并尝试用其地址作为 --endpoints。只有确认集群已丢失后，才停止其全部成员',
      }
    : { en: 'Stop etcd on every host', zh: '请在每台主机上停止 etcd' };
  return {
    en: `${first.en}${off.en}. Data directories may hold later writes than the backups: add --from-data-dir with a copy of each.`,
    zh: `${first.zh}${off.zh}。数据目录中可能有比备份更新的写入：请用 --from-data-dir 给出各目录的副本。`,
  };
}

function hostOf(url: string): string | undefined {
  return URL.parse(url.includes('://') ? url : `http://${url}`)?.hostname;
}

export function initialClusterOf(members: readonly MemberSpec[]): string {
  return members.flatMap(({ name, peerUrls }) => peerUrls.map((url) => `${name}=${url}`)).join(',');
}
