import {
  describeError,
  EtcdOpsError,
  extendLocks,
  lockFailure,
  noBackup,
  planLocks,
  readInventory,
  readProtection,
  type Identities,
  type Inventory,
  type LockPlan,
  type LockReport,
  type ObjectStore,
  type Protection,
  type RestorePlan,
  type RestoreTarget,
} from '@etcd-ops/core';
import { z } from 'zod';
import { isoOf, protectionDocument, type ProtectResult } from './protect-result.ts';
import { resolveMoment, type GrowingBackups } from '../moment/resolve-moment.ts';

const protectRequestSchema = z.object({
  cluster: z.string(),
  point: z
    .custom<RestoreTarget>()
    .optional()
    .describe(
      'the point in time to protect. The default is the newest point in time if `untilMs` is given, and all points in time otherwise',
    ),
  untilMs: z.number().optional().describe("default: now plus the bucket's default lock period"),
  mode: z.enum(['governance', 'compliance']).optional(),
});
export type ProtectRequest = z.infer<typeof protectRequestSchema>;

export interface ProtectContext {
  flush?: GrowingBackups['flush'];
  store: ObjectStore;
  /** The decryption keys, which are needed only to find the revision for a time inside an encrypted delta. */
  identities?: Identities | undefined;
  signal?: AbortSignal | undefined;
  onProgress?: ((done: number, total: number) => void) | undefined;
}

export interface ProtectPlan extends LockPlan {
  inventory: Inventory;
  point: RestorePlan | undefined;
}

export interface Protected {
  result: ProtectResult;
  protection: Protection;
  /** Set when some locks were not extended. */
  failure: EtcdOpsError | undefined;
}

/**
 * Plans `etcd-ops protect`, which extends the object locks (such as S3 Object Lock) on the backups that a restore point needs. Planning
 * finds the locks that expire too early, and normally writes nothing. The exception is a bucket that does not report its default lock
 * period. To learn that period, a hold is written, and the lock that the bucket gives it is read.
 */
export async function planProtect(request: ProtectRequest, context: ProtectContext): Promise<ProtectPlan> {
  const { cluster, untilMs, mode } = protectRequestSchema.parse(request);
  const { store, identities, signal } = context;
  const nowMs = Date.now();
  if (untilMs !== undefined && untilMs <= nowMs) {
    throw new EtcdOpsError('USAGE', {
      message: { en: `--until ${isoOf(untilMs)} is in the past`, zh: `--until ${isoOf(untilMs)} 已经过去` },
    });
  }
  // Without a target, all points in time are protected, and no single restore is planned.
  const target = request.point ?? (untilMs === undefined ? undefined : { kind: 'latest' });
  const unstored = target && (await context.flush?.(target));
  const inventory = await readInventory(store, cluster, { signal });
  if (inventory.timelines.every(({ fulls }) => fulls.length === 0)) throw noBackup(inventory);
  const point = target && (await resolveMoment({ store, inventory, identities, unstored }, target, { signal })).plan;
  const locks = await planLocks(store, inventory, { nowMs, mode, signal, point: point && { plan: point, untilMs } });
  return { ...locks, inventory, point };
}

/** Extends the object locks, and then reads from the store which revisions are protected. */
export async function applyProtect(plan: ProtectPlan, context: ProtectContext): Promise<Protected> {
  const { store, signal, onProgress } = context;
  const report = await extendLocks(store, plan, {
    signal,
    onProgress: (done) => onProgress?.(done, plan.changes.length),
  });
  return await describeOutcome(plan, report, context);
}

/** Describes the plan without applying it, and reports which revisions are currently protected by object locks. */
export async function previewProtect(plan: ProtectPlan, context: ProtectContext): Promise<Protected> {
  return await describeOutcome(plan, undefined, context);
}

/** Builds the result. `report` is undefined for a preview, which lists every planned change as if it had been made. */
async function describeOutcome(
  { inventory, point, changes, sufficient, incomplete }: ProtectPlan,
  report: LockReport | undefined,
  { store, signal }: ProtectContext,
): Promise<Protected> {
  const protection = await readProtection(store, inventory, { nowMs: Date.now(), signal });
  const extended = new Set(report?.extended ?? changes);
  const result = {
    cluster: inventory.cluster,
    plan: report === undefined,
    point: point && { timeline: point.timeline, revision: point.revision },
    locks: changes
      .filter((change) => extended.has(change))
      .map(({ key, beforeMs, retainUntilMs, mode }) => ({
        key,
        before: isoOf(beforeMs),
        until: isoOf(retainUntilMs)!,
        mode,
      })),
    sufficient,
    failed: (report?.failed ?? []).map(({ key, error }) => ({ key, problem: describeError(error) })),
    untried: report?.untried ?? 0,
    protection: protectionDocument(protection),
  };
  return { result, protection, failure: report === undefined ? incomplete : lockFailure(report) };
}
