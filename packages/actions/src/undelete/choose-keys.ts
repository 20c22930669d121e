import { EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import type { ObjectApi } from '@etcd-ops/kubernetes/api';
import { factsOf, hasDeletionTimestamp, textIn } from '@etcd-ops/kubernetes/objects';
import { isRemovedAutomatically } from '@etcd-ops/undo/deletions';
import {
  oldUidOf,
  portableObjects,
  visitLive,
  withinMemory,
  type DecodedKey,
  type LiveKey,
} from '@etcd-ops/undo/undelete';
import { SelectionError } from '../selection/selection-error.ts';
import { clusterUidsAt } from './api-server/cluster-identity.ts';
import { objectPath, refusalInPlan, type ServedObject } from './api-server/object-paths.ts';
import {
  BEFORE_LIVE,
  readNamedMoment,
  readSavedKeys,
  type ReadKeysContext,
  type SavedKeys,
} from './read-saved-keys.ts';
import { backupsReach, deletedAfterBackups } from './search-deletions.ts';
import type { TargetCluster } from './target-cluster.ts';
import { clusterIdsOf } from './undelete-backups.ts';
import { namesMoment, type UndeleteRequest } from './undelete-request.ts';

/** How many new deltas to wait for. One is not enough, because the first delta may end just before the deletion. */
const WAITS_MAX = 2;

interface ChoosingContext extends ReadKeysContext {
  /** The target API server. Undefined if the target is etcd. */
  api?: ObjectApi | undefined;
}

/**
 * Chooses the revision that an undelete restores from, and reads the selected keys at that revision. If the request specifies no revision,
 * the default is the revision before the newest deletion of these keys.
 *
 * If the backups are only full snapshots without deltas, the deletion usually happened after the newest snapshot. The last revision in that
 * snapshot is therefore used if it has keys that are missing from the cluster. Otherwise its earlier revisions are searched.
 */
export async function chooseKeys(request: UndeleteRequest, context: ChoosingContext): Promise<SavedKeys> {
  return await withinMemory(context.memory, (memory) => choose(request, { ...context, memory }), BEFORE_LIVE);
}

async function choose(request: UndeleteRequest, context: ChoosingContext): Promise<SavedKeys> {
  const namesRevision = namesMoment(request) || (request.deletion ?? request.since) !== undefined;
  if (namesRevision) return await readSavedKeys(request, context);
  if (!(await hasOnlySnapshots(context))) {
    return (await awaitDeletion(request, context)) ?? (await readSavedKeys(request, context));
  }
  const newest = await readNewestState(request, context);
  if (newest !== undefined && (await predatesLoss(newest, request, context))) return newest;
  try {
    return await readSavedKeys(request, context);
  } catch (error) {
    // Only a search that found no deletion at all falls back to the end of the snapshot.
    if (!isEtcdOpsError(error) || error.facts['deletions'] !== 0) throw error;
    if (newest !== undefined) return newest;
    throw context.backups.isFile === true ? notInFile(error) : error;
  }
}

/**
 * Waits until the deletion is backed up. That is the case once the newest backup has no selected objects that are missing from the cluster.
 * The wait is needed with an API server, which cannot report recent deletions. Without it, an earlier deletion in the backups could be
 * undone by mistake. If the caller cannot wait, the newest backup is used, which is enough to find the volumes whose disks are about to be
 * erased.
 * @returns the keys in the newest backup if the caller cannot wait. Otherwise undefined, and the caller then searches for the deletion.
 * @throws EtcdOpsError NEWEST_NOT_RESTORABLE if no new backups of this cluster arrive.
 */
async function awaitDeletion(request: UndeleteRequest, context: ChoosingContext): Promise<SavedKeys | undefined> {
  const { api, backups, encryption, isCopy = false, skipsWait = false } = context;
  if (api === undefined || isCopy || request.timeline !== undefined) return undefined;
  for (let waits = 0; waits < WAITS_MAX; waits++) {
    // These keys are usually dropped again. The memory of a plan that cannot wait is only checked.
    using memory = context.memory?.part();
    const newest = await readNewestState({ ...request, allowOlder: true }, { ...context, memory });
    if (newest === undefined) return undefined;
    const { moment, registryPrefixes } = newest;
    const uids = await clusterUidsAt(api, { moment, root: registryPrefixes[0]!, encryption });
    // Different uids mean that the backups are of another cluster. `uids` is undefined if they cannot be compared.
    const mayBeSameCluster = uids?.backups === uids?.live;
    const lost = mayBeSameCluster ? await firstLostObject(api, await lastingKeys(newest, request)) : undefined;
    if (lost === undefined) return undefined;
    if (skipsWait) return newest;
    const timeline = (await backups.repository(true))!.inventory.timelines.at(-1)!;
    if (await backupsReach(moment.facts.revision + 1, { history: { timeline } }, context)) continue;
    // No newer backup has arrived. That is an error only if the backups are known to be of this cluster.
    if (uids === undefined) return undefined;
    throw deletedAfterBackups(lost, moment.facts.revision);
  }
  return undefined;
}

/** Returns whether the changes after the last snapshot are unknown, because neither deltas nor the cluster's own history are available. */
async function hasOnlySnapshots({ backups, api }: ChoosingContext): Promise<boolean> {
  if (backups.isFile === true) return true;
  const repository = (await backups.repository(true))!;
  if (repository.inventory.timelines.at(-1)?.deltas.length !== 0) return false;
  return api !== undefined || clusterIdsOf(repository, undefined).length === 0;
}

/** Reads the selected keys from the final state of the snapshot. Returns undefined if that state has none of them. */
async function readNewestState(request: UndeleteRequest, context: ChoosingContext): Promise<SavedKeys | undefined> {
  try {
    const saved = await readNamedMoment(request, context);
    return askedKeys(saved, request).length === 0 ? undefined : { ...saved, isSnapshotEnd: true };
  } catch (error) {
    // A kind or label that is unknown in this state is not an error, because it may exist at an earlier revision.
    if (error instanceof SelectionError) return undefined;
    throw error;
  }
}

/** Returns the keys that the user asked for. Keys that were added automatically, such as the objects' Namespace, are omitted. */
function askedKeys({ keys }: SavedKeys, { namespace, kind, objectName, selector }: UndeleteRequest): DecodedKey[] {
  const isNarrowed = namespace !== undefined && (kind ?? objectName ?? selector) !== undefined;
  return keys.filter(({ role, location }) => role === undefined && !(isNarrowed && location?.kind === 'Namespace'));
}

/**
 * Returns whether the newest backup has selected keys that were since deleted from the cluster. A key that was created again still counts
 * as deleted, so that repeating the command chooses the same point in time.
 */
async function predatesLoss(
  newest: SavedKeys,
  request: UndeleteRequest,
  { cluster, api, isCopy = false }: ChoosingContext,
): Promise<boolean> {
  const lasting = await lastingKeys(newest, request);
  if (isCopy || (cluster ?? api) === undefined) return lasting.length > 0;
  if (api === undefined) return await hasLostKey(cluster!, lasting, request);
  // An object that cannot be compared may have been deleted. The plan then reports why it is left out.
  const { leftOut } = portableObjects(lasting, { generated: false });
  return (
    leftOut.some(({ reason }) => reason === 'encrypted') ||
    (await firstLostObject(api, lasting, { ...request, countsRefused: true })) !== undefined
  );
}

/** Returns the selected keys, except keys that are deleted automatically. Returns no keys if their namespace was already being deleted. */
async function lastingKeys(newest: SavedKeys, request: UndeleteRequest): Promise<DecodedKey[]> {
  const lasting: DecodedKey[] = [];
  for (const one of askedKeys(newest, request)) {
    if (!isRemovedAutomatically((await newest.moment.get(one.key))!, newest.registryPrefixes)) lasting.push(one);
    else if (one.location?.kind === 'Namespace' && request.namespace !== undefined) return [];
  }
  return lasting;
}

/** Returns whether etcd has deleted or recreated one of the keys, or is deleting it. With `overwrite`, any change counts. */
async function hasLostKey(
  { store }: TargetCluster,
  keys: readonly DecodedKey[],
  { overwrite = false }: UndeleteRequest,
): Promise<boolean> {
  const isLost = ({ location, createRevision, modRevision }: DecodedKey, current: LiveKey | undefined): boolean => {
    if (current === undefined || current.createRevision !== createRevision) return true;
    return overwrite
      ? current.modRevision !== modRevision
      : location !== undefined && hasDeletionTimestamp(current.value);
  };
  let hasLost = false;
  await visitLive(store, keys, (one, current) => void (hasLost ||= isLost(one, current)));
  return hasLost;
}

/** Returns the key of the first object that is gone, recreated or being deleted. With `overwrite`, any change counts. */
async function firstLostObject(
  api: ObjectApi,
  keys: readonly DecodedKey[],
  { overwrite = false, countsRefused = false } = {},
): Promise<Buffer | undefined> {
  for (const one of portableObjects(keys, { generated: false }).objects) {
    const path = objectPath(textIn(one.manifest['apiVersion']), one.location);
    const current = await api.get<ServedObject>(path).catch(refusalInPlan);
    // The API server refused the read, so it is unknown whether the object exists.
    if (current instanceof Error) {
      if (countsRefused) return one.key;
      continue;
    }
    if (current?.metadata.uid !== oldUidOf(one) || factsOf(current).isBeingDeleted) return one.key;
    if (overwrite && current.metadata.resourceVersion !== String(one.source.modRevision)) return one.key;
  }
  return undefined;
}

function notInFile({ code }: EtcdOpsError): EtcdOpsError {
  return new EtcdOpsError(code, {
    message: {
      en: 'None of the selected keys is in the snapshot, either at its last revision or in its history',
      zh: '快照的最终状态及其历史中都没有所选的 key',
    },
    remedy: {
      en: 'Check the spelling, or use a snapshot from a time when the keys existed. `etcd-ops usage --from-file FILE --depth 3` shows what a file contains.',
      zh: '请检查拼写，或改用这些 key 仍存在时的快照。`etcd-ops usage --from-file FILE --depth 3` 可显示文件的内容。',
    },
  });
}
