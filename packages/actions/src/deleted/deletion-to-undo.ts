import { EtcdOpsError, keyAfter, prefixRange, type KeyRange } from '@etcd-ops/core';
import {
  ACCIDENT_GAP_MS,
  commonFolder,
  DELETION_GAP_MS,
  findDeletionById,
  hiddenDependents,
  joinParts,
  partOfAccidentId,
  revisionOfId,
  BackupHistory,
  type DeletedKey,
  type ListedDeletion,
  type LocatedDeletion,
  nameDeletion,
} from '@etcd-ops/undo/deletions';
import { locateIn, OPENSHIFT_PREFIXES } from '@etcd-ops/kubernetes/objects';
import { backupsReach, type FoundDeletions, type SearchContext } from '../undelete/search-deletions.ts';
import { clusterIdsOf } from '../undelete/undelete-backups.ts';
import type { UndeleteRequest } from '../undelete/undelete-request.ts';
import { givenRegistries, selectedAmong } from './select-deleted.ts';

/** If a deletion has more keys than this, their whole folder is read at once instead of key by key. */
const SINGLE_KEYS_MAX = 1_000;

/**
 * Finds the keys that `undelete --deletion ID` restores. The result has the same form as the result of a search by key. The id refers to
 * one deletion (`48213-a3f9`) or to a whole accident (`48213-a3f9-all`). The request's other selectors filter these keys. If the deletion
 * may have continued after the newest backup, this function waits for newer backups and searches again.
 * @throws EtcdOpsError USAGE for an unknown id.
 */
export async function deletionToUndo(
  request: UndeleteRequest,
  context: SearchContext,
  opened: AsyncDisposableStack,
): Promise<FoundDeletions> {
  const head = await context.cluster?.head();
  let found = await findById(request, context, opened);
  const { repository, history } = found;
  const { timeline } = history.timeline;
  // Waiting helps only if etcd is ahead of the backups, and is the cluster that the newest timeline backs up.
  const isBehind =
    head !== undefined &&
    head.revision > history.newest &&
    repository.inventory.timelines.at(-1)?.timeline === timeline &&
    clusterIdsOf(repository, timeline).includes(head.clusterId);
  if (isBehind && (await mayHaveContinued(request, found)) && (await backupsReach(head.revision, found, context))) {
    found = await findById(request, context, opened);
  }
  return found;
}

type FoundById = FoundDeletions & { deletion: ListedDeletion; located: LocatedDeletion };

/**
 * Returns whether more keys may have been removed by this deletion after the newest backup. Returns false for a deleted namespace or CRD,
 * because all of its objects are restored, whether or not the backups show their removal.
 */
async function mayHaveContinued(request: UndeleteRequest, { deletion, located, history }: FoundById): Promise<boolean> {
  if (partOfAccidentId(request.deletion!) !== undefined) return await mayHaveMoreParts(located, history);
  // Only a `series` removes its keys one by one. It may go on if the backups end shortly after its last removal.
  if (deletion.kind !== 'series') return false;
  const [ended, newest] = [await history.timeOf(deletion.lastRevision), await history.timeOf(history.newest)];
  return ended !== undefined && newest !== undefined && newest.ms - ended.ms <= DELETION_GAP_MS;
}

/** Returns whether an accident may be incomplete, because the backups end shortly after its last known deletion. */
export async function mayHaveMoreParts({ accident }: LocatedDeletion, history: BackupHistory): Promise<boolean> {
  const [{ endMs }, newest] = [joinParts(accident), await history.timeOf(history.newest)];
  return endMs !== undefined && newest !== undefined && newest.ms - endMs <= ACCIDENT_GAP_MS;
}

/** Looks up the deletion or accident with the requested id, and describes its keys as the result of a search. */
async function findById(
  request: UndeleteRequest,
  context: SearchContext,
  opened: AsyncDisposableStack,
): Promise<FoundById> {
  const id = request.deletion!.trim().toLowerCase();
  const accidentPartId = partOfAccidentId(id);
  if (revisionOfId(accidentPartId ?? id) === undefined) throw unknownId(id);
  // The argument asks for a repository that can be searched. With it, the result is never undefined.
  const repository = (await context.backups.repository(true))!;
  const { store, inventory, identities } = repository;
  const { signal, memory } = context;
  const requestedRegistries = givenRegistries(request);
  const options = { identities, signal, memory, timeline: request.timeline, registryPrefixes: requestedRegistries };
  const located = await findDeletionById(store, inventory, accidentPartId ?? id, options);
  if (located === undefined) {
    const pin = inventory.retention?.pins.find(({ record }) => record.deletion === (accidentPartId ?? id));
    throw pin === undefined ? unknownId(id) : onlyPinnedError(id, pin.record.revision);
  }
  const { timeline } = located;
  const deletion = accidentPartId === undefined ? located.deletion : joinParts(located.accident);
  const history = opened.use(new BackupHistory(store, inventory, { timeline, identities, signal }));
  // Use the prefixes under which the deleted objects were stored. OpenShift spreads one namespace over two prefixes, so it needs both.
  const usedRegistries = [...new Set(deletion.removals.flatMap(({ registry }) => registry ?? []))];
  const isOpenShift = usedRegistries.some((prefix) => OPENSHIFT_PREFIXES.includes(prefix));
  const registryPrefixes =
    usedRegistries.length === 0 ? requestedRegistries : isOpenShift ? OPENSHIFT_PREFIXES : usedRegistries;
  const among = { deletions: [deletion], registries: usedRegistries };
  // `selectedAmong` returns undefined if the request has no selector. All keys are then selected.
  const isSelected =
    (await selectedAmong(request, among, { ...context, repository, timeline }))?.isSelected ?? (() => true);

  const { what, name } = nameDeletion(deletion);
  const keys = new Set(deletion.members.map(({ key }) => key));
  // All objects of a deleted namespace or CRD belong to the deletion, even if the backups do not show their removal yet.
  const [namespaces, crdNames] = [rootNames(deletion, 'Namespace'), rootNames(deletion, 'CustomResourceDefinition')];
  const isInNamespaceOrCrd = (key: string): boolean => {
    const object = locateIn(key, registryPrefixes);
    // A CRD is named `<plural>.<group>`.
    return namespaces.has(object?.namespace ?? '') || crdNames.has(`${object?.plural}.${object?.group}`);
  };
  const hasNamespaceOrCrd = namespaces.size + crdNames.size > 0;
  // A deletion that does not fit into memory is incomplete. Its whole top-level folder is counted, to name a limit that is enough.
  const isCounted = memory?.isOver === true;
  const isWanted = (key: string): boolean =>
    (isCounted || keys.has(key) || (hasNamespaceOrCrd && isInNamespaceOrCrd(key))) && isSelected(key);
  const folder = commonFolder([...keys]);
  const range = rangeOfPrefix(isCounted ? folder.slice(0, folder.indexOf('/', 1) + 1) : folder);
  const keyRanges = (): KeyRange[] => (keys.size > SINGLE_KEYS_MAX ? [range] : [...keys].toSorted().map(rangeOfKey));
  const ranges = hasNamespaceOrCrd ? registryPrefixes.map((prefix) => rangeOfPrefix(`${prefix}/`)) : keyRanges();
  const members = (await withLastValues(deletion, history, range)).filter(({ key }) => isWanted(key));
  // `target` names the result: the key itself, the common folder of several plain keys, or the name of the deleted object.
  const target =
    what === 'keys' || what === 'key' ? deletion.firstKey.slice(0, what === 'key' ? undefined : folder.length) : name;
  const targetOf = (key: string): string | undefined => (isWanted(key) ? target : undefined);
  // Encryption at rest hides owner references, so the dependents that Kubernetes removed are guessed from the other removals nearby.
  const others = located.neighbours.flatMap(({ removals }) => removals).filter(({ removal }) => !isWanted(removal.key));
  const suspected = await hiddenDependents(deletion, {
    own: deletion.removals.filter(({ removal }) => isWanted(removal.key)),
    others,
    timeOf: (revision) => history.timeOf(revision),
  });
  const newest = { ...deletion, members, hiddenDependents: suspected };
  return {
    deletion,
    located,
    repository,
    history,
    selected: { by: 'prefix', prefix: target, ranges, registryPrefixes, isSelected: isWanted },
    scope: { range, targetOf, targetCount: 1, isNamed: false, registryPrefixes, encryption: context.encryption },
    byTarget: new Map([[target, { newest, earlier: [], expiredSince: 0 }]]),
  };
}

/** Returns the names of the objects of this kind whose deletion caused the removals. */
function rootNames({ removals }: ListedDeletion, kind: string): Set<string> {
  return new Set(
    removals.flatMap(({ root }) => (root.object?.location.kind === kind ? [root.object.location.name] : [])),
  );
}

/**
 * Returns the deleted keys, each with the revision to restore it from. In a deletion of the type `series`, keys are deleted one by one, so
 * a key may have been edited after the deletion began. An edited key must be restored with its final value. These edits are read from the
 * deltas, because the stored summaries of deletions do not include edits.
 */
async function withLastValues(
  deletion: ListedDeletion,
  history: BackupHistory,
  range: KeyRange,
): Promise<DeletedKey[]> {
  const { kind, revision, lastRevision, members, removals } = deletion;
  if (kind !== 'series') return members;
  // A key is restored from just before its root object began to be deleted, if it was written between the deletion's start and then.
  const beganByKey = new Map(removals.map(({ removal, root }) => [removal.key, root.began]));
  const edited = new Set<string>();
  for (const segment of history.segments().filter(({ after, to }) => after < lastRevision && to > revision)) {
    await segment.changes(range, (row) => {
      if (!row.isTombstone && row.revision > revision && row.revision < (beganByKey.get(row.key) ?? 0)) {
        edited.add(row.key);
      }
    });
  }
  return members.map((member) =>
    edited.has(member.key) ? { ...member, revision: beganByKey.get(member.key)! - 1 } : member,
  );
}

function rangeOfPrefix(prefix: string): KeyRange {
  return prefixRange(Buffer.from(prefix, 'latin1'));
}

function rangeOfKey(key: string): KeyRange {
  const from = Buffer.from(key, 'latin1');
  return { from, to: keyAfter(from) };
}

function unknownId(id: string): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: { en: `The backups have no deletion with the id "${id}"`, zh: `备份中没有 ID 为 "${id}" 的删除记录` },
    remedy: (say) => ({
      en: `${say.command('deleted')} lists the ids for this cluster. They look like 48213-a3f9, or 48213-a3f9-all for a group of related deletions.`,
      zh: `${say.command('deleted')} 可列出该集群的 ID，形如 48213-a3f9；一组相关删除的 ID 形如 48213-a3f9-all。`,
    }),
  });
}

/**
 * Builds the error for the id of a deletion alarm that matches no deletion in the backups. The only trace of the alarm is its pin. The
 * alarm may have been caused by a scale-down, but the pin does not record the cause.
 */
function onlyPinnedError(id: string, revision: number): EtcdOpsError {
  const [diff, rollback] = [
    `etcd-ops diff ${revision} ${revision + 1}`,
    `etcd-ops rollback sts/NAME -n NAMESPACE --revision ${revision}`,
  ];
  return new EtcdOpsError('USAGE', {
    message: {
      en: `The backups have no deletion with the id "${id}". However, another kind of change raised an alarm with that id, and the state from before that change is pinned (protected from deletion)`,
      zh: `备份中没有 ID 为 "${id}" 的删除记录，但有告警固定了它之前的状态`,
    },
    remedy: {
      en: `\`${diff}\` shows what changed. If a StatefulSet was scaled down, protect its disks now with \`${rollback}\`.`,
      zh: `\`${diff}\` 可显示变更的内容。若是 StatefulSet 被缩容，请立即用 \`${rollback}\` 保住其磁盘。`,
    },
  });
}
