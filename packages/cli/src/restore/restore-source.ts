import {
  planClusterRestore,
  type PlannedRestore,
  type RestoreBackups,
  type WantedRestore,
} from '@etcd-ops/actions/restore';
import type { EtcdTarget, RestoreTarget } from '@etcd-ops/core';
import type { BeforeDelete } from '@etcd-ops/undo/deletions';
import { orOtherLayout } from '../layouts/other-layout.ts';
import { readFlushedLayout } from '../layouts/read-flushed-layout.ts';
import type { AdoptingOptions } from '../options/layout-options.ts';
import type { ChangeOptions, MomentOptions } from '../options/moment-options.ts';
import { identitiesOf, type IdentityOptions } from '../options/packing-options.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { withProgress, type ProgressMode } from '../output/progress-line.ts';
import type { CapturedBy } from '../store/request-flush.ts';
import { orChosenState } from './choose-state.ts';
import { wantedChangesOf } from './state-changes.ts';

type Repository = Exclude<RestoreBackups, { kind: 'file' }>;

export interface SourceOptions
  extends RepositoryOptions, AdoptingOptions, IdentityOptions, MomentOptions, Partial<ChangeOptions> {
  fromFile?: string;
  fromVersion?: string;
  keepPassword?: string[];
  target?: EtcdTarget;
  skipHashCheck: boolean;
  maxFetchers?: number;
  plan?: boolean;
  progress: ProgressMode;
}

interface Destination {
  /** The revision of the data that the restore replaces. */
  etcdRevision?: number | undefined;
  /** Whether other members will be restored separately, from the same store. */
  isShared?: boolean;
}

export async function planSource(
  options: SourceOptions,
  signal: AbortSignal,
  { etcdRevision, isShared = false }: Destination = {},
): Promise<PlannedRestore> {
  const { target, allowOlder, skipHashCheck, maxFetchers, fromFile, keepPassword } = options;
  const wanted = {
    to: wantedMomentOf(options),
    target,
    allowOlder,
    skipHashCheck,
    maxFetchers,
    // Imported lazily, because it loads the etcd client, which a restore otherwise does not need.
    passwordHashes: keepPassword && (await (await import('./kept-passwords.ts')).readKeptPasswords(keepPassword)),
    ...wantedChangesOf(options),
  };
  const planFrom = async (backups: RestoreBackups): Promise<PlannedRestore> =>
    await orChosenState(wanted.to, { yes: false }, (to) =>
      withProgress(options.progress, (onProgress) =>
        planClusterRestore({ ...wanted, to }, { backups, signal, onProgress, isPreview: options.plan, etcdRevision }),
      ),
    );
  if (fromFile !== undefined) {
    return await planFrom({ kind: 'file', path: fromFile, etcdVersion: options.fromVersion, tempDir: options.tempDir });
  }
  const stored = await openStoredBackups(options, signal, wanted.to);
  const uploads = isShared && options.plan !== true;
  const backups = await withLocalBacklog(stored, options, { to: wanted.to, uploads, signal });
  // `foreign` means that another tool wrote the backups.
  if (backups.kind === 'foreign') return await planFrom(backups);
  // If the point in time is not in these backups, `orOtherLayout` adds a hint about another tool's backups to the error.
  return await orOtherLayout(() => planFrom(backups), { store: backups.store, options, signal });
}

/** Returns the restore point that the flags specify. A `before-delete` point still has to be searched for in the backups. */
export function wantedMomentOf(options: MomentOptions): WantedRestore['to'] {
  const {
    beforeDelete: key,
    beforeDeletePrefix: prefix,
    beforeDeleteNamespace: namespace,
    beforeDeleteObjects: objects,
  } = options;
  const timeline = options.timeline === undefined ? {} : { timeline: options.timeline };
  if (key !== undefined) return { kind: 'before-delete', key, ...timeline };
  if (prefix !== undefined) return { kind: 'before-delete-prefix', prefix, ...timeline };
  if (namespace !== undefined) return { kind: 'before-delete-namespace', namespace, ...timeline };
  if (objects !== undefined) return { kind: 'before-delete-objects', objects, ...timeline };
  return targetOf(options, undefined);
}

/** Returns the snapshot, revision or time to restore. `beforeDelete` is the result of a search for a deletion, and takes precedence. */
export function targetOf(options: MomentOptions, beforeDelete: BeforeDelete | undefined): RestoreTarget {
  if (beforeDelete !== undefined) {
    return { kind: 'revision', revision: beforeDelete.revision, timeline: beforeDelete.timeline };
  }
  const timeline = options.timeline === undefined ? {} : { timeline: options.timeline };
  if (options.snapshot !== undefined) return { kind: 'snapshot', key: options.snapshot };
  if (options.revision !== undefined) return { kind: 'revision', revision: options.revision, ...timeline };
  if (options.time !== undefined) return { kind: 'time', timeMs: options.time, ...timeline };
  return { kind: 'latest', ...timeline };
}

/**
 * Asks the daemon to upload its captured changes up to the point in time `upTo`, and then opens the repository that the flags specify.
 * Other tools' layouts are supported too.
 */
export async function openStoredBackups(
  options: RepositoryOptions & AdoptingOptions & IdentityOptions,
  signal: AbortSignal,
  upTo?: WantedRestore['to'],
): Promise<Repository> {
  const { store, inventory, foreign, unstored } = await readFlushedLayout(options, { upTo, signal });
  if (foreign !== undefined) return { kind: 'foreign', store, repository: foreign, tempDir: options.tempDir };
  return { kind: 'repository', store, inventory, unstored, identities: await identitiesOf(options) };
}

/** Opens the backups for a recovery, which builds the data of all members on this host. */
export async function openBackups(
  options: Parameters<typeof openStoredBackups>[0] & Pick<MomentOptions, 'timeline'>,
  signal: AbortSignal,
): Promise<Repository> {
  const to = { kind: 'latest' as const, ...(options.timeline !== undefined && { timeline: options.timeline }) };
  return await withLocalBacklog(await openStoredBackups(options, signal), options, { to, uploads: false, signal });
}

/** Adds the changes that a daemon on this host has captured, but could not upload. With `uploads`, they are also written to the store. */
export async function withLocalBacklog(
  backups: Repository,
  { capturedBy }: { capturedBy?: CapturedBy; clusterName: string },
  { to, uploads, signal }: { to: WantedRestore['to']; uploads: boolean; signal: AbortSignal },
): Promise<Repository> {
  const stateDir = capturedBy?.stateDir ?? capturedBy?.forbiddenStateDir;
  if (stateDir === undefined || backups.kind === 'foreign' || to.kind === 'snapshot') return backups;
  const { readLocalBacklog } = await import('./local-backlog.ts');
  return { ...backups, ...(await readLocalBacklog(backups, { stateDir, timeline: to.timeline, uploads, signal })) };
}
