import { EtcdOpsError, systemClock } from '@etcd-ops/core';
import { readLeaseRecords, type Orders } from '@etcd-ops/actions';
import { RepositorySource } from '@etcd-ops/mirror';
import { openRepository } from '../moments/open-repository.ts';
import { awaitPromotion } from './await-promotion.ts';
import { backupsOf } from './backups-of.ts';
import { headOf, order, timelineOf, type MirrorContext } from './mirror-context.ts';
import type { ClientChanges } from './client-changes.ts';
import { mappingOf } from './open-target.ts';

const STORED_POLL_MS = 1_000;
/** Every Kubernetes has this key. */
const KUBERNETES_KEY = '/registry/namespaces/kube-system';

type Goal = Pick<Orders, 'promoteAt' | 'promoteTimeline'>;

/** Asks the mirror to end at a moment, and waits until it has. Returns what its clients have to change, also when it had ended before. */
export async function promoteMirror(context: MirrorContext, revision: number | undefined): Promise<ClientChanges> {
  const { target } = context;
  if (target.orders.promotedMs !== undefined) return await changesFor(context);
  const goal = await goalOf(context, revision);
  // The mirror went on while the backups were awaited.
  await target.load();
  const { checkpoint } = target;
  const isPast =
    typeof goal.promoteAt === 'number' &&
    goal.promoteTimeline === checkpoint!.source.timeline &&
    goal.promoteAt < checkpoint!.revision;
  if (isPast) {
    throw new EtcdOpsError('USAGE', {
      message: `The mirror is at revision ${checkpoint!.revision} already, after ${goal.promoteAt}`,
      facts: { ofMirror: 'end-passed', revision: goal.promoteAt, position: checkpoint!.revision },
      remedy: 'For an earlier state, run `etcd-ops mirror --from-repository --revision N --replace`.',
    });
  }
  await order(context, (orders) => {
    const { paused: _, promoteTimeline: __, ...others } = orders;
    return { ...others, ...goal };
  });
  await awaitPromotion(context);
  return await changesFor(context);
}

async function goalOf(context: MirrorContext, revision: number | undefined): Promise<Goal> {
  const { time } = context.options;
  if (time !== undefined) return await goalAt(context, time);
  if (revision === undefined) return { promoteAt: 'latest' };
  return { promoteAt: revision, promoteTimeline: await timelineOf(context, revision) };
}

/** Finds the last revision that is certain to be no later than a time, as soon as the backups reach that far. */
async function goalAt(context: MirrorContext, timeMs: number): Promise<Goal> {
  const { options, signal } = context;
  if (timeMs > systemClock.now()) {
    throw new EtcdOpsError('USAGE', {
      message: `${new Date(timeMs).toISOString()} lies in the future`,
      facts: { ofMirror: 'end-in-future' },
      remedy: 'Name a time that has passed, or none for the newest state.',
    });
  }
  if (options.fromCluster) {
    throw new EtcdOpsError('USAGE', {
      message: 'Only backups tell which revision belongs to a time, and this mirror reads none',
      facts: { ofMirror: 'end-without-backups' },
      remedy: 'Name a revision: `etcd-ops mirror promote 184467`.',
    });
  }
  await using repository = await openRepository(options, signal);
  const backups = new RepositorySource(backupsOf(repository, options, signal));
  const deadline = systemClock.now() + options.wait;
  for (;;) {
    const { plan: newest } = await backups.find({ kind: 'latest' }, { signal, allowOlder: true });
    const hasAll =
      (newest.latestObservedMs ?? 0) >= timeMs || newest.revision >= ((await headOf(context))?.revision ?? 0);
    if (hasAll || systemClock.now() >= deadline) break;
    await systemClock.sleep(STORED_POLL_MS, signal);
  }
  const { plan } = await backups.find({ kind: 'time', timeMs }, { signal });
  return { promoteAt: plan.revision, promoteTimeline: plan.timeline };
}

async function changesFor({ options, target, keys, name }: MirrorContext): Promise<ClientChanges> {
  const { prefix, toPrefix, revision } = target.checkpoint!;
  const leases = await readLeaseRecords(keys, name);
  const kubernetes = mappingOf({ prefix, toPrefix }).toTarget(Buffer.from(KUBERNETES_KEY));
  return {
    endpoints: options.toEndpoints!,
    ...(prefix === toPrefix ? {} : { prefix, toPrefix }),
    sourceRevision: revision,
    // Clients of the target may have written since; what they watch from here on is complete.
    watchFrom: target.checkpointRevision + 1,
    leases: leases.length,
    ...(leases.length === 0 ? {} : { leaseSecondsMin: Math.min(...leases.map(({ ttlSeconds }) => ttlSeconds)) }),
    isKubernetes: kubernetes !== undefined && (await keys.read([kubernetes])).length > 0,
  };
}
