import { createHash } from 'node:crypto';
import { findBlockedNamespaces, objectsThroughApi } from '../blocked-namespaces.ts';
import { missingReferences } from '../missing-references.ts';
import { describeGuards, describeKey, namesNotFound } from '../plan-in-etcd.ts';
import { describeChosenMoment, type SavedKeys } from '../read-saved-keys.ts';
import type { UndeleteRequest } from '../undelete-request.ts';
import type { UndeleteResult } from '../undelete-result.ts';
import { describeVolumes } from '../volumes/describe-volumes.ts';
import { apiOptions } from './api-options.ts';
import { planObjects, type ApiContext, type PlannedObjects } from './api-planner.ts';
import { ApiWriter } from './api-writer.ts';
import { existingAt } from './existing-objects.ts';

export interface ApiPlan extends PlannedObjects {
  request: UndeleteRequest;
  result: UndeleteResult;
  /** Identifies the plan for a client that confirms it in a second request. */
  confirmation: string;
}

/**
 * Plans an undelete through an API server; writes nothing.
 * @throws EtcdOpsError KUBERNETES_FAILED; SelectionError
 */
export async function planThroughApi(
  request: UndeleteRequest,
  saved: SavedKeys,
  context: ApiContext,
): Promise<ApiPlan> {
  const { api, encryption } = context;
  const planned = await planObjects(saved, apiOptions(request), context);
  const { steps, facts } = planned;
  const emptyStore = { read: async () => new Map(), names: async () => [] };
  const result: UndeleteResult = {
    ...describeChosenMoment(saved),
    ...(await missingReferences(
      steps.map(({ key, location, source }) => ({
        key,
        object: location,
        value: source.decrypted?.plain ?? source.value,
      })),
      { existing: existingAt(api, saved.registryPrefixes) },
    )),
    returns: steps.map(({ key, location, today, isOrphaned }) => ({
      ...describeKey({ key, object: location }),
      action: today === undefined ? 'create' : 'revert',
      orphaned: isOrphaned,
    })),
    ...describeGuards(facts, { saved, head: undefined, notFound: await namesNotFound(request, saved, emptyStore) }),
    ...(await describeVolumes({ ...facts, steps }, saved, encryption)),
    ...(await findBlockedNamespaces(facts.terminatingNamespaces, saved, objectsThroughApi(api))),
  };
  return { ...planned, request, result, confirmation: confirmationOf(planned, api.server) };
}

/**
 * Writes the objects of a plan, and reads them back.
 * @throws EtcdOpsError KUBERNETES_FAILED with some objects written.
 */
export async function applyThroughApi(plan: ApiPlan, context: ApiContext): Promise<UndeleteResult> {
  const writer = new ApiWriter(plan, { ...context, orphans: plan.request.orphans === true });
  await writer.writeAll();
  const { leftOut, ...outcome } = await writer.readBack({ checksContent: false });
  return { ...plan.result, leftOut: [...plan.result.leftOut, ...leftOut], ...outcome };
}

/**
 * Hashes the planned writes, so that a client can confirm exactly this plan. The hash uses an object's `generation` instead of its
 * `resourceVersion` where possible, so that a status update does not invalidate the plan.
 */
function confirmationOf({ steps, facts }: PlannedObjects, server: string): string {
  const hash = createHash('sha256').update(server);
  for (const { key, source, today, isOrphaned } of steps) {
    const version = today && [today.metadata.uid, today.metadata['generation'] ?? today.metadata.resourceVersion];
    hash
      .update(JSON.stringify([key.toString('latin1'), source.value.length, version, isOrphaned]))
      .update(source.value);
  }
  for (const { key, data } of facts.claims) hash.update(`${key.toString('latin1')} ${data}`);
  return hash.digest('hex');
}
