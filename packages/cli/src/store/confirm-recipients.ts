/**
 * Decides which recipients of `cluster.json` a command without settings of its own encrypts to. Whoever can write to the store can forge
 * that record, so a recipient counts only if something that the user holds confirms it. What the user holds also selects the rule, so
 * removing a MAC gains nothing.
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
  /** Public keys that the user has named. They are always encrypted to. */
  named?: readonly string[] | undefined;
  fingerprint?: string | undefined;
}

/** Returns 128 bits of a hash of the recipients, which the command that `init` prints carries to further machines. */
export function recipientsFingerprint(cluster: string, recipients: readonly string[]): string {
  const text = JSON.stringify([cluster, [...new Set(recipients)].toSorted()]);
  return createHash('sha256').update(text).digest('hex').slice(0, 32);
}

/**
 * Returns the confirmed recipients. With a key there is always one, even if the record says that nothing is encrypted.
 * @throws EtcdOpsError of the store.
 */
export async function confirmRecipients(
  store: ObjectStore,
  { cluster, recorded, key, named = [], fingerprint }: ConfirmOptions,
): Promise<{ recipients: string[]; secrets?: HostSecrets | undefined }> {
  const ofFingerprint = recipientsFingerprint(cluster, recorded) === fingerprint?.toLowerCase() ? recorded : [];
  if (key === undefined) return { recipients: [...new Set([...ofFingerprint, ...named])] };

  const own = key.only(key.confirmed).recipients;
  const hasOwn = (list: readonly string[]): boolean => list.some((one) => own.includes(one));
  const derived = await Promise.all(own.map((one) => deriveDaemonKey(key.only([one]), cluster)));
  const trusted = [
    ...key.confirmed,
    ...named,
    ...derived.flatMap(({ recipients }) => recipients),
    // A fingerprint from before a rotation must not bring the earlier keys back.
    ...(hasOwn(ofFingerprint) ? ofFingerprint : []),
  ];
  const record = await readClusterRecord(store, cluster).catch((error: unknown) => {
    if (isDamagedRecord(error)) return undefined;
    throw error;
  });
  const secrets = await openHostSecrets(record, { cluster, key, trusted });
  const authentic = secrets?.isAuthentic === true ? secrets.recipients : [];
  const known = hasOwn(authentic) ? authentic : key.confirmed;
  const kept = recorded.filter((one) => trusted.includes(one) || authentic.includes(one));
  // The record may drop a recipient, as it does after an edit of the daemons' settings. It cannot drop the user's key, or all others.
  const isEnough = hasOwn(kept) && (kept.length > 1 || known.every((one) => own.includes(one)));
  return { recipients: [...new Set([...kept, ...(isEnough ? [] : known), ...named])], secrets };
}

/**
 * For a user who holds nothing, returns the recorded recipients that the newest full snapshot also has, or undefined if that full is plain
 * text or absent. This notices a changed record, but authenticates nothing, because a manifest can be forged, too.
 * @throws EtcdOpsError of the store.
 */
export async function recipientsInUse(
  store: ObjectStore,
  { cluster, recorded }: ConfirmOptions,
): Promise<string[] | undefined> {
  const newest = newestFullOf(await readInventory(store, cluster));
  const inUse = newest?.manifest.encryption?.recipients;
  return inUse && recorded.filter((one) => inUse.includes(fingerprintOf(one)));
}

/** Returns a warning if some recorded recipients are not used. */
export function ignoredRecipients(recorded: readonly string[], used: readonly string[]): LocalizedText[] {
  const ignored = recorded.filter((one) => !used.includes(one));
  if (ignored.length === 0) return [];
  return [
    {
      en: `The store also names ${ignored.join(' and ')}. Nothing here confirms that, so it is not encrypted to. If a key is yours, name all recipients with --encryption-recipients. Otherwise someone has changed cluster.json.`,
      zh: `存储中还记录了 ${ignored.join(' 与 ')}，但本机无法确认，因此不为其加密。若密钥是你的，请用 --encryption-recipients 列出全部接收者；否则说明有人改动了 cluster.json。`,
    },
  ];
}

export function unconfirmedRecipients(recipients: readonly string[]): LocalizedText {
  return {
    en: `Only the store says that the backups are for ${recipients.join(' and ')}. Check that these keys are yours. With --identity-file or --encryption-recipients, the store is not trusted.`,
    zh: `备份加密给 ${recipients.join(' 与 ')}，这仅依据存储中的记录，请核对这些密钥是否属于你。给出 --identity-file 或 --encryption-recipients 后便不再信任存储。`,
  };
}
