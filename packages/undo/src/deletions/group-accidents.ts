import { OPENSHIFT_PREFIXES } from '@etcd-ops/kubernetes/objects';
import type { Removal } from './deletion-types.ts';
import type { ListedDeletion } from './list-deletions.ts';
import { isCleanedUp } from './read-removals.ts';
import { isReleaseRecord } from './removal-causes.ts';
import { closeMs } from './revision-times.ts';

/** The longest pause between two deletions of the same accident. */
export const ACCIDENT_GAP_MS = 10_000;
/** Maximum duration of an accident. Without this limit, continuous deletions in a cluster could form one accident that lasts all day. */
export const ACCIDENT_REACH_MS = 10 * 60_000;
/** Two deletions are attributed to the same work queue only if they are at most this far apart in time. */
const QUEUE_GAP_MS = 60_000;

/** The deletions that make up one accident, oldest first. */
export type AccidentParts = readonly [ListedDeletion, ...ListedDeletion[]];

/**
 * Groups deletions into accidents. A deletion is what one command removed. An accident is a run of deletions in quick succession, as from a
 * script, which a user wants to undo together. Each deletion is a *part* of exactly one accident, and most accidents have one part.
 */
export function groupAccidents(deletions: readonly ListedDeletion[]): AccidentParts[] {
  const allSeries = findSeries(deletions);
  const partsInSeries = new Set(allSeries.flat());
  // A deletion outside any series is an accident of its own.
  const accidents = deletions.flatMap((one): [ListedDeletion, ...ListedDeletion[]][] =>
    partsInSeries.has(one) ? [] : [[one]],
  );
  // A series is cut into several accidents wherever it exceeds `ACCIDENT_REACH_MS`.
  for (const series of allSeries) {
    accidents.push([series[0]!]);
    for (const part of series.slice(1)) {
      if (isWithinReach(accidents.at(-1)![0], part)) accidents.at(-1)!.push(part);
      else accidents.push([part]);
    }
  }
  return accidents;
}

/** Returns the accident that includes the deletion `part`. */
export function accidentAround(part: ListedDeletion, deletions: readonly ListedDeletion[]): AccidentParts {
  const series = findSeries(deletions, part).find((one) => one.includes(part)) ?? [];
  const [first = part, ...rest] = series.filter((one) => isWithinReach(part, one));
  return [first, ...rest];
}

/**
 * Returns the key prefix of the deleted Kubernetes objects, such as `/registry`, or '' for plain keys. Deletions under different prefixes
 * are never grouped together.
 */
export function scopeOfDeletion({ removals }: ListedDeletion): string {
  const { registry = '' } = removals[0]!;
  return OPENSHIFT_PREFIXES.includes(registry) ? OPENSHIFT_PREFIXES[0]! : registry;
}

/**
 * Merges a series of deletions into a single deletion, which begins when the earliest of them began. If a key was removed twice, the later
 * removal is used.
 */
export function joinParts(parts: AccidentParts): ListedDeletion {
  const [first] = parts;
  if (parts.length === 1) return first;
  const removals = [...new Map(parts.flatMap((part) => part.removals.map((one) => [one.removal.key, one]))).values()];
  return {
    ...first,
    kind: 'series',
    lastRevision: parts.reduce((last, { lastRevision }) => Math.max(last, lastRevision), 0),
    endMs: parts.reduce((last, { endMs = 0 }) => Math.max(last, endMs), first.time!.ms),
    removals,
    // Each key is restored as it was before the first part. A key that was written later is restored as it was before its own removal.
    members: removals.map(({ removal: { key, written }, root }) => ({
      key,
      revision: written > first.revision ? root.began - 1 : first.revision,
    })),
  };
}

function isWithinReach(one: ListedDeletion, other: ListedDeletion): boolean {
  return Math.abs(one.time!.ms - other.time!.ms) <= ACCIDENT_REACH_MS;
}

/**
 * Groups deliberate deletions into series, in which each deletion follows the previous one within `ACCIDENT_GAP_MS`.
 * @param named A deletion that the user selected by its ID. It is included even if it looks like routine cleanup.
 */
function findSeries(deletions: readonly ListedDeletion[], named?: ListedDeletion): ListedDeletion[][] {
  // `closeMs` is undefined if the time of a deletion is not known precisely.
  const timed = deletions
    .filter(({ isRoutine, time }) => !isRoutine && closeMs(time) !== undefined)
    .toSorted((left, right) => left.revision - right.revision);
  const consumed = consumedFromQueues(timed);
  const commands = timed.filter((one) => one === named || !(consumed.has(one) || isHousekeeping(one)));
  const allSeries: ListedDeletion[][] = [];
  for (const group of Map.groupBy(commands, (one) => `${one.timeline} ${scopeOfDeletion(one)}`).values()) {
    let endMs = -Infinity;
    for (const part of group) {
      if (part.time!.ms - endMs > ACCIDENT_GAP_MS) allSeries.push([]);
      allSeries.at(-1)!.push(part);
      endMs = Math.max(endMs, part.endMs ?? part.time!.ms);
    }
  }
  return allSeries;
}

/**
 * Returns whether a deletion is routine cleanup: a controller removed objects that it owns, or Helm pruned old release records. Such
 * cleanup can coincide with an accidental deletion, and must not be undone with it.
 */
function isHousekeeping({ removals }: ListedDeletion): boolean {
  const isCleanup = (root: Removal): boolean => {
    const { object, began, ended } = root;
    if (object === undefined) return false;
    if (isReleaseRecord(root)) return began === ended;
    return object.isRoutine || object.ownerUids.length > 0 || isCleanedUp(object.location);
  };
  return removals.every(({ root }) => isCleanup(root));
}

/**
 * Returns the deletions made by programs that keep creating and deleting non-Kubernetes keys, such as tasks and locks. Such a program is
 * recognised by three consecutive deletions, each of which removes keys that were created after the previous deletion.
 */
function consumedFromQueues(deletions: readonly ListedDeletion[]): Set<ListedDeletion> {
  const consumed = new Set<ListedDeletion>();
  const plain = deletions.filter((one) => scopeOfDeletion(one) === '' && !isRangeDelete(one));
  for (const group of Map.groupBy(plain, ({ area }) => area).values()) {
    const follows = group.map((one, index) => index > 0 && isNextGeneration(group[index - 1]!, one));
    for (let index = 2; index < group.length; index++) {
      if (follows[index - 1]! && follows[index]!) {
        for (const one of group.slice(index - 2, index + 1)) consumed.add(one);
      }
    }
  }
  return consumed;
}

function isRangeDelete({ kind, removals }: ListedDeletion): boolean {
  return kind === 'transaction' && removals.length > 1;
}

/** Returns whether a deletion follows `earlier` soon, and at least half of its keys were created after `earlier`. */
function isNextGeneration(earlier: ListedDeletion, { time, removals }: ListedDeletion): boolean {
  const newer = removals.filter(({ removal }) => removal.created > earlier.revision).length;
  return time!.ms - (earlier.endMs ?? earlier.time!.ms) <= QUEUE_GAP_MS && newer * 2 >= removals.length;
}
