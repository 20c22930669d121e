import { createHash } from 'node:crypto';
import {
  applyCollection,
  carryHostFiles,
  EtcdOpsError,
  findDivergenceIn,
  makeScratch,
  manifestKey,
  mergeDeltas,
  orError,
  planCutoff,
  planRestoreFrom,
  readInventory,
  removeObsoleteEvidence,
  type CollectionOptions,
  type CollectionReport,
  type Cutoff,
  type CutoffCollection,
  type Inventory,
  type Recipients,
} from '@etcd-ops/core';
import { storeCompacted, type StoreCompactedOptions } from './store-compacted.ts';

/** The most attempts to erase the old history. A running daemon can upload another full snapshot with old history during an attempt. */
const ROUNDS_MAX = 3;

type CutoffContext = Omit<CollectionOptions, 'graceMs'> &
  Pick<StoreCompactedOptions, 'identities' | 'signal' | 'onProgress'> & {
    recipients: Recipients | undefined;
    scratchRoot: string | undefined;
  };

/**
 * Erases all backup data from before the cutoff (see plan-cutoff.ts in core). Nothing is deleted until the replacement backups are uploaded
 * and read back. The old objects are then deleted immediately. Marking them for later deletion would not work, because a running daemon
 * removes such marks from the objects that its own retention policy keeps.
 * @throws EtcdOpsError of `storeCompacted`, `mergeDeltas` and `applyCollection`; REMOVAL_INCOMPLETE.
 */
export async function applyCutoff(
  cutoff: Cutoff,
  context: CutoffContext,
): Promise<{ collection: CutoffCollection; report: CollectionReport }> {
  const { store, cluster, identities, recipients, scratchRoot, signal } = context;
  // Each round plans again. It either writes the replacement backups, or, if none are needed any more, deletes the old ones.
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const collection = await planCutoff(cutoff, context);
    const { inventory, rebuild, trim } = collection;
    // Check two things before deleting. First, the newest state must be restorable. Second, the deltas before and after the cutoff must
    // belong to the same history. If the history diverged there, deleting the earlier deltas would remove the evidence.
    await planRestoreFrom(store, inventory, { kind: 'latest' }, { identities, signal });
    await requireNoDivergence(cutoff, inventory, context);
    if (rebuild.length + trim.length === 0) {
      await keepHostFiles(collection, context);
      const report = await applyCollection(collection, { ...context, graceMs: 0 });
      // Try to delete the test restore results and witnesses too. A failure is ignored, because they contain no keys or values, and the
      // next garbage collection can delete them.
      await orError(
        async () => await removeObsoleteEvidence(store, await readInventory(store, cluster, { signal }), { signal }),
      );
      return { collection, report };
    }
    // Replace the full snapshots that contain history from before the cutoff.
    for (const replacement of rebuild) {
      const isOfCutoff = replacement.source.timeline === cutoff.timeline && replacement.revision === cutoff.revision;
      await rebuildFull(replacement, inventory, {
        ...context,
        reachedByMs: isOfCutoff ? cutoff.reachedByMs : undefined,
      });
    }
    // Rewrite the deltas that span the cutoff. A merge with a single input and a later `first` drops the earlier revisions.
    for (const delta of trim) {
      const { timeline, last, bytes } = delta;
      const job = {
        cluster,
        timeline,
        first: cutoff.revision + 1,
        last,
        bytes,
        inputs: [delta],
        leases: [],
        windowMs: 0,
      };
      await mergeDeltas(job, { store, identities, recipients, scratchDir: scratchRoot, signal });
    }
  }
  throw new EtcdOpsError('REMOVAL_INCOMPLETE', {
    message: {
      en: 'New backups keep arriving in the store, and they still contain the history that you want to remove, so nothing was removed',
      zh: '含有旧历史的新备份不断写入，因此没有删除任何内容',
    },
    remedy: { en: 'Compact etcd, and run this command again.', zh: '请先压缩 etcd，再重新执行本命令。' },
  });
}

/**
 * Preserves the newest backup of each host's files, because the host may be down and unable to upload them again. Host files are stored
 * with a full snapshot. If that snapshot will be deleted, the files are copied to the next full snapshot that is kept.
 */
async function keepHostFiles({ inventory, plan }: CutoffCollection, { store }: CutoffContext): Promise<void> {
  const fulls = inventory.timelines.flatMap((timeline) => timeline.fulls);
  const removed = new Set(plan.remove.flatMap(({ keys }) => keys));
  const staying = fulls.filter(({ key }) => !removed.has(key));
  // The full snapshots are oldest first, so the last entry for each host wins.
  const newestByHost = new Map(
    fulls.flatMap((full) => (full.hostFiles ?? []).map((files) => [files.host, { full, files }] as const)),
  );
  for (const { full, files } of newestByHost.values()) {
    if (!removed.has(full.key)) continue;
    const nextKept = staying.find((one) => fulls.indexOf(one) > fulls.indexOf(full)) ?? staying.at(-1)!;
    await carryHostFiles(store, { ...full, hostFiles: [files] }, nextKept.key);
  }
}

async function requireNoDivergence(
  { timeline, revision }: Cutoff,
  { timelines }: Inventory,
  context: CutoffContext,
): Promise<void> {
  const deltas = timelines.find((found) => found.timeline === timeline)?.deltas ?? [];
  const diverged = await findDivergenceIn(context.store, deltas, { from: revision, to: revision + 1 }, context);
  if (diverged === undefined) return;
  throw new EtcdOpsError('PROOF_FAILED', {
    message: {
      en: `The incremental backups ${diverged.keys.join(' and ')} have diverged histories, so nothing was removed`,
      zh: `${diverged.keys.join(' 与 ')} 不一致，因此没有删除任何内容`,
    },
    remedy: {
      en: 'Choose a point in time that is later than both of these incremental backups.',
      zh: '请指定这两个增量备份之后的时间点。',
    },
  });
}

/** Builds and uploads a full snapshot at `revision` from `source`, without the history before `compactAt`, and reads it back. */
async function rebuildFull(
  { source, revision, compactAt }: CutoffCollection['rebuild'][number],
  fullInventory: Inventory,
  context: CutoffContext & Pick<Cutoff, 'reachedByMs'>,
): Promise<void> {
  const { store, identities, recipients, signal } = context;
  const { timeline, manifest } = source;
  // Hide the timeline's other full snapshots, so that the plan starts from `source`.
  const inventory = {
    ...fullInventory,
    timelines: fullInventory.timelines.map((found) =>
      found.timeline === timeline ? { ...found, fulls: [source] } : found,
    ),
  };
  const plan = await planRestoreFrom(
    store,
    inventory,
    { kind: 'revision', revision, timeline },
    { identities, signal },
  );
  await using scratch = await makeScratch(context.scratchRoot);
  const stored = await storeCompacted({
    ...context,
    inventory,
    plan,
    compactAt,
    packing: { codec: manifest.codec, recipients },
    isInterim: manifest.interim === true && revision > compactAt,
    scratch: scratch.path,
  });
  // Verify the upload, because the backups that it replaces are about to be deleted.
  const hash = createHash('sha256');
  for await (const chunk of store.stream(stored.key, { signal })) hash.update(chunk);
  if (hash.digest('hex') === stored.manifest.storedSha256) return;
  await store.delete([manifestKey(stored.key), stored.key]);
  throw new EtcdOpsError('OBJECT_DAMAGED', {
    message: `The data read back from ${stored.key} differs from the data written, so nothing was removed`,
    facts: { key: stored.key },
  });
}
