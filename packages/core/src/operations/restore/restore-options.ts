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
import { checkPlaces } from './target-places.ts';
import type { Warning } from '../../base/warnings.ts';

/** Phases of a restore, in order. */
export const RESTORE_PHASES = ['full', 'rows', 'leases', 'finish', 'members', 'publish'] as const;
export type RestorePhase = (typeof RESTORE_PHASES)[number];

export interface RestoreMember {
  /** Its name in the initial cluster. */
  member: string;
  dataDir: string;
  /** Directory of the write-ahead log, when it is not `<dataDir>/member/wal`. */
  walDir?: string | undefined;
}

/** What is known of a restored store before its last keys are written. */
export interface RestoredStore {
  /** The id of the new cluster. */
  clusterId: bigint;
  /** TTL in seconds by lease; undefined: leases were dropped. */
  leases: ReadonlyMap<bigint, number> | undefined;
}

export interface RestoreOptions {
  store: ObjectStore;
  plan: RestorePlan;
  /** The repository of the plan. It has what was recorded of the cluster, and the times for `keepHistory`. */
  inventory?: Inventory | undefined;
  /** Default: as the cluster had it. */
  keepHistory?: KeepHistory | undefined;
  /** Leaves out all keys that have none of these prefixes, and all history. */
  onlyPrefix?: readonly Uint8Array[] | undefined;
  /** The quota that etcd will be started with; Infinity: none. Default: the recorded one, or etcd's default. */
  quotaBackendBytes?: number | undefined;
  /** Keys to decrypt objects; without them, a plan that needs one fails with IDENTITY_MISSING. */
  identities?: Identities | undefined;
  /** The members whose directories are created here; the others are restored on their own hosts. */
  dataDirs: readonly RestoreMember[];
  /** All members of the new cluster: the same for every host. */
  initialCluster: readonly MemberSpec[];
  token: string;
  /** The ids of a cluster that is replaced in place, whose token is not known. By default they follow from the members and the token. */
  membership?: Membership | undefined;
  /** The first election has the term after this one. The default is that of etcd's own restore. */
  raftTerm?: number | undefined;
  /** The etcd version that will start from the directories; default: the one that made the full. */
  target?: EtcdTarget | undefined;
  /** TTL of a lease that a key needs and whose TTL is unknown; default: 60. */
  leaseUnknownTtlSeconds?: number;
  /** Deltas that may have TTLs of leases that are otherwise unknown: reads only their lease records, and only if needed. */
  leaseDeltas?: readonly DeltaEntry[];
  /** Lease objects outside the plan, for the same purpose. */
  leaseObjects?: readonly LeaseEntry[];
  /**
   * `renew` (default): every lease gets its full TTL again. `keep`: leases from the full continue with the remaining TTL of a checkpoint,
   * if there was one. `drop`: writes no leases, and keys that had one never expire.
   */
  leases?: LeaseMode | undefined;
  /**
   * etcdutl's `--bump-revision N --mark-compacted`: raises the store's revision by N and marks everything below as compacted, so that no
   * watcher continues with its state from another history.
   */
  bumpRevision?: number | undefined;
  /** Writes these keys in one more revision. All members of the cluster MUST get the same; excludes `bumpRevision`. */
  lastKeys?: ((restored: RestoredStore) => readonly { key: Uint8Array; value: Uint8Array }[]) | undefined;
  /** Drop alarms: NOSPACE would keep the new cluster read-only. */
  clearAlarms?: boolean;
  /** These users get these bcrypt hashes in place of their passwords in the full. */
  passwordHashes?: Readonly<Record<string, string>> | undefined;
  /** Number of deltas fetched ahead; `fetchDeltas` has the default. */
  fetchersMax?: number;
  /** Check the full against its manifest; default: true. Deltas are always checked. */
  verify?: boolean;
  /** Check all objects by SHA-256 instead of the CRCs that they were written with. */
  sha256?: boolean | undefined;
  /** Accept a full whose own trailing SHA-256 is missing or wrong. */
  skipHashCheck?: boolean;
  /** Compute HashKV of the result for the report: one or two passes over the rows. */
  hashKv?: boolean;
  /** Whether the result survives a power failure; default: true. A cache needs no durability, and saves the wait for the disk. */
  isDurable?: boolean | undefined;
  /** For scratch work: the database may lack pages that a local full has; see `lower` of the report. Such a directory is of no use to etcd. */
  isLayered?: boolean | undefined;
  /** A full that need not be fetched again. A copy must be on the file system of the first data directory. */
  unpacked?: UnpackedFull | undefined;
  /** Called with the local full of a layered restore before rows are appended, if the database keeps all of its rows. */
  onLower?: ((lower: LowerFile) => void) | undefined;
  /** Its id identifies this restore for `isBeingRestored` and `finishKilledRestore`. */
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
  /** -1: never compacted. */
  compactRevision: Revision;
  target: EtcdTarget;
  clusterId: bigint;
  members: { name: string; id: bigint; dataDir: string; walDir: string }[];
  full: { key: string; method: FetchMethod; cut: boolean };
  /** In a layered restore, the local full that holds the pages which the database lacks. */
  lower?: LowerFile | undefined;
  deltas: number;
  /** Rows of the deltas that the database holds. */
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

/** The facts that are known before the directories appear. */
export type BuiltReport = Omit<RestoreReport, 'phaseMs'>;

/** Options with defaults and derived values. */
export interface RestoreSettings {
  membership: Membership;
  raftTerm: number | undefined;
  members: { member: Member; dataDir: string; walDir: string | undefined }[];
  target: EtcdTarget;
  leaseUnknownTtlSeconds: number;
  leases: LeaseMode;
  /** Revision of the row that a bump writes last, and compact revision. */
  bumpedRevision: Revision | undefined;
  fetchersMax: number | undefined;
  verify: boolean;
  sha256: boolean;
  skipHashCheck: boolean;
}

const FETCHERS_MAX = 64;
const LEASE_TTL_SECONDS_MAX = 9_000_000_000;

/** All directories that a restore creates: each member's data directory, and its separate log directory if it has one. */
export function directoriesOf(members: readonly { dataDir: string; walDir?: string | undefined }[]): string[] {
  return members.flatMap(({ dataDir, walDir }) => (walDir === undefined ? [dataDir] : [dataDir, walDir]));
}

/**
 * Validates the options of a restore and fills in the defaults.
 * @throws EtcdOpsError USAGE naming what is wrong. Resolves links, and changes no file.
 */
export function settleOptions(options: RestoreOptions): RestoreSettings {
  const membership = options.membership ?? computeMembership(options.initialCluster, options.token);
  if (options.dataDirs.length === 0) throw usage({ en: 'No data directory is specified', zh: '没有指定数据目录' });
  const members = options.dataDirs.map((wanted) => settleMember(wanted, membership));
  checkPlaces(directoriesOf(members), options);
  if (new Set(members.map(({ member }) => member.id)).size !== members.length) {
    throw usage({ en: 'A member has two data directories', zh: '同一个成员有两个数据目录' });
  }
  const { etcdVersion } = options.plan.full.manifest;
  const target = options.target ?? targetOfVersion(etcdVersion);
  if (target === undefined) {
    throw usage({
      en: `The full snapshot was taken from etcd '${etcdVersion}': specify the etcd version to restore for (${ETCD_TARGETS.join(', ')})`,
      zh: `该全量备份由 etcd '${etcdVersion}' 生成：请指定目标版本系列（${ETCD_TARGETS.join('、')}）`,
    });
  }
  if (options.lastKeys !== undefined && options.bumpRevision !== undefined) {
    throw usage({
      en: 'Keys cannot be added in a restore that bumps the revision',
      zh: '提升 revision 时不能再添加 key',
    });
  }
  return {
    membership,
    raftTerm: options.raftTerm,
    members,
    target,
    leaseUnknownTtlSeconds: bounded(
      'leaseUnknownTtlSeconds',
      options.leaseUnknownTtlSeconds ?? 60,
      LEASE_TTL_SECONDS_MAX,
    ),
    leases: options.leases ?? 'renew',
    bumpedRevision: bumpedRevision(options),
    fetchersMax:
      options.fetchersMax === undefined ? undefined : bounded('fetchersMax', options.fetchersMax, FETCHERS_MAX),
    verify: options.verify ?? true,
    sha256: options.sha256 ?? false,
    skipHashCheck: options.skipHashCheck ?? false,
  };
}

function settleMember(wanted: RestoreMember, membership: Membership): RestoreSettings['members'][number] {
  const dataDir = resolve(wanted.dataDir);
  const walDir = wanted.walDir === undefined ? undefined : resolve(wanted.walDir);
  const isDefault = walDir === undefined || walDir === join(dataDir, 'member', 'wal');
  return { member: memberByName(membership, wanted.member), dataDir, walDir: isDefault ? undefined : walDir };
}

function bumpedRevision({ bumpRevision, plan }: RestoreOptions): Revision | undefined {
  if (bumpRevision === undefined) return undefined;
  return plan.revision + bounded('bumpRevision', bumpRevision, Number.MAX_SAFE_INTEGER - plan.revision);
}

function bounded(name: string, value: number, max: number): number {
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
