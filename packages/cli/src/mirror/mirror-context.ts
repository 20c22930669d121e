import { lastEvent } from '@etcd-ops/bus';
import { EtcdOpsError, systemClock, type Inventory } from '@etcd-ops/core';
import { LiveSource } from '@etcd-ops/mirror';
import type { MirrorTarget, Orders } from '@etcd-ops/actions';
import { stateDirectory } from '../daemon/state-directory.ts';
import { openRepository } from '../moments/open-repository.ts';
import { EventSource } from './event-source.ts';
import type { MirrorCommandOptions } from './mirror-command-options.ts';
import { mappingOf, openSource, type OpenTarget } from './open-target.ts';

/** Orders are written while the mirror only reads them, so a conflict can come only from another operator. */
const ORDER_TRIES_MAX = 5;

/** What an action of `etcd-ops mirror` works with. */
export interface MirrorContext {
  options: MirrorCommandOptions;
  name: string;
  target: MirrorTarget;
  keys: OpenTarget['keys'];
  signal: AbortSignal;
}

export async function order(
  { target }: Pick<MirrorContext, 'target'>,
  change: (orders: Orders) => Orders,
): Promise<void> {
  for (let attempt = 1; attempt <= ORDER_TRIES_MAX; attempt++) {
    if ((await target.order(change(target.orders))) === 'done') return;
    await target.load();
  }
  throw new EtcdOpsError('ETCD_FAILED', { message: 'Other orders for this mirror are written all the time' });
}

/** Newest revision of the source, and its timeline. */
export interface SourceHead {
  timeline: number;
  revision: number;
}

/** Finds the head of the source: the live one, or else that of the backups. */
export async function headOf(context: MirrorContext): Promise<SourceHead | undefined> {
  const { options, signal } = context;
  const live = await liveHeadOf(context);
  if (live !== undefined || options.fromCluster) return live;
  await using repository = await openRepository(options, signal);
  const newest = repository.inventory.timelines.at(-1);
  return newest && { timeline: newest.timeline, revision: endOf(newest) };
}

/** Asks the source itself with --from-cluster, otherwise its event stream. Returns undefined when that does not answer. */
export async function liveHeadOf(context: MirrorContext): Promise<SourceHead | undefined> {
  const { options } = context;
  if (options.fromRepository) return undefined;
  if (options.fromCluster) return await headOfCluster(context).catch(() => undefined);
  await using events = new EventSource(options, options.stateDir ?? stateDirectory(options));
  const bus = await events.bus().catch(() => undefined);
  const last = bus === undefined ? undefined : await lastEvent(bus, options.clusterName).catch(() => undefined);
  return last && { timeline: last.timeline, revision: last.last };
}

async function headOfCluster({ options, target, signal }: MirrorContext): Promise<SourceHead | undefined> {
  const { checkpoint } = target;
  if (checkpoint === undefined) return undefined;
  await using source = await openSource(options, signal);
  const liveSource = new LiveSource(source.keys, {
    mapping: mappingOf(checkpoint),
    mayBeOther: true,
    clock: systemClock,
  });
  const { timeline, revision } = await liveSource.newest(checkpoint);
  return { timeline, revision };
}

type Timeline = Inventory['timelines'][number];

function endOf({ fulls, deltas }: Timeline): number {
  return Math.max(0, ...fulls.map(({ revision }) => revision), ...deltas.map(({ last }) => last));
}

/**
 * Returns the timeline on which a revision lies that an operator names: after a fork of the source, the same number is another revision. It
 * is the newest one that has begun by then, which `etcd-ops history` shows, too. Without backups it is that of the mirror.
 */
export async function timelineOf({ options, target, signal }: MirrorContext, revision: number): Promise<number> {
  const position = target.checkpoint!;
  if (options.fromCluster || revision === position.revision) return position.source.timeline;
  try {
    await using repository = await openRepository(options, signal);
    const found = repository.inventory.timelines.findLast(({ fulls, deltas }) => {
      return [...fulls.map((full) => full.revision), ...deltas.map(({ first }) => first)].some(
        (one) => one <= revision,
      );
    });
    return Math.max(found?.timeline ?? 0, position.source.timeline);
  } catch (error) {
    if (signal.aborted || !(error instanceof EtcdOpsError)) throw error;
    return position.source.timeline;
  }
}
