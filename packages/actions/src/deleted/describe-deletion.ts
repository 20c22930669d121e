import type { DeletedList, ListedDeletionFacts } from '@etcd-ops/bus';
import { keyText, type PinRecord } from '@etcd-ops/core';
import {
  accidentId,
  commonFolder,
  joinParts,
  type AccidentParts,
  type ListedDeletion,
  type SummaryRemoval,
} from '@etcd-ops/undo/deletions';
import { describeLocation } from '@etcd-ops/kubernetes/objects';

const EXAMPLES_MAX = 5;
const KINDS_MAX = 4;

interface Surroundings {
  /** Newest first; with the deletions that are not shown. */
  all: readonly ListedDeletion[];
  /** An accident is a group of deletions in quick succession, which are called its parts. */
  accidents: readonly AccidentParts[];
  /** The revision ranges that could not be read, so that their changes are unknown. */
  unread: DeletedList['gaps'];
  /** This is the cluster's current timeline. */
  timeline: number;
  restorable: readonly { from: number; to: number }[];
  pins: readonly PinRecord[];
}

/** Builds the entries that `etcd-ops deleted` lists: what each deletion removed, how much of it is back, and its accident, if any. */
export async function describeDeletions(
  shown: readonly ListedDeletion[],
  { all, accidents, unread, timeline, restorable, pins }: Surroundings,
): Promise<ListedDeletionFacts[]> {
  const newest = new Map<string, SummaryRemoval>();
  for (const one of all.flatMap(({ removals }) => removals)) {
    if (one.removal.began > (newest.get(one.removal.key)?.removal.began ?? 0)) newest.set(one.removal.key, one);
  }
  const countsOf = (deletion: ListedDeletion): Pick<ListedDeletionFacts, 'keys' | 'lasting' | 'back' | 'state'> => {
    const lasting = lastingOf(deletion);
    const isBack = (one: SummaryRemoval): boolean => (newest.get(one.removal.key) ?? one).recreated !== undefined;
    const back = lasting.filter(isBack).length;
    const state = unread.some(({ last }) => last > deletion.revision) ? 'unknown' : stateOf(lasting, back);
    return { keys: deletion.removals.length, lasting: lasting.length, back, state };
  };
  const accidentOf = new Map<ListedDeletion, NonNullable<ListedDeletionFacts['accident']>>();
  for (const parts of accidents.filter(({ length }) => length > 1)) {
    const whole = joinParts(parts);
    const time = new Date(whole.time!.ms).toISOString();
    const facts = { id: accidentId(whole.id), parts: parts.length, time, revision: whole.revision, ...countsOf(whole) };
    for (const part of parts) accidentOf.set(part, facts);
  }
  return shown.map((deletion): ListedDeletionFacts => {
    const { id, time, kind, revision, lastRevision, isRoutine } = deletion;
    const accident = accidentOf.get(deletion);
    const { until } = pins.find((pin) => pin.deletion === id) ?? {};
    return {
      id,
      ...(time === undefined ? {} : { [time.isClose ? 'time' : 'before']: new Date(time.ms).toISOString() }),
      ...nameDeletion(deletion),
      kind,
      ...countsOf(deletion),
      examples: lastingOf(deletion)
        .slice(0, EXAMPLES_MAX)
        .map(({ removal }) => textOf(removal.key)),
      revision,
      lastRevision,
      ...(deletion.timeline === timeline ? {} : { timeline: deletion.timeline }),
      isRestorable: restorable.some(({ from, to }) => from <= revision && revision <= to),
      ...(isRoutine ? { isRoutine } : {}),
      ...(until === undefined || Date.parse(until) < Date.now() ? {} : { pinnedUntil: until }),
      ...(accident && { accident }),
    };
  });
}

/** Returns the removals that matter, leaving out routine objects that controllers replace. A wholly routine deletion keeps them all. */
function lastingOf({ removals, isRoutine }: ListedDeletion): readonly SummaryRemoval[] {
  return isRoutine ? removals : removals.filter(({ removal }) => removal.object?.isRoutine !== true);
}

function stateOf(lasting: readonly SummaryRemoval[], back: number): ListedDeletionFacts['state'] {
  if (back === lasting.length) return 'back';
  if (back > 0) return 'partly-back';
  return lasting.some(({ removal, recreated }) => (removal.ended ?? recreated) === undefined) ? 'deleting' : 'deleted';
}

/** Names a deletion after its roots, which are the objects that the user deleted, and not after the dependents that went with them. */
export function nameDeletion({
  removals,
}: ListedDeletion): Pick<ListedDeletionFacts, 'what' | 'name' | 'namespace' | 'registryPrefix'> {
  const roots = [...new Set(removals.map(({ root }) => root))];
  const objects = roots.flatMap(({ object }) => object?.location ?? []);
  const [first] = objects;
  if (first === undefined || objects.length < roots.length) {
    const keys = roots.map(({ key }) => key);
    return keys.length === 1
      ? { what: 'key', name: textOf(keys[0]!) }
      : { what: 'keys', name: textOf(commonFolder(keys)) };
  }
  const { namespace } = first;
  const place = {
    ...(namespace !== undefined && objects.every((one) => one.namespace === namespace)
      ? { namespace: textOf(namespace) }
      : {}),
    registryPrefix: textOf(removals[0]!.registry!),
  };
  const releases = new Set(
    roots.map(({ object }) => (object!.location.name.startsWith('sh.helm.release.') ? object!.release : undefined)),
  );
  const [release] = releases;
  // It is an uninstall only if more than the release records went, because Helm also prunes old records at each upgrade.
  if (release !== undefined && releases.size === 1 && removals.length > roots.length) {
    return { what: 'release', name: textOf(release.slice(release.indexOf('/') + 1)), ...place };
  }
  if (objects.length > 1) {
    const kinds = Map.groupBy(objects, (object) => describeLocation({ ...object, name: '' }).slice(0, -1));
    const names = [...kinds]
      .toSorted(([, left], [, right]) => right.length - left.length)
      .map(([name]) => textOf(name));
    return {
      what: 'objects',
      name: [...names.slice(0, KINDS_MAX), ...(names.length > KINDS_MAX ? ['...'] : [])].join(', '),
      ...place,
    };
  }
  if (first.kind === 'Namespace') return { what: 'namespace', name: textOf(first.name), ...place };
  if (first.kind === 'CustomResourceDefinition') return { what: 'definition', name: textOf(first.name), ...place };
  return { what: 'object', name: textOf(describeLocation(first)), ...place };
}

function textOf(latin1: string): string {
  return keyText(Buffer.from(latin1, 'latin1'));
}
