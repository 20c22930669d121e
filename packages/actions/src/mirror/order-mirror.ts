import { randomBytes } from 'node:crypto';
import { EtcdOpsError } from '@etcd-ops/core';
import type { Orders } from '@etcd-ops/etcd-client/mirror-records';
import type { LocalizedText } from '@etcd-ops/texts';
import { changeOrders, loadBegunMirror, type LoadedMirror, type MirrorContext } from './mirror-context.ts';
import type { MirrorOrder } from './mirror-request.ts';
import type { MirrorStatus } from './mirror-result.ts';
import { readMirrorStatus } from './mirror-status.ts';
import { orderSkips } from './order-skip.ts';
import { planSkips, type SkipPlan } from './plan-skips.ts';
import { clientChanges, planPromotion, promote, type PromotionPlan } from './promote-mirror.ts';

/**
 * A validated order, which is an operator's request to a mirror. It is stored in the target cluster, where the mirror polls for it.
 * `promote` ends the mirror so that clients can use the target, and `take-back` resumes mirroring after that. `repair` makes the target
 * equal to the source again, and `skip` keeps chosen changes from being copied.
 */
export type MirrorOrderPlan = { kind: 'pause' | 'resume' | 'take-back' | 'repair' } | SkipPlan | PromotionPlan;

export interface MirrorOrderResult {
  status: MirrorStatus;
  /** Warnings for a request that can be carried out only in part. */
  notes: LocalizedText[];
}

/**
 * Checks that the mirror can carry out a request, without writing anything.
 * @throws EtcdOpsError USAGE when it cannot; MIRROR_PROMOTED.
 */
export async function planMirrorOrder(order: MirrorOrder, context: MirrorContext): Promise<MirrorOrderPlan> {
  const mirror = await loadBegunMirror(context);
  if (order.kind === 'promote') return await planPromotion(order, mirror);
  if (order.kind === 'resume' && order.replace === true && isPromoted(mirror)) return { kind: 'take-back' };
  if (isPromoted(mirror)) throw mirrorIsPromoted(context.name);
  return order.kind === 'skip' || order.kind === 'skip-deletions'
    ? await planSkips(order, mirror)
    : { kind: order.kind };
}

/** Writes a request to the target cluster, where the mirror reads it. For a promotion, it also waits until the mirror has finished. */
export async function applyMirrorOrder(plan: MirrorOrderPlan, context: MirrorContext): Promise<MirrorOrderResult> {
  const mirror = await loadBegunMirror(context);
  const { target } = mirror;
  if (plan.kind === 'promote') {
    if (!isPromoted(mirror)) await promote(plan, mirror);
    const status = { ...(await readMirrorStatus(context)), clients: await clientChanges(mirror) };
    return { status: { ...status, warnings: plan.warnings?.map(String) }, notes: [] };
  }
  if (isPromoted(mirror) && plan.kind !== 'take-back') throw mirrorIsPromoted(context.name);
  const notes: LocalizedText[] = [];
  if (plan.kind === 'skip') notes.push(...plan.notes, ...(await orderSkips(target, plan.skips)));
  else await changeOrders(target, CHANGES[plan.kind]);
  return { status: await readMirrorStatus(context), notes };
}

const CHANGES = {
  pause: (orders) => ({ ...orders, paused: true }),
  // `resume` also cancels a pending promotion. Otherwise a mirror with a configured delay would keep ignoring that delay, as it does while
  // a promotion is pending.
  resume: (orders) => {
    const { paused: _, promoteAt: __, promoteTimeline: ___, ...others } = orders;
    return others;
  },
  'take-back': () => ({ version: 1, repair: newRepair() }),
  repair: (orders) => ({ ...orders, repair: newRepair() }),
} satisfies Record<string, (orders: Orders) => Orders>;

/** Returns a random id, by which the mirror distinguishes a new repair request from one that it has already carried out. */
function newRepair(): string {
  return randomBytes(8).toString('hex');
}

function isPromoted({ target }: LoadedMirror): boolean {
  return target.orders.promotedMs !== undefined;
}

export function mirrorIsPromoted(name: string): EtcdOpsError {
  return new EtcdOpsError('MIRROR_PROMOTED', { message: `The mirror ${name} is promoted`, facts: { name } });
}
