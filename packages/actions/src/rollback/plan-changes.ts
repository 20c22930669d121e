import { createHash } from 'node:crypto';
import { keyBytes, keyText, type Remedy } from '@etcd-ops/core';
import { awaitedBy, formatJson } from '@etcd-ops/kubernetes/objects';
import { failureTexts } from '@etcd-ops/texts/failures';
import {
  contentOf,
  GUARDED,
  planRollback as planSteps,
  type RollbackRemoval,
  type RollbackStep,
} from '@etcd-ops/undo/rollback';
import { isProtectedKey, openValue, reservingStore, type LeftOutKey } from '@etcd-ops/undo/undelete';
import { momentSource } from '../selection/key-sources.ts';
import { requireNamed } from '../selection/require-named.ts';
import { SelectionError } from '../selection/selection-error.ts';
import type { PlannedObjects } from '../undelete/api-server/api-planner.ts';
import { existingAt } from '../undelete/api-server/existing-objects.ts';
import { findBlockedNamespaces, objectsInEtcd } from '../undelete/blocked-namespaces.ts';
import { keysThatChange } from '../undelete/changing-keys.ts';
import { confirmationFrom, planOutdated, stepsOfBusyKeys } from '../undelete/confirm-plan.ts';
import { existingIn, missingReferences } from '../undelete/missing-references.ts';
import { namingOtherRegistries } from '../undelete/other-registries.ts';
import { describeGuards, describeKey, namesNotFound } from '../undelete/plan-in-etcd.ts';
import { describeChosenMoment } from '../undelete/read-saved-keys.ts';
import { resolveSearchSelection } from '../undelete/search-deletions.ts';
import { LEASE_UNKNOWN_TTL_SECONDS, plannerOptions } from '../undelete/undelete-request.ts';
import { describeVolumes } from '../undelete/volumes/describe-volumes.ts';
import { planThroughApi, type ServedSteps } from './api-server/plan-through-api.ts';
import { diffOfStep } from './describe-diff.ts';
import { plannedKeys, type PlannedScope } from './planned-keys.ts';
import { readRollback, type RollbackSides } from './read-rollback.ts';
import type { LocalRollbackContext, RollbackRequest } from './rollback-request.ts';
import type { RollbackChange, RollbackResult } from './rollback-result.ts';

export interface PlannedChanges extends PlannedScope, Pick<RollbackSides, 'saved' | 'unfinished'> {
  request: RollbackRequest;
  steps: readonly RollbackStep[];
  removals: readonly RollbackRemoval[];
  /** The requests that create and revert objects, if the rollback goes through an API server. */
  objects?: PlannedObjects | undefined;
  result: RollbackResult;
  /** Identifies the plan for a client that approves it in a second request. */
  confirmation: string;
}

/**
 * Plans a rollback by comparing the selected keys in the backup (`saved`) with those in the cluster (`live`). It writes nothing. If the
 * cluster has the field `served`, it is reached through its API server.
 *
 * In the result, `steps` are the writes, and each step has the key's live value as `today`. `removals` lists all keys that will disappear,
 * including those that Kubernetes deletes along with another key (`goesWith`).
 * @throws SelectionError; the errors of opening a backed-up state; ETCD_...
 */
export async function planChanges(request: RollbackRequest, context: LocalRollbackContext): Promise<PlannedChanges> {
  const forbidden = [...(request.keys ?? []), request.prefix ?? ''].find((key) =>
    isProtectedKey(keyBytes(key).toString('latin1')),
  );
  if (forbidden !== undefined) throw neverWritten(forbidden);
  const { cluster, encryption, signal } = context;
  const { store } = cluster;
  const { scope, saved, live, head, isPinnable, unfinished, unknown } = await readRollback(request, context);
  // A selection can also look empty because the API server has refused to list some kinds.
  const isFullyListed = !('served' in cluster) || cluster.served.refusalsAmong(request).length === 0;
  if (saved.keys.length + live.size === 0 && unfinished === undefined && isFullyListed) {
    throw namingOtherRegistries(await nothingSelected(request, saved, context), saved);
  }
  const { keep = [], release, kind, keys } = request;
  const options = {
    ...plannerOptions(request, saved.registryPrefixes),
    encryption,
    keep,
    isRelease: release !== undefined,
    isNamed: (kind ?? keys) !== undefined,
  };
  const reserving = reservingStore(store, context.memory);
  const input = {
    saved: saved.keys,
    selected: live,
    moment: saved.moment,
    store: reserving,
    options,
    nowMs: Date.now(),
  };
  const { objects, otherCluster, ...plan }: ServedSteps =
    'served' in cluster
      ? await planThroughApi(input, { request, saved, served: cluster.served }, context)
      : await planSteps(input);

  // The most keys that the selection can have during the rollback: the live ones and those to be created.
  const scopeKeysMax = live.size + plan.steps.filter(({ today }) => today === undefined).length;
  // Leave out non-Kubernetes keys that keep changing, such as heartbeats. Kubernetes objects stay in the plan, because an update of an
  // object's status does not prevent the rollback from writing it.
  const busy = await keysThatChange(
    plan.steps.filter(({ object, today }) => object === undefined && today !== undefined),
    { store: plannedKeys({ scope, scopeKeysMax }, cluster.store, { keysOnly: true }), signal, since: head },
  );
  const { steps, removals } = without(plan, busy);
  const leftOut: LeftOutKey[] = [
    ...plan.leftOut,
    ...unknown,
    ...busy.map(({ key, object }) => ({ key, object, reason: 'busy' as const })),
  ];
  const changes = await describeChanges({ steps, removals, saved }, request, context);
  // The kinds of guarded deletions, such as namespaces, that need a separate confirmation.
  const confirm = GUARDED.filter((word) => changes.some(({ guard }) => guard === word));
  const { deletions: _, accidents: _accidents, ...moment } = describeChosenMoment(saved);
  const existing = 'served' in cluster ? existingAt(cluster.served.api, saved.registryPrefixes) : existingIn(store);
  const result: RollbackResult = {
    ...moment,
    ...(await missingReferences(steps, { existing, encryption })),
    ...(unfinished === undefined ? {} : { continues: unfinished.target.createdAt }),
    ...(isPinnable ? {} : { unpinnable: true }),
    changes,
    ...(confirm.length === 0 ? {} : { confirm }),
    ...describeGuards(
      { ...plan, leftOut },
      { saved, head: 'served' in cluster ? undefined : head, notFound: await namesNotFound(request, saved, store) },
    ),
    ...(otherCluster && { otherCluster }),
    ...(await describeVolumes(plan, saved, encryption)),
    ...(await findBlockedNamespaces(plan.terminatingNamespaces, saved, objectsInEtcd(store, encryption))),
  };
  const confirmation = confirmationFrom(
    await hashPlan({ steps, removals }, saved.moment.facts.revision, context),
    'served' in cluster ? 0 : head.revision,
  );
  return { request, scope, scopeKeysMax, saved, unfinished, steps, removals, objects, result, confirmation };
}

type Writes = Pick<PlannedChanges, 'steps' | 'removals'>;

function without({ steps, removals }: Writes, skipped: readonly RollbackStep[]): Writes {
  const keys = new Set(skipped.map(({ key }) => key));
  return { steps: steps.filter(({ key }) => !keys.has(key)), removals: removals.filter(({ key }) => !keys.has(key)) };
}

async function describeChanges(
  { steps, removals, saved }: Writes & Pick<PlannedChanges, 'saved'>,
  { diffs = 0, leaseUnknownTtlSeconds }: RollbackRequest,
  { encryption, cluster }: LocalRollbackContext,
): Promise<RollbackChange[]> {
  // Unless the request has a TTL for them, find the leases that have ended and whose TTL the backups do not record.
  const guessedLeases = new Set<bigint>();
  for (const lease of new Set(leaseUnknownTtlSeconds === undefined ? steps.map((step) => step.lease) : [])) {
    if (lease !== 0n && !saved.leaseTtls.has(lease) && (await cluster.keys.grantedTtl(lease)) === 0) {
      guessedLeases.add(lease);
    }
  }
  const describeRemoval = (removal: RollbackRemoval): RollbackChange => {
    const { key, object, today, guard, goesWith, isPending } = removal;
    const stored = object && openValue(key, today.value, encryption).stored;
    const waitsFor = stored !== undefined && 'object' in stored ? awaitedBy(stored.object, object!.kind) : [];
    return {
      ...describeKey(removal),
      action: 'delete',
      ...(today.lease === 0n ? {} : { leased: true }),
      ...(guard === undefined || isPending === true ? {} : { guard }),
      ...(goesWith === undefined ? {} : { goesWith: keyText(goesWith) }),
      ...(waitsFor.length === 0 ? {} : { waitsFor }),
    };
  };
  // The removals that are left after the loop are those that Kubernetes makes by itself. They have no step, and are listed last.
  const undescribed = new Map(removals.map((one) => [one.key, one]));
  const changes: RollbackChange[] = [];
  let diffCount = 0;
  const savedRevision = async (key: Buffer): Promise<number> =>
    (await saved.moment.get(key))?.modRevision ?? saved.moment.facts.revision;
  for (const step of steps) {
    const { key, action, isOrphaned, lease, today } = step;
    if (action === 'delete') {
      changes.push(describeRemoval(undescribed.get(key)!));
      undescribed.delete(key);
      continue;
    }
    const diff = action === 'revert' && diffCount++ < diffs ? await diffOfStep(step, encryption) : undefined;
    changes.push({
      ...describeKey(step),
      action,
      ...(isOrphaned ? { orphaned: true } : {}),
      ...(lease === 0n && (today?.lease ?? 0n) === 0n ? {} : { leased: true }),
      ...(guessedLeases.has(lease) ? { guessedTtlSeconds: LEASE_UNKNOWN_TTL_SECONDS } : {}),
      ...(diff === undefined ? {} : { diff, diffRevisions: [await savedRevision(key), today!.modRevision] }),
    });
  }
  return changes.concat([...undescribed.values()].map(describeRemoval));
}

/**
 * Computes the hash that identifies a rollback plan. It covers the target revision, the keys to create, and the current content of each
 * object that is reverted or deleted. An object's `.status` is excluded, so a status update does not invalidate the plan. Changes to
 * non-Kubernetes keys are detected by their revisions, as `undelete` does.
 */
async function hashPlan(
  { steps, removals }: Writes,
  revision: number,
  { encryption }: LocalRollbackContext,
): Promise<string> {
  const hash = createHash('sha256').update(`rollback to ${revision}`);
  // Each part is preceded by its length, so that different parts cannot give the same bytes.
  const add = (...parts: (string | Buffer)[]): void => {
    for (const part of parts) hash.update(` ${part.length} `).update(part);
  };
  for (const { action, key, value, object, today, withStatus, isOrphaned } of steps) {
    if (today === undefined) add(action, key, object === undefined ? value! : String(isOrphaned));
    else if (object !== undefined) {
      const { stored } = openValue(key, today.value, encryption);
      add(action, key, 'object' in stored ? formatJson(contentOf(stored.object, withStatus)) : today.value);
    }
  }
  for (const { key, goesWith } of removals) if (goesWith !== undefined) add('with', key);
  return hash.digest('hex');
}

/**
 * Removes from a rollback plan the keys that changed while the user was reviewing it, such as leader leases.
 * @throws EtcdOpsError ROLLBACK_INCOMPLETE if the plan differs from the approved plan in any other way.
 */
export async function withoutBusyChanges(
  plan: PlannedChanges,
  confirmation: string,
  { cluster }: Pick<LocalRollbackContext, 'cluster'>,
): Promise<PlannedChanges> {
  const plain = plan.steps.filter(({ object }) => object === undefined);
  if ('served' in cluster) {
    if (confirmation !== plan.confirmation) throw planOutdated('ROLLBACK_INCOMPLETE');
    return plan;
  }
  const skipped = await stepsOfBusyKeys({ ...plan, steps: plain }, confirmation, cluster, 'ROLLBACK_INCOMPLETE');
  const keys = new Set(skipped.map(({ key }) => keyText(key)));
  const { changes, leftOut } = plan.result;
  const result = {
    ...plan.result,
    changes: changes.filter(({ key }) => !keys.has(key)),
    leftOut: [...leftOut, ...[...keys].map((key) => ({ key, reason: 'busy' }))],
  };
  return { ...plan, ...without(plan, skipped), result };
}

function neverWritten(key: string): SelectionError {
  return new SelectionError(
    { en: `${key} is never rolled back`, zh: `${key} 绝不会被回滚` },
    {
      en: 'An API server or a mirror records its own progress in this key. Remove the key from the selection.',
      zh: 'API server 与镜像用它记录当前位置。请不要选择它。',
    },
  );
}

/** Builds the error for an empty selection. If a name seems misspelt, it suggests the most similar name at the target revision. */
async function nothingSelected(
  request: RollbackRequest,
  { moment, registryPrefixes }: PlannedChanges['saved'],
  { backups }: LocalRollbackContext,
): Promise<SelectionError> {
  const { revision, timeline } = moment.facts;
  const source = momentSource(() => backups.open(timeline === undefined ? { revision } : { revision, timeline }));
  let remedy: Remedy = { en: 'Check the spelling, and the name of the cluster.', zh: '请检查拼写与集群名称。' };
  // `requireNamed` is called only for the advice in its error. It cannot check labels.
  try {
    if (request.selector === undefined) {
      await requireNamed(
        await resolveSearchSelection(request, () => Promise.resolve([...registryPrefixes]), {
          sources: { moments: [source] },
        }),
        source,
      );
    }
  } catch (error) {
    if (!(error instanceof SelectionError)) throw error;
    remedy = (say) => failureTexts(error, say).remedy;
  }
  return new SelectionError(
    {
      en: `None of the selected keys exists now, and none existed at revision ${revision}`,
      zh: `这些 key 现在不存在，revision ${revision} 时也不存在`,
    },
    remedy,
  );
}
