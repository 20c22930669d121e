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
import { placeFiles, type Placement } from './place-files.ts';
import { compareFiles } from './write-files.ts';

type Repository = Extract<RestoreBackups, { kind: 'repository' }>;

/** Number of backed-up versions of a host's files to try. A version lacks a static pod manifest if that was moved away at the time. */
const VERSIONS_MAX = 10;
const INSPECT = `part host kubelet; systemctl show -p LoadState kubelet 2>/dev/null || :
part host addresses; grep -sB1 'host LOCAL' "$root/proc/net/fib_trie" || :`;

/**
 * Plans the restore of a kubeadm control plane onto blank hosts, which have no etcd set up, as after a reinstallation. Their certificates,
 * manifests and kubelet settings come from the files that were backed up under the same hostname.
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
   * Inspects a host as it will be with its files, and changes nothing. A host without files stays blank.
   * @throws EtcdOpsError IDENTITY_MISSING, HOST_FAILED, those of the store.
   */
  async examine(
    shell: HostShell,
    { hostname }: HostFacts,
    examination: Examination,
  ): Promise<{ host: MemberHost } | { blank: HostShell; why?: LocalizedText }> {
    const backups = this.#backups;
    const { signal } = this.#context;
    if (isEtcdOpsError(backups) || backups.kind !== 'repository' || this.#request.stopped?.includes(hostname)) {
      return { blank: shell };
    }
    const entries = backups.inventory.timelines
      .flatMap(({ fulls }) => fulls.flatMap(({ hostFiles = [] }) => hostFiles))
      .filter(({ changedAtMs }) => changedAtMs !== undefined);
    const own = entries.filter(({ host }) => host === hostname);
    if (entries.length > 0 && this.#request.action !== 'cluster') {
      return { blank: shell, why: ONLY_CLUSTER };
    }
    if (own.length === 0) {
      return { blank: shell, ...(entries.length > 0 && { why: otherHostname(hostname, entries) }) };
    }
    const placement = await this.#fetchPlacement(backups, own, shell);
    if (placement === undefined) {
      return { blank: shell, why: NO_STATIC_PODS };
    }
    const planned = { ...shell, plannedFiles: placement.texts };
    const facts = { ...(await inspectHost(planned, { signal })), isKubeletRunning: true };
    await requirePrepared(shell, facts, placement, signal);
    const { skipped, texts, entry } = placement;
    const warnings = checkCertificates(placement, entry, shell.root);
    const states = await compareFiles(shell, placement.files, signal);
    const files = placement.files.map((file, index) => ({ ...file, state: states[index]! }));
    const host = await examineHost(planned, facts, examination);
    return { host: { ...host, shell, restoredFiles: { files, skipped, texts, warnings } } };
  }

  async #fetchPlacement(
    backups: Repository,
    entries: HostFilesEntry[],
    { root }: HostShell,
  ): Promise<(Placement & { entry: HostFilesEntry }) | undefined> {
    for (const entry of orderVersions(entries, await (this.#cutoffMs ??= this.#findCutoff(backups))).slice(
      0,
      VERSIONS_MAX,
    )) {
      const placement = placeFiles(await this.#fetchFiles(backups, entry), root);
      if (placement.isComplete) {
        return { ...placement, entry };
      }
    }
    return undefined;
  }

  /**
   * Returns the time of the state to restore, or Infinity for the latest. An earlier state needs the encryption keys that were in use then.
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
    if (isEtcdOpsError(files, 'IDENTITY_MISSING')) {
      const opens = async (key: Identities): Promise<boolean> =>
        !isEtcdOpsError(await orError(() => fetchHostFiles(store, entry, key)), 'IDENTITY_MISSING');
      const key = await (this.#recoveryKey ??= this.#context.obtainRecoveryKey?.(opens));
      files = await orError(() => fetchHostFiles(store, entry, key));
    }
    if (isEtcdOpsError(files)) {
      throw files.code === 'IDENTITY_MISSING' ? needsRecoveryKey(entry) : files;
    }
    return files;
  }
}

/** The version that was in use at the cutoff comes first, then older ones, and then newer ones. */
export function orderVersions<Entry extends Pick<HostFilesEntry, 'changedAtMs'>>(
  entries: readonly Entry[],
  cutoffMs: number,
): Entry[] {
  const versions = [...new Map(entries.map((entry) => [entry.changedAtMs, entry])).values()].toSorted(
    (left, right) => left.changedAtMs! - right.changedAtMs!,
  );
  const earlier = versions.filter(({ changedAtMs }) => changedAtMs! <= cutoffMs);
  return [...earlier.toReversed(), ...versions.slice(earlier.length)];
}

async function requirePrepared(
  shell: HostShell,
  { etcd, hostname }: HostFacts,
  { lacking }: Placement,
  signal: AbortSignal,
): Promise<void> {
  const found = (await fetchParts(shell, INSPECT, { signal }))('host');
  if (!found.get('kubelet')?.includes('LoadState=loaded')) {
    throw failedOn(shell, { en: 'kubelet.service is not installed', zh: '未安装 kubelet.service' });
  }
  const addresses: string[] = found.get('addresses')?.match(/(?:\d+\.){3}\d+/g) ?? [];
  const lost = etcd?.listenPeerUrls.map(hostOfUrl).find((one) => isIPv4(one) && !addresses.includes(one));
  if (lost !== undefined && addresses.length > 0) {
    throw failedOn(shell, {
      en: `the certificates and manifests of ${hostname} are for the address ${lost}, which this host does not have`,
      zh: `${hostname} 的证书与清单对应地址 ${lost}，而该主机没有这个地址`,
    });
  }
  const paths = lacking.map((path) => (shell.root ?? '') + path);
  const present = await readHostFiles(shell, paths, signal);
  const missing = paths.filter((path) => !present.has(path)).join(', ');
  if (missing !== '') {
    const command = `\`etcd-ops restore --files-to files --files-host ${hostname}\``;
    throw failedOn(shell, {
      en: `the control plane needs ${missing}, where a recovery does not write; unpack the files with ${command}, and copy that there`,
      zh: `控制平面需要 ${missing}，而恢复不会写入该位置；请用 ${command} 解出文件后自行复制`,
    });
  }
}

const ONLY_CLUSTER = {
  en: 'the host is blank, and only `recover cluster` brings its files back',
  zh: '该主机是空白的，只有 `recover cluster` 会恢复它的文件',
};
const NO_STATIC_PODS = {
  en: 'the stored files of this blank host have no static pods of etcd and the API server',
  zh: '这台空白主机的备份文件中没有 etcd 与 API server 的静态 Pod',
};

function otherHostname(hostname: string, entries: readonly HostFilesEntry[]): LocalizedText {
  const hosts = [...new Set(entries.map(({ host }) => host))].toSorted();
  return {
    en: `the host is blank, and its hostname is ${hostname}, but the backups have only the files of ${hosts.join(', ')}`,
    zh: `该主机是空白的，主机名为 ${hostname}，而备份中只有 ${hosts.join('、')} 的文件`,
  };
}

function needsRecoveryKey({ host }: HostFilesEntry): EtcdOpsError {
  return new EtcdOpsError('IDENTITY_MISSING', {
    message: {
      en: `${host} is blank, and only the recovery key opens its files`,
      zh: `${host} 是空白主机，只有恢复密钥能打开它的文件`,
    },
    remedy: {
      en: 'Add --identity-file with the recovery key. Files from before a rotation need the earlier one. Nothing was changed.',
      zh: '请加上 --identity-file 与恢复密钥。轮换之前的文件需要先前的密钥。未改动任何内容。',
    },
  });
}
