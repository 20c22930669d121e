/**
 * Decides which of the recipients in the store's `cluster.json` a command uses if it has no encryption settings of its own. Anyone who can
 * write to the store can forge that file. A recipient is therefore used only if it is "confirmed", that is, verified with the user's
 * private key or with the fingerprint that `init` printed. The choice of check depends on the user's key or fingerprint, and not on the
 * file. An attacker therefore cannot bypass the check by removing a MAC from the file.
 */
import { createHash } from 'node:crypto';
import {
  fingerprintOf,
  isDamagedRecord,
  newestFullOf,
  readClusterRecord,
  readInventory,
  type Identities,
  type ObjectStore,
} from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { deriveDaemonKey, openHostSecrets, type HostSecrets } from './host-secrets.ts';

export interface ConfirmOptions {
  cluster: string;
  recorded: readonly string[];
  key?: Identities | undefined;
  /** Recipients that the user specified. Backups are always encrypted to them. */
  named?: readonly string[] | undefined;
  fingerprint?: string | undefined;
}

/** Returns a 128-bit hash of the recipients. `init` includes it in the command that it prints for setting up other machines. */
export function recipientsFingerprint(cluster: string, recipients: readonly string[]): string {
  const text = JSON.stringify([cluster, [...new Set(recipients)].toSorted()]);
  return createHash('sha256').update(text).digest('hex').slice(0, 32);
}

/**
 * Returns the confirmed recipients. If the user has a key, the result is never empty, even if the record says that nothing is encrypted.
 */
export async function confirmRecipients(
  store: ObjectStore,
  { cluster, recorded, key, named = [], fingerprint }: ConfirmOptions,
): Promise<{ recipients: string[]; secrets?: HostSecrets | undefined }> {
  const matchingFingerprint = recipientsFingerprint(cluster, recorded) === fingerprint?.toLowerCase() ? recorded : [];
  if (key === undefined) return { recipients: [...new Set([...matchingFingerprint, ...named])] };

  const ownRecipients = key.only(key.confirmed).recipients;
  const hasOwnRecipient = (list: readonly string[]): boolean => list.some((one) => ownRecipients.includes(one));
  // If the user's key is a recovery key, the daemon's key can be derived from it, and is therefore trusted too.
  const daemonKeys = await Promise.all(ownRecipients.map((one) => deriveDaemonKey(key.only([one]), cluster)));
  const trusted = [
    ...key.confirmed,
    ...named,
    ...daemonKeys.flatMap(({ recipients }) => recipients),
    // The recipients that match the fingerprint are trusted only if they include the user's key. Otherwise a fingerprint from before a key
    // rotation would bring back the old keys.
    ...(hasOwnRecipient(matchingFingerprint) ? matchingFingerprint : []),
  ];
  const record = await readClusterRecord(store, cluster).catch((error: unknown) => {
    if (isDamagedRecord(error)) return undefined;
    throw error;
  });
  const secrets = await openHostSecrets(record, { cluster, key, trusted });
  // The secrets in `cluster.json` also list recipients, which count only if their MACs are valid.
  const authenticated = secrets?.isAuthentic === true ? secrets.recipients : [];
  const verifiedBefore = hasOwnRecipient(authenticated) ? authenticated : key.confirmed;
  const confirmedInRecord = recorded.filter((one) => trusted.includes(one) || authenticated.includes(one));
  // The list of recipients in the store may omit a previously verified recipient, for example after the daemon's settings were edited. The
  // shorter list is accepted, unless it omits the user's key or contains only the user's key. In those two cases, the previously verified
  // recipients are added back.
  const acceptsShorterList =
    hasOwnRecipient(confirmedInRecord) &&
    (confirmedInRecord.length > 1 || verifiedBefore.every((one) => ownRecipients.includes(one)));
  return {
    recipients: [...new Set([...confirmedInRecord, ...(acceptsShorterList ? [] : verifiedBefore), ...named])],
    secrets,
  };
}

/**
 * Chooses encryption recipients for a user who has no key or fingerprint. It compares the recipients that are recorded in the store with
 * the recipients of the latest full snapshot, and returns those that are in both lists. Returns undefined if that snapshot is unencrypted
 * or missing. The comparison detects that the recorded list has changed. It authenticates nothing, because the snapshot's manifest can be
 * forged too.
 */
export async function recipientsInUse(
  store: ObjectStore,
  { cluster, recorded }: ConfirmOptions,
): Promise<string[] | undefined> {
  const newest = newestFullOf(await readInventory(store, cluster));
  const inUse = newest?.manifest.encryption?.recipients;
  return inUse && recorded.filter((one) => inUse.includes(fingerprintOf(one)));
}

export function ignoredRecipients(recorded: readonly string[], used: readonly string[]): LocalizedText[] {
  const ignored = recorded.filter((one) => !used.includes(one));
  if (ignored.length === 0) return [];
  return [
    {
      en: `The store also lists ${ignored.join(' and ')} for encryption. This machine cannot confirm that you chose those keys, so they are not used for this backup. If they are yours, list all public keys with --encryption-recipients. Otherwise, someone has changed cluster.json in the store.`,
      zh: `存储中还记录了 ${ignored.join(' 与 ')}，但本机无法确认，因此不为其加密。若密钥是你的，请用 --encryption-recipients 列出全部接收者；否则说明有人改动了 cluster.json。`,
    },
  ];
}

export function unconfirmedRecipients(recipients: readonly string[]): LocalizedText {
  return {
    en: `The backups are encrypted to ${recipients.join(' and ')}, based only on the record in the store. Check that these keys are yours. To avoid relying on that record, use --identity-file or --encryption-recipients.`,
    zh: `备份加密给 ${recipients.join(' 与 ')}，这仅依据存储中的记录，请核对这些密钥是否属于你。给出 --identity-file 或 --encryption-recipients 后便不再信任存储。`,
  };
}
