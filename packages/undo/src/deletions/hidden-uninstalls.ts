import { prefixRange, type KeyValue, type Moment } from '@etcd-ops/core';
import { isDeleteHook, readStoredObject, releaseRecordOf } from '@etcd-ops/kubernetes/objects';
import { rootOf, type SavedObject, type DecodedKey } from '../undelete/decode-key.ts';
import { nameOfKey } from '../undelete/undelete-types.ts';
import type { DeletedKey, Deletion } from './deletion-types.ts';
import type { TimeOf } from './group-removals.ts';
import { DELETION_GAP_MS } from './revision-times.ts';

/** The longest expected `helm uninstall`. By default, Helm waits five minutes for each hook, and five minutes with `--wait`. */
const UNINSTALL_MS_MAX = 15 * 60_000;
/** Helm writes a release record twice during an installation: as pending, and then as deployed. */
const INSTALL_WRITES = 2;

interface UninstallContext {
  keys: ReadonlyMap<string, DecodedKey>;
  moment: Pick<Moment, 'versions' | 'range'>;
  registryPrefixes: readonly string[];
  timeOf: TimeOf;
}

export interface HiddenUninstalls {
  /** The release records, each with its last revision before Helm set the status `uninstalling`. */
  older: DeletedKey[];
  /** The Helm release records that may have no usable version, because all their known versions may have the status `uninstalling`. */
  doubtful: string[];
}

/**
 * Finds the version to restore of each deleted Helm release record (a Secret) that is encrypted at rest. `helm uninstall` "marks" the
 * record with the status `uninstalling` before each hook and before it deletes the objects. If the record were restored with that mark, the
 * release would be unusable. Encryption hides the mark, so it is inferred from the timing of the writes. Source:
 * helm/pkg/action/uninstall.go, hooks.go.
 */
export async function beforeHiddenUninstalls(deletion: Deletion, context: UninstallContext): Promise<HiddenUninstalls> {
  const found: HiddenUninstalls = { older: [], doubtful: [] };
  const { keys } = context;
  // A deleted namespace takes the release records with it, without any `helm uninstall`.
  if (keys.get(deletion.firstKey)?.location?.kind === 'Namespace') return found;
  const records = deletion.members.flatMap(({ key }) => {
    const saved = keys.get(key);
    if (saved?.location === undefined || saved.stored.form !== 'encrypted') return [];
    const record = releaseRecordOf(saved.location);
    return record === undefined ? [] : [{ ...record, saved }];
  });
  // A later entry of a map replaces an earlier one, so the newest record of each release remains.
  const newestByRelease = new Map(
    records.toSorted((left, right) => left.revision - right.revision).map(({ release, saved }) => [release, saved]),
  );
  for (const record of newestByRelease.values()) {
    const key = nameOfKey(record.key);
    const revision = await findUnmarkedRevision(record, deletion, context);
    if (revision === undefined) found.doubtful.push(key);
    else found.older.push({ key, revision });
  }
  return found;
}

/**
 * Finds the last version of an encrypted Helm release record before Helm set the status `uninstalling`. The function goes backwards through
 * the record's writes, starting at its deletion, until it finds a pause between two writes. It assumes that the writes after the pause
 * belong to the uninstall, and returns the write just before the pause. That write is not used if Helm may have been waiting for a hook
 * during the pause.
 */
async function findUnmarkedRevision(
  record: SavedObject,
  { revision, time }: Deletion,
  context: UninstallContext,
): Promise<number | undefined> {
  let laterMs = time?.isClose === true ? time.ms : undefined;
  let uninstallWrites = 0;
  // The versions come newest first. A version without a put is an earlier deletion of the record.
  for await (const { put } of context.moment.versions(record.key)) {
    if (put === undefined) return undefined;
    if (put.modRevision > revision) continue;
    const writtenMs = (await context.timeOf(put.modRevision))?.ms;
    const pauseMs = laterMs === undefined || writtenMs === undefined ? undefined : laterMs - writtenMs;
    const isInstallWrite = put.version <= INSTALL_WRITES;
    // A write shortly before the next one belongs to the uninstall. Once such a write is found, the installation's writes do not.
    if (pauseMs !== undefined && pauseMs <= DELETION_GAP_MS && !(isInstallWrite && uninstallWrites > 0)) {
      uninstallWrites++;
      laterMs = writtenMs;
      continue;
    }
    // No uninstall pauses for this long, so this write came before it.
    if (pauseMs !== undefined && pauseMs > UNINSTALL_MS_MAX) return put.modRevision;
    if (await mayHaveHookAfter(put, record, context)) return undefined;
    // If Helm did not set the status `uninstalling` just before it deleted the record, Helm may have set that status much earlier, at the
    // start of a long `helm uninstall --wait`.
    return uninstallWrites > 0 || isInstallWrite ? put.modRevision : undefined;
  }
  return undefined;
}

/**
 * Returns whether Helm may have created a delete hook after this write. Only Jobs and Pods matter, because Helm waits for no other kind of
 * hook. Helm does not delete any hook until all hooks have finished.
 */
async function mayHaveHookAfter(
  { modRevision }: KeyValue,
  { location }: SavedObject,
  { moment, registryPrefixes }: UninstallContext,
): Promise<boolean> {
  for (const plural of ['jobs', 'pods']) {
    const prefix = `${rootOf(location, registryPrefixes)}/${plural}/${location.namespace}/`;
    for await (const { createRevision, value } of moment.range(prefixRange(Buffer.from(prefix)))) {
      if (createRevision < modRevision) continue;
      const stored = readStoredObject(value);
      // An encrypted Job or Pod cannot be told from a hook.
      if (stored.form === 'encrypted' || isDeleteHook(stored)) return true;
    }
  }
  return false;
}
