import type { ErrorCodeFacts } from './error-code-facts.ts';

/** Damaged data, exit code 4. */
export const DAMAGE_ERROR_CODES = {
  BOLT_DAMAGED: {
    exit: 4,
    cause: 'A database file is corrupt: it violates the bbolt file format.',
    remedy: 'Use another full snapshot; `etcd-ops list` shows the available snapshots.',
    retriable: false,
  },
  MVCC_DAMAGED: {
    exit: 4,
    cause: 'A database file is a valid bbolt file, but its etcd data is corrupt.',
    remedy: 'Use another full snapshot; `etcd-ops list` shows the available snapshots.',
    retriable: false,
  },
  SNAPSHOT_HASH_MISMATCH: {
    exit: 4,
    cause: 'The SHA-256 that etcd appended to a snapshot does not match its contents.',
    remedy: 'Take the snapshot again, or restore from another snapshot.',
    retriable: false,
  },
  DELTA_DAMAGED: {
    exit: 4,
    cause: 'A delta (incremental backup) has an invalid format or fails a checksum.',
    remedy:
      'Restore to a revision before the damaged delta, or take a new full snapshot, so that later restores do not need this delta.',
    retriable: false,
  },
  MANIFEST_DAMAGED: {
    exit: 4,
    cause: 'The manifest (metadata file) of a full snapshot is damaged: it has changed since it was written.',
    remedy: 'Use another full snapshot; `etcd-ops list` shows the available snapshots.',
    retriable: false,
  },
  OBJECT_DAMAGED: {
    exit: 4,
    cause: 'A backup or a snapshot file does not have the format, size or checksum that it should have.',
    remedy: 'Use another full snapshot, and check the backup store for other damaged files.',
    retriable: false,
  },
  ROW_BLOCK_DAMAGED: {
    exit: 4,
    cause: 'A block of captured changes has an invalid format.',
    remedy:
      'Do not rely on the backup file or NATS message that contains this block, because its changes cannot be read.',
    retriable: false,
  },
  WAL_DAMAGED: {
    exit: 4,
    cause: 'A write-ahead log has an invalid format or fails its CRC check.',
    remedy: 'Do not start etcd with this log; restore the member.',
    retriable: false,
  },
  RAFT_SNAPSHOT_DAMAGED: {
    exit: 4,
    cause: 'A raft snapshot file has an invalid format or fails its CRC check.',
    remedy: 'Do not start etcd with this file; restore the member.',
    retriable: false,
  },
} as const satisfies Record<string, ErrorCodeFacts>;
