import { EtcdOpsError, keyText } from '@etcd-ops/core';
import { readLifecycle } from '@etcd-ops/kubernetes/objects';
import { hasSameContent, rebaseStep, type RollbackStep } from '@etcd-ops/undo/rollback';
import { openValue, reserveNodePorts, writeSteps, type UndeleteStep } from '@etcd-ops/undo/undelete';
import type { ServedCluster } from '../undelete/api-server/served-cluster.ts';
import { blockedWorkloads } from '../undelete/blocked-workloads.ts';
import { objectsInEtcd } from '../undelete/blocked-namespaces.ts';
import { assertWritable, ttlsOf, writeProgress } from '../undelete/write-to-etcd.ts';
import { collectorPause } from '../undelete/await-collector.ts';
import { isRecreatedByControllers, readBack } from '../undelete/read-back.ts';
import type { TargetCluster } from '../undelete/target-cluster.ts';
import { writeThroughApi } from './api-server/write-through-api.ts';
import { awaitRemovals, begunRemovals } from './await-removals.ts';
import type { KeyScope } from './key-scope.ts';
import type { PlannedChanges } from './plan-changes.ts';
import { plannedKeys } from './planned-keys.ts';
import { pinPresent, releaseTarget, undoPointOf } from './rollback-pins.ts';
import { waitMsOf, type LocalRollbackContext } from './rollback-request.ts';
import type { RollbackResult } from './rollback-result.ts';
import { isObjectDeletion, withheldDeletions } from './withhold-deletions.ts';

/**
 * Applies a rollback. It pins the backup of the current state, writes the planned changes, and reads the keys back to verify them.
 * @throws EtcdOpsError the errors of `pinPresent` before anything is written, and ETCD_... after some keys were written.
 */
export async function writeChanges(plan: PlannedChanges, context: LocalRollbackContext): Promise<RollbackResult> {
  const { request, saved, steps, unfinished } = plan;
  const { cluster, onProgress } = context;
  const scope = 'served' in cluster ? shownPart(plan.scope, cluster.served) : plan.scope;
  const needsPin = request.withoutPin !== true && steps.length > 0;
  const pins = needsPin
    ? await pinPresent({ request, scope, moment: saved.moment.facts, unfinished }, context)
    : unfinished;
  const undo = pins && undoPointOf(pins);
  if (undo !== undefined) onProgress?.({ phase: 'pinned', undo });
  const outcome = await ('served' in cluster
    ? writeThroughApi(plan, cluster.served, context)
    : writeToEtcd(plan, cluster, context));
  if (pins !== undefined) await releaseTarget(pins, context);
  return { ...plan.result, ...(undo === undefined ? {} : { undo }), ...outcome };
}

/** Returns the selected keys that an API server shows. The rollback writes only these, so only their current values must be backed up. */
function shownPart(scope: KeyScope, served: ServedCluster): KeyScope {
  return { ...scope, isSelected: (name) => scope.isSelected?.(name) !== false && served.shows(name) };
}

/**
 * Writes the planned changes directly to etcd, in the planned order and in several stages. A step's `today` is the key's live value at the
 * time of planning. If an object's old ownerReferences could not be restored, the object is `endangered`: deleting its current owner could
 * make Kubernetes delete the object too. The rollback then stops before it deletes any objects.
 */
async function writeToEtcd(
  plan: PlannedChanges,
  cluster: TargetCluster,
  context: LocalRollbackContext,
): Promise<Partial<RollbackResult>> {
  const { request, saved, steps, removals } = plan;
  const { encryption, signal, onProgress } = context;
  const { store } = cluster;
  const beganMs = Date.now();
  const puts = steps.filter(isPut);
  const byKey = new Map(steps.map((step) => [step.key, step]));
  const toWrite = (step: RollbackStep) => (isObjectDeletion(step) ? { ...step, isDeletion: true } : step);
  const endangeredAmong = (skipped: readonly Buffer[]): RollbackStep | undefined =>
    skipped.map((key) => byKey.get(key)!).find((step) => takesOwners(step, encryption));
  const deletionStage = steps.find(isObjectDeletion)?.stage;
  // Write phase.
  await reserveNodePorts(puts, { store, registryPrefixes: saved.registryPrefixes, encryption });
  // The hook pauses once, so that Kubernetes' garbage collector can start to watch restored custom kinds.
  const awaitCollector = await collectorPause(puts, { encryption, signal, onProgress });
  const report = await writeSteps(steps.map(toWrite), {
    store,
    signal,
    ttlOf: ttlsOf(request, saved),
    // Stop before the deletions if an object that should have got its old owners back was skipped.
    beforeStage: async (stage, skipped) =>
      stage === deletionStage && endangeredAmong(skipped) !== undefined ? 'stop' : await awaitCollector(stage),
    liveLeases: await findLiveLeases(plan, cluster),
    // If a key has changed since the plan, `rebaseStep` adapts the step to the new value, or decides to skip it.
    rebase: (key, today) => {
      const step = rebaseStep(byKey.get(key)!, today, { encryption, nowMs: Date.now() });
      return typeof step === 'object' ? toWrite(step) : step;
    },
    onProgress: writeProgress(steps, onProgress),
  });

  // Verification phase: wait for the deletions to finish, and read the written keys back.
  onProgress?.({ phase: 'read-back' });
  const skipped = new Set(report.changedMeanwhile);
  const withheld = withheldDeletions(steps, endangeredAmong(report.changedMeanwhile));
  const begun = begunRemovals(removals, [...report.changedMeanwhile, ...withheld.keys]);
  const keysOnly = begun.every(({ object }) => object === undefined);
  const removed = await awaitRemovals(
    begun,
    { waitMs: waitMsOf(request), store: plannedKeys(plan, store, { keysOnly }) },
    context,
  );
  // Detects that a GitOps tool or a Kubernetes operator has written the newer content again after the rollback.
  const isOverwritten = (step: UndeleteStep, today: Buffer): boolean => {
    if (step.action !== 'revert' || step.isGenerated === true) return false;
    const [ours, theirs] = [step.value, today].map((value) => openValue(step.key, value, encryption).stored);
    return 'object' in ours! && 'object' in theirs!
      ? !hasSameContent(ours.object, theirs.object)
      : !today.equals(step.value);
  };
  const written = await readBack(
    puts.filter(({ key }) => !skipped.has(key)),
    { cluster, saved, encryption, signal, isOverwritten, store: plannedKeys(plan, cluster.store) },
  );
  return {
    leftOut: [...plan.result.leftOut, ...withheld.leftOut],
    written: report.written,
    // An object that its controller has recreated by itself is not reported as a conflict.
    changedMeanwhile: steps
      .filter((step) => skipped.has(step.key) && !(isPut(step) && isRecreatedByControllers(step)))
      .map(({ key }) => keyText(key)),
    verified: written.verified! + removed.gone,
    vanished: written.vanished!,
    changedAgain: [...written.changedAgain!, ...removed.createdAgain],
    remaining: removed.remaining,
    ...(await blockedWorkloads(puts, objectsInEtcd(store, encryption), beganMs)),
  };
}

/**
 * Returns whether reverting an object changes its ownerReferences. It compares the value that will actually be written, because
 * `reprieveClaim` can change the ownerReferences too.
 */
function takesOwners(
  { action, key, object, value, today }: RollbackStep,
  encryption: LocalRollbackContext['encryption'],
): boolean {
  const ownersIn = (one: Buffer): string | undefined =>
    readLifecycle(encryption?.open(key, one) ?? one)?.ownerUids.join();
  return action === 'revert' && object !== undefined && ownersIn(value!) !== ownersIn(today!.value);
}

function isPut(step: RollbackStep): step is RollbackStep & UndeleteStep {
  return step.action !== 'delete';
}

/**
 * Returns the leases from the backup that still exist in etcd. Restored keys are attached to these leases again, because no client would
 * renew a newly granted lease. A lease whose id matches but whose TTL differs is a different lease, and is excluded.
 */
async function findLiveLeases({ steps, saved }: PlannedChanges, cluster: TargetCluster): Promise<bigint[]> {
  // A lease that a key has both in the backup and now is certainly the same lease.
  const attached = new Set(steps.flatMap(({ lease, today }) => (lease === today?.lease ? [lease] : [])));
  const alive: bigint[] = [];
  for (const lease of new Set(steps.map((step) => step.lease))) {
    if (lease === 0n) continue;
    // The TTL is 0 if the lease no longer exists.
    const ttl = await cluster.keys.grantedTtl(lease);
    if (ttl > 0 && (attached.has(lease) || ttl === (saved.leaseTtls.get(lease) ?? ttl))) alive.push(lease);
  }
  return alive;
}

/**
 * Rejects a rollback if the request is missing a required confirmation.
 * @throws EtcdOpsError the errors of `assertWritable`; USAGE for a deletion that is not confirmed, and if the current state cannot be
 * pinned.
 */
export function assertAllowed({ request, result }: Pick<PlannedChanges, 'request' | 'result'>): void {
  assertWritable({ request, result }, 'ROLLBACK_INCOMPLETE');
  if (result.unpinnable === true && request.withoutPin !== true) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: 'The current state of this cluster is not continuously saved to the backups that you specified, so the rollback could not be undone later; nothing was written',
        zh: '这些备份不是此集群的持续备份，回滚将无法撤销；未写入任何内容',
      },
      remedy: (say) => ({
        en: `Save the current state with \`etcd-ops snapshot --once\` or \`etcdctl snapshot save\`, and add ${say.option('no-pin')}.`,
        zh: '请先用 `etcd-ops snapshot --once` 或 `etcdctl snapshot save` 保存现状，再加上 --no-pin。',
      }),
    });
  }
  const unconfirmed = result.confirm?.filter((word) => request.allowDelete?.includes(word) !== true) ?? [];
  if (unconfirmed.length === 0) return;
  const [first] = result.changes.filter(({ guard }) => guard === unconfirmed[0]);
  const words = unconfirmed.join(',');
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `Deleting ${first!.key} needs a separate confirmation; nothing was written`,
      zh: `删除 ${first!.key} 需要单独确认；未写入任何内容`,
    },
    remedy: (say) => ({
      en: `Check the deletions in the plan. ${say.option('allow-delete', words)} confirms them, and ${say.option('keep', words)} rolls back without deleting these objects.`,
      zh: `请核对计划中的删除项。--allow-delete ${words} 表示确认，--keep ${words} 则在回滚时保留它们。`,
    }),
  });
}
