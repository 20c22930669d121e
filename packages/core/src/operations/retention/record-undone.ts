import { createHash } from 'node:crypto';
import { readRetentionRecords } from '../../repository/read-retention-records.ts';
import { retentionRecordId, retentionRecordKey } from '../../repository/retention-key.ts';
import { encodePin } from '../../repository/retention-records.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';

/** Readers of the repository take the pin of a deletion for an alarm during this time. */
const ALARM_MS = 86_400_000;

/**
 * Records that deletions of keys were undone, for readers that have only the repository. Each deletion gets a second, short pin of the same
 * state. Its first pin is not rewritten, because `copy` and `check` take a changed pin for the work of an intruder.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function recordUndone(
  store: ObjectStore,
  { cluster, deletions, signal }: { cluster: string; deletions: readonly string[]; signal?: AbortSignal | undefined },
): Promise<void> {
  if (deletions.length === 0) return;
  const pins = (await readRetentionRecords(store, cluster, { signal })).pins.map(({ record }) => record);
  for (const { deletion: undone, ...pin } of pins) {
    if (undone === undefined || !deletions.includes(undone) || pins.some((one) => one.undone === undone)) continue;
    const createdMs = Date.parse(pin.createdAt);
    const id = retentionRecordId(createdMs + 1, createHash('sha256').update(pin.id).digest('hex').slice(0, 8));
    const untilMs = Math.min(createdMs + ALARM_MS, pin.until === undefined ? Infinity : Date.parse(pin.until));
    const record = {
      ...pin,
      id,
      undone,
      reason: `The deletion ${undone} was undone`,
      until: new Date(untilMs).toISOString(),
    };
    await store.put(retentionRecordKey({ kind: 'pin', cluster, id }), encodePin(record), {
      ifAbsent: true,
      ...(signal && { signal }),
    });
  }
}
