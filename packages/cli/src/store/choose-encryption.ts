import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, readClusterRecord, readRecipients, type ObjectStore } from '@etcd-ops/core';
import { findStateDir, isInStore } from '@etcd-ops/daemon';
import { identitiesOf, recipientsSpecOf } from '../options/packing-options.ts';
import { say } from '../output/say.ts';
import { confirmRecipients, ignoredRecipients, recipientsInUse, unconfirmedRecipients } from './confirm-recipients.ts';
import { specsOfStateDir } from './daemon-specs.ts';
import { requireCurrentKeys, type KeyOptions } from './outdated-keys.ts';
import { storeSpec } from './store-spec.ts';

export type EncryptionOptions = KeyOptions & { stateDir?: string };

/**
 * Returns the encryption for a backup that a command adds to a daemon's backups. The recipients come from the first of these sources that
 * is available:
 * 1. The command's settings.
 * 2. This host's daemon.
 * 3. The recipients recorded in the store that the user's key can verify.
 * 4. The recipients recorded in the store, without verification.
 * @throws EtcdOpsError from the store or the keys; CONFIG_INVALID if the record contradicts the backups, or the keys are outdated.
 */
export async function chooseEncryption(
  store: ObjectStore,
  storedSpec: ClusterSpec | undefined,
  options: EncryptionOptions,
): Promise<ClusterSpec['encryption']> {
  const { clusterName: cluster, stateDir = findStateDir(options) } = options;
  const { recipients: listed = [], recipientsFile } = storedSpec?.encryption ?? {};
  // A state directory inside the store is ignored, because anyone who can write to the store could forge it.
  const specs = isInStore(stateDir, storeSpec(options)) ? [] : specsOfStateDir(stateDir);
  const localEncryption = recipientsSpecOf(options) ?? specs.find(({ name }) => name === cluster)?.encryption;
  const localRecipients = localEncryption && (await readRecipients(localEncryption).catch(() => undefined));
  // Sources 1 and 2. The command's own settings are returned even if their recipients cannot be read. Those of the daemon are not.
  if (localRecipients !== undefined || recipientsSpecOf(options) !== undefined) {
    if (localRecipients !== undefined) await requireCurrentKeys(store, localRecipients.texts, options);
    for (const warning of ignoredRecipients(listed, localRecipients?.texts ?? listed)) say(warning);
    return localEncryption;
  }
  // Sources 3 and 4. A read error is ignored, because the daemon's file of recipients may be on another host.
  const fileRecipients = await readRecipients({ recipientsFile }).catch(() => undefined);
  const resolved =
    recipientsFile === undefined ? undefined : (await readClusterRecord(store, cluster))?.resolvedRecipients;
  const recorded = resolved ?? [...listed, ...(fileRecipients?.texts ?? [])];
  const key = await identitiesOf(options);
  // Undefined means that the backups are not encrypted. An empty list means that they are, but that no recipient is usable.
  const recipients =
    key === undefined
      ? ((await recipientsInUse(store, { cluster, recorded })) ?? (storedSpec?.encryption && recorded))
      : (await confirmRecipients(store, { cluster, recorded, key })).recipients;
  if (recipients === undefined) return undefined;
  if (recipients.length === 0) throw unknownRecipients(cluster);
  await requireCurrentKeys(store, recipients, options);
  if (key === undefined) say(unconfirmedRecipients(recipients));
  for (const warning of ignoredRecipients(recorded, recipients)) say(warning);
  return { recipients };
}

function unknownRecipients(cluster: string): EtcdOpsError {
  return new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `The backups of ${cluster} are encrypted, but the store has no usable record of their public keys`,
      zh: `${cluster} 的备份已加密，但无法从其记录得知接收者`,
    },
    remedy: {
      en: 'Add --encryption-recipients or --identity-file.',
      zh: '请给出 --encryption-recipients 或 --identity-file。',
    },
  });
}
