import {
  type Identities,
  type Inventory,
  type ObjectStore,
  planRestoreFrom,
  planSafeBump,
  restoreAround,
  sendWarnings,
  writeSnapshot,
} from '@etcd-ops/core';
import type { SnapshotPlan } from '@etcd-ops/http-api';
import type { SnapshotOptions, StateId } from './cluster-source.ts';

interface SnapshotSource {
  name: string;
  store: ObjectStore;
  inventory: Inventory;
  identities: Identities | undefined;
  flags: readonly string[];
  /** Duration of the last test restore. */
  restoreMs?: number | undefined;
}

/** Placeholder membership in the file; every restore of the file writes a new one. */
const MEMBER = { member: 'default', peerUrl: 'http://localhost:2380' };

export async function planRepositorySnapshot(
  { revision, timeline }: StateId,
  isWatched: boolean,
  { name, store, inventory, identities, flags, restoreMs }: SnapshotSource,
): Promise<SnapshotPlan> {
  const target = { kind: 'revision' as const, revision, timeline };
  const plan = await planRestoreFrom(store, inventory, target, { identities });
  const bump = isWatched ? planSafeBump(inventory, { revision, nowMs: Date.now() }) : undefined;
  return {
    deltas: plan.deltas.length,
    bytesToFetch: plan.bytesToFetch,
    databaseBytes: plan.expectedDbBytes,
    ...(restoreMs === undefined ? {} : { estimatedSeconds: Math.ceil(restoreMs / 1_000) }),
    ...(bump === undefined ? {} : { continuesAt: bump.revision }),
    ...sendWarnings(plan.warnings),
    command: [
      ...['etcd-ops', 'restore', ...flags, '--revision', String(revision), '--timeline', String(timeline)],
      ...(isWatched ? ['--safe-bump'] : []),
      ...['--to-file', `${name}-${revision}.db`],
    ],
  };
}

/** Does the same as `etcd-ops restore --to-file`. */
export async function writeRepositorySnapshot(
  path: string,
  { revision, timeline }: StateId,
  { isWatched, signal, onProgress, store, inventory, identities }: SnapshotOptions & SnapshotSource,
): Promise<{ bytes: number }> {
  const { file } = await writeSnapshot(path, {
    signal,
    restore: async (dataDir) =>
      await restoreAround({
        store,
        inventory,
        identities,
        signal,
        onProgress,
        restoreTo: { kind: 'revision', revision, timeline },
        safeBump: isWatched,
        dataDirs: [{ member: MEMBER.member, dataDir }],
        initialCluster: [{ name: MEMBER.member, peerUrls: [MEMBER.peerUrl] }],
        token: MEMBER.member,
      }),
  });
  return { bytes: file.bytes };
}
