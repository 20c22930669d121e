import { hostname } from 'node:os';
import type { ClusterSpec } from '@etcd-ops/bus';
import {
  decodeManifest,
  describeError,
  EtcdOpsError,
  FullFollower,
  hostFilesKey,
  manifestKey,
  openStore,
  parseObjectKey,
  readHostFiles,
  readRecipients,
  systemClock,
  type Identities,
  type NewestFull,
  type ObjectStore,
  type Recipients,
} from '@etcd-ops/core';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import { compareStoredEnd, type FenceFiles } from '@etcd-ops/writer';
import { etcdAccess, type Logger } from '@etcd-ops/service-kit';
import { sealControlPlaneFiles } from './control-plane-files.ts';
import type { HostFilesAlert } from './host-files-alert.ts';
import { readSealedFiles, sealFiles, type SealedFiles } from './sealed-files.ts';

const POLL_PERIOD_MS = 30_000;
/**
 * Reduces how often each host lists the bucket to look for new full snapshots. If the newest full snapshot is older than `ageMs`, and this
 * host's files are already stored with it, the host lists the bucket only at every fourth poll.
 */
const RARE_FULLS = { ageMs: 3_600_000, polls: 4 };
/** The poll interval until the first full snapshot exists. It is short, because that snapshot is expected soon. */
const FIRST_POLLS_MS = 2_000;
/** The maximum length of `--files-host` in bytes. Linux has the same limit for host names. */
const HOST_BYTES_MAX = 64;

/** The options for backing up host files, named after the flags of `snapshot`. */
export interface HostFilesOptions {
  controlPlaneFiles?: boolean;
  /** Path of the control-plane files that root has already read and sealed for this daemon. */
  sealedFiles?: string;
  withFiles?: string[];
  filesExclude?: string[];
  filesHost?: string;
  filesRecipients?: string[];
  filesRecipientsFile?: string;
}

export interface StoredHostFiles {
  key: string;
  host: string;
  /** The number of files and links, not counting directories. */
  count: number;
  bytes: number;
}

export interface HostFilesContext {
  cluster: ClusterSpec;
  /** The private keys with which the services in this process decrypt backups. */
  identities: Identities | undefined;
  logger: Logger;
  fenceFiles?: FenceFiles;
}

/**
 * Backs up files of this host, such as certificates and manifests, as an encrypted archive beside each full snapshot. Only this process
 * reads them: services and NATS never see them.
 */
export class HostFilesBackup {
  readonly #options: HostFilesOptions;
  readonly #host: string;
  readonly #recipients: Recipients;
  readonly #context: HostFilesContext;
  readonly #stopping = new AbortController();
  #store: ObjectStore | undefined;
  /** The most recently sealed control-plane files. It stays undefined for plain `--with-files`. */
  #sealed: SealedFiles | undefined;

  private constructor(options: HostFilesOptions, host: string, recipients: Recipients, context: HostFilesContext) {
    this.#options = options;
    this.#host = host;
    this.#recipients = recipients;
    this.#context = context;
  }

  /**
   * Creates the backup job, or returns undefined if no files are configured. The files are not read here, because an unreadable file must
   * not stop the backups of etcd.
   * @throws EtcdOpsError CONFIG_INVALID.
   */
  static async open(options: HostFilesOptions, context: HostFilesContext): Promise<HostFilesBackup | undefined> {
    const { withFiles: paths = [], filesHost: host = hostname() } = options;
    if (paths.length === 0 && options.controlPlaneFiles !== true) return undefined;
    if (Buffer.byteLength(host) > HOST_BYTES_MAX) {
      throw new EtcdOpsError('CONFIG_INVALID', {
        message: {
          en: `--files-host ${host} has more than ${HOST_BYTES_MAX} bytes`,
          zh: `--files-host ${host} 超过了 ${HOST_BYTES_MAX} 字节`,
        },
        remedy: { en: 'Give a shorter host name.', zh: '请给出主机名。' },
      });
    }
    const recipients = await readFilesRecipients(options, context);
    return new HostFilesBackup(options, host, recipients, context);
  }

  /** Uploads the host's files next to the given full snapshot. */
  async storeBeside(fullKey: string): Promise<StoredHostFiles> {
    const full = parseObjectKey(fullKey);
    if (full?.kind !== 'full') throw new Error(`${fullKey} is not a full snapshot`);
    const { body, count, changedAtMs } = await this.#seal();
    const host = this.#host;
    // Control-plane files can change between two full snapshots, so each version gets its own key.
    const key = hostFilesKey({ ...full, host, ...(this.#options.controlPlaneFiles === true && { changedAtMs }) });
    const bytes = Buffer.from(body, 'base64');
    await (await this.#openStore()).put(key, bytes, { ifAbsent: true });
    return { key, bytes: bytes.length, host, count };
  }

  /** Reads and encrypts the files, unless root has already done so. It also remembers control-plane files in `#sealed`. */
  async #seal(): Promise<SealedFiles> {
    const { controlPlaneFiles, sealedFiles, withFiles = [], filesExclude } = this.#options;
    if (controlPlaneFiles !== true) {
      return await sealFiles(await readHostFiles(withFiles, filesExclude), this.#recipients, undefined);
    }
    this.#sealed = await (sealedFiles === undefined
      ? sealControlPlaneFiles(this.#options, this.#recipients, this.#sealed)
      : readSealedFiles(sealedFiles));
    return this.#sealed;
  }

  /**
   * Returns whether the newest full snapshot already has this host's files. For control-plane files, the uploaded version must also be the
   * latest. The files may contain a new encryption key, without which newly written Secrets would be unreadable.
   */
  #isStoredBeside({ hosts, versions }: NewestFull): boolean {
    return this.#sealed === undefined
      ? hosts.includes(this.#host)
      : (versions.get(this.#host) ?? 0) >= this.#sealed.changedAtMs;
  }

  #mayListRarely(full: NewestFull | undefined): boolean {
    if (full === undefined || this.#context.cluster.store.provider === 'Local') return false;
    return this.#isStoredBeside(full) && Date.now() - full.createdAtMs > RARE_FULLS.ageMs;
  }

  /** Uploads the host's files next to each new full snapshot, whichever host takes it, until this object is disposed. */
  async follow(
    alert: HostFilesAlert,
    { pollPeriodMs = POLL_PERIOD_MS }: { pollPeriodMs?: number } = {},
  ): Promise<void> {
    const { cluster, logger } = this.#context;
    let follower: FullFollower | undefined;
    let loggedReason = '';
    let pauseMs = pollPeriodMs;
    let full: NewestFull | undefined;
    for (let poll = 0; !this.#stopping.signal.aborted; poll++) {
      try {
        // Read the files now, so that a wrong path or its correction is reported immediately, and not only at the next full snapshot.
        if (poll === 0 || alert.isRaised || this.#options.controlPlaneFiles === true) {
          await this.#seal();
        }
        follower ??= new FullFollower(await this.#openStore(), cluster.name);
        if (poll % RARE_FULLS.polls === 0 || !this.#mayListRarely(full)) full = await follower.newest();
        pauseMs = full === undefined ? Math.min(FIRST_POLLS_MS, pollPeriodMs) : pollPeriodMs;
        if (full !== undefined && !this.#isStoredBeside(full) && (await this.#isOurs(full.key))) {
          const { key, count, bytes } = await this.storeBeside(full.key);
          logger.info('host-files-stored', { cluster: cluster.name, key, count, bytes });
        }
        if (alert.isRaised) await alert.clear();
        loggedReason = '';
      } catch (error) {
        if (this.#stopping.signal.aborted) return;
        await alert.raise(error);
        const reason = describeError(error);
        if (reason !== loggedReason) {
          logger.error('host-files-failed', { cluster: cluster.name, error });
        }
        loggedReason = reason;
      }
      await systemClock.sleep(pauseMs, this.#stopping.signal).catch(() => undefined);
    }
  }

  /** Checks that a full snapshot is of this host's etcd. This host may be a clone, or belong to another cluster with the same name. */
  async #isOurs(fullKey: string): Promise<boolean> {
    const { cluster, fenceFiles } = this.#context;
    if ((await fenceFiles?.readFencing()) !== undefined) return false;
    const store = await this.#openStore();
    const { clusterId } = decodeManifest(await store.get(manifestKey(fullKey)));
    await using etcd = await EtcdCluster.connect(etcdAccess(cluster), { signal: this.#stopping.signal });
    if (etcd.clusterId.toString(16) !== clusterId) return false;
    // Compare this host's etcd with the backups, because this host may be a clone that has not been detected and fenced yet. The comparison
    // fails if etcd has no quorum. That failure is ignored, because the host files are needed most when the cluster is down.
    const end = await compareStoredEnd(store, cluster, { signal: this.#stopping.signal }).catch(() => undefined);
    // Only a proven difference rejects the snapshot.
    return end?.rows !== 'other';
  }

  async #openStore(): Promise<ObjectStore> {
    return (this.#store ??= await openStore(this.#context.cluster.store));
  }

  [Symbol.dispose](): void {
    this.#stopping.abort();
  }
}

/**
 * Reads the recipients for which the host files are encrypted. These must differ from the recipients of the etcd backups. The restore
 * service has the private keys for the etcd backups, and must not be able to decrypt the host files, which give access to the whole control
 * plane.
 * @throws EtcdOpsError CONFIG_INVALID
 */
async function readFilesRecipients(
  { filesRecipients, filesRecipientsFile, controlPlaneFiles = false }: HostFilesOptions,
  { cluster, identities }: HostFilesContext,
): Promise<Recipients> {
  if (filesRecipients === undefined && filesRecipientsFile === undefined) {
    const flag = controlPlaneFiles ? '--control-plane-files' : '--with-files';
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: {
        en: `${flag} needs --files-recipients, because certificates and keys are never stored unencrypted`,
        zh: `${flag} 需要 --files-recipients：证书与密钥只能加密保存`,
      },
      remedy: {
        en: 'Run `age-keygen -o files-key.txt` on a machine that takes no backups, and pass the public key to --files-recipients.',
        zh: '请在不做备份的机器上运行 `age-keygen -o files-key.txt`，并给出其公钥。',
      },
    });
  }
  const recipients = await readRecipients({ recipients: filesRecipients, recipientsFile: filesRecipientsFile });
  // The recovery key from `init` may be a recipient of both the files and the backups, because no service has its private key.
  const backupFingerprints =
    cluster.encryption === undefined || controlPlaneFiles
      ? []
      : (await readRecipients(cluster.encryption)).fingerprints;
  const shared = recipients.fingerprints.find((one) =>
    [...backupFingerprints, ...(identities?.fingerprints ?? [])].includes(one),
  );
  if (shared === undefined) return recipients;
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: backupFingerprints.includes(shared)
      ? {
          en: `--files-recipients: ${shared}... is also a recipient of the etcd backups, so the services that restore backups may have the matching private key`,
          zh: `--files-recipients：${shared}... 同时也是备份的接收者，而负责恢复的服务可能持有其密钥`,
        }
      : {
          en: `--files-recipients: ${shared}... cannot be used, because --identity-file gives its private key to the backup services`,
          zh: `--files-recipients：--identity-file 把 ${shared}... 的密钥交给了各服务`,
        },
    remedy: {
      en: 'Create a separate key for the host files, and do not give the private key to the services: `age-keygen -o files-key.txt`.',
      zh: '请为文件单独生成密钥，且不要交给各服务：`age-keygen -o files-key.txt`。',
    },
  });
}
