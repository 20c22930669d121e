import { existsSync } from 'node:fs';
import { mkdir, readdir, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { applyClusterRestore, giveTo, missingParents, planClusterRestore, type Owner } from '@etcd-ops/actions/restore';
import {
  Identities,
  makeDirectories,
  parseInitialCluster,
  readInventory,
  writeFileAtomic,
  type ObjectStore,
} from '@etcd-ops/core';
import type { JobSettings } from './job-settings.ts';
import { CONTENT, FILLED, STAGED, stagedName } from './volume-names.ts';

/** Restores one member beside its old data, which it does not touch. It may run again at any time before the swap. */
export async function fillVolume(settings: JobSettings, store: ObjectStore, signal: AbortSignal): Promise<void> {
  const { jobId, jobDataDir: dataDir, jobWalDir: walDir } = settings;
  const stagedIn = (directory: string): string => join(directory, stagedName(jobId));
  const marker = join(stagedIn(dataDir), FILLED);
  if (existsSync(marker)) return;
  const directories = walDir === undefined ? [dataDir] : [dataDir, walDir];
  const owner = await ownerOf(dataDir);
  const parents = missingParents(directories.map(stagedIn));
  for (const directory of directories) await prepare(directory, stagedIn(directory));
  try {
    // An alarm of the old cluster would keep the new one from taking writes.
    const changes = { bumpRevision: settings.jobBumpRevision, markCompacted: true, clearAlarms: true };
    await using planned = await planFrom(store, settings, changes, signal);
    const wal = walDir === undefined ? {} : { walDir: join(stagedIn(walDir), CONTENT) };
    const place = {
      dataDirs: [{ member: settings.jobMember, dataDir: join(stagedIn(dataDir), CONTENT), ...wal }],
      initialCluster: parseInitialCluster(settings.jobInitialCluster),
      token: settings.jobClusterToken,
    };
    await applyClusterRestore(planned, place, { signal });
    if (owner !== undefined) for (const directory of directories) await giveTo(owner, stagedIn(directory), parents);
    await writeFileAtomic(marker, new Uint8Array());
  } catch (error) {
    // The old etcd starts again, and needs the room.
    for (const directory of directories) await rm(stagedIn(directory), { recursive: true, force: true });
    throw error;
  }
}

/** Does what `fillVolume` does before it writes: lists the backups, opens them with the private key, and plans the restore. */
export async function probeBackups(settings: JobSettings, store: ObjectStore, signal: AbortSignal): Promise<void> {
  await using _ = await planFrom(store, settings, {}, signal);
}

async function planFrom(store: ObjectStore, settings: JobSettings, changes: object, signal: AbortSignal) {
  const { jobIdentityFile: identityFile, jobTimeline: timeline, jobRevision: revision } = settings;
  const identities = identityFile === undefined ? undefined : await Identities.fromFiles([identityFile]);
  const inventory = await readInventory(store, settings.jobCluster, { signal });
  return await planClusterRestore(
    { to: { kind: 'revision', timeline, revision }, ...changes },
    { backups: { kind: 'repository', store, inventory, identities }, signal },
  );
}

/** Removes what restores that were given up have staged. */
async function prepare(directory: string, staged: string): Promise<void> {
  await makeDirectories(directory, 0o700);
  for (const name of await readdir(directory)) {
    if (STAGED.test(name)) await rm(join(directory, name), { recursive: true });
  }
  await mkdir(staged, { mode: 0o700 });
}

/** For root: the owner of the old data, or of the nearest folder above it. Other users keep their files. */
async function ownerOf(dataDir: string): Promise<Owner | undefined> {
  if (process.geteuid?.() !== 0) return undefined;
  let path = join(dataDir, 'member');
  while (!existsSync(path)) path = dirname(path);
  const { uid, gid } = await stat(path);
  return { uid, gid };
}
