import { readRecipients, type ObjectStore } from '@etcd-ops/core';
import type { StoredConfiguration } from '@etcd-ops/daemon/stored-specs';
import { say } from '../output/say.ts';
import { ignoredRecipients, recipientsInUse } from '../store/confirm-recipients.ts';

/**
 * Restricts the encryption recipients of a cluster that `fleet rebuild` registers. `named` holds those that the user specified. The cluster
 * gets the keys that are both in `named` and in its saved configuration. If no key is in both, the cluster gets all of `named`. If the user
 * specified no keys, the cluster keeps the saved recipients to which the newest full snapshot is encrypted.
 */
export async function withCheckedRecipients(
  store: ObjectStore,
  stored: StoredConfiguration,
  named: readonly string[] | undefined,
): Promise<StoredConfiguration> {
  const { cluster, spec } = stored;
  if (spec === undefined) return stored;
  const { recipients: listed = [], recipientsFile: path } = spec.encryption ?? {};
  // A failure to read the recipients file is ignored, because the file may exist only on the hosts that run the fleet's services.
  const fromFile = (await readRecipients({ recipientsFile: path }).catch(() => undefined))?.texts ?? [];
  const recorded = [...listed, ...fromFile];
  const kept = named
    ? recorded.filter((one) => named.includes(one))
    : await recipientsInUse(store, { cluster, recorded });
  // `recipientsInUse` returns undefined if the newest full snapshot is unencrypted or missing.
  if (kept === undefined) return stored;
  // Every saved recipient is in use, so the saved configuration is kept as it is.
  if (named === undefined && spec.encryption !== undefined && kept.length === recorded.length) return stored;
  const recipients = kept.length > 0 ? kept : named && [...named];
  if (recipients === undefined) {
    return {
      cluster,
      problem:
        'its saved configuration lists none of the public keys that encrypt its backups; pass the public keys with --encryption-recipients',
    };
  }
  for (const { en, zh } of ignoredRecipients(recorded, kept)) say({ en: `${cluster}: ${en}`, zh: `${cluster}：${zh}` });
  return { ...stored, spec: { ...spec, encryption: { recipients } } };
}
