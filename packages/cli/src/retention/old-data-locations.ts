import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterSpec, DestinationSpec } from '@etcd-ops/bus';
import {
  clusterPrefix,
  describeError,
  displacedFolder,
  isEtcdOpsError,
  isNamedBefore,
  isOfCluster,
  orError,
  parseObjectKey,
  precedes,
  type Cutoff,
  type CutoffCollection,
  type ObjectStore,
  type RetentionDecision,
} from '@etcd-ops/core';
import { ownText, type LocalizedText } from '@etcd-ops/texts';
import { TERMINAL } from '../output/reach-flags.ts';
import type { ChosenStoreOptions } from '../store/chosen-store.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import { storeSpec } from '../store/store-spec.ts';
import { fixedMoment, planElsewhere, type Removal } from './cutoff-elsewhere.ts';
import { describeReason } from './gc-texts.ts';
import { countObjects } from './report-gc.ts';
import { findStateDir } from '@etcd-ops/daemon';

/** A location that contains, or may contain, data from before the cutoff of `gc --before`. */
export interface OldDataLocation {
  kind: string;
  /**
   * Whether the location is part of the backups. If any such location remains, `gc --before` has not finished deleting the backups from
   * before its cutoff time.
   */
  isBackup: boolean;
  text: LocalizedText;
}

interface SearchContext extends Removal {
  store: ObjectStore;
  options: ChosenStoreOptions & { offsite?: DestinationSpec; stateDir?: string };
  spec: ClusterSpec | undefined;
  /** Whether all captured changes have been uploaded. */
  isFlushed: boolean;
  /** Whether this is a preview, in which the planned deletions have not been carried out yet. */
  isPreview: boolean;
  includesOffsite: boolean;
  /** The flags that select the stores to delete from. */
  scope: readonly string[];
}

const { command } = TERMINAL;
const backupLocation = (kind: string, text: LocalizedText): OldDataLocation => ({ kind, isBackup: true, text });
const otherLocation = (kind: string, text: LocalizedText): OldDataLocation => ({ kind, isBackup: false, text });

/** Lists every place that has, or may have, data from before the cutoff. It only reads. */
export async function findOldDataLocations(
  collection: CutoffCollection,
  context: SearchContext,
): Promise<OldDataLocation[]> {
  return [
    ...inRepository(collection, context),
    ...inDisplacedStores(collection),
    ...(await inVersions(collection, context)),
    ...(await inOtherStores(context)),
    ...uncertainChanges(context),
    ...outsideBackups(collection, context),
  ];
}

export function oldDataLines(locations: readonly OldDataLocation[]): string[] {
  const section = (isBackup: boolean, title: LocalizedText): string[] => {
    const lines = locations.filter((one) => one.isBackup === isBackup).map(({ text }) => `- ${ownText(text)}`);
    return lines.length === 0 ? [] : ['', ownText(title), ...lines];
  };
  return [
    ...section(true, { en: 'Backups that still contain older data', zh: '仍含有更早数据的备份' }),
    ...section(false, { en: 'Not checked, but may also contain older data', zh: '未检查，但也可能含有这些数据' }),
  ];
}

function inRepository(
  { pins, plan }: CutoffCollection,
  { options: { destination }, isPreview, isFlushed }: SearchContext,
): OldDataLocation[] {
  const destinationFlags = destination === undefined ? [] : ['--destination', destination];
  const locations = pins.map(({ id, name = id, revision, reason }) =>
    backupLocation('pin', {
      en: `A pin keeps revision ${revision} (${reason}). Remove the pin with ${command('unpin', name, ...destinationFlags)}.`,
      zh: `固定点保留着 revision ${revision}（${reason}）。可用 ${command('unpin', name, ...destinationFlags)} 解除。`,
    }),
  );
  // Report the objects that are locked, that cannot be read, or that were to be deleted but are still there (`left`).
  const groups: Record<string, RetentionDecision[]> = {
    locked: plan.keep
      .filter(({ code }) => code === 'locked')
      .toSorted((left, right) => left.reason.localeCompare(right.reason)),
    unreadable: plan.keep.filter(({ code }) => code === 'damaged'),
    left: isPreview ? [] : plan.remove,
  };
  for (const [kind, group] of Object.entries(groups)) {
    const [last, count] = [group.at(-1), countObjects(group)];
    if (last === undefined) continue;
    const key = last.keys.at(-1);
    locations.push(
      backupLocation(kind, {
        en: `${count.en}, such as ${key}: ${describeReason(last).en}.`,
        zh: `${count.zh}，如 ${key}：${describeReason(last).zh}。`,
      }),
    );
  }
  if (!isFlushed) {
    locations.push(
      backupLocation('unstored', {
        en: 'Some changes from etcd are still queued in NATS, and will be uploaded to the backups later.',
        zh: '已捕获的变更仍在 NATS 中等待，之后会被上传。',
      }),
    );
  }
  return locations;
}

/**
 * Lists the separate repositories that hosts write to when their etcd history has diverged. `gc --before` cannot delete from those
 * repositories. Its cutoff refers to a timeline, and each repository numbers its timelines independently. In addition, each of those
 * repositories may be the only backup of its host.
 */
function inDisplacedStores({ inventory: { displaced = [] } }: CutoffCollection): OldDataLocation[] {
  return displaced.map((folder) =>
    backupLocation('displaced', {
      en: `${folder} contains the backups of a host whose history diverged from that of the other hosts. Delete that directory once ${command('status')} no longer reports diverged histories.`,
      zh: `${folder} 中有一台历史已分叉的主机的备份。待 ${command('status')} 不再报告历史分叉后，请删除该目录。`,
    }),
  );
}

/**
 * Lists old object versions. In a versioned bucket, a deletion only hides an object. etcd-ops never deletes a version, so that its
 * credentials need no permission to destroy backups permanently.
 */
async function inVersions(
  { inventory, plan }: CutoffCollection,
  { store, cluster, cutoff, isPreview, signal }: Omit<SearchContext, 'cutoff'> & { cutoff: Cutoff },
): Promise<OldDataLocation[]> {
  const { versions } = store;
  const versioning = versions && (await store.bucketFacts?.({ signal }))?.versioning;
  if (versions === undefined || versioning === 'off') return [];
  // A full snapshot that was not taken from the cluster may be the rewritten one. Those that it replaces have older data too.
  const rewrittenFull = inventory.timelines
    .flatMap(({ fulls }) => fulls)
    .findLast((full) => !isOfCluster(full) && full.manifest.compactRevision <= cutoff.revision);
  const isOld = (key: string): boolean => {
    if (displacedFolder(key) !== undefined) return true;
    const parsed = parseObjectKey(key);
    return isNamedBefore(key, cutoff) || (parsed?.kind === 'full' && !precedes(rewrittenFull ?? cutoff, parsed));
  };
  // In a preview, the objects that are about to be deleted will become noncurrent versions too.
  const noncurrentKeys = new Set(isPreview && versioning === 'on' ? plan.remove.flatMap(({ keys }) => keys) : []);
  const failure = await orError(async () => {
    for await (const history of versions.list(clusterPrefix(cluster), { signal })) {
      if (isOld(history.key) && history.versions.some((one) => !one.isCurrent && !one.isDeleteMarker)) {
        noncurrentKeys.add(history.key);
      }
    }
  });
  if (isEtcdOpsError(failure)) {
    const cause = describeError(failure);
    return [
      backupLocation('versions', {
        en: `It is unknown whether the bucket keeps older versions of the removed objects: ${cause}`,
        zh: `无法确定 bucket 是否保留了旧版本：${cause}`,
      }),
    ];
  }
  if (noncurrentKeys.size === 0) return [];
  return [
    backupLocation('versions', {
      en: `The bucket keeps ${noncurrentKeys.size} of the removed objects as older versions. Delete the noncurrent versions under ${clusterPrefix(cluster)} with your storage provider's tools, once no lock protects them.`,
      zh: `bucket 以旧版本的形式保留着 ${noncurrentKeys.size} 个被删除的对象。请在锁定到期后，用存储自己的工具删除 ${clusterPrefix(cluster)} 下的非当前版本。`,
    }),
  ];
}

/**
 * Checks the cluster's other stores for data from before the cutoff of `gc --before`. A store's server is not contacted if its address is
 * known only from the cluster's record in the bucket. An attacker could forge that record, and so make this command send the user's
 * credentials to the attacker's server.
 */
async function inOtherStores(context: SearchContext): Promise<OldDataLocation[]> {
  const { options, spec, cutoff } = context;
  const { offsite, destination } = options;
  // An undefined store is one that is not contacted.
  const secondaryStores = new Map(
    (spec?.destinations ?? []).map(
      ({ name, store }) =>
        [name, store.provider === 'Local' ? store : undefined] as [string, ClusterSpec['store'] | undefined],
    ),
  );
  if (offsite !== undefined) secondaryStores.set(offsite.name, offsite.store);
  const locations: OldDataLocation[] = [];
  // With --destination, the only other store is the primary store, which has no name.
  for (const [name, location] of destination === undefined
    ? secondaryStores
    : ([[undefined, storeSpec(options)]] as const)) {
    const isPlanned = context.isPreview && context.includesOffsite && name === offsite?.name;
    // Only `false` proves that the store is clean. Undefined or an error means that it was not read.
    const hasOlder =
      location && (await orError(async () => await hasOlderData(await openGivenStore(location), context, isPlanned)));
    if (hasOlder === false) continue;
    const destinationFlags = name === undefined ? [] : ['--destination', name];
    const needsOffsiteFlag = context.scope.length === 0 && name === offsite?.name;
    const gcCommand = command(
      'gc',
      'apply',
      '--before',
      fixedMoment(cutoff),
      ...(needsOffsiteFlag ? ['--include-offsite'] : destinationFlags),
    );
    locations.push(
      backupLocation('destination', {
        en: `${name === undefined ? 'The primary store' : `The secondary store ${name}`} ${hasOlder === true ? 'has older backups' : 'was not read, and may have older backups'}. Run ${gcCommand}.`,
        zh: `${name === undefined ? '主存储' : `复制目标 ${name} `}${hasOlder === true ? '中有更早的备份' : '未能检查'}。请执行 ${gcCommand}。`,
      }),
    );
  }
  return locations;
}

/**
 * Returns whether a store has data from before the cutoff, or undefined if that is unknown. If `isPlanned` is true, data that the planned
 * deletion will remove is ignored.
 */
async function hasOlderData(
  store: ObjectStore,
  context: SearchContext,
  isPlanned: boolean,
): Promise<boolean | undefined> {
  const found = await planElsewhere(store, context);
  if (found === undefined) return undefined;
  const { plan, cutoff } = found;
  return (
    // The code `laterCommand` marks an object from after the cutoff.
    [...(isPlanned ? [] : plan.remove), ...plan.keep].some(({ code }) => code !== 'later') ||
    (await inVersions(found, { ...context, store, cutoff })).length > 0
  );
}

/**
 * Lists changes that the daemon received from etcd with a delay, so that their exact time is unknown. Only the user can know whether they
 * happened before the cutoff time of `gc --before`. These changes are therefore reported, but do not make the command fail.
 */
function uncertainChanges({ cutoff: { revision, timeline, uncertainTo }, scope }: SearchContext): OldDataLocation[] {
  if (uncertainTo === undefined) return [];
  const laterCommand = command('gc', 'apply', '--before', `${uncertainTo}@${timeline}`, ...scope);
  return [
    otherLocation('pause', {
      en: `The changes up to revision ${uncertainTo} were captured after a pause in the backups, so their exact time is unknown. They may be older than the time of --before, so older data may remain. To delete revision ${revision} as well, run ${laterCommand}.`,
      zh: `直到 revision ${uncertainTo} 的变更是在一次中断之后捕获的，可能早于该时间，因此可能仍留有更早的数据。若要连 revision ${revision} 一并删除，请执行 ${laterCommand}。`,
    }),
  ];
}

function outsideBackups({ inventory, plan }: CutoffCollection, { cutoff, options }: SearchContext): OldDataLocation[] {
  const natsDir = join(options.stateDir ?? findStateDir(options), 'nats');
  const fulls = inventory.timelines.flatMap((timeline) => timeline.fulls);
  // If etcd is on a newer timeline, the cutoff's revision does not apply to it, so the newest full snapshot's revision is suggested.
  const revision = fulls.at(-1)?.timeline === cutoff.timeline ? cutoff.revision : fulls.at(-1)?.revision;
  const laterKeys = new Set(plan.keep.flatMap(({ code, keys }) => (code === 'later' ? keys : [])));
  const laterSnapshotCount = fulls.filter(
    (full) => laterKeys.has(full.key) && full.manifest.cause !== 'compact',
  ).length;
  const hosts = [...new Set(fulls.flatMap(({ hostFiles = [] }) => hostFiles.map(({ host }) => host)))].join(', ');
  return [
    otherLocation('etcd', {
      en: `etcd's own history and free pages may contain older data, and are copied into every new full snapshot. If you have not done so, run \`etcdctl compact --physical ${revision}\` and \`etcdctl defrag --cluster\`. etcd's write-ahead log keeps old values for longer.`,
      zh: `etcd 自身的历史与空闲页可能含有更早的数据，并会被复制到每个新的全量备份中。若尚未执行，请运行 \`etcdctl compact --physical ${revision}\` 和 \`etcdctl defrag --cluster\`。旧值在 etcd 的预写日志中会保留得更久。`,
    }),
    laterSnapshotCount > 0 &&
      otherLocation('free-pages', {
        en: `The free pages in later full snapshots (${laterSnapshotCount}) may contain older data, unless etcd was defragmented before they were taken. To delete these snapshots too, pass a later point in time.`,
        zh: `之后的全量备份（${laterSnapshotCount} 个）的空闲页可能含有更早的数据，除非备份前已对 etcd 做过碎片整理。指定更晚的时间点可将这些备份一并删除。`,
      }),
    hosts !== '' &&
      otherLocation('host-files', {
        en: `The host files of ${hosts}, such as certificates and manifests, are not checked. The newest files of each host are kept unchanged. If a full snapshot is rewritten, the host files stored with it are also kept.`,
        zh: `未检查 ${hosts} 的主机文件（如证书和清单）。每台主机最新的一份，以及重写的全量备份旁的文件，都原样保留。`,
      }),
    inventory.foreign.length > 0 &&
      otherLocation('foreign', {
        en: `The repository contains files of other programs, such as ${inventory.foreign[0]}.`,
        zh: `其他程序的文件，如 ${inventory.foreign[0]}。`,
      }),
    existsSync(natsDir) &&
      otherLocation('state', {
        en: `${natsDir} contains recent changes in plain text. Stop the daemon, and then delete this directory. At its next start, the daemon continues from the backups.`,
        zh: `${natsDir} 以明文保存着最近的变更。请在停止守护进程后删除它；下次启动会从备份接续。`,
      }),
    otherLocation('hosts', {
      en: 'Also check any other NATS server, the cache of `etcd-ops get` and `etcd-ops at` (~/.cache/etcd-ops), mirrors, and your own copies and restores.',
      zh: '其他 NATS 的文件、get 与 at 的缓存（~/.cache/etcd-ops）、镜像，以及你自己做的副本与恢复。',
    }),
  ].filter((location) => location !== false);
}
