// Decides how a writer encrypts. Its own public keys always win, and `encrypt: false` turns encryption off. A writer with neither inherits
// the public keys of the settings in `cluster.json`, so that a forgotten flag cannot put plain text into an encrypted repository.
//
// The earlier settings in `weakened.before` are never used. Their private keys may have been retired or lost.
import { inheritsEncryption, type ClusterSpec } from '@etcd-ops/bus';
import {
  EtcdOpsError,
  fingerprintOf,
  isArchived,
  isDamagedRecord,
  LaterFormatError,
  newestFullOf,
  readClusterRecord,
  readInventory,
  readRecipients,
  storeLocationKey,
  type ClusterRecord,
  type ObjectStore,
} from '@etcd-ops/core';
import type { Logger } from './logger.ts';
import { parseRecordedSpec } from './weakened-settings.ts';

export interface EncryptionOptions {
  logger?: Logger | undefined;
  signal?: AbortSignal | undefined;
}

/**
 * The public keys that each configuration last inherited; the list is empty for an unencrypted repository. If someone empties the store,
 * a running writer continues with these keys.
 */
const lastInherited = new WeakMap<ClusterSpec, readonly string[]>();

/**
 * Returns the encryption with which a cluster's backups are written, or undefined if they are not encrypted.
 * @throws EtcdOpsError RECIPIENTS_UNKNOWN; CONFIG_INVALID for `encrypt: true` and `requireEncryptionChoice`; STORE_...
 */
export async function findEncryption(
  store: ObjectStore,
  spec: ClusterSpec,
  options: EncryptionOptions = {},
): Promise<ClusterSpec['encryption']> {
  if (!inheritsEncryption(spec)) return spec.encryption;
  const { signal } = options;
  const record = await readClusterRecord(store, spec.name, signal && { signal }).catch((error: unknown) => {
    if (isDamagedRecord(error) || isArchived(error) || error instanceof LaterFormatError) return 'unreadable' as const;
    throw error;
  });
  return (await withInheritedKeys(store, spec, record, options)).encryption;
}

/**
 * Returns `spec` with the public keys that it inherits from `record`. Whatever saves a configuration in `cluster.json` MUST save this
 * result, because a saved configuration without keys declares the repository unencrypted.
 * @throws EtcdOpsError as `findEncryption`.
 */
export async function withInheritedKeys(
  store: ObjectStore,
  spec: ClusterSpec,
  record: ClusterRecord | 'unreadable' | undefined,
  options: EncryptionOptions = {},
): Promise<ClusterSpec> {
  if (!inheritsEncryption(spec)) return spec;
  const recipients = await findRecipients(store, spec, record, options);
  if (typeof record === 'object' && !lastInherited.has(spec)) {
    await refuseOutdatedCopy(store, spec, { record, recipients, ...options });
  }
  if (recipients.length === 0 && spec.encrypt === true) throw missingKeys(spec.name);
  if (recipients.length > 0 && String(recipients) !== String(lastInherited.get(spec))) {
    options.logger?.warn('recipients-inherited', { cluster: spec.name, recipients });
  }
  lastInherited.set(spec, recipients);
  return recipients.length === 0 ? spec : { ...spec, encryption: { recipients: [...recipients] } };
}

async function findRecipients(
  store: ObjectStore,
  spec: ClusterSpec,
  record: ClusterRecord | 'unreadable' | undefined,
  { signal }: EncryptionOptions,
): Promise<readonly string[]> {
  const readNewestFull = async () => newestFullOf(await readInventory(store, spec.name, { signal }))?.manifest;
  const recorded = typeof record === 'object' ? parseRecordedSpec(record.spec) : undefined;
  if (typeof record === 'object' && recorded !== undefined) {
    const { recipients = [], recipientsFile } = recorded.encryption ?? {};
    if (recipientsFile === undefined) return recipients;
    if (record.resolvedRecipients !== undefined) return record.resolvedRecipients;
    // Version 0.11 recorded only the path. On this host, that path may hold the keys of another cluster.
    const { texts = [] } = (await readRecipients({ recipients, recipientsFile }).catch(() => undefined)) ?? {};
    const inUse = (await readNewestFull())?.encryption?.recipients ?? [];
    if (inUse.length > 0 && inUse.every((one) => texts.map(fingerprintOf).includes(one))) return texts;
    throw unknownRecipients(spec, {
      en: `this host does not have their recipients file ${recipientsFile}`,
      zh: `本机没有它们的接收者文件 ${recipientsFile}`,
    });
  }
  // No settings can be read. A manifest has only fingerprints of the keys, but it shows whether the backups are encrypted.
  const isUnreadable = record === 'unreadable' || record?.spec !== undefined;
  const remembered = isUnreadable ? undefined : lastInherited.get(spec);
  if (remembered !== undefined) return remembered;
  const newest = await readNewestFull();
  if (newest === undefined ? isUnreadable : newest.encryption !== undefined) {
    throw unknownRecipients(
      spec,
      isUnreadable
        ? { en: 'cluster.json in the store cannot be read', zh: '无法读取存储中的 cluster.json' }
        : { en: 'the store has no record of their public keys', zh: '存储中没有其公钥的记录' },
    );
  }
  if (newest === undefined && spec.requireEncryptionChoice === true) throw missingChoice(spec);
  return [];
}

/**
 * Refuses the keys of a copied record if a later backup was encrypted differently. A copy in a write-once store keeps its first
 * `cluster.json`, which misses every key rotation. A record that was written for this store is not checked, because a one-off backup with
 * other keys would then stop the daemon.
 */
async function refuseOutdatedCopy(
  store: ObjectStore,
  spec: ClusterSpec,
  { record, recipients, signal }: EncryptionOptions & { record: ClusterRecord; recipients: readonly string[] },
): Promise<void> {
  const recorded = parseRecordedSpec(record.spec);
  if (recorded === undefined || storeLocationKey(recorded.store) === storeLocationKey(spec.store)) return;
  const savedMs = Date.parse(record.specAt ?? record.createdAt);
  const inventory = await readInventory(store, spec.name, { signal });
  const [full, delta] = [newestFullOf(inventory), inventory.timelines.at(-1)?.deltas.at(-1)];
  const inUse = full !== undefined && full.createdAtMs > savedMs ? full.manifest.encryption?.recipients : undefined;
  // The name of a delta shows that it is encrypted, but not with which keys.
  const isOutdated =
    recipients.length === 0
      ? inUse !== undefined || (delta?.encryption !== undefined && delta.lastObservedMs > savedMs)
      : inUse !== undefined && recipients.some((one) => !inUse.includes(fingerprintOf(one)));
  if (!isOutdated) return;
  throw unknownRecipients(spec, {
    en: 'cluster.json in this copy is older than the last change of their keys',
    zh: '此副本中的 cluster.json 早于最近一次密钥变更',
  });
}

function unknownRecipients({ name }: ClusterSpec, reason: { en: string; zh: string }): EtcdOpsError {
  return new EtcdOpsError('RECIPIENTS_UNKNOWN', {
    message: {
      en: `Nothing is uploaded, because no public key is given for the backups of ${name}, and ${reason.en}`,
      zh: `未上传任何内容，因为没有为 ${name} 的备份给出公钥，且${reason.zh}`,
    },
  });
}

export function missingKeys(cluster: string): EtcdOpsError {
  return new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `The backups of ${cluster} must be encrypted, but no public key is given, and the repository records none`,
      zh: `${cluster} 的备份必须加密，但没有给出公钥，仓库中也没有记录`,
    },
    remedy: {
      en: 'Create a key with `age-keygen -o key.txt`, and keep that file safe. Give its public key with --encryption-recipients, or with `encryption` in a fleet.',
      zh: '请用 `age-keygen -o key.txt` 生成密钥并妥善保管，再用 --encryption-recipients 给出其公钥，多集群部署中则设置 `encryption`。',
    },
  });
}

function missingChoice({ name }: ClusterSpec): EtcdOpsError {
  return new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `No repository was created for ${name}, because no public key is given. Without one, anyone who can read the store can read all data in etcd`,
      zh: `未为 ${name} 创建仓库，因为没有给出公钥。不加密时，能读取存储的人都能读到 etcd 的全部数据`,
    },
    remedy: {
      en: 'Create a key with `age-keygen -o key.txt`, keep that file safe, and set ETCD_OPS_ENCRYPTION_RECIPIENTS to its public key. For unencrypted backups, set ETCD_OPS_ENCRYPT=false.',
      zh: '请用 `age-keygen -o key.txt` 生成密钥并妥善保管，再把 ETCD_OPS_ENCRYPTION_RECIPIENTS 设为其公钥。若不需要加密，请设置 ETCD_OPS_ENCRYPT=false。',
    },
  });
}
