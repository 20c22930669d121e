import type { GetRequest } from '@etcd-ops/bus';
import type {
  HistoryEntry,
  Identities,
  KeySelection,
  Moment,
  RestorePlan,
  StoredMoment,
  Warning,
} from '@etcd-ops/core';
import type { ObjectApi } from '@etcd-ops/kubernetes/api';
import type { EncryptionConfig } from '@etcd-ops/kubernetes/encryption';
import type { SelectionWords } from '@etcd-ops/undo/undelete';
import type { LocalizedText } from '@etcd-ops/texts';
import type { Restorers } from './restorers.ts';
import type { ListedBackups } from '../moment/listed-backups.ts';

/** The fields of a request that choose a point in time in the backups. */
export type MomentPoint = Pick<
  GetRequest,
  | 'revision'
  | 'time'
  | 'snapshot'
  | 'beforeDelete'
  | 'beforeDeletePrefix'
  | 'beforeDeleteNamespace'
  | 'timeline'
  | 'allowOlder'
>;

/** A point in time that a read opens. */
export interface ReadPoint extends MomentPoint {
  /** Selects the revision before the newest deletion of these objects. */
  beforeDeleteObjects?: Partial<SelectionWords>;
  /** Set if the state is opened only to look up names. The user has not asked for this state, so warnings about it are not shown. */
  isLookup?: true;
}

export interface BackupRepository extends ListedBackups {
  identities: Identities | undefined;
  /**
   * True if the source is a file or another tool's backups, wrapped to look like a repository. Such a source has no cluster ids, and gets
   * no new backups.
   */
  isImitated?: boolean;
}

/** The backups of one cluster, in a repository or in one file. When the read has ended, the caller closes everything that was opened. */
export type ReadBackups = {
  /** Opens the state at a point in time. If `point` has no fields, the newest state is opened. */
  open: (point: ReadPoint) => Promise<StoredMoment>;
} & (
  | { repository: () => Promise<BackupRepository>; openPlanned: (plan: RestorePlan) => Promise<Moment> }
  /** Returns the path of the plain database file. */
  | { file: () => Promise<string> }
);

/** The running cluster, for reads that compare with it or that need changes after the newest backup. */
export interface RunningCluster {
  moment: () => Promise<Moment>;
  history: (selection: KeySelection, afterRevision: number) => Promise<HistoryEntry[]>;
}

interface SharedContext {
  /** The API server's encryption keys. They are needed to read the labels and the changed fields of encrypted objects. */
  encryption?: EncryptionConfig | undefined;
  signal: AbortSignal;
  /** Receives hints for the user that are not part of the result. */
  onHint?: ((hint: LocalizedText) => void) | undefined;
}

export interface LocalReadContext extends SharedContext {
  backups: ReadBackups;
  /**
   * Receives the warnings about the start and the end of a diff or a history. When a single point in time is opened, its warnings are in
   * its `facts` instead.
   */
  onWarnings?: (warnings: readonly Warning[]) => void;
  cluster?: RunningCluster | undefined;
  /** If set, a comparison reads the running cluster through this API server instead of etcd. */
  api?: ObjectApi | undefined;
  /** Full snapshots are unpacked here while a history is read. By default, that is the temporary directory. */
  scratchDir?: string | undefined;
  progress?: { update: (phase: string, done: number, total: number) => void; clear?: () => void } | undefined;
}

export interface RemoteReadContext extends SharedContext {
  restorers: Restorers;
}

/** The context of a read. The read runs either in this process or in a fleet's restorer service, with the same result. */
export type ReadContext = LocalReadContext | RemoteReadContext;
