import { EtcdOpsError, tryParseJson } from '@etcd-ops/core';
import { z } from 'zod';
import { MIRRORS_PREFIX } from './key-mapping.ts';

const revision = z.number().int().min(0).max(Number.MAX_SAFE_INTEGER);
const timeline = z.number().int().min(1);

const checkpointSchema = z.object({
  version: z.literal(1),
  source: z.object({ cluster: z.string(), clusterId: z.string(), timeline }),
  /** A mirror copies keys from a source etcd to a target etcd. These are the key prefixes on the two sides, formatted by `keyText`. */
  prefix: z.string(),
  toPrefix: z.string(),
  /** `keep`: leased keys get a corresponding lease at the target. `none`: they are written without a lease. */
  leases: z.enum(['keep', 'none']),
  /** The target has every change of the source up to this revision. */
  revision,
  /**
   * Set if the next revision was too large for one transaction and is partly written. It is the number of that revision's puts and
   * deletions that the target already has. 0 means that the number is unknown, so the whole revision is written again.
   */
  part: revision.exactOptional(),
  /** Set while all keys of the source are being copied at `revision`. Until the copy ends, the target has a mix of new and old keys. */
  copying: z.literal(true).exactOptional(),
  /**
   * Set while all keys of the source etcd are being copied. It is the source revision that the target had reached before this full copy
   * began. If an operator made the mirror skip any changes up to that revision, the full copy leaves out those changes too.
   */
  skippedUpTo: z.object({ timeline, revision }).exactOptional(),
  /**
   * Set if all mirrored keys must be compared with the source before mirroring continues. This is needed after leases have expired, or
   * after another client has written to the mirrored keys.
   */
  mustCompare: z.literal(true).exactOptional(),
  /** When the source had reached `revision`, in milliseconds since the epoch. */
  observedMs: z.number().int().min(0).exactOptional(),
  /** Set if the mirror stopped because another client wrote a mirrored key at the target. The value is that key. */
  changedKey: z.string().exactOptional(),
  /** The value of the last repair request (`StoredRequests.repair`) that the mirror has carried out. */
  repaired: z.string().exactOptional(),
  /**
   * A unique ID that the mirror stores in the target etcd with its first checkpoint. If the same ID is found in the source etcd, then
   * source and target are the same cluster.
   */
  id: z.string().exactOptional(),
  /**
   * Set if the target cluster was created by restoring a backup of the source. It is the target's revision at which the restore wrote this
   * mirror's first checkpoint. Any mirror records with a lower revision were part of that backup, and do not belong to this mirror.
   */
  restoredAt: revision.exactOptional(),
  /** Says that the mirror process maintains a heartbeat key. Without it, version 0.11 reports a stopped mirror as unknown. */
  givesSigns: z.literal(true).exactOptional(),
  /** The mirror process that wrote this checkpoint. A process uses it to tell its own transactions from those of another process. */
  writer: z.string(),
});

/**
 * The position of a mirror, which replicates keys from a source etcd to a target etcd. It is stored in a key at the target, in the same
 * transaction as the changes that it covers.
 */
export type Checkpoint = z.infer<typeof checkpointSchema>;

const skipSchema = z.union([
  /**
   * An instruction to skip one revision of the source etcd. Revision numbers repeat after a restore, so `timeline` says which timeline of
   * the source is meant. The default is the timeline that the mirror is following.
   */
  z.object({ revision, timeline: timeline.exactOptional() }),
  /** Skips the deletions under this prefix that happened at the source before the skip was requested. */
  z.object({
    deletionsBelow: z.string(),
    beforeMs: z.number().int().min(0),
    /**
     * The source's newest revision when the skip was requested. Deletions after this revision are not skipped. A timestamp would not be
     * precise enough, because a change can be captured long after etcd committed it.
     */
    upTo: z.object({ timeline, revision }).exactOptional(),
  }),
]);
export type Skip = z.infer<typeof skipSchema>;

export const SKIPS_MAX = 1_000;

const storedRequestsSchema = z.object({
  version: z.literal(1),
  paused: z.boolean().exactOptional(),
  skips: z.array(skipSchema).max(SKIPS_MAX).exactOptional(),
  /**
   * Requests a comparison of the whole range that also fixes the differences. The value is only an identifier: setting a new value requests
   * another comparison.
   */
  repair: z.string().exactOptional(),
  /** The source revision at which the mirror stops and is promoted. `latest` means the newest revision. */
  promoteAt: z.union([revision, z.literal('latest')]).exactOptional(),
  /** The source's timeline to which `promoteAt` refers. The default is the timeline that the mirror is following. */
  promoteTimeline: timeline.exactOptional(),
  /** When the mirror was promoted. Since then it has stopped, and clients may write to the target. */
  promotedMs: z.number().int().min(0).exactOptional(),
});

/**
 * The operator's instructions to a mirror: pause, skip, repair or promote. They are stored in a key at the target. Every transaction of the
 * mirror checks that this key is unchanged.
 */
export type StoredRequests = z.infer<typeof storedRequestsSchema>;

export const NO_REQUESTS: StoredRequests = { version: 1 };

/** Returns whether an operator has requested a repair that has not been done yet. */
export function isRepairRequested({
  requests,
  checkpoint,
}: {
  requests: StoredRequests;
  checkpoint: Checkpoint | undefined;
}): boolean {
  return requests.repair !== undefined && requests.repair !== checkpoint?.repaired;
}

export function checkpointKey(name: string): Buffer {
  return Buffer.from(`${MIRRORS_PREFIX}${name}/checkpoint`);
}

export function requestsKey(name: string): Buffer {
  return Buffer.from(`${MIRRORS_PREFIX}${name}/orders`);
}

export function leasePrefix(name: string): Buffer {
  return Buffer.from(`${MIRRORS_PREFIX}${name}/lease/`);
}

/** Returns the name of the mirror whose checkpoint has this key. */
export function nameOfCheckpoint(key: Buffer): string | undefined {
  return /^(.+)\/checkpoint$/s.exec(key.toString().slice(MIRRORS_PREFIX.length))?.[1];
}

export function encodeRecord(record: Checkpoint | StoredRequests): Buffer {
  return Buffer.from(JSON.stringify(record));
}

/** @throws EtcdOpsError BUS_VERSION_UNKNOWN, CONFIG_INVALID */
export function decodeCheckpoint(key: Buffer, value: Buffer): Checkpoint {
  return decode(checkpointSchema, key, value);
}

/** @throws EtcdOpsError BUS_VERSION_UNKNOWN, CONFIG_INVALID */
export function decodeRequests(key: Buffer, value: Buffer): StoredRequests {
  return decode(storedRequestsSchema, key, value);
}

function decode<Schema extends z.ZodType>(schema: Schema, key: Buffer, value: Buffer): z.output<Schema> {
  const document = tryParseJson(value.toString());
  const result = schema.safeParse(document);
  if (result.success) return result.data;
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `The mirror keeps its own records in the key ${key.toString()} of the target cluster, but that key is not in a format that this version of etcd-ops can read`,
      zh: `本版本的 etcd-ops 无法识别目标中 key ${key.toString()} 的格式`,
    },
    remedy: {
      en: 'If a newer version of etcd-ops wrote the key, upgrade etcd-ops. Otherwise delete the key, and start the mirror again with --replace.',
      zh: '若它由更新的版本写入，请升级 etcd-ops；否则请删除该 key，并用 --replace 重新开始。',
    },
  });
}
