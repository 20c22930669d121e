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

/** The fields of a request that choose a moment, which is the cluster's key space at one revision of the backups. */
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

/** A moment that a read opens. */
export interface ReadPoint extends MomentPoint {
  /** The moment is the one before the newest deletion of these objects. */
  beforeDeleteObjects?: Partial<SelectionWords>;
  /** The moment only serves to look names up. The user has not asked for it, so its warnings are not shown. */
  isLookup?: true;
}

export interface BackupRepository extends ListedBackups {
  identities: Identities | undefined;
  /** A file or the backups of another tool, made to look like a repository: it has no ids of clusters, and it does not grow. */
  isImitated?: boolean;
}

/** The backups of one cluster, in a repository or in one file. The caller closes all that was opened when the read has ended. */
export type ReadBackups = {
  /** Opens a moment. Without any field, it is the newest one. */
  open: (point: ReadPoint) => Promise<StoredMoment>;
} & (
  | { repository: () => Promise<BackupRepository>; openPlanned: (plan: RestorePlan) => Promise<Moment> }
  /** Returns the path of the plain database. */
  | { file: () => Promise<string> }
);

/** The running cluster, for reads that compare with it or go beyond the backups. */
export interface RunningCluster {
  moment: () => Promise<Moment>;
  history: (selection: KeySelection, afterRevision: number) => Promise<HistoryEntry[]>;
}

interface SharedContext {
  /** The keys of the API server. They reveal the labels and the changed fields of encrypted objects. */
  encryption?: EncryptionConfig | undefined;
  signal: AbortSignal;
  /** Gets the hints for the user that do not belong to the result. */
  onHint?: ((hint: LocalizedText) => void) | undefined;
}

export interface LocalReadContext extends SharedContext {
  backups: ReadBackups;
  /** Gets the warnings about the ends of a diff or a history. An opened moment has its own among its facts. */
  onWarnings?: (warnings: readonly Warning[]) => void;
  cluster?: RunningCluster | undefined;
  /** A comparison reads the running cluster through this API server instead of etcd. */
  api?: ObjectApi | undefined;
  /** Full snapshots are unpacked here while a history is read. By default, that is the temporary directory. */
  scratchDir?: string | undefined;
  progress?: { update: (phase: string, done: number, total: number) => void; clear?: () => void } | undefined;
}

export interface RemoteReadContext extends SharedContext {
  restorers: Restorers;
}

/** A read runs in this process, or on the restorers of a fleet. Its result is the same. */
export type ReadContext = LocalReadContext | RemoteReadContext;
