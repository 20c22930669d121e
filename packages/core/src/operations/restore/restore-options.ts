import { join, resolve } from 'node:path';
import { EtcdOpsError } from '../../base/errors.ts';
import type { LocalizedText } from '../../base/localized-text.ts';
import type { MemberSpec } from '../../formats/datadir/initial-cluster.ts';
import { computeMembership, memberByName, type Member, type Membership } from '../../formats/datadir/membership.ts';
import { ETCD_TARGETS, targetOfVersion, type EtcdTarget } from '../../formats/datadir/store-buckets.ts';
import type { LowerFile } from '../../formats/bolt/lower-file.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import type { Revision } from '../../formats/rows/revision.ts';
import type { DeltaEntry, Inventory, LeaseEntry } from '../../repository/inventory.ts';
import type { RestoredUsers } from '../../repository/auth-state.ts';
import type { RestorePlan } from '../../repository/planning/plan-restore.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import type { WantedReceipt } from '../../formats/datadir/receipt.ts';
import type { FetchMethod, UnpackedFull } from './fetch-full.ts';
import type { DatabaseOutcome, KeepHistory } from './history/keep-history.ts';
import { checkTargetPaths } from './target-paths.ts';
import type { Warning } from '../../base/warnings.ts';

/** Phases of a restore, in order. */
export const RESTORE_PHASES = ['full', 'rows', 'leases', 'finish', 'members', 'publish'] as const;
export type RestorePhase = (typeof RESTORE_PHASES)[number];

export interface RestoreMember {
  /** The member's name in the initial cluster. */
  member: string;
  dataDir: string;
  /** Directory of the write-ahead log, when it is not `<dataDir>/member/wal`. */
  walDir?: string | undefined;
}

/** Information about the restored database. It is passed to the callback `lastKeys`, which returns extra keys to write. */
export interface RestoredStore {
  /** The id of the new cluster. */
  clusterId: bigint;
  /** Maps each lease ID to its TTL in seconds. It is undefined if the restore drops all leases. */
  leases: ReadonlyMap<bigint, number> | undefined;
}

export interface RestoreOptions {
  store: ObjectStore;
  plan: RestorePlan;
  /** The inventory from which the plan was made. It has the cluster's recorded facts, and the times that `keepHistory` needs. */
  inventory?: Inventory | undefined;
  /** How much history to keep. The default is the history that the cluster had. */
  keepHistory?: KeepHistory | undefined;
  /** Restores only the keys that have one of these prefixes, without any history. */
  onlyPrefix?: readonly Uint8Array[] | undefined;
  /** The quota with which etcd will be started, or Infinity for no quota. The default is the recorded quota, or else etcd's default. */
  quotaBackendBytes?: number | undefined;
  /** The private keys for decrypting backups. Without them, restoring an encrypted backup fails with IDENTITY_MISSING. */
  identities?: Identities | undefined;
  /** The members whose directories this restore creates. The other members are restored on their own hosts. */
  dataDirs: readonly RestoreMember[];
  /** All members of the new cluster. The list must be the same on every host. */
  initialCluster: readonly MemberSpec[];
  token: string;
  /** The cluster and member IDs, for an in-place restore with an unknown token. By default, the members and the token give them. */
  membership?: Membership | undefined;
  /** The raft term of the restored log, which the first election increments. The default is the same as in etcd's own restore. */
  raftTerm?: number | undefined;
  /** The etcd version that will start from the directories; default: the one that made the full snapshot. */
  target?: EtcdTarget | undefined;
  /** The TTL to assume for a lease that is attached to a key, but whose real TTL is unknown. The default is 60 seconds. */
  leaseUnknownTtlSeconds?: number;
  /** Deltas that may contain the TTLs of otherwise unknown leases. Only their lease records are read, and only if needed. */
  leaseDeltas?: readonly DeltaEntry[];
  /** Lease objects that the restore plan does not use. They may contain the TTLs of otherwise unknown leases. */
  leaseObjects?: readonly LeaseEntry[];
  /**
   * How leases are restored:
   * - `renew` (default): every lease starts again with its whole TTL.
   * - `keep`: leases from the full snapshot continue with the remaining TTL of their checkpoint, if they have one.
   * - `drop`: no leases are written, and keys that had a lease never expire.
   */
  leases?: LeaseMode | undefined;
  /**
   * Works like etcdutl's `--bump-revision N --mark-compacted`. It bumps the revision by N and marks all earlier revisions as compacted, so
   * that no watcher resumes with cached state from the old cluster.
   */
  bumpRevision?: number | undefined;
  /**
   * Returns extra keys, which are written in one additional revision after the restored revision. All members of the cluster MUST get the
   * same keys. This option cannot be combined with `bumpRevision`.
   */
  lastKeys?: ((restored: RestoredStore) => readonly { key: Uint8Array; value: Uint8Array }[]) | undefined;
  /** Maps user names to bcrypt hashes, which replace their passwords from the full snapshot. */
  passwordHashes?: Readonly<Record<string, string>> | undefined;
  /** The number of deltas to prefetch. The default is set in `fetchDeltas`. */
  fetchersMax?: number;
  /** Check the full snapshot against its manifest; default: true. Deltas are always checked. */
  verify?: boolean;
  /** Check all objects by SHA-256 instead of the CRCs that they were written with. */
  sha256?: boolean | undefined;
  /** Accept a full snapshot whose own trailing SHA-256 is missing or wrong. */
  skipHashCheck?: boolean;
  /** Computes the HashKV of the restored database for the report. This reads the database once or twice more. */
  hashKv?: boolean;
  /** Whether the result is synced to disk, so that it survives a power failure; default: true. A cache turns this off to save time. */
  isDurable?: boolean | undefined;
  /** Creates a temporary overlay on a local full snapshot (`lower` in the report). etcd cannot start from such a database. */
  isLayered?: boolean | undefined;
  /** A full snapshot that was already fetched. If it is a copy, it must be on the same file system as the first of `dataDirs`. */
  unpacked?: UnpackedFull | undefined;
  /**
   * Called with the local full snapshot on which an overlay database is based (see `isLayered`), before any deltas are appended. It is
   * called only if the restored database keeps all rows of that snapshot.
   */
  onLower?: ((lower: LowerFile) => void) | undefined;
  /** The receipt to write into the directories, with this restore's ID and result for `isBeingRestored` and `finishKilledRestore`. */
  receipt?: WantedReceipt<BuiltReport> | undefined;
  signal?: AbortSignal | undefined;
  onProgress?: (phase: RestorePhase, bytesDone: number, bytesTotal: number) => void;
}

export const LEASE_MODES = ['keep', 'renew', 'drop'] as const;
export type LeaseMode = (typeof LEASE_MODES)[number];

export interface RestoreReport {
  cluster: string;
  timeline: number;
  revision: Revision;
  /** Time by which the revision had been reached, in milliseconds since the epoch; absent when not recorded. */
  latestObservedMs?: number;
  /** The compact revision, or -1 if the database was never compacted. */
  compactRevision: Revision;
  target: EtcdTarget;
  clusterId: bigint;
  members: { name: string; id: bigint; dataDir: string; walDir: string }[];
  full: { key: string; method: FetchMethod; cut: boolean };
  /** Set if the database is an overlay. This local full snapshot contains all other pages. */
  lower?: LowerFile | undefined;
  deltas: number;
  /** The number of rows in the restored database that came from deltas. */
  rowsAppended: number;
  rowBytesAppended: number;
  bytesFetched: number;
  databaseBytes: number;
  database: DatabaseOutcome;
  leases: { kept: number; fromDeltas: number; unknown: bigint[] };
  users: RestoredUsers;
  /** Revision of the store after the bump, which is also its compact revision. */
  bumped?: { by: number; revision: Revision };
  hashKv?: { hash: number; revision: Revision; compactRevision: Revision };
  phaseMs: Record<RestorePhase, number>;
  warnings: Warning[];
}

/** The part of the report that is known before the directories are moved to their final paths. */
export type BuiltReport = Omit<RestoreReport, 'phaseMs'>;

/** Options with defaults and derived values. */
export interface RestoreSettings {
  membership: Membership;
  raftTerm: number | undefined;
  members: { member: Member; dataDir: string; walDir: string | undefined }[];
  target: EtcdTarget;
  leaseUnknownTtlSeconds: number;
  leases: LeaseMode;
  /** The revision after a revision bump. It is both the revision of the database's last entry, and the compact revision. */
  bumpedRevision: Revision | undefined;
  fetchersMax: number | undefined;
  verify: boolean;
  sha256: boolean;
  skipHashCheck: boolean;
}

const FETCHERS_MAX = 64;
/** etcd's `MaxLeaseTTL`. */
const LEASE_TTL_SECONDS_MAX = 9_000_000_000;

/** All directories that a restore creates: each member's data directory, and its separate log directory if it has one. */
export function directoriesOf(members: readonly { dataDir: string; walDir?: string | undefined }[]): string[] {
  return members.flatMap(({ dataDir, walDir }) => (walDir === undefined ? [dataDir] : [dataDir, walDir]));
}

/** Validates the options of a restore and fills in the defaults. It resolves symbolic links, but changes no file. */
export function settleOptions(options: RestoreOptions): RestoreSettings {
  const membership = options.membership ?? computeMembership(options.initialCluster, options.token);
  if (options.dataDirs.length === 0) throw usage({ en: 'No data directory is specified', zh: '没有指定数据目录' });
  const members = options.dataDirs.map((wanted) => settleMember(wanted, membership));
  checkTargetPaths(directoriesOf(members), options);
  if (new Set(members.map(({ member }) => member.id)).size !== members.length) {
    throw usage({ en: 'A member has two data directories, but may have only one', zh: '同一个成员有两个数据目录' });
  }
  const { etcdVersion } = options.plan.full.manifest;
  const target = options.target ?? targetOfVersion(etcdVersion);
  if (target === undefined) {
    throw usage({
      en: `The full snapshot was taken from etcd '${etcdVersion}', which is not a known version: specify the etcd version to restore for (${ETCD_TARGETS.join(', ')})`,
      zh: `该全量备份由 etcd '${etcdVersion}' 生成：请指定目标版本系列（${ETCD_TARGETS.join('、')}）`,
    });
  }
  if (options.lastKeys !== undefined && options.bumpRevision !== undefined) {
    throw usage({
      en: 'Extra keys cannot be added to the restored database if the restore also bumps the revision',
      zh: '提升 revision 时不能再添加 key',
    });
  }
  return {
    membership,
    raftTerm: options.raftTerm,
    members,
    target,
    leaseUnknownTtlSeconds: requireInRange(
      'leaseUnknownTtlSeconds',
      options.leaseUnknownTtlSeconds ?? 60,
      LEASE_TTL_SECONDS_MAX,
    ),
    leases: options.leases ?? 'renew',
    bumpedRevision: bumpedRevision(options),
    fetchersMax:
      options.fetchersMax === undefined ? undefined : requireInRange('fetchersMax', options.fetchersMax, FETCHERS_MAX),
    verify: options.verify ?? true,
    sha256: options.sha256 ?? false,
    skipHashCheck: options.skipHashCheck ?? false,
  };
}

function settleMember(wanted: RestoreMember, membership: Membership): RestoreSettings['members'][number] {
  const dataDir = resolve(wanted.dataDir);
  const walDir = wanted.walDir === undefined ? undefined : resolve(wanted.walDir);
  // A WAL directory that is given, but is the default one, needs no staging directory of its own.
  const isDefault = walDir === undefined || walDir === join(dataDir, 'member', 'wal');
  return { member: memberByName(membership, wanted.member), dataDir, walDir: isDefault ? undefined : walDir };
}

function bumpedRevision({ bumpRevision, plan }: RestoreOptions): Revision | undefined {
  if (bumpRevision === undefined) return undefined;
  return plan.revision + requireInRange('bumpRevision', bumpRevision, Number.MAX_SAFE_INTEGER - plan.revision);
}

/** Returns `value` if it is a whole number from 1 to `max`. */
function requireInRange(name: string, value: number, max: number): number {
  if (!Number.isSafeInteger(value) || value < 1 || value > max) {
    throw usage({
      en: `${name} must be a whole number from 1 to ${max}, not ${value}`,
      zh: `${name} 必须是 1 到 ${max} 的整数，而不是 ${value}`,
    });
  }
  return value;
}

function usage(message: LocalizedText): EtcdOpsError {
  return new EtcdOpsError('USAGE', { message });
}
