// A machine that missed a key rotation, or a workstation of 0.6, would store backups that the recovery key does not
// open. The store shows that, but it is only a reason to refuse: no recipient is ever taken from it here.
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
    /** A recovery goes on with a warning. */
    isEmergency?: boolean;
  };

/** Fingerprints of public keys. */
interface MachineKeys {
  /** The backup would be encrypted to these. */
  used: readonly string[];
  /** The saved settings have the private keys of these. */
  held: readonly string[];
  /** `init` has confirmed these. Others among `used` were written into the file by hand. */
  confirmed: readonly string[];
  ofDaemons: readonly string[];
}

/** Returns whether the machine's keys are older than the `current` recipients of the cluster. Pure. */
export function areOutdated({ used, held, confirmed, ofDaemons }: MachineKeys, current: readonly string[]): boolean {
  const omitted = current.filter((one) => !used.includes(one));
  // A machine keeps the keys that it has retired. If the store still names one, it is the store that is behind.
  if (omitted.length === 0 || omitted.some((one) => held.includes(one))) return false;
  const retired = used.filter((one) => !current.includes(one));
  const isRecoveryKeyRetired = retired.some((one) => confirmed.includes(one) && !held.includes(one));
  return isRecoveryKeyRetired || retired.length === used.length || used.every((one) => ofDaemons.includes(one));
}

/**
 * Refuses outdated recipients that follow from the settings of `init`. Those of a flag or a variable are the user's order.
 * @throws EtcdOpsError CONFIG_INVALID; errors of the store.
 */
export async function requireCurrentKeys(
  store: ObjectStore,
  recipients: readonly string[],
  options: KeyOptions,
): Promise<void> {
  const { clusterName: cluster, savedByInit: saved, encryptionRecipients, encryptionRecipientsFile } = options;
  const isNamed = encryptionRecipients !== undefined && saved?.includes('encryptionRecipients') !== true;
  if (saved === undefined || isNamed || encryptionRecipientsFile !== undefined) return;
  const record = await readClusterRecord(store, cluster).catch((error: unknown) => {
    if (!isDamagedRecord(error)) throw error;
    return undefined;
  });
  // A backup needs no private key, so one that cannot be read must not stop it.
  const key = saved.includes('identityFile') ? await identitiesOf(options).catch(() => undefined) : undefined;
  const keys: MachineKeys = {
    used: recipients.map(fingerprintOf),
    held: key?.fingerprints ?? [],
    confirmed: key?.confirmed.map(fingerprintOf) ?? [],
    ofDaemons: (key && (await openHostSecrets(record, { cluster, key })))?.keys.fingerprints ?? [],
  };
  const recorded = parseRecordedSpec(record?.spec)?.encryption?.recipients?.map(fingerprintOf);
  const inUse = newestFullOf(await readInventory(store, cluster))?.manifest.encryption?.recipients;
  if (![recorded, inUse].some((current) => areOutdated(keys, current ?? []))) return;
  const message = {
    en: `The keys of this machine are outdated, so the current recovery key of ${cluster} would not open this backup`,
    zh: `本机的密钥已过时，${cluster} 当前的恢复密钥将无法打开这份备份`,
  };
  if (options.isEmergency === true) {
    return say({
      en: `WARNING: ${message.en}. The recovery goes on; keep this machine's key.`,
      zh: `警告：${message.zh}。修复继续进行，请保留本机的密钥。`,
    });
  }
  const config = options.config === undefined ? [] : ['--config', options.config];
  // Only the file of a host lists recipients.
  const update = (surface: Surface): string =>
    encryptionRecipients === undefined
      ? surface.command('init', '--identity-file', 'FILE', ...config)
      : surface.command('init', '--rotate-key', 'FILE', ...config);
  throw new EtcdOpsError('CONFIG_INVALID', {
    message,
    remedy: (surface) => ({
      en: `Nothing was changed. Update this machine with ${update(surface)}, where FILE has the current recovery key. If the keys in the store are not yours, name your own with --encryption-recipients.`,
      zh: `未做任何更改。请用 ${update(surface)} 更新本机，其中 FILE 是当前的恢复密钥。若存储中记录的密钥不是你的，请用 --encryption-recipients 指定自己的接收者。`,
    }),
  });
}

/** Does that for a command that encrypts to the recipients in a host's file. It reports a failing store itself. */
export async function requireCurrentHostKeys(options: KeyOptions): Promise<void> {
  if (options.savedByInit?.includes('encryptionRecipients') !== true) return;
  await using store = await openGivenStore(storeSpec(options));
  const failure = await orError(() => requireCurrentKeys(store, options.encryptionRecipients ?? [], options));
  if (isEtcdOpsError(failure, 'CONFIG_INVALID')) throw failure;
}
