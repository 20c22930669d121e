import {
  EtcdOpsError,
  isEtcdOpsError,
  isStateName,
  keyAfter,
  latin1KeyText,
  type Moment,
  type MomentFacts,
} from '@etcd-ops/core';
import {
  BackupHistory as History,
  beforeHiddenUninstalls,
  partOfAccidentId,
  type BackupHistory,
  type DeletedKey,
  type Deletion,
  type LocatedDeletion,
  type RevisionTime,
  type TargetDeletions,
} from '@etcd-ops/undo/deletions';
import { hasDeletionTimestamp, locateIn } from '@etcd-ops/kubernetes/objects';
import {
  collectKeys,
  findDependentRanges,
  findRegistries,
  resolveSelection,
  withinMemory,
  type RangeSelection,
  type DecodedKey,
} from '@etcd-ops/undo/undelete';
import { deletionToUndo } from '../deleted/deletion-to-undo.ts';
import {
  readAccidents,
  describeAccidents,
  outsideReferences,
  removalsIn,
  withoutProvisionedVolumes,
} from '../deleted/rest-of-accident.ts';
import { momentSource } from '../selection/key-sources.ts';
import { namingOtherRegistries, registriesBeside } from './other-registries.ts';
import {
  decryptionOf,
  searchDeletions,
  resolveSearchSelection,
  type FoundDeletions,
  type SearchContext,
} from './search-deletions.ts';
import { clusterIdsOf } from './undelete-backups.ts';
import { namesMoment, wantsGenerated, type UndeleteRequest } from './undelete-request.ts';
import type { ReportedDeletion, UndeleteResult } from './undelete-result.ts';
import { deletionIds } from '../deleted/deletion-ids.ts';

/** The selected keys as they are in the backups, with everything else that a plan needs from the backups. */
export interface SavedKeys {
  /** The state that the keys were read from. If they come from several points in time, this is the newest one. */
  moment: Pick<Moment, 'get' | 'facts'> & Partial<Pick<Moment, 'range'>>;
  keys: readonly DecodedKey[];
  registryPrefixes: readonly string[];
  otherRegistries?: UndeleteResult['otherRegistries'] | undefined;
  /** The kinds from the request, with the short names of custom resources expanded. */
  kinds?: readonly string[] | undefined;
  /** The time at which the cluster reached the revision of `moment`. */
  time: RevisionTime | undefined;
  /** The deletions that determined the point in time. Undefined if the request specified the point in time. */
  deletions: ReportedDeletion[] | undefined;
  /** True if the request specified no point in time, and the keys were deleted after the snapshot was taken. */
  isSnapshotEnd?: boolean;
  /** The groups of related deletions that these deletions belong to. */
  accidents?: UndeleteResult['accidents'];
  /** The TTL of each lease, in seconds. A lease whose TTL is in no backup has no entry. */
  leaseTtls: ReadonlyMap<bigint, number>;
  /** The ids of the clusters to which the keys may be written without a further confirmation. */
  clusterIds: readonly string[];
}

/** When the backups are read, the keys in the cluster are not counted yet. They may need as much memory again. */
export const BEFORE_LIVE = { headroom: 2 };

export interface ReadKeysContext extends SearchContext {
  /** True if the keys are printed as manifests, or restored under other names. */
  isCopy?: boolean | undefined;
}

/**
 * Reads the selected keys at the point in time that a request specifies. If the request specifies none, each key is read as it was before
 * its newest deletion.
 */
export async function readSavedKeys(request: UndeleteRequest, context: ReadKeysContext): Promise<SavedKeys> {
  return await withinMemory(context.memory, (memory) => readRequested(request, { ...context, memory }), BEFORE_LIVE);
}

async function readRequested(request: UndeleteRequest, context: ReadKeysContext): Promise<SavedKeys> {
  await using opened = new AsyncDisposableStack();
  const namesDeletions = (request.deletion ?? request.since) !== undefined;
  if (!namesDeletions && namesMoment(request)) return await readNamedMoment(request, context);
  const addRegistryHint = async (error: unknown): Promise<never> => {
    if (!isEtcdOpsError(error, 'USAGE')) throw error;
    throw namingOtherRegistries(error, await registriesBeside(request, context));
  };
  const ids = namesDeletions ? await deletionIds(request, context).catch(addRegistryHint) : [];
  const parts: DeletedKeys[] = [];
  // Each deletion id is read on its own. Without ids, a single search finds the newest deletions of the selected keys.
  for (const partRequest of namesDeletions ? ids.map((deletion) => ({ ...request, deletion })) : [request]) {
    parts.push(await readBeforeDeletions(partRequest, context, opened));
  }
  const { located: _, ...saved } = parts.length === 1 ? parts[0]! : mergeParts(parts);
  const undoesSeveralDeletions = request.since !== undefined || ids.some((id) => partOfAccidentId(id) !== undefined);
  const keys = undoesSeveralDeletions ? withoutProvisionedVolumes(saved.keys) : saved.keys;
  const accidents = describeAccidents(
    parts.flatMap(({ located }) => located),
    keys,
    request,
  );
  return { ...saved, keys, ...(accidents.length > 0 && { accidents }) };
}

type DeletedKeys = SavedKeys & { located: readonly LocatedDeletion[] };

/**
 * The reasons (roles) for which a key can be read, from the weakest to the strongest:
 * - `context`: the key only provides information about a selected object.
 * - `suspected`, `doubtful`: the key is encrypted, and is reported if it is missing.
 * - `outside`, `implied`: the key is restored together with a selected object.
 * - undefined: the user selected the key itself.
 */
const ROLES = ['context', 'suspected', 'doubtful', 'outside', 'implied', undefined] as const;

/**
 * Merges the keys of several deletions. If a key was deleted more than once, its value from before the newest deletion is used.
 * @throws EtcdOpsError USAGE if the objects belong to different API servers, because one undelete cannot tell their objects apart.
 */
function mergeParts(parts: readonly DeletedKeys[]): DeletedKeys {
  const order = ({ moment: { facts } }: SavedKeys): [number, number] => [facts.timeline ?? 0, facts.revision];
  const newestFirst = parts.toSorted(
    (left, right) => order(right)[0] - order(left)[0] || order(right)[1] - order(left)[1],
  );
  const keys = new Map<string, DecodedKey>();
  for (const one of newestFirst.flatMap((part) => part.keys)) {
    // A key keeps its newest value, unless an older deletion has it in a stronger role.
    const known = keys.get(one.key.toString('latin1'));
    if (known === undefined || ROLES.indexOf(one.role) > ROLES.indexOf(known.role)) {
      keys.set(one.key.toString('latin1'), one);
    }
  }
  const withObjects = parts.filter((part) => part.keys.some(({ location }) => location !== undefined));
  const registries = new Set(withObjects.map(({ registryPrefixes }) => registryPrefixes.join(', ')));
  if (registries.size > 1) throw severalRegistries([...registries]);
  return {
    ...newestFirst[0]!,
    keys: [...keys.values()],
    registryPrefixes: (withObjects[0] ?? newestFirst[0]!).registryPrefixes,
    deletions: newestFirst.flatMap(({ deletions = [] }) => deletions),
    // The newest TTL of a lease comes last, and so replaces the older ones.
    leaseTtls: new Map(newestFirst.toReversed().flatMap(({ leaseTtls }) => [...leaseTtls])),
  };
}

function severalRegistries(registries: readonly string[]): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: {
      en: `These deletions belong to different API servers: ${registries.join(' and ')}`,
      zh: `这些删除属于不同的 API server：${registries.join(' 与 ')}`,
    },
    remedy: (say) => ({
      en: `Undo the deletions of each API server separately. Select them by id with ${say.option('deletion')}, or by key with ${say.option('prefix')}.`,
      zh: '请分别撤销：用 --deletion 指定各自的 ID，或用 --prefix 缩小范围。',
    }),
  });
}

export type ChosenMoment = Pick<
  UndeleteResult,
  | 'revision'
  | 'timeline'
  | 'time'
  | 'before'
  | 'deletions'
  | 'accidents'
  | 'isSnapshotEnd'
  | 'registryPrefixes'
  | 'otherRegistries'
>;

/** Returns the fields of a result that say which point in time was chosen, and why. */
export function describeChosenMoment({
  moment,
  time,
  deletions,
  accidents,
  isSnapshotEnd,
  registryPrefixes,
  otherRegistries,
}: SavedKeys): ChosenMoment {
  const { revision, timeline } = moment.facts;
  return {
    revision,
    timeline,
    ...timeFields(time),
    ...(deletions && { deletions }),
    ...(accidents && { accidents }),
    ...(isSnapshotEnd && { isSnapshotEnd }),
    registryPrefixes: [...registryPrefixes],
    ...(otherRegistries && { otherRegistries }),
  };
}

/** @throws EtcdOpsError USAGE if none of the selected keys existed at the chosen point in time. */
export function assertHasKeys(saved: SavedKeys): void {
  if (saved.keys.length === 0) throw namingOtherRegistries(noneExisted(saved), saved);
}

function noneExisted({ moment }: SavedKeys): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: {
      en: `At revision ${moment.facts.revision} none of the selected keys existed`,
      zh: `revision ${moment.facts.revision} 时不存在这些 key`,
    },
    remedy: (say) => ({
      en: `Check the spelling, or choose another point in time with ${say.option('time')} or ${say.option('revision')}.`,
      zh: '请检查拼写，或用 --time、--revision 指定其他时间点。',
    }),
  });
}

/** Reads the selected keys at the point in time that a request specifies, or else from the newest backup. */
export async function readNamedMoment(request: UndeleteRequest, context: ReadKeysContext): Promise<SavedKeys> {
  const { backups, encryption } = context;
  const moment = await backups.open(request);
  const selected = await resolveSearchSelection(request, () => findRegistries(moment), {
    sources: { moments: [momentSource(() => Promise.resolve(moment))] },
    labels: { decrypt: decryptionOf(encryption) },
  });
  const selection = { ...selected, kinds: selected.by === 'objects' ? selected.kinds : undefined };
  return await readSelected(request, { moment, selection }, context);
}

interface SelectedMoment {
  moment: Moment;
  selection: RangeSelection & Pick<SavedKeys, 'kinds' | 'otherRegistries'>;
  /** If true, an object that was already terminating is read as it is. Otherwise its last value from before its deletion began is read. */
  keepsDeleting?: boolean;
}

/** Reads the selected keys from an opened state, together with its time and the TTLs of their leases. */
export async function readSelected(
  request: UndeleteRequest,
  { moment, selection, keepsDeleting }: SelectedMoment,
  context: ReadKeysContext,
): Promise<SavedKeys> {
  const { backups, memory, encryption, signal } = context;
  await using opened = new AsyncDisposableStack();
  const { revision, timeline, observedMs } = moment.facts;
  const selected = await collectKeys(moment, selection, { memory, encryption, keepsDeleting, isCopy: context.isCopy });
  const keys = selected.concat(await dependentsOfCrds(selected, { moment, selection }, context));
  const repository = await backups.repository(false);
  const history =
    repository &&
    opened.use(
      new History(repository.store, repository.inventory, { timeline, identities: repository.identities, signal }),
    );
  const leaseTtls = new Map<bigint, number>();
  await addTtls(leaseTtls, leasesOf(keys, request), { moment, history });
  return {
    moment,
    keys,
    registryPrefixes: selection.registryPrefixes,
    otherRegistries: selection.otherRegistries,
    kinds: selection.kinds,
    // `history` has the times of every history, so it cannot date a state that was chosen among several.
    time:
      (await (isStateName(request.snapshot ?? '') ? undefined : history)?.timeOf(revision)) ??
      (observedMs ? { ms: observedMs, isClose: false } : undefined),
    deletions: undefined,
    leaseTtls,
    clusterIds: repository === undefined ? [] : clusterIdsOf(repository, timeline),
  };
}

/** Returns the objects that were garbage-collected with the custom resources of a deleted CRD. */
async function dependentsOfCrds(
  keys: readonly DecodedKey[],
  { moment, selection: { registryPrefixes } }: { moment: Moment; selection: Pick<RangeSelection, 'registryPrefixes'> },
  { cluster, memory, encryption }: ReadKeysContext,
): Promise<DecodedKey[]> {
  const objects = keys.filter((one) => one.location !== undefined);
  // Only built-in resources have a `kind`. Custom resources are `implied` by the selection of their CRD.
  const resources = objects.filter(({ role, location }) => role === 'implied' && location.kind === undefined);
  if (resources.length === 0) return [];
  const live = await cluster?.store.read(resources.map(({ key }) => key));
  const gone = resources.filter(({ key }) => live?.has(key.toString('latin1')) !== true);
  const known = new Set(keys.map(({ key }) => key.toString('latin1')));
  const ranges = await findDependentRanges(gone, { moment, known, registryPrefixes, encryption });
  const found = await collectKeys(moment, { ranges, registryPrefixes, isSelected: () => true }, { memory, encryption });
  return found
    .filter(({ key }) => !known.has(key.toString('latin1')))
    .map((one) => withRole(one, one.role ?? 'implied'));
}

/** Finds the deletions that the request refers to, and reads each deleted key at the revision before its deletion. */
async function readBeforeDeletions(
  request: UndeleteRequest,
  context: ReadKeysContext,
  opened: AsyncDisposableStack,
): Promise<DeletedKeys> {
  const searching = { ...context, memory: opened.use(context.memory?.part()) };
  const found = await (request.deletion === undefined ? searchDeletions : deletionToUndo)(request, searching, opened);
  const { repository, history, selected, byTarget } = found;
  const reader = new DeletedKeysReader(request, found, context);
  const targets = [...byTarget].toSorted(([, left], [, right]) => right.newest.revision - left.newest.revision);
  // `targets` is sorted newest first. The revision of a deletion is the last one at which its keys still existed.
  const { newest } = targets[0]![1];
  const moment = await reader.momentAt(newest.revision);
  for (const [target, deletions] of targets) await reader.addTarget(target, deletions.newest);
  await reader.addSingleKeys(targets.map(([, deletions]) => deletions.newest));
  for (const [, deletions] of targets) await reader.undoUninstalls(deletions.newest, moment);
  // A search by objects or by deletion id has already found the dependents.
  if (selected.by !== 'objects' && found.located === undefined) {
    const owned = await dependentsOfCrds([...reader.keys.values()], { moment, selection: selected }, context);
    for (const one of owned) reader.keys.set(one.key.toString('latin1'), one);
  }
  const located = await readAccidents(found, reader.keys, searching);
  await reader.addReferences(located);
  // A snapshot file or the backups of another tool (`isImitated`) record the times of revisions only if they have deltas.
  const hasTimes = repository.isImitated !== true || history.timeline.deltas.length > 0;
  return {
    moment,
    located,
    keys: [...reader.keys.values()],
    registryPrefixes: selected.registryPrefixes,
    otherRegistries: selected.otherRegistries,
    kinds: selected.by === 'objects' ? selected.kinds : undefined,
    time: hasTimes ? newest.time : undefined,
    deletions: targets.map(([target, deletions]) =>
      describeTargetDeletions(target, deletions, { hasTimes, backedUp: history.newest }),
    ),
    leaseTtls: reader.leaseTtls,
    clusterIds: clusterIdsOf(repository, history.timeline.timeline),
  };
}

/** Collects the keys that deletions removed, each from the revision before its own deletion. */
class DeletedKeysReader {
  readonly keys = new Map<string, DecodedKey>();
  readonly leaseTtls = new Map<bigint, number>();
  readonly #request: UndeleteRequest;
  readonly #found: FoundDeletions;
  readonly #context: ReadKeysContext;
  readonly #openMoments: Moment[] = [];

  constructor(request: UndeleteRequest, found: FoundDeletions, context: ReadKeysContext) {
    this.#request = request;
    this.#found = found;
    this.#context = context;
  }

  /**
   * Opens the backed-up keys at a revision. A database that is already open is reused if its history contains that revision. Callers should
   * therefore ask for the latest revision first.
   */
  async momentAt(revision: number): Promise<Moment> {
    const { history } = this.#found;
    const timeline = history.timelineOf(revision);
    // A revision that is not backed up yet is read from the running cluster.
    if (revision > history.newest) return await this.#context.cluster!.moment(revision, timeline);
    const contains = ({ compactRevision, revision: last }: MomentFacts): boolean =>
      compactRevision <= revision && revision <= last;
    const open = this.#openMoments.find(({ facts }) => contains(facts));
    if (open !== undefined) return open.facts.revision === revision ? open : open.at(revision);
    this.#openMoments.push(await this.#context.backups.open({ revision, timeline }));
    return this.#openMoments.at(-1)!;
  }

  /** Adds all keys that a prefix or namespace had before its deletion, including the contents of a selected namespace. */
  async addTarget(target: string, { revision, members }: Deletion): Promise<void> {
    const { selected, scope } = this.#found;
    // A prefix or namespace is read whole. Individually named keys are left to `addSingleKeys`, apart from a Namespace's contents.
    if (!scope.isNamed) {
      const isSelected = (key: string): boolean => scope.targetOf(key) === target;
      return await this.#addRanges(revision, { ...selected, isSelected });
    }
    if (selected.by !== 'objects') return;
    const { registryPrefixes } = selected;
    for (const member of members) {
      const object = locateIn(member.key, registryPrefixes);
      if (object?.kind !== 'Namespace') continue;
      const content = resolveSelection({ namespaces: [object.name], registryPrefixes })!;
      await this.#addRanges(member.revision, content, 'implied');
    }
  }

  /** Adds individually selected keys, keys that were written while their deletion was in progress, and dependents. */
  async addSingleKeys(deletions: readonly Deletion[]): Promise<void> {
    const { selected, scope } = this.#found;
    const members = deletions.flatMap((one) =>
      one.members.filter(({ revision }) => scope.isNamed || revision !== one.revision),
    );
    await this.#addKeys(members);
    if (this.#found.located !== undefined) return await this.#addDependents(deletions[0]!);
    if (selected.by !== 'objects') return;
    const notYetRead = (keys: readonly DeletedKey[]): DeletedKey[] => keys.filter(({ key }) => !this.keys.has(key));
    await this.#addKeys(notYetRead(deletions.flatMap((one) => one.dependents)), 'implied');
    await this.#addKeys(notYetRead(deletions.flatMap((one) => one.hiddenDependents ?? [])), 'suspected');
  }

  /** Adds the objects that the selected objects refer to, if they were removed in the same accident. */
  async addReferences(accidents: readonly LocatedDeletion[]): Promise<void> {
    const beganAtByKey = new Map(accidents.flatMap(removalsIn).map(({ removal, root }) => [removal.key, root.began]));
    // The added objects may have references of their own, so repeat until no more are found.
    while (beganAtByKey.size > 0) {
      const wanted = new Set(outsideReferences(this.keys).flatMap(({ key }) => (beganAtByKey.has(key) ? [key] : [])));
      if (wanted.size === 0) return;
      await this.#addKeys(
        [...wanted].map((key) => ({ key, revision: beganAtByKey.get(key)! - 1 })),
        'implied',
      );
      for (const key of wanted) beganAtByKey.delete(key);
    }
  }

  /**
   * Searches the keys as they were before a deletion for dependents of the deleted objects. The stored summaries of deletions are not
   * enough to find the dependents, because they record the owners of only a sample of objects.
   */
  async #addDependents({ revision, hiddenDependents = [] }: Deletion): Promise<void> {
    const { registryPrefixes } = this.#found.selected;
    const objects = [...this.keys.values()]
      .filter((one) => one.location !== undefined)
      .filter(({ role }) => role === undefined);
    // The contents of a deleted namespace are already read whole, so only the other objects can have unread dependents.
    const emptied = new Set(objects.flatMap(({ location }) => (location.kind === 'Namespace' ? [location.name] : [])));
    const owners = objects.filter(
      ({ location }) => location.kind !== 'Namespace' && !emptied.has(location.namespace ?? ''),
    );
    const moment = await this.momentAt(revision);
    const search = { moment, known: this.keys, registryPrefixes, encryption: this.#context.encryption };
    const ranges = await findDependentRanges(owners, search);
    for (const one of await this.#collect(moment, { ranges, registryPrefixes, isSelected: () => true })) {
      this.#addIfAbsent(one.key.toString('latin1'), withRole(one, one.role ?? 'implied'));
    }
    // The owners of an encrypted object cannot be read, so it is only suspected of being a dependent.
    const unknown = hiddenDependents.filter(({ key }) => !this.keys.has(key));
    const suspects = { ranges: unknown.map(({ key }) => rangeOfKey(Buffer.from(key, 'latin1'))), registryPrefixes };
    for (const one of await this.#collect(moment, { ...suspects, isSelected: () => true })) {
      const isHidden = one.role === undefined && one.stored?.form === 'encrypted';
      if (isHidden) this.#addIfAbsent(one.key.toString('latin1'), withRole(one, 'suspected'));
    }
  }

  /** Replaces the encrypted records of Helm releases with their versions from before `helm uninstall` changed their status. */
  async undoUninstalls(deletion: Deletion, moment: Moment): Promise<void> {
    const timeOf = (revision: number) => this.#found.history.timeOf(revision);
    const { registryPrefixes } = this.#found.selected;
    const context = { keys: this.keys, moment, registryPrefixes, timeOf };
    const { older, doubtful } = await beforeHiddenUninstalls(deletion, context);
    await this.#addKeys(older);
    for (const key of doubtful) this.keys.set(key, withRole(this.keys.get(key)!, 'doubtful'));
  }

  async #addRanges(revision: number, selection: RangeSelection, role?: DecodedKey['role']): Promise<void> {
    const moment = await this.momentAt(revision);
    const isLive = revision > this.#found.history.newest && this.#found.selected.by === 'objects';
    const collected = await this.#collect(moment, isLive ? await narrowToSelectedKeys(moment, selection) : selection);
    for (const one of collected) {
      const name = one.key.toString('latin1');
      if (one.role !== undefined) this.#addIfAbsent(name, one);
      // An object that was already waiting for its finalizers belongs to an earlier deletion.
      else if (one.location === undefined || !hasDeletionTimestamp((await moment.get(one.key))!.value)) {
        this.keys.set(name, withRole(one, role));
      }
    }
  }

  /** Adds each key as it was at its own revision. Related keys that `collectKeys` returns with them keep their own role. */
  async #addKeys(keys: readonly DeletedKey[], role?: DecodedKey['role']): Promise<void> {
    const { registryPrefixes } = this.#found.selected;
    const byRevision = [...Map.groupBy(keys, ({ revision }) => revision)].toSorted(([left], [right]) => right - left);
    for (const [revision, keysAtRevision] of byRevision) {
      const names = new Set(keysAtRevision.map(({ key }) => key));
      const ranges = [...names].map((name) => rangeOfKey(Buffer.from(name, 'latin1')));
      const selection = { ranges, registryPrefixes, isSelected: () => true };
      for (const one of await this.#collect(await this.momentAt(revision), selection)) {
        const name = one.key.toString('latin1');
        if (names.has(name)) this.keys.set(name, withRole(one, role));
        else this.#addIfAbsent(name, one);
      }
    }
  }

  #addIfAbsent(name: string, one: DecodedKey): void {
    if (!this.keys.has(name)) this.keys.set(name, one);
  }

  /** Reads the selected keys, and records the TTLs of their leases in `leaseTtls`. */
  async #collect(moment: Moment, selection: RangeSelection): Promise<DecodedKey[]> {
    const { memory, encryption, cluster, isCopy } = this.#context;
    const keys = await collectKeys(moment, selection, { memory, encryption, isCopy });
    const leases = leasesOf(keys, this.#request);
    const { history, repository } = this.#found;
    const addTtlsFromCluster = async (): Promise<void> => {
      for (const lease of leases) {
        // The TTL 0 stands for a lease that is already known, or that the cluster does not have.
        const ttlSeconds = this.leaseTtls.has(lease) ? 0 : ((await cluster?.keys.grantedTtl(lease)) ?? 0);
        if (ttlSeconds > 0) this.leaseTtls.set(lease, ttlSeconds);
      }
    };
    // For a revision after the newest backup, the cluster is queried first, because it has the leases that are not backed up yet.
    if (moment.facts.revision > history.newest) await addTtlsFromCluster();
    await addTtls(this.leaseTtls, leases, { moment, history: repository.isImitated === true ? undefined : history });
    await addTtlsFromCluster();
    return keys;
  }
}

function withRole(one: DecodedKey, role: DecodedKey['role']): DecodedKey {
  return role === undefined ? one : { ...one, role };
}

/** Narrows the selection to one range per selected key, so that the live cluster does not send the values of other keys. */
async function narrowToSelectedKeys(moment: Moment, selection: RangeSelection): Promise<RangeSelection> {
  const ranges: RangeSelection['ranges'][number][] = [];
  for (const range of selection.ranges) {
    for await (const { key } of moment.keys(range)) {
      if (selection.isSelected(key.toString('latin1'))) ranges.push(rangeOfKey(key));
    }
  }
  return { ...selection, ranges };
}

function rangeOfKey(key: Buffer): { from: Buffer; to: Buffer } {
  return { from: key, to: keyAfter(key) };
}

/** Returns the leases of the keys. Those of Kubernetes events are omitted, unless the request also restores generated objects. */
function leasesOf(keys: readonly DecodedKey[], request: UndeleteRequest): Set<bigint> {
  const leased = keys.filter(
    ({ lease, location }) => lease !== 0n && (location?.kind !== 'Event' || wantsGenerated(request)),
  );
  return new Set(leased.map(({ lease }) => lease));
}

/**
 * Looks up the lease TTLs that are still unknown. The lease records in the backups take precedence over the leases in the opened database.
 * That database may come from the cache and have the leases of a later revision, at which the same id may belong to a different lease.
 */
async function addTtls(
  ttls: Map<bigint, number>,
  leases: ReadonlySet<bigint>,
  { moment, history }: { moment: Moment; history: BackupHistory | undefined },
): Promise<void> {
  const wanted = new Set([...leases].filter((lease) => !ttls.has(lease)));
  if (wanted.size === 0) return;
  const recorded = await history?.leaseTtls(wanted, moment.facts.revision);
  for (const lease of wanted) {
    const ttlSeconds = recorded?.get(lease) ?? moment.leaseTtlSeconds(lease);
    if (ttlSeconds !== undefined) ttls.set(lease, ttlSeconds);
  }
}

function describeTargetDeletions(
  target: string,
  { newest, earlier, expiredSince }: TargetDeletions,
  { hasTimes, backedUp }: { hasTimes: boolean; backedUp: number },
): ReportedDeletion {
  const describe = ({ kind, revision, time, firstKey, members }: Deletion) => ({
    kind,
    revision,
    ...(hasTimes ? timeFields(time) : {}),
    firstKey: latin1KeyText(firstKey),
    keys: members.length,
  });
  return {
    target: latin1KeyText(target),
    ...describe(newest),
    ...(newest.isGuessed ? { isGuessed: true } : {}),
    ...(newest.lastRevision > backedUp ? { isAfterBackups: true } : {}),
    ...(expiredSince === 0 ? {} : { expiredSince }),
    earlier: earlier.map(describe),
  };
}

/**
 * Returns the field of a result that says when the revision was written. The field is normally `time`. If only an upper bound is known, and
 * the revision may be much older, the field is `before` instead, as in the JSON output of `history`.
 */
function timeFields(time: RevisionTime | undefined): { time?: string; before?: string } {
  return time === undefined ? {} : { [time.isClose ? 'time' : 'before']: new Date(time.ms).toISOString() };
}
