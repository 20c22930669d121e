import { createSecureContext } from 'node:tls';
import { EtcdOpsError, type MemberSpec, type Warning } from '@etcd-ops/core';
import { readTlsFiles, type EtcdTlsAccess } from '@etcd-ops/etcd-client';
import type { LocalizedText } from '@etcd-ops/texts';
import { failureTexts } from '@etcd-ops/texts/failures';
import { z } from 'zod';
import { RECORD_FILE, RECORD_FOLDER, type HostRecord } from '@etcd-ops/health/recovery';
import type { FileState, PlannedFile } from './control-plane/plan-files.ts';
import { HOST_FUNCTIONS } from './host-functions.ts';
import { WHILE_LOCKED } from './host-lock.ts';
import { runScript, type HostShell, type ScriptOptions } from './host-shell.ts';
import { hasExpired, type ClientTls } from './inspect/client-certificate.ts';
import { programOf, type HostService } from './inspect/host-service.ts';
import type { HostEtcd, HostFacts } from './inspect/inspect-host.ts';
import { readDisk, stopFileOf, type HostDisk } from './inspect/read-disk.ts';
import { findDuplicateManifests } from './inspect/read-pods.ts';
import { PARKED, readHostFiles } from './inspect/survey-host.ts';
import { getFromPort, type Port } from './reach/dial-from-host.ts';

/** A host on which a recovery can stop etcd, replace its data, and start it again. */
export interface MemberHost extends MemberSpec {
  shell: HostShell;
  facts: HostFacts;
  etcd: HostEtcd;
  dataDir: string;
  /** The WAL directory, if it is separate from the data directory. */
  logDir: string | undefined;
  disk: HostDisk;
  ports: { client: Port; peer: Port };
  /** The cluster id and members that the host's etcd reported during the inspection. Undefined if etcd was not running. */
  running: RunningCluster | undefined;
  /** Set for a blank host, whose control plane files are restored from the backups. */
  restoredFiles?: {
    files: (PlannedFile & { state: FileState })[];
    skipped: string[];
    texts: Map<string, string>;
    warnings: Warning[];
  };
  /** Runs a step with the functions of `HOST_FUNCTIONS`, if this command still holds the host's lock. */
  change(script: string, values?: ScriptOptions['values']): Promise<string>;
}

export interface RunningCluster {
  clusterId: bigint;
  /**
   * The member list. If a member is listed with a name and client URLs, it has been part of a quorum, because a member publishes these
   * values through raft.
   */
  members: (MemberSpec & { id: bigint; clientUrls: string[]; isLearner: boolean })[];
}

export interface Examination {
  /** The id under which this command holds the host's lock. It is undefined if the recovery is only previewed. */
  holder: string | undefined;
  /** A client certificate that the user has provided. It is used instead of the host's certificate. */
  tls: EtcdTlsAccess | undefined;
  signal: AbortSignal;
}

/**
 * Checks that a recovery can manage the etcd of an inspected host, and returns the host with the state of its data directory.
 * @throws EtcdOpsError HOST_UNSUPPORTED; HOST_FAILED if etcd would not start on the host, or if its state could not be checked.
 */
export async function examineHost(
  shell: HostShell,
  facts: HostFacts,
  { holder, tls, signal }: Examination,
): Promise<MemberHost> {
  const { etcd, way, client } = facts;
  if (etcd === undefined || (way !== 'pod' && way !== 'unit')) throw unsupported(shell, way);
  const { name, peerUrls, dataDir, walDir, listenPeerUrls } = etcd;
  const logDir = walDir === `${dataDir}/member/wal` ? undefined : walDir;
  // A `$(NAME)` that is left in the settings is a pod variable whose value is unknown.
  const isUnresolved = /\$\(\w+\)/.test([name, dataDir, walDir, ...peerUrls, ...listenPeerUrls].join(' '));
  // A recovery needs all these settings as host paths and URLs. A separate WAL must not be inside `member`, which is moved aside.
  if (
    !dataDir ||
    !walDir ||
    !client ||
    !listenPeerUrls[0] ||
    isUnresolved ||
    logDir?.startsWith(`${dataDir}/member/`)
  ) {
    throw unsupported(shell, 'settings');
  }
  const tlsPaths = [etcd.tls.server, etcd.tls.peer, client.tls ?? {}].flatMap((one) =>
    Object.values<string>({ ...one }),
  );
  const [disk, files] = await Promise.all([readDisk(shell, etcd, signal), readHostFiles(shell, tlsPaths, signal)]);
  if (disk.program === 'script') throw unsupported(shell, 'process');
  const obstacle =
    findObstacle(facts, disk, tls) ?? tlsPaths.map((path) => checkTlsFile(path, files.get(path))).find(Boolean);
  if (obstacle !== undefined) throw failedOn(shell, obstacle);
  const textsOf = ({ caFile = '', certFile = '', keyFile = '' }: ClientTls = {}) => ({
    ca: files.get(caFile),
    cert: files.get(certFile),
    key: files.get(keyFile),
  });
  const ports = {
    client: ownPort(shell, client.endpoints[0]!, tls?.certFile ? readTlsFiles(tls) : textsOf(client.tls)),
    peer: ownPort(shell, listenPeerUrls[0], textsOf(etcd.tls.peer)),
  };
  // The shell variables that `HOST_FUNCTIONS` and `WHILE_LOCKED` read.
  const hostValues = { holder, data: dataDir, log: logDir, peer: peerUrls.join(','), owner: disk.owner };
  const change: MemberHost['change'] = (script, values) =>
    runScript(shell, `${WHILE_LOCKED}umask 022\n${HOST_FUNCTIONS}${script}`, {
      values: { ...hostValues, ...values },
      signal,
    });
  return {
    name,
    peerUrls,
    shell,
    facts,
    etcd,
    dataDir,
    logDir,
    disk,
    ports,
    change,
    running: await fetchMemberList({ ports }),
  };
}

/**
 * Describes how to connect to a port of the host's own etcd. The server certificate is not verified, because it may not include the listen
 * address. That is safe, because the connection stays on the host, and ssh has verified the host's key.
 */
export function ownPort(
  shell: HostShell,
  url: string,
  texts: Partial<Record<'ca' | 'cert' | 'key', string | undefined>>,
): Port {
  try {
    return { shell, url, tls: { secureContext: createSecureContext(texts), rejectUnauthorized: false } };
  } catch {
    throw failedOn(shell, {
      en: `the certificate for ${url} is damaged, or does not match its private key`,
      zh: `用于 ${url} 的证书已损坏，或与其私钥不匹配`,
    });
  }
}

const membersSchema = z.array(
  z
    .object({
      id: z.coerce.bigint(),
      name: z.string().default(''),
      peerURLs: z.array(z.string()),
      clientURLs: z.array(z.string()).default([]),
      isLearner: z.boolean().default(false),
    })
    .transform(({ peerURLs, clientURLs, ...member }) => ({ ...member, peerUrls: peerURLs, clientUrls: clientURLs })),
);

/** Fetches the cluster id and the members from the peer URL, where etcd answers without a quorum or a login. */
export async function fetchMemberList({ ports }: Pick<MemberHost, 'ports'>): Promise<RunningCluster | undefined> {
  const answer = await getFromPort(ports.peer, '/members');
  const id = answer?.headers['x-etcd-cluster-id'];
  if (answer?.statusCode !== 200 || id === undefined) return undefined;
  // The ids are 64-bit integers, which JSON.parse would round.
  const members = membersSchema.parse(JSON.parse(answer.body.replaceAll(/\{"id":(\d+)/g, '{"id":"$1"')));
  return { clusterId: BigInt(`0x${String(id)}`), members };
}

/**
 * Returns whether a member has a leader, according to its metrics, which need no login. Before etcd 3.6, a member does not respond if it
 * has had no quorum since it started.
 */
export async function probeLeader({ ports }: Pick<MemberHost, 'ports'>): Promise<boolean> {
  return /^etcd_server_has_leader 1$/m.test((await getFromPort(ports.client, '/metrics'))?.body ?? '');
}

/**
 * This script preserves the progress record of the host's most recent recovery, if that recovery was for a different etcd on the host. The
 * record is moved to a separate file, so that the other recovery can still be finished or reverted.
 */
const KEEP_OTHER_RECORD = `if [ -n "$other" ] && grep -qsF "$other" "$root${RECORD_FILE}"; then
  put "$root${RECORD_FOLDER}/$other.json" <"$root${RECORD_FILE}"
fi
`;

/** Saves a recovery's progress on a host. `stopFiles` are the files whose existence shows that the services are still stopped. */
export async function writeRecord(host: MemberHost, record: HostRecord): Promise<void> {
  const stopFile = (service: HostService): string => stopFileOf(host.shell, service);
  const kubernetes = host.facts.services.filter((one) => programOf(one).startsWith('kube-')).map(stopFile);
  const text = JSON.stringify({ ...record, stopFiles: { etcd: stopFile(host.etcd.service), kubernetes } });
  await host.change(
    `${KEEP_OTHER_RECORD}printf %s "$text" | put "$root${RECORD_FILE}"; chmod a+rX "$root${RECORD_FOLDER}" "$root${RECORD_FILE}"`,
    { text, other: host.disk.otherToken },
  );
}

export function isSameMember(left: Pick<MemberSpec, 'peerUrls'>, right: Pick<MemberSpec, 'peerUrls'>): boolean {
  return left.peerUrls.some((url) => right.peerUrls.includes(url));
}

export function failedOn({ label }: HostShell, { en, zh }: LocalizedText): EtcdOpsError {
  return new EtcdOpsError('HOST_FAILED', { message: { en: `${label}: ${en}`, zh: `${label}：${zh}` } });
}

/** Combines the errors of several hosts into one error, which has the code and the advice of the first error. */
export function combineFailures(failures: readonly EtcdOpsError[]): EtcdOpsError {
  const texts = [...new Set(failures)].map((failure) => failureTexts(failure));
  if (texts.length === 1) return failures[0]!;
  return new EtcdOpsError(failures[0]!.code, {
    message: {
      en: texts.map(({ message }) => message.en).join('; '),
      zh: texts.map(({ message }) => message.zh).join('；'),
    },
    remedy: (say) => failureTexts(failures[0]!, say).remedy,
  });
}

/**
 * Checks for duplicate manifests on hosts whose etcd is going to be stopped. A duplicate manifest of a Kubernetes component causes only a
 * warning, because the recovery moves both manifests away.
 * @throws EtcdOpsError HOST_FAILED for a duplicate of etcd's manifest, which would keep etcd running.
 */
export function checkManifests(hosts: readonly MemberHost[]): LocalizedText[] {
  const duplicateErrors = (programs: RegExp): EtcdOpsError[] =>
    hosts.flatMap(({ shell, facts }) => {
      const paths = findDuplicateManifests(facts.services, programs);
      const text = {
        en: `${paths.join(' and ')} define the same pod, and the kubelet reads every file in that directory; move the duplicate manifest out of that directory`,
        zh: `${paths.join(' 与 ')} 定义了同一个 Pod，而 kubelet 会读取该目录中的所有文件；请把副本移出该目录`,
      };
      return paths.length === 0 ? [] : failedOn(shell, text);
    });
  const failures = duplicateErrors(/^etcd$/);
  if (failures.length > 0) {
    throw combineFailures(failures);
  }
  return duplicateErrors(/^kube-(?:apiserver|controller-manager|scheduler)$/).map((one) => failureTexts(one).message);
}

/** Returns why a recovery could not stop, start or check this host's etcd. `given` is the user's client certificate. */
function findObstacle(facts: HostFacts, disk: HostDisk, given: EtcdTlsAccess | undefined): LocalizedText | undefined {
  const { service, flags, dataDir, tls } = facts.etcd!;
  if (facts.way === 'pod' && !facts.isKubeletRunning) {
    return {
      en: 'the kubelet is not running, so the etcd pod cannot be stopped or started',
      zh: 'kubelet 未运行，因此无法停止或启动 etcd',
    };
  }
  if (disk.program === 'missing') return { en: `${service.words[0]} is missing`, zh: `缺少 ${service.words[0]}` };
  if (!disk.isWritable) return { en: `${dataDir} is read-only`, zh: `${dataDir} 是只读的` };
  // etcd accepts `1`, `t` and `true` as true.
  if (/^[1t]/i.test(flags.get('force-new-cluster') ?? '')) {
    return {
      en: `${service.id} sets force-new-cluster, so this member would form a cluster of its own when it starts`,
      zh: `${service.id} 设置了 force-new-cluster，该成员启动时会脱离其他成员`,
    };
  }
  // etcd requires a client certificate, but neither the host nor the user has one.
  if (tls.server.caFile && facts.client?.tls && !facts.client.tls.certFile && !given?.certFile) {
    return {
      en: `no valid client certificate was found in the directory of ${tls.server.certFile}; renew the certificates, or pass --cert and --key`,
      zh: `${tls.server.certFile} 旁没有可供客户端使用的有效证书；请续期，或给出 --cert 和 --key`,
    };
  }
  return undefined;
}

function checkTlsFile(path: string, text: string | undefined): LocalizedText | undefined {
  if (text === undefined) return { en: `etcd needs ${path}, which is missing`, zh: `缺少 etcd 所需的 ${path}` };
  if (!hasExpired(text)) return undefined;
  return { en: `the certificate ${path} has expired`, zh: `证书 ${path} 已过期` };
}

const OTHER_WAYS: Readonly<Record<string, LocalizedText>> = {
  container: { en: 'etcd runs in a container', zh: 'etcd 在容器中运行' },
  process: { en: 'etcd is started by hand or by a script', zh: 'etcd 由手工或脚本启动' },
  settings: {
    en: 'the directories and addresses of etcd cannot be determined from its settings',
    zh: '无法从 etcd 的设置得知其目录和地址',
  },
  none: { en: 'no static pod and no systemd unit runs etcd', zh: '没有运行 etcd 的静态 Pod 或 systemd unit' },
};

/** Builds the error for a host that a recovery cannot manage. A `way` that is not in `OTHER_WAYS` is a distribution, such as k3s. */
export function unsupported(
  { label }: HostShell,
  way: HostFacts['way'] | 'settings',
  why?: LocalizedText,
): EtcdOpsError {
  const { en, zh } = why ?? OTHER_WAYS[way] ?? { en: `${way} manages this etcd`, zh: `该 etcd 由 ${way} 管理` };
  const part = way === 'none' ? 'all-hosts-are-lost' : 'by-hand';
  const page = `docs/operations/${way in OTHER_WAYS ? `cluster-lost.md#${part}` : `distributions.md#${way}`}`;
  const parked = `/etc/kubernetes/manifests${PARKED}/`;
  // A manifest that is put back would start an etcd without data.
  const follow =
    way === 'none'
      ? {
          en: `If you have moved etcd's manifest away to stop it, move it into ${parked} and run the command again. Otherwise follow`,
          zh: `如果你为停止 etcd 而移走了它的清单，请把清单移入 ${parked}，再重新执行该命令。否则请按`,
        }
      : { en: 'Follow', zh: '请按' };
  return new EtcdOpsError('HOST_UNSUPPORTED', {
    message: { en: `${label}: ${en}`, zh: `${label}：${zh}` },
    remedy: { en: `Nothing was changed. ${follow.en} ${page}.`, zh: `未改动任何内容。${follow.zh} ${page} 操作。` },
  });
}
