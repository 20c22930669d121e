import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import {
  adoptDelta,
  adoptFull,
  EtcdOpsError,
  LocalStore,
  noBackup,
  readInventory,
  restorableRanges,
  type ForeignObject,
  type ForeignRepository,
  type ObjectStore,
  makeScratch,
} from '@etcd-ops/core';
import type { AdoptingOptions } from '../options/layout-options.ts';
import { deltaFacts, fullFacts, totalBytes, type Facts } from '../store/object-facts.ts';

/**
 * Returns the fields that `etcd-ops info` shows for another tool's backups. A repository is summarized from its object names, and a single
 * object is read completely.
 */
export async function foreignFacts(
  store: ObjectStore,
  repository: ForeignRepository,
  named: string | undefined,
  { tempDir }: Pick<AdoptingOptions, 'tempDir'>,
): Promise<Facts> {
  if (named === undefined) return repositoryFacts(store, repository);
  const object = repository.objects.find(({ key }) => key === named || key.endsWith(`/${named}`));
  if (object === undefined) {
    throw new EtcdOpsError('STORE_NOT_FOUND', {
      message: {
        en: `${store.description} has no object ${named} in the backups of ${repository.inventory.cluster}`,
        zh: `${store.description} 中没有 ${repository.inventory.cluster} 的对象 ${named}`,
      },
      remedy: {
        en: 'Run `etcd-ops list -o json` to see the existing objects.',
        zh: '`etcd-ops list -o json` 可列出已有的对象。',
      },
    });
  }
  return await objectFacts(store, object, tempDir);
}

function repositoryFacts(store: ObjectStore, { layout, objects, inventory }: ForeignRepository): Facts {
  const fulls = objects.filter(({ kind }) => kind === 'full');
  const deltas = objects.filter(({ kind }) => kind === 'delta');
  const last = restorableRanges(inventory).at(-1);
  if (last === undefined) throw noBackup(inventory);
  return {
    kind: 'repository',
    layout,
    cluster: inventory.cluster,
    store: store.description,
    timelines: inventory.timelines.length,
    fulls: fulls.length,
    fullBytes: totalBytes(fulls),
    deltas: deltas.length,
    deltaBytes: totalBytes(deltas),
    headRevision: last.to,
    newestTime: new Date(
      objects.reduce((max, { createdSeconds }) => Math.max(max, createdSeconds * 1000), 0),
    ).toISOString(),
    newestFull: fulls.at(-1)?.key,
    foreign: inventory.foreign.length,
  };
}

/**
 * Converts ("adopts") the object into a temporary repository of our own format, and reads the object's properties from that repository. The
 * cluster name and id of that repository are placeholders, so they are left out of the result.
 */
async function objectFacts(store: ObjectStore, object: ForeignObject, tempDir: string | undefined): Promise<Facts> {
  await using scratch = await makeScratch(tempDir);
  const scratchDir = join(scratch.path, 'work');
  await mkdir(scratchDir);
  const native = new LocalStore(join(scratch.path, 'repository'));
  const target = {
    store: native,
    cluster: 'foreign',
    clusterId: 0n,
    packing: { codec: 'none' as const },
    scratchDir,
  };
  if (object.kind === 'full') {
    const full = await adoptFull(store, { ...object, createdAtMs: object.createdSeconds * 1000 }, target);
    const {
      key: _,
      clusterId: _c,
      memberId: _m,
      cluster: _n,
      taskId: _t,
      ...facts
    } = fullFacts({
      key: full.key,
      timeline: object.timeline,
      revision: full.manifest.revision,
      manifest: full.manifest,
      createdAtMs: object.createdSeconds * 1000,
      bytes: object.bytes,
      modifiedAtMs: object.modifiedAtMs,
    });
    return { ...facts, key: object.key, storedBytes: object.bytes, codec: object.codec };
  }
  const adopted = await adoptDelta(store, object, target);
  const { timelines } = await readInventory(native, 'foreign');
  const entry = timelines[0]!.deltas.at(-1)!;
  const facts = await deltaFacts(native, entry, undefined);
  const { first: firstRevision, last: lastRevision, rows } = adopted;
  return {
    kind: 'delta',
    key: object.key,
    timeline: object.timeline,
    firstRevision,
    lastRevision,
    rows,
    lastObserved: facts['lastObserved'],
    storedBytes: object.bytes,
  };
}
