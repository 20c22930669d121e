import { isIPv4 } from 'node:net';
import {
  EtcdOpsError,
  fetchHostFiles,
  isEtcdOpsError,
  orError,
  type HostFile,
  type HostFilesEntry,
  type Identities,
} from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { planClusterRestore } from '../../restore/plan-restore.ts';
import type { RestoreBackups } from '../../restore/restore-request.ts';
import type { HostShell } from '../host-shell.ts';
import type { HostsContext, RebuildRequest } from '../hosts-request.ts';
import { inspectHost, type HostFacts } from '../inspect/inspect-host.ts';
import { fetchParts, readHostFiles } from '../inspect/survey-host.ts';
import type { KnownBackups } from '../known-backups.ts';
import { examineHost, failedOn, type Examination, type MemberHost } from '../member-host.ts';
import { hostOfUrl } from '../reach/destinations.ts';
import { checkCertificates } from './expired-certificates.ts';
import { planFiles, type FilePlan } from './plan-files.ts';
import { compareFiles } from './write-files.ts';

type Repository = Extract<RestoreBackups, { kind: 'repository' }>;

/** How many versions of a host's files to try. One can be incomplete, if a static pod manifest was moved away during that backup. */
const VERSIONS_MAX = 10;
/** This script prints whether the kubelet's unit is installed, and the host's own IPv4 addresses. */
const INSPECT = `part host kubelet; systemctl show -p LoadState kubelet 2>/dev/null || :
part host addresses; grep -sB1 'host LOCAL' "$root/proc/net/fib_trie" || :`;

/**
 * Plans the restore of a kubeadm control plane onto blank hosts. A blank host has no etcd set up, for example because it was reinstalled.
 * Its certificates, manifests and kubelet settings come from the files that were backed up under the same hostname.
 */
export class BlankHosts {
  readonly #backups: KnownBackups['backups'];
  readonly #request: RebuildRequest;
  readonly #context: HostsContext;
  #recoveryKey: Promise<Identities | undefined> | undefined;
  #cutoffMs: Promise<number> | undefined;

  constructor({ backups }: Pick<KnownBackups, 'backups'>, request: RebuildRequest, context: HostsContext) {
    this.#backups = backups;
    this.#request = request;
    this.#context = context;
  }

  /**
   * Inspects a blank host as if its backed-up files were already restored. Nothing is changed. A host that has no files in the backups is
   * still reported as blank.
   * @throws EtcdOpsError IDENTITY_MISSING, HOST_FAILED, the errors of the store.
   */
  async examine(
    shell: HostShell,
    { hostname }: HostFacts,
    examination: Examination,
  ): Promise<{ host: MemberHost } | { blank: HostShell; why?: LocalizedText }> {
    const backups = this.#backups;
    const { signal } = this.#context;
    // Files are restored only from an etcd-ops repository, and not to a host that the user has left out with --stopped.
    if (isEtcdOpsError(backups) || backups.kind !== 'repository' || this.#request.stopped?.includes(hostname)) {
      return { blank: shell };
    }
    const entries = backups.inventory.timelines
      .flatMap(({ fulls }) => fulls.flatMap(({ hostFiles = [] }) => hostFiles))
      .filter(({ changedAtMs }) => changedAtMs !== undefined);
    const ofThisHost = entries.filter(({ host }) => host === hostname);
    if (entries.length > 0 && this.#request.action !== 'cluster') {
      return { blank: shell, why: ONLY_CLUSTER };
    }
    if (ofThisHost.length === 0) {
      return { blank: shell, ...(entries.length > 0 && { why: otherHostname(hostname, entries) }) };
    }
    const filePlan = await this.#fetchFilePlan(backups, ofThisHost, shell);
    if (filePlan === undefined) {
      return { blank: shell, why: NO_STATIC_PODS };
    }
    // From here on, the host is inspected through a shell that shows the planned files as if they existed.
    const plannedShell = { ...shell, plannedFiles: filePlan.texts };
    const facts = { ...(await inspectHost(plannedShell, { signal })), isKubeletRunning: true };
    await requirePrepared(shell, facts, filePlan, signal);
    const { skipped, texts, entry } = filePlan;
    const warnings = checkCertificates(filePlan, entry, shell.root);
    const states = await compareFiles(shell, filePlan.files, signal);
    const files = filePlan.files.map((file, index) => ({ ...file, state: states[index]! }));
    const host = await examineHost(plannedShell, facts, examination);
    return { host: { ...host, shell, restoredFiles: { files, skipped, texts, warnings } } };
  }

  /** Plans the files of the first backed-up version that is complete. Returns undefined if none is. */
  async #fetchFilePlan(
    backups: Repository,
    entries: HostFilesEntry[],
    { root }: HostShell,
  ): Promise<(FilePlan & { entry: HostFilesEntry }) | undefined> {
    for (const entry of orderVersions(entries, await (this.#cutoffMs ??= this.#findCutoff(backups))).slice(
      0,
      VERSIONS_MAX,
    )) {
      const filePlan = planFiles(await this.#fetchFiles(backups, entry), root);
      if (filePlan.isComplete) {
        return { ...filePlan, entry };
      }
    }
    return undefined;
  }

  /**
   * Returns the point in time to restore, or Infinity for the latest state. This time decides which version of the host's files is
   * restored, because older etcd data needs the encryption keys that were in use then.
   */
  async #findCutoff(backups: Repository): Promise<number> {
    const { wanted } = this.#request;
    if (wanted.to.kind === 'latest' && wanted.to.timeline === undefined && wanted.allowOlder !== true) {
      return Infinity;
    }
    await using restore = await planClusterRestore(wanted, { backups, signal: this.#context.signal, isPreview: true });
    return restore.plan.latestObservedMs ?? restore.plan.full.createdAtMs;
  }

  async #fetchFiles({ store, identities }: Repository, entry: HostFilesEntry): Promise<HostFile[]> {
    let files = await orError(() => fetchHostFiles(store, entry, identities));
    // Host files may be encrypted for the recovery key alone. That key is requested once, and is then used for all hosts.
    if (isEtcdOpsError(files, 'IDENTITY_MISSING')) {
      const canDecrypt = async (key: Identities): Promise<boolean> =>
        !isEtcdOpsError(await orError(() => fetchHostFiles(store, entry, key)), 'IDENTITY_MISSING');
      const key = await (this.#recoveryKey ??= this.#context.obtainRecoveryKey?.(canDecrypt));
      files = await orError(() => fetchHostFiles(store, entry, key));
    }
    if (isEtcdOpsError(files)) {
      throw files.code === 'IDENTITY_MISSING' ? needsRecoveryKey(entry) : files;
    }
    return files;
  }
}

/** Sorts the versions of a host's files in the order to try: the one in use at the cutoff time, then older ones, then newer ones. */
export function orderVersions<Entry extends Pick<HostFilesEntry, 'changedAtMs'>>(
  entries: readonly Entry[],
  cutoffMs: number,
): Entry[] {
  // Entries with the same `changedAtMs` are the same version, stored with several full snapshots.
  const versions = [...new Map(entries.map((entry) => [entry.changedAtMs, entry])).values()].toSorted(
    (left, right) => left.changedAtMs! - right.changedAtMs!,
  );
  const earlier = versions.filter(({ changedAtMs }) => changedAtMs! <= cutoffMs);
  return [...earlier.toReversed(), ...versions.slice(earlier.length)];
}

/** Throws unless the host has a kubelet, the IP address of the backed-up member, and the needed files that a recovery does not write. */
async function requirePrepared(
  shell: HostShell,
  { etcd, hostname }: HostFacts,
  { lacking }: FilePlan,
  signal: AbortSignal,
): Promise<void> {
  const found = (await fetchParts(shell, INSPECT, { signal }))('host');
  if (!found.get('kubelet')?.includes('LoadState=loaded')) {
    throw failedOn(shell, { en: 'kubelet.service is not installed', zh: '未安装 kubelet.service' });
  }
  const addresses: string[] = found.get('addresses')?.match(/(?:\d+\.){3}\d+/g) ?? [];
  const missingAddress = etcd?.listenPeerUrls.map(hostOfUrl).find((one) => isIPv4(one) && !addresses.includes(one));
  // An empty list means that the addresses could not be read, so the check is skipped.
  if (missingAddress !== undefined && addresses.length > 0) {
    throw failedOn(shell, {
      en: `the backed-up certificates and manifests of ${hostname} are for the address ${missingAddress}, which this host does not have`,
      zh: `${hostname} 的证书与清单对应地址 ${missingAddress}，而该主机没有这个地址`,
    });
  }
  const paths = lacking.map((path) => (shell.root ?? '') + path);
  const present = await readHostFiles(shell, paths, signal);
  const missing = paths.filter((path) => !present.has(path)).join(', ');
  if (missing !== '') {
    const command = `\`etcd-ops restore --files-to files --files-host ${hostname}\``;
    throw failedOn(shell, {
      en: `the control plane needs ${missing}, but a recovery does not restore files to that location; unpack the files with ${command}, and copy what is missing to the host`,
      zh: `控制平面需要 ${missing}，而恢复不会写入该位置；请用 ${command} 解出文件后自行复制`,
    });
  }
}

const ONLY_CLUSTER = {
  en: 'the host has no etcd set up, and only `recover cluster` can restore its control plane files',
  zh: '该主机上没有配置 etcd，只有 `recover cluster` 会恢复它的控制平面文件',
};
const NO_STATIC_PODS = {
  en: 'the host has no etcd set up, and its backed-up files do not include the static pods of etcd and the API server',
  zh: '该主机上没有配置 etcd，而它的备份文件中也没有 etcd 与 API server 的静态 Pod',
};

function otherHostname(hostname: string, entries: readonly HostFilesEntry[]): LocalizedText {
  const hosts = [...new Set(entries.map(({ host }) => host))].toSorted();
  return {
    en: `the host has no etcd set up, and the backups have no files for its hostname ${hostname}, only for ${hosts.join(', ')}`,
    zh: `该主机上没有配置 etcd，而备份中没有其主机名 ${hostname} 的文件，只有 ${hosts.join('、')} 的文件`,
  };
}

function needsRecoveryKey({ host }: HostFilesEntry): EtcdOpsError {
  return new EtcdOpsError('IDENTITY_MISSING', {
    message: {
      en: `${host} has no etcd set up, and its backed-up files can be decrypted only with the recovery key`,
      zh: `${host} 上没有配置 etcd，而它的备份文件只能用恢复密钥解密`,
    },
    remedy: {
      en: 'Nothing was changed. Pass the recovery key with --identity-file. Files that were backed up before a key rotation need the recovery key that was in use at that time.',
      zh: '未改动任何内容。请用 --identity-file 给出恢复密钥。密钥轮换之前备份的文件需要先前的恢复密钥。',
    },
  });
}
