import { EtcdOpsError, keyText, monotonicMs, systemClock, type TimelineInventory, type Remedy } from '@etcd-ops/core';
import {
  BackupHistory as History,
  findDeletions,
  isRemovedAutomatically,
  noDeletion,
  scopeOf,
  type BackupHistory,
  type DeletionScope,
  type LocatedDeletion,
  type TargetDeletions,
} from '@etcd-ops/undo/deletions';
import {
  resolveSelection,
  settleRegistries,
  visitLive,
  type PlanShare,
  type ResolvedSelection,
  type UndeleteOptions,
} from '@etcd-ops/undo/undelete';
import { failureTexts } from '@etcd-ops/texts/failures';
import { momentSource, repositorySource } from '../selection/key-sources.ts';
import { requireNamed } from '../selection/require-named.ts';
import { namesObjects, selectObjectWords, type SelectContext } from '../selection/select-keys.ts';
import type { LabelContext } from '../selection/select-labels.ts';
import { SelectionError } from '../selection/selection-error.ts';
import { namingOtherRegistries, registriesBeside } from './other-registries.ts';
import type { TargetCluster } from './target-cluster.ts';
import { clusterIdsOf, type UndeleteBackups } from './undelete-backups.ts';
import type { BackupRepository } from '../reads/read-context.ts';
import { wordsOf, type UndeleteRequest } from './undelete-request.ts';
import type { OnUndeleteProgress, UndeleteResult } from './undelete-result.ts';
import type { BackupsWait } from './undo-plan.ts';

/** How long to wait for the backups to catch up. It is a little longer than the default interval between deltas. */
const BACKUPS_WAIT_MS = 25_000;
const BACKUPS_POLL_MS = 1_000;
const KEYS_PER_CHECK = 1_000;

export interface SearchContext extends BackupsWait {
  backups: UndeleteBackups;
  /** Keeps the memory of what is read reserved. Without it, the memory limit is only checked while reading. */
  memory?: PlanShare | undefined;
  /** The running cluster. Without it, only the backups are searched. */
  cluster?: TargetCluster | undefined;
  /** The API server's keys for encryption at rest. */
  encryption?: UndeleteOptions['encryption'];
  signal?: AbortSignal | undefined;
  onProgress?: OnUndeleteProgress | undefined;
}

export type Selected = ResolvedSelection & Pick<UndeleteResult, 'otherRegistries'>;

export interface FoundDeletions {
  repository: BackupRepository;
  history: BackupHistory;
  selected: Selected;
  scope: DeletionScope;
  /** The deletions of each target, such as a selected prefix or namespace. */
  byTarget: Map<string, TargetDeletions>;
  /** Set only if the deletion was selected by its id. */
  located?: LocatedDeletion;
}

/**
 * Finds the newest deletions of the selected keys. The backups are seconds behind the cluster, so the newest deletion in the backups may
 * not be the one that the user means. Later changes are therefore read from the cluster itself. If that is not conclusive, this waits for
 * the backups to catch up.
 * @throws EtcdOpsError REVISION_NOT_RESTORABLE or USAGE if there is no deletion; NEWEST_NOT_RESTORABLE if the deletion is in no backup.
 */
export async function searchDeletions(
  request: UndeleteRequest,
  context: SearchContext,
  opened: AsyncDisposableStack,
): Promise<FoundDeletions> {
  const head = await context.cluster?.head();
  let { found, unsettled } = await searchOnce(request, { ...context, head }, opened);
  if (unsettled !== undefined && (await backupsReach(head!.revision, found, context))) {
    ({ found, unsettled } = await searchOnce(request, { ...context, head }, opened));
  }
  const { history, byTarget } = found;
  if (unsettled?.missing !== undefined) throw deletedAfterBackups(unsettled.missing, history.newest);
  if (byTarget.size > 0) return found;
  const noDeletionError = noDeletion(wordsOf(request), history.lineage);
  const others = await registriesBeside(request, context, found.selected);
  throw namingOtherRegistries(await withSuggestion(noDeletionError, found, context.signal), others);
}

interface SearchResult {
  found: FoundDeletions;
  /** Set if newer backups would give a better result. `missing` is a key whose deletion is not backed up yet, if one is known. */
  unsettled?: { missing?: Buffer } | undefined;
}

async function searchOnce(
  request: UndeleteRequest,
  {
    backups,
    cluster,
    encryption,
    head,
    memory,
    signal,
  }: SearchContext & { head: { clusterId: string; revision: number } | undefined },
  opened: AsyncDisposableStack,
): Promise<SearchResult> {
  const repository = (await backups.repository(true))!;
  const { store, inventory, identities } = repository;
  const history = opened.use(await History.open(store, inventory, { timeline: request.timeline, identities, signal }));
  const { timeline } = history.timeline;
  const latest = momentSource(() => backups.open({ revision: history.newest, timeline }));
  const wholeHistory = repositorySource(() => Promise.resolve(repository), { timeline, signal });
  const selected = await resolveSearchSelection(request, () => history.registries(), {
    sources: { moments: [latest], history: wholeHistory },
    // A deleted object is matched by the labels that it had when it was deleted.
    labels: { sources: [wholeHistory], counts: 'last', decrypt: decryptionOf(encryption) },
  });
  const scope = { ...scopeOf(selected), encryption };
  // The cluster's own history continues the backups only if this is the newest timeline, and the backups are of this cluster.
  const continuesTimeline =
    cluster !== undefined &&
    head !== undefined &&
    inventory.timelines.findLast(({ fulls }) => fulls.length > 0)?.timeline === timeline &&
    clusterIdsOf(repository, timeline).includes(head.clusterId);
  const isAheadOfBackups = continuesTimeline && head.revision > history.newest;
  const later = isAheadOfBackups ? await cluster.history(history.newest, head.revision, scope.range) : undefined;
  const isLeaseLive = continuesTimeline
    ? async (lease: bigint) => (await cluster.keys.grantedTtl(lease)) > 0
    : undefined;
  const byTarget = await findDeletions(history, scope, { later, isLeaseLive, memory });
  const found = { repository, history, selected, scope, byTarget };
  if (!isAheadOfBackups || memory?.isOver === true) return { found };
  // The cluster's history cannot be read. A key that is backed up but gone from the cluster then reveals a newer deletion.
  if (later === undefined) {
    const missing = await firstMissing(found, { backups, cluster });
    return { found, unsettled: missing && { missing } };
  }
  // etcd's own history has no timestamps, so the keys of a deletion that is not backed up yet were grouped by revision alone. That grouping
  // is a guess, and newer backups would give a better result.
  const isGuessed = [...byTarget.values()].some(
    ({ newest }) => newest.isGuessed && newest.lastRevision > history.newest,
  );
  return { found, unsettled: isGuessed ? {} : undefined };
}

/**
 * Resolves the selection of a request. The Kubernetes key prefixes come from the request, or are found in the data.
 * @throws EtcdOpsError USAGE unless the request uses exactly one kind of selection.
 */
export async function resolveSearchSelection(
  request: UndeleteRequest,
  findPrefixes: () => Promise<string[]>,
  context: SelectContext,
): Promise<Selected> {
  const words = wordsOf(request);
  const selectionKinds = [request.keys, request.prefix, namesObjects(request) || undefined];
  if (selectionKinds.filter((kind) => kind !== undefined).length !== 1) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: 'Specify keys, a prefix, or objects by namespace, kind and objectName',
        zh: '请指定 key、前缀，或用 namespace、kind 和 objectName 指定对象',
      },
    });
  }
  // `settleRegistries` calls the search only if it needs it. The other prefixes that it finds belong to other API servers.
  let foundPrefixes: string[] = [];
  const registryPrefixes = await settleRegistries(words, async () => (foundPrefixes = await findPrefixes()));
  const others = namesObjects(request) ? foundPrefixes.filter((prefix) => !registryPrefixes.includes(prefix)) : [];
  const objects = namesObjects(request)
    ? await selectObjectWords({ ...request, registryPrefix: registryPrefixes }, context)
    : undefined;
  return {
    ...resolveSelection({ ...words, kinds: objects?.kinds, labelled: objects?.keys, registryPrefixes })!,
    ...(others.length > 0 && { otherRegistries: others.map((prefix) => ({ prefix })) }),
  };
}

export function decryptionOf(encryption: UndeleteOptions['encryption']): LabelContext['decrypt'] {
  return encryption && ((key, value) => encryption.open(key, value) ?? value);
}

/** If a name seems misspelt, adds the most similar name from all backups to the error. */
async function withSuggestion(
  error: EtcdOpsError,
  { repository, selected }: FoundDeletions,
  signal: AbortSignal | undefined,
): Promise<EtcdOpsError> {
  try {
    await requireNamed(
      selected,
      repositorySource(() => Promise.resolve(repository), { signal }),
    );
    return error;
  } catch (nameError) {
    if (!(nameError instanceof SelectionError)) throw nameError;
    const { code, message, facts } = error;
    const remedy: Remedy = (say) => ({
      en: `${nameError.message}. ${nameError.textsOn(say).remedy} ${error.textsOn(say).remedy}`,
      zh: `${nameError.said.message.zh}。${nameError.said.remedy.zh}${failureTexts(error, say).remedy.zh}`,
    });
    return EtcdOpsError.relayed(code, { message, facts, remedy });
  }
}

/** Returns a key that is in the newest backup but missing from the cluster. Keys that are deleted automatically are ignored. */
async function firstMissing(
  { history, selected, scope }: FoundDeletions,
  { backups, cluster }: { backups: UndeleteBackups; cluster: TargetCluster },
): Promise<Buffer | undefined> {
  const moment = await backups.open({ revision: history.newest, timeline: history.timeline.timeline });
  const firstAmong = async (keys: readonly { key: Buffer }[]): Promise<Buffer | undefined> => {
    const missing: Buffer[] = [];
    await visitLive(cluster.store, keys, ({ key }, current) => void (current ?? missing.push(key)));
    for (const key of missing) {
      if (scope.isNamed || !isRemovedAutomatically((await moment.get(key))!, scope.registryPrefixes)) return key;
    }
    return undefined;
  };
  const unchecked: { key: Buffer }[] = [];
  for (const range of selected.ranges) {
    for await (const one of moment.keys(range)) {
      if (scope.targetOf(one.key.toString('latin1')) !== undefined) unchecked.push(one);
      const missing = unchecked.length < KEYS_PER_CHECK ? undefined : await firstAmong(unchecked.splice(0));
      if (missing !== undefined) return missing;
    }
  }
  return await firstAmong(unchecked);
}

/** Waits until the backups include a revision. Returns false after a timeout. */
export async function backupsReach(
  revision: number,
  { history }: { history: { timeline: TimelineInventory } },
  { backups, memory, signal, onProgress, beforeWait, skipsWait }: SearchContext,
): Promise<boolean> {
  // If there are no deltas, no daemon is running, so waiting would not help.
  if (history.timeline.deltas.length === 0 || skipsWait === true) return false;
  if (memory?.isOver === true) return false;
  await beforeWait?.();
  onProgress?.({ phase: 'await-backups' });
  for (const deadlineMs = monotonicMs() + BACKUPS_WAIT_MS; monotonicMs() < deadlineMs;) {
    await backups.flush?.();
    await systemClock.sleep(BACKUPS_POLL_MS, signal);
    const newest = (await backups.repository(true))!.inventory.timelines.at(-1)!;
    if (newest.deltas.some(({ last }) => last >= revision)) return true;
  }
  return false;
}

export function deletedAfterBackups(key: Buffer, newest: number): EtcdOpsError {
  return new EtcdOpsError('NEWEST_NOT_RESTORABLE', {
    message: {
      en: `${keyText(key)} was deleted after the newest backup (revision ${newest}), so the last value of the key is unknown`,
      zh: `${keyText(key)} 在最新备份（revision ${newest}）之后被删除，其最后的值未知`,
    },
    remedy: (say) => ({
      en: `Check that the backups are running, and try again. To restore the values from that backup instead, add ${say.option('revision', newest)}.`,
      zh: `请确认备份仍在运行，然后重试。--revision ${newest} 可使用该备份中的值。`,
    }),
  });
}
