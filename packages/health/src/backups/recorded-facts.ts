import {
  fingerprintOf,
  isArchived,
  isDamagedRecord,
  LaterFormatError,
  readClusterRecord,
  readRecipients,
  type ClusterRecord,
  type ObjectStore,
} from '@etcd-ops/core';
import { z } from 'zod';

/** The settings that are read from `cluster.json`. Others are ignored, so that a file written by a newer version can be read, too. */
const settingsSchema = z.object({
  timezone: z.string().optional(),
  snapshots: z.object({ deltaPeriodMs: z.number(), schedule: z.string().optional() }).optional(),
  encryption: z
    .object({ recipients: z.array(z.string()).optional(), recipientsFile: z.string().optional() })
    .optional(),
});
type Settings = z.infer<typeof settingsSchema>;

export type FoundRecord = ClusterRecord | 'missing' | 'damaged' | 'later-format';

/** Reads a repository's `cluster.json`, or returns why it cannot be read. Errors of the store are thrown. */
export async function findClusterRecord(
  store: ObjectStore,
  cluster: string,
  signal?: AbortSignal,
): Promise<FoundRecord> {
  try {
    return (await readClusterRecord(store, cluster, signal && { signal })) ?? 'missing';
  } catch (error) {
    // A file in an archive storage class cannot be read. It is treated like a file of a newer format, because neither may be replaced.
    if (error instanceof LaterFormatError || isArchived(error)) return 'later-format';
    if (isDamagedRecord(error)) return 'damaged';
    throw error;
  }
}

/** Returns the backup settings that the daemon has saved in `cluster.json`, or an empty object if they cannot be read. */
export function recordedSettings(record: FoundRecord | undefined): Settings {
  return (typeof record === 'object' && settingsSchema.safeParse(record.spec).data) || {};
}

/**
 * Returns the fingerprints of the configured recipients, or an empty list if encryption is turned off. Returns undefined if the settings
 * leave the keys to the repository, or if this host cannot read them.
 */
export async function readFingerprints({
  encryption,
  encrypt,
}: Pick<Settings, 'encryption'> & { encrypt?: boolean }): Promise<readonly string[] | undefined> {
  if (encryption === undefined) return encrypt === false ? [] : undefined;
  return (await readRecipients(encryption).catch(() => undefined))?.fingerprints;
}

/**
 * Returns whether the encryption recipients in `cluster.json` differ from the given fingerprints. `cluster.json` may also refer to a
 * recipients file. In that case, a fingerprint that is missing from `cluster.json` is accepted, because it may be in the recipients file.
 */
export function recordDiffers(record: FoundRecord | undefined, own: readonly string[] | undefined): boolean {
  if (own === undefined || typeof record !== 'object' || record.spec === undefined) return false;
  const { recipients = [], recipientsFile } = recordedSettings(record).encryption ?? {};
  const recorded = recipients.map(fingerprintOf);
  return (
    recorded.some((one) => !own.includes(one)) ||
    (recipientsFile === undefined && own.some((one) => !recorded.includes(one)))
  );
}
