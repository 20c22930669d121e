import { mirrorIsPromoted } from '@etcd-ops/actions/mirror';
import { EtcdOpsError, keyText } from '@etcd-ops/core';
import type { EtcdKeys } from '@etcd-ops/etcd-client';
import {
  type Checkpoint,
  decodeCheckpoint,
  isRepairRequested,
  KeyMapping,
  MIRRORS_PREFIX,
  type MirrorTarget,
  nameOfCheckpoint,
} from '@etcd-ops/etcd-client/mirror-records';

export interface ClaimOptions {
  name: string;
  cluster: string;
  /** The client of the target cluster. */
  keys: EtcdKeys;
  mapping: KeyMapping;
  foreignWrites: 'refuse' | 'overwrite' | 'report';
  /** `--replace`: existing keys in the range may be overwritten. */
  replace: boolean;
}

/**
 * Checks that this mirror may write to its key range in the target cluster. Writing is allowed if the range is unused, or if the target
 * already has this mirror's checkpoint. Returns whether the whole range must first be compared with the source.
 *
 * `checkpoint.changedKey` records a write by another client.
 * @throws EtcdOpsError MIRROR_RANGE_OCCUPIED, MIRROR_RANGE_CHANGED, MIRROR_PROMOTED
 */
export async function claimRange(target: MirrorTarget, options: ClaimOptions): Promise<{ mustCompare: boolean }> {
  const { name, foreignWrites, replace } = options;
  const { checkpoint, requests } = target;
  if (requests.promotedMs !== undefined) throw mirrorIsPromoted(name);
  const isRepairDue = isRepairRequested(target);
  // Without a checkpoint, this is the mirror's first run.
  if (checkpoint === undefined) {
    await refuseOccupied(options);
    return { mustCompare: false };
  }
  refuseOther(checkpoint, options);
  const mustCompare = replace || isRepairDue || checkpoint.mustCompare === true;
  if (checkpoint.changedKey === undefined) return { mustCompare };
  if (foreignWrites === 'refuse' && !replace && !isRepairDue) throw rangeChanged(checkpoint.changedKey);
  return { mustCompare: mustCompare || foreignWrites === 'overwrite' };
}

/** Checks that the target range is free for the mirror's first copy. @throws EtcdOpsError MIRROR_RANGE_OCCUPIED if it is not. */
export async function refuseOccupied(options: ClaimOptions): Promise<void> {
  await refuseOverlappingMirror(options);
  if (!options.replace) await refuseExistingKeys(options);
}

async function refuseOverlappingMirror({ name, keys, mapping }: ClaimOptions): Promise<void> {
  for await (const page of keys.scan(Buffer.from(MIRRORS_PREFIX))) {
    for (const { key, value } of page) {
      const other = nameOfCheckpoint(key);
      if (other === undefined || other === name) continue;
      const { prefix, toPrefix } = decodeCheckpoint(key, value);
      if (!mapping.overlaps(new KeyMapping(prefix, toPrefix))) continue;
      throw new EtcdOpsError('MIRROR_RANGE_OCCUPIED', {
        message: {
          en: `The mirror ${other} already writes to "${toPrefix}" in the target cluster`,
          zh: `镜像 ${other} 已在写入目标的 "${toPrefix}"`,
        },
        facts: { key: toPrefix },
        remedy: {
          en: 'Give each mirror its own prefix with --to-prefix. To continue the existing mirror instead, pass its name in --mirror-name.',
          zh: '请用 --to-prefix 为每个镜像指定单独的前缀，或用 --mirror-name 继续那个镜像。',
        },
      });
    }
  }
}

async function refuseExistingKeys({ keys, mapping }: ClaimOptions): Promise<void> {
  for await (const page of keys.scan(mapping.toPrefix, { keysOnly: true })) {
    const found = page.find(({ key }) => mapping.contains(key));
    if (found === undefined) continue;
    const key = keyText(found.key);
    throw new EtcdOpsError('MIRROR_RANGE_OCCUPIED', {
      message: `The target cluster already has keys under the prefix to which the mirror would write, such as ${key}`,
      facts: { key },
    });
  }
}

/** @throws EtcdOpsError MIRROR_RANGE_OCCUPIED if the checkpoint belongs to a different mirror that uses the same name. */
export function refuseOther({ source, prefix, toPrefix }: Checkpoint, { name, cluster, mapping }: ClaimOptions): void {
  const known = new KeyMapping(prefix, toPrefix);
  if (known.equals(mapping) && source.cluster === cluster) return;
  throw new EtcdOpsError('MIRROR_RANGE_OCCUPIED', {
    message: {
      en: `The target cluster already has a mirror named ${name}. That mirror copies ${source.cluster} (${known.toString()}), not ${cluster} (${mapping.toString()})`,
      zh: `目标中的镜像 ${name} 复制的是 ${source.cluster}（${known.toString()}），而不是 ${cluster}（${mapping.toString()}）`,
    },
    facts: { key: toPrefix },
    remedy: {
      en: 'Give this mirror its own name with --mirror-name, or use the prefixes with which the existing mirror was created.',
      zh: '请用 --mirror-name 为这个镜像指定单独的名称，或沿用首次运行时的前缀。',
    },
  });
}

export function rangeChanged(key: string): EtcdOpsError {
  return new EtcdOpsError('MIRROR_RANGE_CHANGED', {
    message: `The mirror stopped because another client wrote ${key} in the target cluster. Only the mirror may write to the mirrored keys`,
    facts: { key },
  });
}

export function checkpointGone(): EtcdOpsError {
  return new EtcdOpsError('MIRROR_RANGE_CHANGED', {
    message:
      'The checkpoint of the mirror is missing. This is the key in the target cluster that records how far the mirror has copied. Either another client deleted the key, or the target is a different cluster than before',
    facts: { ofMirror: 'checkpoint-gone' },
    remedy:
      'Check --to-endpoints, then start the mirror again. If the target cluster already has keys under the mirrored prefix, add --replace, which overwrites them and deletes the keys that the source does not have.',
  });
}

export function paused(name: string): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: `The mirror ${name} is paused`,
    facts: { ofMirror: 'paused', name },
    remedy:
      'Run `etcd-ops mirror resume` first. Alternatively, use --revision or --time to copy one specific state of the source cluster to the target cluster.',
  });
}
