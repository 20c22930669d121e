import type { RestoreTask } from '@etcd-ops/bus';
import type { ForeignRepository, MemberSettings, ObjectStore } from '@etcd-ops/core';
import type { SelectionWords } from '@etcd-ops/undo/undelete';
import type { WantedChanges } from './restore-changes.ts';
import type { ListedBackups } from '../moment/listed-backups.ts';

type Options = Pick<RestoreTask, 'target' | 'allowOlder' | 'skipHashCheck' | 'maxFetchers' | 'passwordHashes'>;

/** The point in history to restore: any target of a restore task, or the revision before the selected Kubernetes objects were deleted. */
export type WantedMoment =
  | RestoreTask['to']
  | { kind: 'before-delete-objects'; objects: Partial<SelectionWords>; timeline?: number };

/** What to restore, and what to change in it. The fields are those of `restoreTaskSchema`, which is the one schema of a restore. */
export type WantedRestore = { to: WantedMoment } & {
  [Name in keyof Options]?: Options[Name] | undefined;
} & WantedChanges;

/** The backups that a restore reads. */
export type RestoreBackups =
  | ({ kind: 'repository' } & ListedBackups)
  /** The repository of another tool. The needed part is converted in `tempDir`. */
  | { kind: 'foreign'; store: ObjectStore; repository: ForeignRepository; tempDir?: string | undefined }
  /** A file of `etcdctl snapshot save`, or with `skipHashCheck` a copied database. */
  | {
      kind: 'file';
      path: string;
      /** What plans, reports and messages call a temporary file. */
      name?: string | undefined;
      /** Where a compressed file or an archive is unpacked. */
      tempDir?: string | undefined;
      /** The etcd that wrote the log beside the file, such as `3.5.16`. */
      etcdVersion?: string | undefined;
      /** The settings of its cluster, which no file records. */
      settings?: MemberSettings | undefined;
    };

export type OnRestoreProgress = (phase: string, done: number, total: number) => void;

export interface RestoreContext {
  backups: RestoreBackups;
  signal?: AbortSignal | undefined;
  onProgress?: OnRestoreProgress | undefined;
  /** The plan is only shown. Backups of other tools are then not converted, if their names tell enough. */
  isPreview?: boolean | undefined;
  nowMs?: number | undefined;
}
