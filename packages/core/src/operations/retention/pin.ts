import { randomBytes } from 'node:crypto';
import { EtcdOpsError } from '../../base/errors.ts';
import { fetchAll, READS_AHEAD } from '../../base/prefetch.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import { endRecord } from '../../repository/end-record.ts';
import type { Inventory } from '../../repository/inventory.ts';
import { manifestKey } from '../../repository/keys/object-key.ts';
import { releasePin } from '../../repository/pin-releases.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import { planRestore, type RestorePlan, type RestoreTarget } from '../../repository/planning/plan-restore.ts';
import { markedKeys, readRetentionRecords, type RetentionRecords } from '../../repository/read-retention-records.ts';
import { planRestoreFrom } from '../../repository/histories/plan-one-history.ts';
import { retentionRecordId, retentionRecordKey } from '../../repository/keys/retention-key.ts';
import { encodePin, type PinRecord } from '../../repository/retention-records.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { holdObjects } from './hold.ts';
import { Warning } from '../../base/warnings.ts';
import { pollUntil } from '../../base/waiting.ts';
import { findPin, isLivePin, pinsNamed } from '../../repository/find-pin.ts';

/** The most objects that `isStored` checks one by one. */
const SINGLE_CHECKS_MAX = 4 * READS_AHEAD;
const NAME_CONFLICT_WAIT = { everyMs: 100, timeoutMs: 3_000 };

export interface PinOptions {
  /** A recent listing of the repository, if the caller has one. */
  inventory?: Inventory | undefined;
  cluster: string;
  target: RestoreTarget;
  /** The restore plan for `target`, if the caller has already made one from `inventory`. Its warnings are passed on to the result. */
  plan?: RestorePlan;
  name?: string | undefined;
  /** Why the pin was created. It is shown to users. */
  reason: string;
  /** The time at which the pin expires. Without it, the pin never expires. */
  untilMs?: number | undefined;
  nowMs: number;
  /** The 8 hex digits at the end of the pin's ID. They are random by default. */
  tag?: string;
  /** The complete ID of the pin. Set it for a pin that must later be found without listing the store. */
  id?: string;
  /** Set if etcd-ops created the pin to protect the final state of a timeline. The value is the number of the next timeline. */
  endedBy?: number;
  /** Set if etcd-ops created the pin to protect the state just before a mass deletion of keys. The value is the ID of that deletion. */
  deletion?: string;
  dispute?: PinRecord['dispute'];
  /** The keys that decrypt deltas. Without them, a time is resolved only as precisely as the object names allow. */
  identities?: Identities | undefined;
  signal?: AbortSignal | undefined;
}

export interface CreatedPin {
  record: PinRecord;
  /** The restore plan for the pinned point in time. The pin keeps the plan's objects. */
  plan: RestorePlan;
  warnings: Warning[];
}

/**
 * Pins a point in time, so that it stays restorable regardless of the retention policy. A time is resolved to a revision immediately, so
 * that the pin's meaning never changes.
 * @throws EtcdOpsError as for planning a restore; REVISION_NOT_RESTORABLE if the backups were deleted while the pin was being created.
 */
export async function createPin(store: ObjectStore, options: PinOptions): Promise<CreatedPin> {
  const { cluster, target, reason, untilMs, nowMs, endedBy, deletion, identities, signal } = options;
  const inventory = options.inventory ?? (await readInventory(store, cluster, { signal }));
  await requireFreeName(store, options);
  const planned = options.plan ?? (await planRestoreFrom(store, inventory, target, { identities, signal }));
  const { timeline, revision, full } = planned;
  // Hold the chain until the pin is written, so that garbage collection does not delete it meanwhile.
  await using _ = await holdObjects(store, {
    cluster,
    purpose: 'pin',
    chain: { timeline, full: full.key, to: revision },
  });
  const id = options.id ?? retentionRecordId(nowMs, options.tag ?? randomBytes(4).toString('hex'));
  const record: PinRecord = {
    version: 1,
    kind: 'pin',
    id,
    cluster,
    timeline,
    revision,
    full: full.key,
    ...(target.kind === 'time' ? { time: new Date(target.timeMs).toISOString() } : {}),
    ...(options.name !== undefined && { name: options.name }),
    reason,
    createdAt: new Date(nowMs).toISOString(),
    ...(untilMs === undefined ? {} : { until: new Date(untilMs).toISOString() }),
    ...(endedBy === undefined ? {} : { endedBy }),
    ...(deletion === undefined ? {} : { deletion }),
    ...(options.dispute && { dispute: options.dispute }),
  };
  const key = retentionRecordKey({ kind: 'pin', cluster, id });
  await store.put(key, encodePin(record));
  try {
    // Check the name again, because another process may have created a pin with it at the same time.
    await requireFreeName(store, options, id);
    // Garbage collection marks objects before it deletes them, and deletes each mark last. So read the marks first, and then check that the
    // objects exist. An object that had no mark and still exists is not being deleted.
    const { marks } = await readRetentionRecords(store, cluster, { kinds: ['mark'], signal });
    const markedNow = new Set(marks.flatMap(markedKeys));
    const countMarked = (one: RestorePlan): number => keysOf(one).filter((name) => markedNow.has(name)).length;
    const isIntact = countMarked(planned) === 0 && (await isStored(store, planned, signal));
    const plan = planStillThere(isIntact ? inventory : await readInventory(store, cluster, { signal }), planned);
    const markedCount = countMarked(plan);
    const warning = new Warning('pinnedWhileMarked', { count: markedCount });
    return { record, plan, warnings: markedCount === 0 ? planned.warnings : [...planned.warnings, warning] };
  } catch (error) {
    // Do not leave a pin behind whose creation has failed.
    await endRecord(store, key).catch(() => undefined);
    throw error;
  }
}

/**
 * Ensures that no other active pin has the same name. If two processes create pins concurrently, at least one of them sees the other's pin.
 * The later pin is then removed, and the earlier pin's process waits for that. `ownId` is set once the caller has written its own pin.
 */
export async function requireFreeName(
  store: ObjectStore,
  { cluster, name, nowMs, signal }: Pick<PinOptions, 'cluster' | 'name' | 'nowMs' | 'signal'>,
  ownId?: string,
): Promise<void> {
  if (name === undefined) return;
  let sameNamePin: PinRecord | undefined;
  const isDecided = async (): Promise<boolean> => {
    const { pins } = await readRetentionRecords(store, cluster, { kinds: ['pin'], signal });
    sameNamePin = pinsNamed(pins, name).find((pin) => pin.id !== ownId && isLivePin(pin, nowMs));
    // IDs sort by creation time. Keep waiting only while the other pin is the later one.
    return sameNamePin === undefined || ownId === undefined || sameNamePin.id < ownId;
  };
  await pollUntil(isDecided, { ...NAME_CONFLICT_WAIT, signal });
  if (sameNamePin === undefined) return;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `A pin named ${name} already exists: it has pinned revision ${sameNamePin.revision} since ${sameNamePin.createdAt}`,
      zh: `名为 ${name} 的固定点已存在：它自 ${sameNamePin.createdAt} 起固定了 revision ${sameNamePin.revision}`,
    },
    remedy: (say) => ({
      en: `Choose another name, or remove the existing pin with ${say.command('unpin', name)}.`,
      zh: `请换一个名称，或用 ${say.command('unpin', name)} 解除现有的固定点。`,
    }),
  });
}

/**
 * Plans the restore of the same revision again, using only objects that still exist. Garbage collection may have deleted objects of the
 * first plan before their pin was written.
 */
function planStillThere(inventory: Inventory, { full, revision, timeline }: RestorePlan): RestorePlan {
  const fullExists = inventory.timelines.some(({ fulls }) => fulls.some(({ key }) => key === full.key));
  const isFullAlone = revision === full.revision && fullExists;
  return planRestore(
    inventory,
    isFullAlone ? { kind: 'snapshot', key: full.key } : { kind: 'revision', revision, timeline },
  );
}

function keysOf({ full, deltas }: RestorePlan): string[] {
  return [full, ...deltas].map(({ key }) => key);
}

/**
 * Returns true if all objects of a restore plan still exist in the store. If the plan has many deltas, it returns false without checking.
 * The caller then lists the repository, which is cheaper than one request per object.
 */
async function isStored(store: ObjectStore, plan: RestorePlan, signal: AbortSignal | undefined): Promise<boolean> {
  const keys = [manifestKey(plan.full.key), ...keysOf(plan)];
  if (keys.length > SINGLE_CHECKS_MAX) return false;
  return !(await fetchAll(keys, (key) => store.stat(key), { signal })).includes(undefined);
}

/** `record` is missing if the pin was unreadable. */
interface RemovedPin {
  id: string;
  record?: PinRecord;
}

/** Removes a pin by its name, its ID, or the last part of its ID. If there is no such pin, the error lists the existing pins. */
export async function removePin(
  store: ObjectStore,
  { cluster, id, signal }: { cluster: string; id: string; signal?: AbortSignal | undefined },
): Promise<RemovedPin> {
  return (await removePins(store, { cluster, ids: [id], signal }))[0]!;
}

/** Removes several pins, like `removePin`. If any of them does not exist, none is removed. */
export async function removePins(
  store: ObjectStore,
  { cluster, ids, signal }: { cluster: string; ids: readonly string[]; signal?: AbortSignal | undefined },
): Promise<RemovedPin[]> {
  const records = await readRetentionRecords(store, cluster, { kinds: ['pin'], signal });
  // Find all pins before removing any. The map merges two references to the same pin.
  const found = new Map(ids.map((id) => pinToRemove(records, cluster, id)).map((pin) => [pin.id, pin]));
  for (const id of found.keys()) await releasePin(store, cluster, id);
  return [...found.values()];
}

/** Finds the one pin that `id` refers to, by name, ID or end of the ID. A damaged pin can be found only by its ID. */
function pinToRemove({ pins, damaged }: RetentionRecords, cluster: string, id: string): RemovedPin {
  const keys = [...pins.map(({ key }) => key), ...damaged.filter(({ kind }) => kind === 'pin').map(({ key }) => key)];
  const idOf = (key: string): string => key.slice(key.lastIndexOf('/') + 1, -'.json'.length);
  const named = findPin(
    pins.filter(({ record }) => record.name !== undefined),
    id,
  );
  const matches = keys.filter((key) => idOf(key) === (named?.id ?? id) || idOf(key).endsWith(`-${id}`));
  if (matches.length !== 1) {
    const known = keys.map((key) => pins.find((pin) => pin.key === key)?.record.name ?? idOf(key)).join(', ');
    throw new EtcdOpsError('STORE_NOT_FOUND', {
      message: {
        en: `Cluster ${cluster} has no pin ${id}${known === '' ? '; nothing is pinned' : `. Its pins are: ${known}`}`,
        zh: `集群 ${cluster} 没有固定点 ${id}；现有：${known || '无'}`,
      },
      remedy: (say) => ({ en: `${say.command('list')} shows the pins.`, zh: `${say.command('list')} 会列出固定点。` }),
    });
  }
  const key = matches[0]!;
  const record = pins.find((pin) => pin.key === key)?.record;
  return record === undefined ? { id: idOf(key) } : { id: idOf(key), record };
}
