import type { RestoreTask } from '@etcd-ops/bus';
import type { ForeignRepository, MemberSettings, ObjectStore } from '@etcd-ops/core';
import type { SelectionWords } from '@etcd-ops/undo/undelete';
import type { WantedChanges } from './restore-changes.ts';
import type { ListedBackups } from '../moment/listed-backups.ts';

type Options = Pick<RestoreTask, 'target' | 'allowOlder' | 'skipHashCheck' | 'maxFetchers' | 'passwordHashes'>;

/**
 * The point in time to restore. Besides the targets of a restore task, it can be the revision before the selected Kubernetes objects were
 * deleted.
 */
export type WantedMoment =
  | RestoreTask['to']
  | { kind: 'before-delete-objects'; objects: Partial<SelectionWords>; timeline?: number };

/** What to restore, and what to change in the data. The fields come from `restoreTaskSchema`, which all restore interfaces share. */
export type WantedRestore = { to: WantedMoment } & {
  [Name in keyof Options]?: Options[Name] | undefined;
} & WantedChanges;

export type RestoreBackups =
  | ({ kind: 'repository' } & ListedBackups)
  /** The repository of another tool. The needed part is converted in `tempDir`. */
  | { kind: 'foreign'; store: ObjectStore; repository: ForeignRepository; tempDir?: string | undefined }
  /** A file from `etcdctl snapshot save`. With `skipHashCheck`, it may also be a database file copied from a data directory. */
  | {
      kind: 'file';
      path: string;
      /** The name to show in plans, reports and messages instead of the path of a temporary file. */
      name?: string | undefined;
      /** Where a compressed file or an archive is unpacked. */
      tempDir?: string | undefined;
      /** The version of the etcd that wrote the WAL next to the file, such as `3.5.16`. */
      etcdVersion?: string | undefined;
      /** The etcd settings of the cluster that the snapshot was taken from. The file itself does not record them. */
      settings?: MemberSettings | undefined;
    };

export type OnRestoreProgress = (phase: string, done: number, total: number) => void;

export interface RestoreContext {
  backups: RestoreBackups;
  signal?: AbortSignal | undefined;
  onProgress?: OnRestoreProgress | undefined;
  /** Whether the plan is only shown. In that case, another tool's backups are not converted if their file names are enough for planning. */
  isPreview?: boolean | undefined;
  /** The revision of the etcd that is replaced, if it is known. It may show writes that are missing from the backups. */
  etcdRevision?: number | undefined;
  nowMs?: number | undefined;
}
