import type { ClusterSpec, FullTask } from '@etcd-ops/bus';
import {
  checksumFields,
  sealDigest,
  storedQuota,
  type FullManifest,
  type Origin,
  type StoredBytes,
  type Packing,
} from '@etcd-ops/core';
import type { CheckedFull } from './check-full.ts';
import type { SpooledSnapshot } from './spool-snapshot.ts';
import type { SnapshotSource } from './take-snapshot.ts';

interface ManifestInput {
  task: FullTask;
  spec: ClusterSpec;
  source: SnapshotSource;
  /** The file as etcd sent it. */
  spooled: SpooledSnapshot;
  checked: CheckedFull;
  /** The file after the compression and encryption that `packing` describes. */
  stored: StoredBytes;
  timeline: number;
  /** The backed-up states from which the cluster was restored, if known. */
  origins: Origin[] | undefined;
  packing: Packing;
  finishedMs: number;
  /** The id of the daemon or fleet that captures this cluster. It is absent if deltas are disabled or the snapshot is stale. */
  capturedBy: string | undefined;
  /** True if no daemon captures the changes between the backups. */
  isOneOff: boolean;
}

/** Builds the manifest that is stored beside a full snapshot. It records the snapshot's revision, source, checksums and encryption. */
export async function buildManifest({
  task,
  spec,
  source,
  spooled,
  checked,
  stored,
  timeline,
  origins,
  packing,
  finishedMs,
  capturedBy,
  isOneOff,
}: ManifestInput): Promise<FullManifest> {
  const { codec, recipients } = packing;
  const { info } = checked;
  const digest = info.lastRevisionDigest;
  return {
    version: 1,
    kind: 'full',
    cluster: spec.name,
    timeline,
    revision: info.revision,
    compactRevision: info.compactRevision,
    // The manifest is not encrypted, so the digest of an encrypted backup is sealed.
    lastRevisionDigest: recipients === undefined || digest === null ? digest : await sealDigest(digest),
    lastRevisionRows: info.lastRevisionRows,
    clusterId: source.clusterId.toString(16),
    memberId: source.memberId.toString(16),
    etcdVersion: source.version,
    createdAt: new Date(spooled.beganMs).toISOString(),
    finishedAt: new Date(finishedMs).toISOString(),
    codec,
    ...(recipients === undefined ? {} : { encryption: { format: 'age', recipients: [...recipients.fingerprints] } }),
    ...checksumFields(spooled, stored, packing),
    authRevision: Number(info.authRevision),
    authEnabled: info.authEnabled,
    ...(origins === undefined ? {} : { origins }),
    raftIndex: Number(info.consistentIndex),
    ...(source.keys === undefined ? {} : { keys: source.keys }),
    ...(source.leasedKeys === undefined ? {} : { leasedKeys: source.leasedKeys }),
    member: { ...storedQuota(source.member), ...(source.member.settings && { flags: source.member.settings }) },
    ...(capturedBy === undefined ? {} : { capturedBy }),
    cause: task.cause,
    ...(task.interim === true ? { interim: true } : {}),
    ...(isOneOff ? { oneOff: true } : {}),
    ...(task.pause === undefined ? {} : { pause: task.pause }),
    taskId: task.id,
    ...(task.tick === undefined ? {} : { tick: new Date(task.tick).toISOString() }),
    ...(source.stale ? { stale: true } : {}),
    ...(checked.compared ? { proof: { kind: 'edge' } } : {}),
  };
}
