import { randomBytes } from 'node:crypto';
import { EtcdOpsError } from '@etcd-ops/core';
import { liesAhead, type Checkpoint, type Skip, type StoredRequests } from '@etcd-ops/etcd-client/mirror-records';
import type { LocalizedText } from '@etcd-ops/texts';
import { changeRequests, loadBegunMirror, type LoadedMirror, type MirrorContext } from './mirror-context.ts';
import type { MirrorRequest } from './mirror-request.ts';
import type { MirrorStatus } from './mirror-result.ts';
import { readMirrorStatus } from './mirror-status.ts';
import { planSkips, type SkipPlan } from './plan-skips.ts';
import { clientChanges, planPromotion, promote, type PromotionPlan } from './promote-mirror.ts';
import { isAhead, requestSkips } from './request-skips.ts';

/**
 * A validated request to a mirror. It is stored in the target cluster, where the mirror polls for it.
 * `promote` ends the mirror so that clients can use the target, and `take-back` resumes mirroring after that. `skip` keeps chosen
 * changes from being copied. `repair` makes the target equal to the source again except for those, and `repair-all` copies them too.
 */
export type MirrorRequestPlan = { kind: SimpleKind } | SkipPlan | PromotionPlan;
type SimpleKind = 'pause' | 'resume' | 'take-back' | 'repair' | 'repair-all';

export interface MirrorRequestResult {
  status: MirrorStatus;
  /** Warnings for a request that can be carried out only in part. */
  notes: LocalizedText[];
}

/** Checks that the mirror can carry out a request, and throws USAGE or MIRROR_PROMOTED if it cannot. Writes nothing. */
export async function planMirrorRequest(request: MirrorRequest, context: MirrorContext): Promise<MirrorRequestPlan> {
  const mirror = await loadBegunMirror(context);
  if (request.kind === 'promote') return await planPromotion(request, mirror);
  if (request.kind === 'resume' && request.replace === true && isPromoted(mirror)) return { kind: 'take-back' };
  if (isPromoted(mirror)) throw mirrorIsPromoted(context.name);
  if (request.kind === 'repair' && request.replace === true) return { kind: 'repair-all' };
  return request.kind === 'skip' || request.kind === 'skip-deletions'
    ? await planSkips(request, mirror)
    : { kind: request.kind };
}

/** Writes a request to the target cluster, where the mirror reads it. For a promotion, it also waits until the mirror has finished. */
export async function applyMirrorRequest(
  plan: MirrorRequestPlan,
  context: MirrorContext,
): Promise<MirrorRequestResult> {
  const mirror = await loadBegunMirror(context);
  const { target } = mirror;
  if (plan.kind === 'promote') {
    if (!isPromoted(mirror)) await promote(plan, mirror);
    const status = { ...(await readMirrorStatus(context)), clients: await clientChanges(mirror) };
    return { status: { ...status, warnings: plan.warnings?.map(String) }, notes: [] };
  }
  if (isPromoted(mirror) && plan.kind !== 'take-back') throw mirrorIsPromoted(context.name);
  const notes: LocalizedText[] = [];
  if (plan.kind === 'skip') notes.push(...plan.notes, ...(await requestSkips(target, plan.skips)));
  else await changeRequests(target, (requests) => CHANGES[plan.kind](requests, target.checkpoint!));
  return { status: await readMirrorStatus(context), notes };
}

/** How each simple request changes the stored requests. `take-back` drops all of them, including the promotion. */
const CHANGES: Record<SimpleKind, (requests: StoredRequests, checkpoint: Checkpoint) => StoredRequests> = {
  pause: (requests) => ({ ...requests, paused: true }),
  // `resume` also cancels a pending promotion. Otherwise the mirror would keep ignoring its configured delay.
  resume: (requests) => {
    const { paused: _, promoteAt: __, promoteTimeline: ___, ...others } = requests;
    return others;
  },
  'take-back': () => ({ version: 1, repair: newRepair() }),
  repair: (requests) => ({ ...requests, repair: newRepair() }),
  // Only the skips that the mirror has yet to reach stay in force.
  'repair-all': (requests, checkpoint) => ({
    ...requests,
    skips: (requests.skips ?? []).filter((skip) => isPending(skip, checkpoint)),
    repair: newRepair(),
  }),
};

function isPending(skip: Skip, checkpoint: Checkpoint): boolean {
  // The end revision decides if there is one, because the checkpoint's time stands still while the source is idle.
  const end = 'revision' in skip ? skip : skip.upTo;
  return end === undefined ? liesAhead(skip, checkpoint) : isAhead(end, checkpoint);
}

/** Returns a random id, by which the mirror distinguishes a new repair request from one that it has already carried out. */
function newRepair(): string {
  return randomBytes(8).toString('hex');
}

function isPromoted({ target }: LoadedMirror): boolean {
  return target.requests.promotedMs !== undefined;
}

export function mirrorIsPromoted(name: string): EtcdOpsError {
  return new EtcdOpsError('MIRROR_PROMOTED', { message: `The mirror ${name} is promoted`, facts: { name } });
}
