import type { DeletionWatch } from '@etcd-ops/bus';
import {
  createdAmong,
  DEFINITION_ANSWER_BYTES,
  DEFINITION_MARK_BYTES,
  hashOfKey,
  type ChangeSummary,
  type KeyEvent,
} from '@etcd-ops/undo/deletions';
import { namespaceOfStandardObject } from './standard-objects.ts';

/**
 * The maximum number of bytes by which a *mark*, the write that sets a deletionTimestamp, enlarges a namespace. With encryption at rest, a
 * mark can be detected only from its size and from the writes that follow it.
 *
 * The mark makes a namespace 15 bytes longer, or one AES block longer. Five seconds later, the namespace controller deletes the contents,
 * and writes five conditions into the status. Source: k8s.io/kubernetes, pkg/controller/namespace (namespaceDeletionGracePeriod, and
 * deletion/status_condition_utils.go).
 */
const MARK_BYTES_MAX = 17;
/** The minimum growth of a namespace that shows that the controller has written those conditions. */
export const CONDITIONS_BYTES_MIN = 600;
/** A little less than those five seconds. */
export const CONTROLLER_WAITS_MS = 4_000;
/**
 * The time within which the API server reacts to a deletionTimestamp on a CRD. It immediately adds a status condition, and then deletes the
 * CRD's resources. Source: k8s.io/apiextensions-apiserver, pkg/controller/finalizer/crd_finalizer.go.
 */
const FINALIZER_MS = 1_000;
/** Captures the API server's prefix, and the plural and the group of a CRD. */
const CRD_KEY = /^(.*)\/apiextensions\.k8s\.io\/customresourcedefinitions\/([^./]+)\.([^/]+)$/s;
/** How long a write stays a suspect. The time is long, because the namespace controller may have to empty other namespaces first. */
const SUSPECT_MS = 120_000;
const SUSPECTS_MAX = 100;

/**
 * A write to an encrypted namespace or CRD that may have set a deletionTimestamp.
 * - `isLikely` is set if a namespace grew by at most the size of a deletionTimestamp, or if resources of a CRD were deleted right after the
 *   write.
 * - `sizesOf` is `mark` if a CRD's size changed as it would for a deletionTimestamp. It is `answer` if the next size change also matches
 *   the status update with which the API server responds.
 */
export type Suspect = NonNullable<DeletionWatch['suspects']>[number];
type Write = Pick<Suspect, 'key' | 'revision' | 'atMs' | 'bytes'>;

export interface HiddenMarks {
  /** The writes that turned out to have set a deletionTimestamp. They may be older than the current delta. */
  marks: Suspect[];
  /** The writes for which it is still unknown whether they set a deletionTimestamp. They are checked again with the next delta. */
  suspects: Suspect[];
}

/**
 * Infers which write has set the deletionTimestamp of an encrypted namespace or CRD, from the changes that follow it. An event's
 * `hiddenBytes` is the size of its encrypted value.
 * @param earlier The writes before those of the delta, as read from the cluster.
 */
export function findHiddenMarks(
  { suspects: knownSuspects = [], terminating }: DeletionWatch,
  { changes, observedMs }: { changes: ChangeSummary; observedMs: number },
  { earlier }: { earlier: readonly KeyEvent[] },
): HiddenMarks {
  // Nothing is encrypted, and no earlier suspect is open.
  if (knownSuspects.length === 0 && changes.events.every(({ hiddenBytes }) => hiddenBytes === undefined)) {
    return { marks: [], suspects: [] };
  }
  const suspects = new Map(knownSuspects.map((one) => [one.key, { ...one }]));
  const marked = new Set(terminating.map(({ key }) => key));
  const sizes = new Map(earlier.map(({ key, hiddenBytes }) => [key, hiddenBytes]));
  const marks: Suspect[] = [];
  /** For each CRD that may be being deleted, maps the key prefix of its custom resources to the key of the CRD. */
  const folders = new Map(knownSuspects.flatMap(({ key }) => resourcesOf(key).map((folder) => [folder, key] as const)));
  const confirmMark = (suspect: Suspect): void => {
    marks.push(suspect);
    marked.add(suspect.key);
    suspects.delete(suspect.key);
  };
  const recentSuspect = (key: string, atMs: number): Suspect | undefined => {
    const suspect = suspects.get(key);
    return suspect !== undefined && atMs - suspect.atMs <= SUSPECT_MS ? suspect : undefined;
  };

  const noteCrdWrite = (write: Write, prior: Suspect | undefined): void => {
    const { key, atMs, bytes } = write;
    // The growth is NaN if the previous size is unknown, and then fails every comparison.
    const growth = bytes - (sizes.get(key) ?? prior?.bytes ?? NaN);
    sizes.set(key, bytes);
    // A write soon after the suspect is taken as the API server's status update, and does not replace the suspect.
    const isAnswer = prior !== undefined && atMs - prior.atMs <= FINALIZER_MS;
    if (isAnswer && prior.sizesOf === 'mark' && isWithin(growth, DEFINITION_ANSWER_BYTES)) prior.sizesOf = 'answer';
    if (prior?.isLikely === true) return;
    if (isWithin(growth, DEFINITION_MARK_BYTES)) suspects.set(key, { ...write, isLikely: false, sizesOf: 'mark' });
    else if (!isAnswer) suspects.set(key, { ...write, isLikely: false });
  };

  const noteEncryptedWrite = (write: Write): void => {
    const { key, atMs, bytes } = write;
    const prior = recentSuspect(key, atMs);
    const [folder] = resourcesOf(key);
    if (folder !== undefined) {
      folders.set(folder, key);
      return noteCrdWrite(write, prior);
    }
    // The key is a namespace. The controller's conditions confirm the suspect, and any other write becomes the new suspect.
    const growth = bytes - (suspects.get(key)?.bytes ?? sizes.get(key) ?? NaN);
    const hasConditions = growth >= CONDITIONS_BYTES_MIN;
    if (prior?.isLikely === true && hasConditions && atMs - prior.atMs >= CONTROLLER_WAITS_MS) confirmMark(prior);
    else suspects.set(key, { ...write, isLikely: growth >= 0 && growth <= MARK_BYTES_MAX });
  };

  const noteRemoval = ({ key, revision }: KeyEvent, atMs: number): void => {
    const suspectOfKey = recentSuspect(key, atMs);
    // For a CRD without resources, the size changes are the only evidence of its deletion.
    if ((suspectOfKey?.isLikely === true || suspectOfKey?.sizesOf === 'answer') && CRD_KEY.test(key)) {
      confirmMark(suspectOfKey);
    }
    marked.delete(key);
    suspects.delete(key);
    // Custom resources that disappear right after a write to their CRD make that write a likely mark.
    for (const [folder, definition] of folders) {
      const suspect = key.startsWith(folder) ? suspects.get(definition) : undefined;
      if (suspect !== undefined && atMs - suspect.atMs <= 2 * FINALIZER_MS) suspect.isLikely = true;
    }
    // A default object that is deleted and not recreated shows that its namespace is being emptied.
    const namespaceKey = namespaceOfStandardObject(key);
    const namespace = namespaceKey === undefined ? undefined : recentSuspect(namespaceKey, atMs);
    if (namespace !== undefined && createdAmong([hashOfKey(key)], changes, revision).size === 0) {
      confirmMark(namespace);
    }
  };

  for (const event of changes.events) {
    const { key, revision, write, hiddenBytes: bytes } = event;
    const atMs = changes.times.get(revision)?.ms ?? observedMs;
    if (write === undefined) noteRemoval(event, atMs);
    else if (bytes !== undefined && !marked.has(key)) noteEncryptedWrite({ key, revision, atMs, bytes });
  }
  const open = [...suspects.keys()].flatMap((key) => recentSuspect(key, observedMs) ?? []);
  return { marks, suspects: open.toSorted((left, right) => left.revision - right.revision).slice(-SUSPECTS_MAX) };
}

function isWithin(bytes: number, { min, max }: { min: number; max: number }): boolean {
  return bytes >= min && bytes <= max;
}

/** Returns the key prefix of a CRD's resources, or an empty list if the key does not belong to a CRD. */
export function resourcesOf(key: string): string[] {
  const [, registry, plural, group] = CRD_KEY.exec(key) ?? [];
  return registry === undefined ? [] : [`${registry}/${group}/${plural}/`];
}
