import { createHash } from 'node:crypto';
import {
  createPin,
  EtcdOpsError,
  isEtcdOpsError,
  isStateName,
  readRetentionRecords,
  removePin,
  type PinRecord,
} from '@etcd-ops/core';
import { locateIn } from '@etcd-ops/kubernetes/objects';
import { isVolatile } from '@etcd-ops/undo/rollback';
import { isProtectedKey } from '@etcd-ops/undo/undelete';
import type { BackupRepository } from '../reads/read-context.ts';
import { awaitBackups, endOfBackups } from './await-backups.ts';
import { hasVersions, liveVersions, type KeyScope } from './key-scope.ts';
import { selectionFieldsOf, type LocalRollbackContext, type RollbackRequest } from './rollback-request.ts';
import type { UndoPoint } from './rollback-result.ts';

const PIN_SECONDS = 7 * 86_400;
/**
 * Within this time, a repeated request resumes an interrupted rollback. After this time, the request starts a new rollback, and a relative
 * time such as `--time 10m` is resolved again.
 */
const UNFINISHED_MS = 3_600_000;

/**
 * The two pins of a running rollback. The ids of both pins contain the same time and end in a hash of the request, so that a repeated
 * request can find them. A pin must not contain the name of any etcd key, because pins are stored unencrypted.
 */
export interface RollbackPins {
  /**
   * Protects the revision to roll back to. This pin is removed when the rollback finishes, so its existence marks an unfinished rollback.
   */
  target: PinRecord;
  /** Protects the state from before the rollback's first write, so that the rollback can be undone. */
  present: PinRecord;
}

/** Returns the suffixes of the two pin ids, which are a hash of the request. `timeText` is the time as typed, such as `10m`. */
function tagsOf(request: RollbackRequest): Record<keyof RollbackPins, string> {
  const {
    revision,
    time,
    timeText = time,
    snapshot,
    beforeDelete,
    beforeDeletePrefix,
    beforeDeleteNamespace,
  } = request;
  const moment = [
    revision,
    timeText,
    snapshot,
    beforeDelete,
    beforeDeletePrefix,
    beforeDeleteNamespace,
    request.timeline,
  ];
  const words = JSON.stringify([selectionFieldsOf(request), request.registryPrefix, moment]);
  const digest = createHash('sha256').update(words).digest('hex');
  return { target: digest.slice(0, 8), present: digest.slice(8, 16) };
}

/** Returns the pins that an interrupted run of this request has left. */
export async function unfinishedRollback(
  request: RollbackRequest,
  { store, inventory }: BackupRepository,
): Promise<RollbackPins | undefined> {
  const tags = tagsOf(request);
  const pins = (inventory.retention ?? (await readRetentionRecords(store, inventory.cluster))).pins.map(
    ({ record }) => record,
  );
  const target = pins.findLast(
    ({ id, until = '' }) => id.endsWith(`-${tags.target}`) && Date.parse(until) > Date.now(),
  );
  // The regular expression matches the last part of the id, which is the tag.
  const present = pins.find(({ id }) => id === target?.id.replace(/(?<![^-])[^-]+$/, tags.present));
  return target && present && { target, present };
}

export interface Pinning {
  request: RollbackRequest;
  scope: KeyScope;
  moment: { revision: number; timeline?: number | undefined };
  unfinished: RollbackPins | undefined;
}

/**
 * Pins the cluster's current state, so that the rollback can be undone. It first verifies that the backups contain the current version of
 * every selected key. A resumed rollback keeps the pins of its original run, and also pins the state that it is about to overwrite.
 * @throws EtcdOpsError ROLLBACK_INCOMPLETE if the current state is not backed up; errors of the store.
 */
export async function pinPresent(
  { request, scope, moment, unfinished }: Pinning,
  context: LocalRollbackContext,
): Promise<RollbackPins> {
  const point = await backedUpPresent(request, scope, context);
  const { store, inventory, identities } = (await context.backups.repository(false))!;
  const [nowMs, tags] = [Date.now(), tagsOf(request)];
  const pinning = { cluster: inventory.cluster, inventory, nowMs, identities, signal: context.signal };
  const { record: present } = await createPin(store, {
    ...pinning,
    target: { kind: 'revision', ...point },
    reason: `before a rollback to revision ${moment.revision}`,
    untilMs: nowMs + (request.pinSeconds ?? PIN_SECONDS) * 1_000,
    tag: tags.present,
  });
  if (unfinished !== undefined) return unfinished;
  const { snapshot = '' } = request;
  const { record: target } = await createPin(store, {
    ...pinning,
    target: isStateName(snapshot)
      ? { kind: 'snapshot', key: snapshot }
      : { kind: 'revision', revision: moment.revision, timeline: moment.timeline ?? point.timeline },
    reason: 'a rollback to this revision is under way',
    untilMs: nowMs + UNFINISHED_MS,
    tag: tags.target,
  });
  return { target, present };
}

export function undoPointOf({ present: { revision, timeline, id, until } }: RollbackPins): UndoPoint {
  return { revision, timeline, pin: id, ...(until === undefined ? {} : { until }) };
}

/** Marks the rollback as finished. */
export async function releaseTarget(
  { target }: RollbackPins,
  { backups, signal }: LocalRollbackContext,
): Promise<void> {
  const { store } = (await backups.repository(false))!;
  try {
    await removePin(store, { cluster: target.cluster, id: target.id, signal });
  } catch (error) {
    // A refused deletion is ignored. The pin expires later, and until then a repeated request is reported as resuming this rollback.
    if (!isEtcdOpsError(error)) throw error;
  }
}

/**
 * Returns a backed-up revision at which the selected keys already had their current values. Other keys may have changed since that
 * revision. Allowing that saves the rollback from waiting for the next delta.
 */
async function backedUpPresent(
  request: RollbackRequest,
  scope: KeyScope,
  context: LocalRollbackContext,
): Promise<{ revision: number; timeline: number }> {
  const { backups, cluster } = context;
  const stableScope = await withoutVolatileKeys(scope, request);
  const head = await cluster.head();
  const live = await liveVersions(cluster, stableScope, head.revision);
  const backupMatches = async (point: { revision: number; timeline: number }): Promise<boolean> =>
    await hasVersions(await backups.open(point), stableScope, live);
  // Try the newest backup first, if no selected key was written after it. A deletion would not show in `live`, so it is still compared.
  const known = endOfBackups((await backups.repository(true))!);
  const newest = { revision: known.revision, timeline: known.timeline };
  const mayBeCurrent =
    known.revision < head.revision && [...live.values()].every((revision) => revision <= known.revision);
  if (mayBeCurrent && (await backupMatches(newest))) return newest;
  // Otherwise wait until the backups reach the cluster's revision.
  const end = await awaitBackups(head.revision, request, context);
  if (end.revision < head.revision) throw notBackedUp(end.revision, head.revision);
  const point = { revision: end.restorableFrom(head.revision), timeline: end.timeline };
  if (await backupMatches(point)) return point;
  throw notBackedUp(end.revision, head.revision);
}

/**
 * Removes Kubernetes events and heartbeats from the keys to check, because they change all the time. They are not removed if the request's
 * options could make the rollback write them.
 */
async function withoutVolatileKeys(scope: KeyScope, { generated, kind, keys }: RollbackRequest): Promise<KeyScope> {
  if (generated === true || (kind ?? keys) !== undefined) return scope;
  const isLasting = (name: string): boolean => {
    const object = locateIn(name, scope.registryPrefixes);
    return !isProtectedKey(name) && (object === undefined || !isVolatile(object));
  };
  return { ...scope, isSelected: (name) => scope.isSelected?.(name) !== false && isLasting(name) };
}

function notBackedUp(newest: number, head: number): EtcdOpsError {
  return new EtcdOpsError('ROLLBACK_INCOMPLETE', {
    message: {
      en: `The current values of these keys (revision ${head}) are not in the backups (which end at revision ${newest}), so the rollback could not be undone later; nothing was written`,
      zh: `这些 key 的当前值（revision ${head}）不在备份中（备份止于 revision ${newest}），回滚将无法撤销；未写入任何内容`,
    },
    remedy: (say) => ({
      en: `Check that the backups are running, or take a backup with ${say.command('snapshot', '--once', '--like-daemon')}. To roll back anyway, without a way to return to the current values, add ${say.option('no-pin')}.`,
      zh: `请确认备份仍在运行，或用 ${say.command('snapshot', '--once', '--like-daemon')} 备份一次。--no-pin 可在无法撤销的情况下回滚。`,
    }),
  });
}
