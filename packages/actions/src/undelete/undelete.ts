import { prefixRange, workingFor, type Moment } from '@etcd-ops/core';
import type { ObjectApi } from '@etcd-ops/kubernetes/api';
import { memoryOfSaved, withinMemory, type ReadableStore } from '@etcd-ops/undo/undelete';
import { describeMoment } from '../reads/restorers.ts';
import { applyThroughApi, planThroughApi } from './api-server/undelete-through-api.ts';
import { undeleteOverNats } from './ask-restorers.ts';
import { chooseKeys } from './choose-keys.ts';
import { planOutdated, withoutBusyKeys } from './confirm-plan.ts';
import { endAlarmsAfter, wholeDeletionOf } from './end-alarms.ts';
import { planInEtcd } from './plan-in-etcd.ts';
import { type EtcdPlan } from './etcd-plan.ts';
import { withLaterFacts } from './later-facts.ts';
import { undeleteFailure } from './missing-keys.ts';
import { assertHasKeys, BEFORE_LIVE, type SavedKeys, type ReadKeysContext } from './read-saved-keys.ts';
import { assertNoKubeTarget, checkDestination } from './relocate.ts';
import type { TargetCluster } from './target-cluster.ts';
import type { UndeleteBackups } from './undelete-backups.ts';
import type { UndeleteRequest } from './undelete-request.ts';
import type { UndeleteResult } from './undelete-result.ts';
import type { ApprovedRequest, LoadedPlan, RemoteUndoContext, UndoContext, UndoPlan } from './undo-plan.ts';
import { UndoPreparation, type UndoDialog } from './undo-preparation.ts';
import { UndoSequence } from './undo-sequence.ts';
import { volumesInEtcd, volumesThroughApi, type VolumeAccess } from './volumes/volume-access.ts';
import { assertWritable, writeToEtcd } from './write-to-etcd.ts';

/** The target that the backed-up keys are compared with and written to. */
export type UndeleteTarget =
  | { kind: 'etcd'; cluster: TargetCluster }
  | { kind: 'api-server'; api: ObjectApi }
  /** The keys are compared with a later backup, because the cluster is unreachable. The resulting plan can be shown, but not applied. */
  | { kind: 'backup'; moment: Moment };

interface LocalContext extends UndoContext<UndeleteResult>, Pick<ReadKeysContext, 'encryption'> {
  /** The backups, or the selected keys that another process has read from them. */
  backups: UndeleteBackups | SavedKeys;
  target: UndeleteTarget;
  /** If true, a point in time at which none of the selected keys existed gives an empty plan instead of an error. */
  allowsEmpty?: boolean;
}

export type UndeleteContext = LocalContext | RemoteUndoContext<UndeleteResult>;
export type UndeletePlan = UndoPlan<UndeleteRequest, UndeleteResult>;
/** A plan whose values are in this process's memory, so that it can be refreshed or written. */
type LoadedUndelete = LoadedPlan<UndeleteRequest, UndeleteResult>;

const SEQUENCE = /* @__PURE__ */ new UndoSequence<UndeleteRequest, UndeleteResult, LocalContext>({
  check: checkDestination,
  plan: planInProcess,
  volumes: volumesOf,
  askRestorers: undeleteOverNats,
  assertAllowed: assertWritable,
});

/** Finds the selected keys in the backups, and compares them with the target. It writes nothing. */
export async function planUndelete(request: UndeleteRequest, context: UndeleteContext): Promise<UndeletePlan> {
  return await workingFor('repair', () => SEQUENCE.plan(request, context));
}

/** Plans an undelete interactively. With consent, it protects volumes whose disks are at risk, and waits for pending deletions. */
export async function prepareUndelete(
  request: UndeleteRequest,
  context: UndeleteContext,
  dialog: UndoDialog<UndeleteResult>,
): Promise<UndeletePlan> {
  return await new UndoPreparation(SEQUENCE, context, dialog).run(request);
}

/**
 * Writes a plan, and reads the keys back to verify them. Use `undeleteFailure` to check whether everything was restored.
 * @throws EtcdOpsError UNDELETE_INCOMPLETE or ETCD_WRONG_CLUSTER before anything is written; errors of the target after some keys were
 * written.
 */
export async function applyUndelete(
  plan: UndeletePlan | ApprovedRequest<UndeleteRequest>,
  context: UndeleteContext,
): Promise<UndeletePlan> {
  const applied = await workingFor('repair', () => SEQUENCE.apply(plan, context));
  await endUndeletedAlarms(applied, context);
  return applied;
}

/**
 * Ends the deletion alarms whose keys exist again after a successful undelete. `applyUndelete` does this by itself, so call it only for a
 * plan that has nothing to write. It does nothing for an API server, which may belong to another cluster.
 */
export async function endUndeletedAlarms({ request, result }: UndeletePlan, context: UndeleteContext): Promise<void> {
  // This needs a local run against etcd, with the backups themselves and not only keys that were read from them.
  if (!('target' in context) || context.target.kind !== 'etcd' || !('repository' in context.backups)) return;
  if (undeleteFailure(result) !== undefined || request.atOnce === true) return;
  const written = result.written === undefined ? [] : result.returns;
  // Planned keys have not been written yet.
  if (written.length < result.returns.length) return;
  const repair = { written, leftOut: result.leftOut, whole: wholeDeletionOf(request) };
  await endAlarmsAfter(repair, context.backups, context.target.cluster);
}

async function planInProcess(request: UndeleteRequest, context: LocalContext): Promise<LoadedUndelete> {
  if (context.target.kind !== 'api-server') assertNoKubeTarget(request);
  return await compare(request, await readKeys(request, context), context);
}

/**
 * Plans the undelete again. Normally the backups are not read again. The exception is when a terminating namespace has disappeared. A Job
 * in that namespace may have finished before it was deleted, and only the newer backups show that.
 */
async function compareAgain(
  previousResult: UndeleteResult,
  request: UndeleteRequest,
  saved: SavedKeys,
  context: LocalContext,
): Promise<LoadedUndelete> {
  const plan = await compare(request, saved, context);
  // Keep the plan unless a terminating namespace has disappeared.
  if ((plan.result.terminating?.length ?? 0) >= (previousResult.terminating?.length ?? 0)) return plan;
  if (predatesNamespace(previousResult)) return await planInProcess(request, context);
  return await compare(request, await readLaterFacts(saved, request, context), context);
}

async function readKeys(request: UndeleteRequest, context: LocalContext): Promise<SavedKeys> {
  const { backups, target, memory, allowsEmpty = false } = context;
  const cluster = target.kind === 'etcd' ? target.cluster : undefined;
  const api = target.kind === 'api-server' ? target.api : undefined;
  const isCopy = (request.toPrefix ?? request.toNamespace) !== undefined;
  const saved = 'keys' in backups ? backups : await chooseKeys(request, { ...context, backups, cluster, api, isCopy });
  // Keys that another process has read are not yet counted against the memory limit.
  if (saved === backups) {
    const bytes = saved.keys.reduce((sum, one) => sum + memoryOfSaved(one.key.toString('latin1'), one), 0);
    await withinMemory(memory, async (share) => share.take(bytes), BEFORE_LIVE);
  }
  if (!allowsEmpty) assertHasKeys(saved);
  return await readLaterFacts(saved, request, context);
}

/** Adds what the history after the restored revision says about the keys. Keys that another process has read are left as they are. */
async function readLaterFacts(
  saved: SavedKeys,
  request: UndeleteRequest,
  { backups, target, ...context }: LocalContext,
): Promise<SavedKeys> {
  const cluster = target.kind === 'etcd' ? target.cluster : undefined;
  return 'keys' in backups ? saved : await withLaterFacts(saved, request, { ...context, backups, cluster });
}

function volumesOf({ target, ...context }: LocalContext): VolumeAccess {
  if (target.kind === 'backup') throw new TypeError('a plan against a backup cannot be written');
  return target.kind === 'etcd' ? volumesInEtcd(target.cluster.store, context) : volumesThroughApi(target.api);
}

/**
 * Returns whether an undelete must be planned again after it has waited for a terminating namespace to disappear. That is needed if the
 * plan would undo a deletion from before the namespace was deleted. The selected objects still existed at the time of planning, and have
 * since been deleted with the namespace. Only a new search finds that newer deletion.
 */
function predatesNamespace({ terminating = [], deletions = [] }: UndeleteResult): boolean {
  const isOfNamespace = (key: string): boolean => terminating.some((name) => key.endsWith(`/namespaces/${name}`));
  return terminating.length > 0 && deletions.some(({ firstKey }) => !isOfNamespace(firstKey));
}

/** Compares the saved keys with the target, and returns a plan that can refresh and write itself. */
async function compare(request: UndeleteRequest, saved: SavedKeys, context: LocalContext): Promise<LoadedUndelete> {
  const { target, encryption, memory, signal, onProgress } = context;
  const moment = describeMoment(saved.moment.facts);
  if (target.kind === 'api-server') {
    const apiContext = { api: target.api, encryption, signal, onProgress };
    const plan = await planThroughApi(request, saved, apiContext);
    const { result, confirmation } = plan;
    const loaded: LoadedUndelete = {
      request,
      moment,
      result,
      confirmation,
      asApproved: async (approved) => (approved === confirmation ? loaded : Promise.reject(planOutdated())),
      refresh: () => compareAgain(result, request, saved, context),
      write: () => applyThroughApi(plan, apiContext),
    };
    return loaded;
  }
  const requireCluster = (): TargetCluster => {
    if (target.kind === 'backup') throw new TypeError('a plan against a backup cannot be written');
    return target.cluster;
  };
  const toLoadedPlan = (plan: EtcdPlan): LoadedUndelete => ({
    request,
    moment,
    result: plan.result,
    confirmation: plan.confirmation,
    asApproved: async (approved) => toLoadedPlan(await withoutBusyKeys(plan, approved, requireCluster())),
    refresh: () => compareAgain(plan.result, request, saved, context),
    write: () => writeToEtcd(plan, { cluster: requireCluster(), encryption, signal, onProgress }),
  });
  const compared = target.kind === 'etcd' ? target.cluster : { store: readOnlyStore(target.moment) };
  return toLoadedPlan(await planInEtcd(request, saved, { cluster: compared, encryption, memory, signal }));
}

/** Wraps a backed-up state in the interface of a running cluster. */
function readOnlyStore(moment: Moment): ReadableStore {
  const entry = (pair: { key: Uint8Array; value: Uint8Array; modRevision: number; lease: bigint }) =>
    [
      Buffer.from(pair.key).toString('latin1'),
      { value: Buffer.from(pair.value), modRevision: pair.modRevision, lease: pair.lease },
    ] as const;
  return {
    read: async (keys) => {
      const found = await Promise.all(keys.map(async (key) => await moment.get(key)));
      return new Map(found.filter((pair) => pair !== undefined).map(entry));
    },
    readPages: async function* (keys) {
      for (const key of keys) {
        const pair = await moment.get(key);
        if (pair !== undefined) yield new Map([entry(pair)]);
      }
    },
    scan: async function* (prefix) {
      for await (const pair of moment.range(prefixRange(prefix))) yield new Map([entry(pair)]);
    },
    names: async (prefix) => {
      const names: Buffer[] = [];
      for await (const { key } of moment.keys(prefixRange(prefix))) names.push(key);
      return names;
    },
  };
}
