// Detects outdated encryption keys. A machine that missed a key rotation, or a workstation with only the daemon's key, would write backups that
// the current recovery key cannot decrypt. The list of recipients in the store is used only to detect and refuse these backups. Backups are
// never encrypted to keys taken from that list.
import {
  EtcdOpsError,
  fingerprintOf,
  isDamagedRecord,
  isEtcdOpsError,
  newestFullOf,
  orError,
  readClusterRecord,
  readInventory,
  type ObjectStore,
  type Surface,
} from '@etcd-ops/core';
import { parseRecordedSpec } from '@etcd-ops/service-kit';
import { identitiesOf, type IdentityOptions, type RecipientOptions } from '../options/packing-options.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import type { SavedOptions } from '../options/saved-options.ts';
import { say } from '../output/say.ts';
import { openHostSecrets } from './host-secrets.ts';
import { openGivenStore } from './open-given-store.ts';
import { storeSpec } from './store-spec.ts';

export type KeyOptions = RepositoryOptions &
  IdentityOptions &
  RecipientOptions &
  SavedOptions & {
    config?: string;
    /** If true, outdated keys cause only a warning, so that a recovery can continue. */
    isEmergency?: boolean;
  };

/** Fingerprints of recipients. */
interface MachineKeys {
  /** The keys to which the backup would be encrypted. */
  used: readonly string[];
  /** The keys whose private keys are in the saved settings. */
  decryptable: readonly string[];
  /** The keys that `init` has confirmed. Any other key in `used` was added to the configuration file by hand. */
  confirmed: readonly string[];
  /** The daemon's encryption keys, from the secrets in `cluster.json`. */
  ofDaemons: readonly string[];
}

/** Returns whether the machine's keys are older than the `current` recipients of the cluster. It has no side effects. */
export function areOutdated(
  { used, decryptable, confirmed, ofDaemons: daemonKeys }: MachineKeys,
  current: readonly string[],
): boolean {
  const omitted = current.filter((one) => !used.includes(one));
  // If the store lists a key that this machine has already replaced, then the store's list is outdated and the machine is up to date. A key
  // counts as replaced if the machine no longer encrypts to it, but still holds its private key.
  if (omitted.length === 0 || omitted.some((one) => decryptable.includes(one))) return false;
  const retired = used.filter((one) => !current.includes(one));
  // A confirmed key whose private key is not on this machine is a recovery key.
  const isRecoveryKeyRetired = retired.some((one) => confirmed.includes(one) && !decryptable.includes(one));
  const areAllRetired = retired.length === used.length;
  // With only the daemon's keys, no recovery key could decrypt the backup.
  return isRecoveryKeyRetired || areAllRetired || used.every((one) => daemonKeys.includes(one));
}

/**
 * Rejects outdated recipients that come from the settings of `init`. Recipients from a flag or an environment variable are accepted,
 * because the user chose them explicitly.
 */
export async function requireCurrentKeys(
  store: ObjectStore,
  recipients: readonly string[],
  options: KeyOptions,
): Promise<void> {
  const { clusterName: cluster, savedByInit: saved, encryptionRecipients, encryptionRecipientsFile } = options;
  const isExplicit = encryptionRecipients !== undefined && saved?.includes('encryptionRecipients') !== true;
  if (saved === undefined || isExplicit || encryptionRecipientsFile !== undefined) return;
  const record = await readClusterRecord(store, cluster).catch((error: unknown) => {
    if (!isDamagedRecord(error)) throw error;
    return undefined;
  });
  // A backup needs no private key, so an unreadable private key must not prevent it.
  const key = saved.includes('identityFile') ? await identitiesOf(options).catch(() => undefined) : undefined;
  const keys: MachineKeys = {
    used: recipients.map(fingerprintOf),
    decryptable: key?.fingerprints ?? [],
    confirmed: key?.confirmed.map(fingerprintOf) ?? [],
    ofDaemons: (key && (await openHostSecrets(record, { cluster, key })))?.keys.fingerprints ?? [],
  };
  const recorded = parseRecordedSpec(record?.spec)?.encryption?.recipients?.map(fingerprintOf);
  const inUse = newestFullOf(await readInventory(store, cluster))?.manifest.encryption?.recipients;
  // The keys are outdated if either the cluster's record or its newest full snapshot shows newer ones.
  if (![recorded, inUse].some((current) => areOutdated(keys, current ?? []))) return;
  const message = {
    en: `The keys on this machine are outdated, so the current recovery key of ${cluster} could not decrypt a backup that is taken here`,
    zh: `本机的密钥已过时，${cluster} 当前的恢复密钥将无法解密这份备份`,
  };
  if (options.isEmergency === true) {
    return say({
      en: `WARNING: ${message.en}. The recovery continues. Keep this machine's key, because you need it to decrypt this backup.`,
      zh: `警告：${message.zh}。修复继续进行，请保留本机的密钥。`,
    });
  }
  const config = options.config === undefined ? [] : ['--config', options.config];
  // Only a host's configuration file lists recipients. A workstation's file does not.
  const updateCommand = (surface: Surface): string =>
    encryptionRecipients === undefined
      ? surface.command('init', '--identity-file', 'FILE', ...config)
      : surface.command('init', '--rotate-key', 'FILE', ...config);
  throw new EtcdOpsError('CONFIG_INVALID', {
    message,
    remedy: (surface) => ({
      en: `Nothing was changed. Update this machine with ${updateCommand(surface)}, where FILE contains the current recovery key. If the keys in the store are not yours, specify your own with --encryption-recipients.`,
      zh: `未做任何更改。请用 ${updateCommand(surface)} 更新本机，其中 FILE 是当前的恢复密钥。若存储中记录的密钥不是你的，请用 --encryption-recipients 指定自己的接收者。`,
    }),
  });
}

/**
 * Calls `requireCurrentKeys` for a command that uses the recipients in a host's configuration file. Store errors are left for the command
 * to report.
 */
export async function requireCurrentHostKeys(options: KeyOptions): Promise<void> {
  if (options.savedByInit?.includes('encryptionRecipients') !== true) return;
  await using store = await openGivenStore(storeSpec(options));
  const failure = await orError(() => requireCurrentKeys(store, options.encryptionRecipients ?? [], options));
  if (isEtcdOpsError(failure, 'CONFIG_INVALID')) throw failure;
}
