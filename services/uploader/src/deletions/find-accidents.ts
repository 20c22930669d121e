import type { AlarmSettings, DeletionWatch } from '@etcd-ops/bus';
import {
  closeMs,
  commonFolder,
  commonPrefix,
  DELETION_GAP_MS,
  isCleanedUp,
  isContainer,
  scopeOfDeletion,
  type ChangeSummary,
  type ListedDeletion,
  type SummaryRemoval,
} from '@etcd-ops/undo/deletions';
import { namesOfObjects, type Accident, type VitalLoss } from './accident.ts';
import type { ClusterReads } from './cluster-reads.ts';
import { findApplications } from './find-applications.ts';
import { findUninstall } from './find-uninstall.ts';
import { findVitalLosses, removedObjects } from './find-vital-losses.ts';
import { IgnoredNames } from './ignored-names.ts';
import { weighAccident } from './weigh-accident.ts';

/** Deletions below a prefix are added up while they are less than `TALLY_GAP_MS` apart, and for at most `TALLY_AGE_MS`. */
const TALLY_GAP_MS = 60_000;
const TALLY_AGE_MS = 10 * 60_000;
const TALLIES_MAX = 32;
const OPEN_DELETIONS_MAX = 16;
/** Maximum number of prefixes whose keys are counted for one delta. Each prefix takes two requests that scan etcd's index. */
const PREFIXES_COUNTED_MAX = 8;
const FOLDER_DEPTH_MAX = 6;
/** A value of `checkAt` that is never reached. It stops the counting for a prefix whose alarm is already raised. */
const NEVER = Number.MAX_SAFE_INTEGER;

export interface AccidentContext {
  cluster: ClusterReads;
  settings: AlarmSettings;
  times: ChangeSummary['times'];
  /** When the last revision of the delta was seen. */
  observedMs: number;
  /** Objects created after this revision count as recent. It is not a time, because encryption hides the creationTimestamp. */
  youngAfter: number;
  /** The key prefixes of the Kubernetes kinds for which every sampled object had an owner. */
  ownedKinds: ReadonlySet<string>;
  /** The keys of encrypted namespaces and CRDs whose deletion began earlier, but was detected only in this delta. */
  revealed: ReadonlySet<string>;
  /** Set if only a sample of the keys of a very large deletion was kept. It says how many omitted keys each sampled key stands for. */
  omitted: ChangeSummary['omitted'];
}

type CarriedState = Pick<DeletionWatch, 'revision' | 'open' | 'tallies'>;
/** A deletion that may continue in the next delta. There is at most one for each `area`, which is a namespace or a top-level key prefix. */
type OpenDeletion = CarriedState['open'][number];
/** Counts the keys deleted under one prefix: `newest` those of the most recent deletion, and `all` those of all recent deletions. */
type Tally = CarriedState['tallies'][number];
/** A running count of deleted keys. When it reaches `checkAt`, etcd is queried to find out what share of the prefix was deleted. */
type Loss = Tally['all'];

/**
 * Selects the deletions in a delta that should raise an alarm (accidents), and returns the state to carry to the next delta. An alarm is
 * raised for the deletion of any of these:
 * - a namespace or CRD, which the code calls a container;
 * - a Helm release;
 * - a large share of the keys under a prefix;
 * - a vital object, such as a volume in use;
 * - a whole application.
 *
 * A *removal* is one deleted key, and a *deletion* is all removals that one action caused.
 * @param deletions The deletions, newest first.
 */
export async function findAccidents(
  deletions: readonly ListedDeletion[],
  memory: CarriedState,
  context: AccidentContext,
): Promise<{ accidents: Accident[] } & Omit<CarriedState, 'revision'>> {
  const finder = new AccidentFinder(memory, context);
  const accidents: Accident[] = [];
  for (const deletion of deletions.toReversed()) {
    const accident = deletion.isRoutine ? undefined : await finder.judge(deletion);
    if (accident === undefined) continue;
    // Only a single deletion with a precise time gets a `span`, by which later deletions can join its alarm.
    const endMs = accident.isSum || closeMs(deletion.time) === undefined ? undefined : deletion.endMs;
    accidents.push(endMs === undefined ? accident : { ...accident, span: { scope: scopeOfDeletion(deletion), endMs } });
  }
  return { accidents, ...finder.memory() };
}

class AccidentFinder {
  readonly #context: AccidentContext;
  /** The deleted keys up to this revision were already evaluated when an earlier delta was checked. */
  readonly #judgedRevision: number;
  readonly #open: Map<string, OpenDeletion>;
  /** The deletions that were still in progress at the end of the previous delta, by namespace or top-level key prefix (`area`). */
  readonly #openBeforeDelta: ReadonlyMap<string, OpenDeletion>;
  readonly #tallies: Map<string, Tally>;
  readonly #areasSeen = new Set<string>();
  readonly #ignored: IgnoredNames;
  #measuredPrefixCount = 0;

  constructor({ revision, open, tallies }: CarriedState, context: AccidentContext) {
    this.#context = context;
    this.#judgedRevision = revision;
    this.#open = new Map(open.map((one) => [one.area, { ...one }]));
    this.#openBeforeDelta = new Map(open.map((one) => [one.area, one]));
    this.#tallies = new Map(structuredClone(tallies).map((one) => [one.prefix, one]));
    this.#ignored = new IgnoredNames(context.settings.ignore);
  }

  /** Decides whether one deletion is an accident. Bulk losses are tried first, then vital objects, and then whole applications. */
  async judge(deletion: ListedDeletion): Promise<Accident | undefined> {
    const isContent = ({ root, removal }: SummaryRemoval): boolean =>
      root !== removal && isContainer(root.object?.location);
    // Leave out ignored names, and the objects that were deleted together with their namespace or CRD.
    const ownRemovals = deletion.removals.filter(
      (one) => !isContent(one) && !this.#ignored.has(one.removal.key, one.removal.object?.location),
    );
    // A removal has `began` at its first revision, and `ended` once the key is gone. Only what is new in this delta counts.
    const lostRemovals = ownRemovals.filter(
      (one) => (one.removal.ended ?? 0) > this.#judgedRevision && this.#isLoss(one),
    );
    const container = ownRemovals.find(
      ({ removal: { key, object, began } }) =>
        isContainer(object?.location) && (began > this.#judgedRevision || this.#context.revealed.has(key)),
    );
    const { cluster, observedMs, youngAfter } = this.#context;
    const ignored = this.#ignored;
    // Check whether this deletion began in an earlier delta. The pods that used a PersistentVolumeClaim may already have been deleted in
    // that delta.
    const earlier = this.#openBeforeDelta.get(deletion.area);
    const continues = earlier !== undefined && (deletion.time?.ms ?? observedMs) - earlier.lastMs <= DELETION_GAP_MS;
    const since = continues ? earlier.revision : deletion.revision;
    const newlyRemoved = removedObjects(ownRemovals.filter(({ removal }) => removal.began > this.#judgedRevision));
    const search = { cluster, ignored, since, atMs: observedMs, youngAfter };
    const vital = await findVitalLosses(newlyRemoved, search);
    const accident =
      (await this.#checkBulkLoss(deletion, { own: ownRemovals, lost: lostRemovals, container })) ??
      this.#vitalAccident(deletion, vital);
    const applications = accident === undefined ? await findApplications(newlyRemoved, search) : [];
    const found = accident ?? this.#vitalAccident(deletion, applications);
    return found && (await weighAccident(found, { removals: ownRemovals, vital, applications }, search));
  }

  async #checkBulkLoss(
    deletion: ListedDeletion,
    {
      own: ownRemovals,
      lost: lostRemovals,
      container,
    }: { own: SummaryRemoval[]; lost: SummaryRemoval[]; container: SummaryRemoval | undefined },
  ): Promise<Accident | undefined> {
    // An empty namespace or CRD needs no counting. Otherwise a Helm release is the best description, then a share of a prefix.
    if (container !== undefined && ownRemovals.length === 1) return this.#containerAccident(deletion, container);
    const share = lostRemovals.length === 0 ? undefined : await this.#checkShare(deletion, lostRemovals);
    const releaseRecord = await findUninstall(ownRemovals, {
      after: this.#judgedRevision,
      cluster: this.#context.cluster,
    });
    if (releaseRecord !== undefined) return this.#releaseAccident(deletion, releaseRecord, lostRemovals);
    return share ?? (container && this.#containerAccident(deletion, container));
  }

  /**
   * Reports the deletion of objects that are important enough to raise an alarm individually. The alarm's field `what` gets the generic
   * value `keys`, because the previous release rejects values that it does not know.
   */
  #vitalAccident({ id, revision, time, removals }: ListedDeletion, vital: readonly VitalLoss[]): Accident | undefined {
    if (vital.length === 0) return undefined;
    return {
      id,
      what: 'keys',
      name: commonFolder(vital.map(({ key }) => key)),
      objects: namesOfObjects(vital.map(({ location }) => location)),
      keys: this.#countKeys(removals),
      revision,
      atMs: time?.ms ?? this.#context.observedMs,
      isSum: false,
      // Cancelling the deletion of a PersistentVolumeClaim or PersistentVolume creates no key. The alarm therefore tracks their disks,
      // instead of waiting for their keys to be recreated.
      awaitedKeys: vital.flatMap(({ key, claim }) => (claim === undefined ? key : [])),
      isConsequence: vital.every(({ hasOwner }) => hasOwner),
    };
  }

  /** Returns the recent deletions and tallies for the next delta. If there are too many, raised and large ones are kept. */
  memory(): Omit<CarriedState, 'revision'> {
    const { observedMs } = this.#context;
    const open = [...this.#open.values()].filter(({ lastMs }) => observedMs - lastMs <= DELETION_GAP_MS);
    const tallies = [...this.#tallies.values()].filter(({ lastMs }) => observedMs - lastMs <= TALLY_GAP_MS);
    return {
      open: open.toSorted((left, right) => Number(right.isRaised) - Number(left.isRaised)).slice(0, OPEN_DELETIONS_MAX),
      tallies: tallies.toSorted((left, right) => right.all.keys - left.all.keys).slice(0, TALLIES_MAX),
    };
  }

  #containerAccident({ id, revision, time, removals }: ListedDeletion, { removal }: SummaryRemoval): Accident {
    const { kind, name } = removal.object!.location;
    return {
      id,
      what: kind === 'Namespace' ? 'namespace' : 'definition',
      name,
      keys: this.#countKeys(removals),
      revision,
      atMs: time?.ms ?? this.#context.observedMs,
      isSum: false,
      awaitedKeys: [removal.key],
    };
  }

  /** Reports an uninstalled Helm release. `what` gets the generic value `keys`, because the previous release rejects unknown values. */
  #releaseAccident(
    { id, revision, time, removals }: ListedDeletion,
    record: SummaryRemoval,
    lost: readonly SummaryRemoval[],
  ): Accident {
    const [namespace, name] = record.removal.object!.release!.split('/') as [string, string];
    // Choose an object that, once it is recreated, shows that the release was reinstalled. The release record is unsuitable, because Helm
    // keeps it with --keep-history. The objects of uninstall hooks are also unsuitable, because they are never recreated.
    const releaseObject = lost.find(
      ({ removal: { object } }) => object?.release === `${namespace}/${name}` && object.fitsAnyRelease === false,
    );
    return {
      id,
      what: 'keys',
      name: `${record.registry}/`,
      release: { name, namespace },
      keys: this.#countKeys(removals),
      revision,
      atMs: time?.ms ?? this.#context.observedMs,
      isSum: false,
      awaitedKeys: [(releaseObject ?? record).removal.key],
    };
  }

  /** Reports a deletion that removes a large share of the keys below a prefix, either alone or together with other recent deletions. */
  async #checkShare(deletion: ListedDeletion, lost: readonly SummaryRemoval[]): Promise<Accident | undefined> {
    const lastRevision = lost.reduce((last, { removal }) => Math.max(last, removal.ended!), 0);
    const open = this.#trackOpenDeletion(deletion, lastRevision);
    const tallies = [...groupByPrefix(lost)].map(([prefix, belowPrefix]) =>
      this.#addToTally(prefix, belowPrefix, open),
    );
    const markRaised = (): undefined => {
      open.isRaised = true;
      for (const { all } of tallies) all.checkAt = NEVER;
      return undefined;
    };
    // The deletion already has an alarm from an earlier delta.
    if (open.isRaised) return markRaised();
    for (const { prefix, loss } of lossesToMeasure(tallies)) {
      const isOneTransaction = loss.id === deletion.id && deletion.kind === 'transaction';
      const measured = await this.#measureLoss(prefix, loss, { lastRevision, isOneTransaction });
      if (measured === undefined) continue;
      markRaised();
      const { id, revision, atMs } = loss;
      const keys = lost.map(({ removal }) => removal.key).filter((key) => key.startsWith(prefix));
      // The first, the middle and the last key stand for all deleted keys.
      const awaitedKeys = [...new Set([0, keys.length >> 1, keys.length - 1].map((index) => keys[index]!))];
      return { id, what: 'keys', name: prefix, ...measured, revision, atMs, isSum: id !== open.id, awaitedKeys };
    }
    return undefined;
  }

  /** Returns the deletion from the previous delta that this deletion continues, or starts tracking a new deletion. */
  #trackOpenDeletion({ area, id, revision, time }: ListedDeletion, lastRevision: number): OpenDeletion {
    const { times, observedMs } = this.#context;
    const lastMs = times.get(lastRevision)?.ms ?? observedMs;
    const atMs = time?.ms ?? lastMs;
    // Only the first deletion of an area in this delta can continue one from the previous delta.
    const before = this.#areasSeen.has(area) ? undefined : this.#open.get(area);
    const continues = before !== undefined && atMs - before.lastMs <= DELETION_GAP_MS;
    const open = continues ? { ...before, lastMs } : { area, id, revision, atMs, lastMs, isRaised: false };
    this.#areasSeen.add(area);
    this.#open.set(area, open);
    return open;
  }

  /** Counts deleted keys. If only a sample of a large deletion was kept, the count includes the keys that were left out of the sample. */
  #countKeys(removals: readonly SummaryRemoval[]): number {
    const { omitted } = this.#context;
    return removals.reduce((sum, { removal }) => sum + (omitted?.get(removal.key) ?? 0), removals.length);
  }

  #addToTally(prefix: string, lost: readonly SummaryRemoval[], { id, revision, atMs, lastMs }: OpenDeletion): Tally {
    const newLoss = (): Loss => ({ id, revision, atMs, keys: 0, checkAt: this.#context.settings.keysMin });
    const known = this.#tallies.get(prefix);
    const isRecent =
      known !== undefined && atMs - known.lastMs <= TALLY_GAP_MS && atMs - known.all.atMs <= TALLY_AGE_MS;
    const newest = known?.newest.id === id ? known.newest : newLoss();
    const tally = { prefix, lastMs, newest, all: isRecent ? known.all : newLoss() };
    // Keys that were created after the deletions began are not counted. Otherwise a busy work queue would look like a large loss.
    for (const loss of [tally.newest, tally.all]) {
      loss.keys += this.#countKeys(lost.filter(({ removal }) => removal.created <= loss.revision));
    }
    this.#tallies.set(prefix, tally);
    return tally;
  }

  /** Counts the keys below a prefix before and after the deletions. If a large share is gone, returns the size of the net loss. */
  async #measureLoss(
    prefix: string,
    loss: Loss,
    { lastRevision, isOneTransaction }: { lastRevision: number; isOneTransaction: boolean },
  ): Promise<Pick<Accident, 'keys' | 'keysBefore'> | undefined> {
    // Allow more etcd requests if the keys were deleted in a single transaction. Otherwise frequent small deletions could use up the
    // requests that are needed to measure one large deletion.
    if (++this.#measuredPrefixCount > (isOneTransaction ? 4 : 1) * PREFIXES_COUNTED_MAX) return undefined;
    const { cluster, settings } = this.#context;
    const [before, after] = await Promise.all([
      cluster.count(prefix, loss.revision),
      cluster.count(prefix, lastRevision),
    ]);
    if (before === undefined || after === undefined) {
      // If the earlier revision cannot be read, a sequence of deletions cannot be distinguished from the expiry of many leases.
      // `Infinity` therefore rules out an alarm, unless the keys were deleted in one transaction.
      const remainingKeys = isOneTransaction ? ((await cluster.count(prefix, 0)) ?? 0) : Infinity;
      return loss.keys * 100 >= (loss.keys + remainingKeys) * settings.percentMin ? { keys: loss.keys } : undefined;
    }
    // Keys that were created again in the meantime are no loss.
    const keys = Math.min(loss.keys, before - after);
    const needed = Math.max(settings.keysMin, Math.ceil((before * settings.percentMin) / 100));
    if (keys >= needed) return { keys, keysBefore: before };
    // Measure again only when enough further keys are deleted to reach the threshold.
    loss.checkAt = loss.keys + needed - keys;
    return undefined;
  }

  /** An object that has an owner is not counted as lost, because the owner's deletion is counted instead. */
  #isLoss({ removal: { object } }: SummaryRemoval): boolean {
    if (object === undefined) return true;
    const { location, uid, ownerUids, isRoutine } = object;
    const isOwned = uid === undefined ? this.#context.ownedKinds.has(location.kindPrefix) : ownerUids.length > 0;
    return !isRoutine && !isOwned && !isCleanedUp(location);
  }
}

/**
 * Returns the prefixes whose remaining keys must be counted in etcd. Prefixes that the newest deletion affected come first. Apart from
 * that, the prefixes are sorted by their number of deleted keys, highest first. If nested prefixes lost equally many keys, only the
 * innermost is returned.
 */
function lossesToMeasure(tallies: readonly Tally[]): { prefix: string; loss: Loss }[] {
  const selectDue = (losses: { prefix: string; loss: Loss }[]) =>
    losses
      .filter(({ loss }) => loss.keys >= loss.checkAt)
      .filter(
        ({ prefix, loss }) =>
          !losses.some(
            (inner) =>
              inner.prefix.length > prefix.length && inner.loss.keys === loss.keys && inner.prefix.startsWith(prefix),
          ),
      )
      .toSorted((left, right) => right.loss.keys - left.loss.keys);
  const largestTallies = tallies.toSorted((left, right) => right.all.keys - left.all.keys).slice(0, TALLIES_MAX);
  return [
    ...selectDue(largestTallies.map(({ prefix, newest }) => ({ prefix, loss: newest }))),
    // A sum that began with the newest deletion is the same loss as that deletion, so it is not measured twice.
    ...selectDue(largestTallies.map(({ prefix, all }) => ({ prefix, loss: all }))).filter(
      ({ prefix, loss }) => loss.id !== largestTallies.find((one) => one.prefix === prefix)!.newest.id,
    ),
  ];
}

function groupByPrefix(lost: readonly SummaryRemoval[]): Map<string, SummaryRemoval[]> {
  const found = new Map<string, SummaryRemoval[]>();
  const stem = sharedStem(lost.map(({ removal }) => removal.key).filter(hasNoFolder));
  for (const one of lost) {
    for (const prefix of prefixesOf(one, stem)) {
      // Add the removal to the prefix's list, or start that list.
      if (found.get(prefix)?.push(one) === undefined) found.set(prefix, [one]);
    }
  }
  return found;
}

/**
 * Returns the prefixes of a deleted key. For a Kubernetes object, these are the API server's prefix (such as `/registry`), the prefix of
 * the object's kind, and the prefix of its namespace. For any other key, these are its parent paths. If the key has no parent path, they
 * are its first word, its text before the first digit, and the `stem` that it shares with the other such keys of its deletion.
 */
function prefixesOf({ removal: { key, object }, registry }: SummaryRemoval, stem: string): string[] {
  if (object !== undefined) {
    const { kindPrefix, namespace } = object.location;
    return [`${registry}/`, kindPrefix, ...(namespace === undefined ? [] : [`${kindPrefix}${namespace}/`])];
  }
  // The empty prefix stands for all keys.
  const prefixes = [''];
  for (let end = key.indexOf('/'); end !== -1 && prefixes.length <= FOLDER_DEPTH_MAX; end = key.indexOf('/', end + 1)) {
    prefixes.push(key.slice(0, end + 1));
  }
  if (!hasNoFolder(key)) return prefixes;
  return [...new Set([...prefixes, ...(/^[^:._-]+[:._-]/.exec(key) ?? []), ...(/^\D+(?=\d)/.exec(key) ?? []), stem])];
}

function hasNoFolder(key: string): boolean {
  return key.lastIndexOf('/') <= 0;
}

/** Returns the common prefix of keys up to its first digit. With digits, removing the oldest of numbered keys would empty a prefix. */
function sharedStem(keys: readonly string[]): string {
  return keys.length < 2 ? '' : /^\D*/.exec(commonPrefix(keys))![0];
}
