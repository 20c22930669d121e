import { createHash } from 'node:crypto';
import { readRetentionRecords } from '../../repository/read-retention-records.ts';
import { retentionRecordId, retentionRecordKey } from '../../repository/keys/retention-key.ts';
import { encodePin } from '../../repository/retention-records.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';

/** etcd-ops pins the state before a mass deletion of keys. For this long after its creation, that pin also counts as an active alarm. */
const ALARM_MS = 86_400_000;

/**
 * Records in the repository that the keys of mass deletions exist again, which ends their alarms. `deletions` are their ids.
 *
 * When etcd-ops detects such a deletion, it pins the revision before it, and readers of the repository treat that pin as an alarm. The pin
 * cannot be edited, because `copy` and `check` treat a changed pin as tampering. To end the alarm, this function therefore adds a second,
 * short-lived pin with `undone` set.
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
      reason: `The keys of the deletion ${undone} exist again, possibly with other values`,
      until: new Date(untilMs).toISOString(),
    };
    await store.put(retentionRecordKey({ kind: 'pin', cluster, id }), encodePin(record), {
      ifAbsent: true,
      ...(signal && { signal }),
    });
  }
}
