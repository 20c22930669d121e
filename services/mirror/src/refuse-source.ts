import { EtcdOpsError, isEtcdOpsError, keyText } from '@etcd-ops/core';
import type { EtcdKeys, FoundKey } from '@etcd-ops/etcd-client';
import {
  checkpointKey,
  isReserved,
  type KeyMapping,
  type MirrorTarget,
  type ReadableState,
  type SourceState,
} from '@etcd-ops/etcd-client/mirror-records';

/** How many of the target's keys are looked up at the source, to detect whether both are the same cluster. */
const COMPARED_KEYS = 100;

export interface CopiedOnto {
  /** The name of the mirror. `cluster` is the name of its source. */
  name: string;
  cluster: string;
  mapping: KeyMapping;
  /** The client of the target cluster. */
  keys: EtcdKeys;
  target: MirrorTarget;
  /** The user has confirmed that source and target are different clusters. */
  isOtherCluster: boolean;
}

/**
 * Refuses a target that may be the source cluster itself. This check is for mirrors that cannot query the running source. Copying a backup
 * onto the source would delete the keys written since that backup, or make the mirror copy its own writes endlessly.
 * @throws EtcdOpsError MIRROR_ONTO_SOURCE
 */
export async function refuseSource(state: SourceState, opened: ReadableState, onto: CopiedOnto): Promise<void> {
  const { name, cluster, mapping, target, isOtherCluster } = onto;
  const key = checkpointKey(name);
  // If the source's state contains this mirror's own checkpoint, the target is certainly the source.
  const checkpoint = await unlessDenied(() => opened.get(key));
  if (checkpoint !== undefined && target.isOwnCheckpoint(key, checkpoint.value)) throw selfMirrorError(mapping);
  // Skip the check if the target has a checkpoint, because the check already passed before the initial copy.
  if (target.checkpoint !== undefined || isOtherCluster || !(await mayBeSource(state, opened, onto))) return;
  throw new EtcdOpsError('MIRROR_ONTO_SOURCE', {
    message: `The target has keys that were created at the same revisions as those of ${cluster}, so it may be the source itself. Nothing was copied. Mirroring a backup into its own source cluster would delete the keys that were written after that backup`,
    facts: { key: keyText(mapping.toPrefix) },
  });
}

/**
 * Returns whether the target may be the source cluster. It compares the create revisions of keys, which match only if the two clusters
 * share a history. Cluster IDs are not reliable for this, because clusters started with the same flags have the same ID, and a restore
 * changes the ID.
 */
async function mayBeSource(
  { clusterId, revision }: SourceState,
  opened: ReadableState,
  { mapping, keys, target }: CopiedOnto,
): Promise<boolean> {
  const found = await oldestKeys(keys, mapping);
  let comparedCount = 0;
  let equalCount = 0;
  for (const targetKey of found) {
    // The key was created after the revision of the source's state, so it cannot be compared.
    if (targetKey.createRevision > revision) continue;
    // The array tells a missing key (`[undefined]`) from a denied read (undefined).
    const answer = await unlessDenied(async () => [await opened.get(targetKey.key)]);
    if (answer === undefined) continue;
    comparedCount++;
    if (answer[0]?.createRevision === targetKey.createRevision) equalCount++;
  }
  // With nothing to compare, the cluster IDs decide after all. An empty target has nothing to lose.
  if (comparedCount === 0) return found.length > 0 && target.clusterId.toString(16) === clusterId;
  // Require only half of the keys to match. If the source was restored to an earlier revision, the keys created after that revision differ.
  return equalCount * 2 >= comparedCount;
}

/** Returns keys of the target that are likely to be unchanged. */
async function oldestKeys(keys: EtcdKeys, { prefix, toPrefix }: KeyMapping): Promise<FoundKey[]> {
  // The shorter prefix has more keys. If the etcd user may not read it, the target prefix is used.
  const wider = prefix.length < toPrefix.length ? prefix : toPrefix;
  const found = (await unlessDenied(() => firstPageOfKeys(keys, wider))) ?? (await firstPageOfKeys(keys, toPrefix));
  return found.toSorted((left, right) => left.createRevision - right.createRevision).slice(0, COMPARED_KEYS);
}

async function firstPageOfKeys(keys: EtcdKeys, prefix: Buffer): Promise<FoundKey[]> {
  for await (const page of keys.scan(prefix, { keysOnly: true })) {
    const found = page.filter(({ key }) => !isReserved(key));
    if (found.length > 0) return found;
  }
  return [];
}

/** Runs a read, and returns undefined if the etcd user has no permission for it. */
export async function unlessDenied<Result>(read: () => Promise<Result>): Promise<Result | undefined> {
  try {
    return await read();
  } catch (error) {
    if (isEtcdOpsError(error, 'ETCD_AUTH')) return undefined;
    throw error;
  }
}

/** Builds the error for a target that is the source itself, with overlapping prefixes. */
export function selfMirrorError({ toPrefix }: KeyMapping): EtcdOpsError {
  return new EtcdOpsError('MIRROR_ONTO_SOURCE', {
    message: {
      en: 'The target is the source itself, and the source and target prefixes overlap. The mirror would endlessly copy the keys that it has just written',
      zh: '目标就是源本身，镜像会反复复制自己的副本',
    },
    facts: { key: keyText(toPrefix) },
    remedy: {
      en: 'Check --endpoints and --to-endpoints, or choose a --to-prefix that does not overlap with --prefix.',
      zh: '请检查 --endpoints 与 --to-endpoints，或指定与 --prefix 不重叠的 --to-prefix。',
    },
  });
}
