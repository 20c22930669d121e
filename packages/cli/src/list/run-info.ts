import {
  EtcdOpsError,
  readInventoryHead,
  manifestKey,
  noBackup,
  parseObjectKey,
  restorableRanges,
  type Identities,
  type Inventory,
  type ObjectStore,
} from '@etcd-ops/core';
import { readLayout } from '../layouts/read-layout.ts';
import type { AdoptingOptions } from '../options/layout-options.ts';
import { identitiesOf, type IdentityOptions } from '../options/packing-options.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { emitFacts, emitJson } from '../output/emit.ts';
import { deltaFacts, fullFacts, iso, totalBytes, type Facts } from '../store/object-facts.ts';
import { factLabel, factValue, kindLabel } from '../inspect/fact-labels.ts';

export interface InfoOptions extends RepositoryOptions, AdoptingOptions, IdentityOptions {
  output: 'table' | 'json';
}

/** Describes one object of a repository, or summarizes the repository. */
export async function runInfo(options: InfoOptions, objectName: string | undefined): Promise<void> {
  // `foreign` is set if another tool wrote the backups.
  const { store, inventory, foreign } = await readLayout(options);
  if (foreign !== undefined) {
    const { foreignFacts } = await import('../layouts/foreign-facts.ts');
    return emit(await foreignFacts(store, foreign, objectName, options), options);
  }
  const facts =
    objectName === undefined
      ? await repositoryFacts(store, inventory)
      : await objectFacts(store, inventory, objectName, await identitiesOf(options));
  emit(facts, options);
}

function emit(facts: Facts, { output }: InfoOptions): void {
  if (output === 'json') return emitJson(facts);
  emitFacts(kindLabel(String(facts['kind'])), rowsOf(facts));
}

async function repositoryFacts(store: ObjectStore, inventory: Inventory): Promise<Facts> {
  const fulls = inventory.timelines.flatMap((timeline) => timeline.fulls);
  const deltas = inventory.timelines.flatMap((timeline) => timeline.deltas);
  const newest = fulls.at(-1);
  if (newest === undefined) throw noBackup(inventory);
  const head = await readInventoryHead(store, inventory);
  const newestRange = restorableRanges(inventory).at(-1);
  return {
    kind: 'repository',
    layout: 'native',
    cluster: inventory.cluster,
    store: store.description,
    clusterId: newest.manifest.clusterId,
    etcdVersion: newest.manifest.etcdVersion,
    timelines: inventory.timelines.length,
    fulls: fulls.length,
    fullBytes: totalBytes(fulls),
    deltas: deltas.length,
    deltaBytes: totalBytes(deltas),
    headRevision: head?.revision,
    newestTime: iso(newestRange?.toTimeMs),
    newestFull: newest.key,
    incomplete: inventory.incomplete.length,
    damaged: inventory.damaged.length,
    // These are stray files in the repository, which etcd-ops did not write.
    foreign: inventory.foreign.length,
  };
}

async function objectFacts(
  store: ObjectStore,
  inventory: Inventory,
  objectName: string,
  identities: Identities | undefined,
): Promise<Facts> {
  for (const { fulls, deltas } of inventory.timelines) {
    const full = fulls.find(({ key }) => matchesName(key, objectName) || matchesName(manifestKey(key), objectName));
    if (full !== undefined) return fullFacts(full);
    const delta = deltas.find(({ key }) => matchesName(key, objectName));
    if (delta !== undefined) return await deltaFacts(store, delta, identities);
  }
  // No usable backup has this name. The rest of the function only chooses the error.
  const damage = inventory.damaged.find(({ key }) => matchesName(key, objectName));
  if (damage !== undefined) {
    throw new EtcdOpsError('OBJECT_DAMAGED', { message: `${damage.key} cannot be used: ${damage.reason}` });
  }
  const incomplete = inventory.incomplete.find(({ key }) => matchesName(key, objectName));
  if (incomplete !== undefined) {
    throw new EtcdOpsError('OBJECT_DAMAGED', {
      message: {
        en: `${incomplete.key} is an incomplete full snapshot: its ${incomplete.missing} is missing`,
        zh: `${incomplete.key} 只是全量备份的一半：缺少其 ${incomplete.missing}`,
      },
      remedy: {
        en: 'The upload of this snapshot is still running, or was interrupted. Garbage collection deletes an interrupted upload later.',
        zh: '上传仍在进行或已中断；垃圾回收稍后会删除它。',
      },
    });
  }
  const kind = parseObjectKey(objectName)?.kind;
  throw new EtcdOpsError('STORE_NOT_FOUND', {
    message: {
      en: `${store.description} has no ${kind ?? 'object'} ${objectName} of ${inventory.cluster}`,
      zh: `${store.description} 中没有 ${inventory.cluster} 的对象 ${objectName}`,
    },
    remedy: (say) => ({
      en: `${say.command('list')} shows the full snapshots, and ${say.command('list', '-o', 'json')} also shows the deltas.`,
      zh: `${say.command('list')} 列出全量备份；${say.command('list', '-o', 'json')} 还会列出增量。`,
    }),
  });
}

function matchesName(key: string, objectName: string): boolean {
  return key === objectName || key.endsWith(`/${objectName}`);
}

function rowsOf(facts: Facts): string[][] {
  return Object.entries(facts)
    .filter(([name, value]) => name !== 'kind' && value !== undefined && value !== null)
    .map(([name, value]) => [factLabel(name), factValue(name, value)]);
}
