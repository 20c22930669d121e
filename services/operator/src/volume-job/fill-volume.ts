import { readFile } from 'node:fs/promises';
import { applyClusterRestore, fillMember, isFilled, planClusterRestore } from '@etcd-ops/actions/restore';
import { Identities, parseInitialCluster, readInventory, type ObjectStore } from '@etcd-ops/core';
import { type JobSettings, inPlaceTarget } from './job-settings.ts';
import { requireVolumeSpace } from './measure-volume.ts';
import { WRITTEN } from './needed-space.ts';

/**
 * Restores one member's data next to its old data, which stays untouched. The function can safely be run again, until the restore's later
 * step Swap has moved the restored data into the data directory.
 */
export async function fillVolume(settings: JobSettings, store: ObjectStore, signal: AbortSignal): Promise<void> {
  if (isFilled(inPlaceTarget(settings))) {
    return;
  }
  await fillMember(inPlaceTarget(settings), async (staged) => {
    const changes = { bumpRevision: settings.jobBumpRevision, markCompacted: true };
    await using planned = await planFrom(store, settings, changes, signal);
    const destination = {
      dataDirs: [{ member: settings.jobMember, ...staged }],
      initialCluster: parseInitialCluster(settings.jobInitialCluster),
      token: settings.jobClusterToken,
      raftTerm: settings.jobRaftTerm || undefined,
    };
    // Skip the check of encryption keys. etcd is down during this step, and the plan that the user approved already included that check's
    // warnings.
    await applyClusterRestore({ ...planned, keyEvidence: { kind: 'none' } }, destination, { signal });
    await requireVolumeSpace(inPlaceTarget(settings), WRITTEN);
  });
}

/** Performs only the read-only part of `fillVolume`: lists the backups, opens them with the private key, and plans the restore. */
export async function probeBackups(settings: JobSettings, store: ObjectStore, signal: AbortSignal): Promise<void> {
  await using _ = await planFrom(store, settings, {}, signal);
}

async function planFrom(store: ObjectStore, settings: JobSettings, changes: object, signal: AbortSignal) {
  const { jobIdentityFile: identityFile, jobTimeline: timeline, jobRevision: revision, jobState: key } = settings;
  const identities = identityFile === undefined ? undefined : await Identities.fromFiles([identityFile]);
  const inventory = await readInventory(store, settings.jobCluster, { signal });
  const { jobPasswordsFile: file } = settings;
  const passwordHashes =
    file === undefined ? undefined : (JSON.parse(await readFile(file, 'utf8')) as Record<string, string>);
  return await planClusterRestore(
    {
      to: key === undefined ? { kind: 'revision', timeline, revision } : { kind: 'snapshot', key },
      passwordHashes,
      ...changes,
    },
    { backups: { kind: 'repository', store, inventory, identities }, signal },
  );
}
