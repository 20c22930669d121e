import { writeFile } from 'node:fs/promises';
import { initialClusterOf, planMembers, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { Keys, runCliOk, UserShell, startS3Bucket, type S3Bucket, type StoredKey } from '../../fixture/index.ts';

/** A long timeout, because rounds share the CPU, and a command that is killed for being slow would look like a failed restore. */
export const PATIENT_COMMAND = { timeoutMs: 420_000 };

/** Everything that survives a disaster. */
export interface Remains {
  objects: ReturnType<typeof copyObjects>;
  /** The recovery key. It is absent if the backups are not encrypted. */
  recoveryKey: string | undefined;
  /** The cluster name. It is set only if the bucket has several clusters. */
  cluster: string | undefined;
}

/** Copies a bucket in one instant, so that no later backup helps a restore, and no later fault harms it. */
export function copyObjects({ bucket }: Pick<S3Bucket, 'bucket'>) {
  return new Map(bucket.keys().map((key) => [key, bucket.object(key)!]));
}

/**
 * Follows the manual on an empty machine: `init`, `restore`, and a start of etcd. Returns the keys which that etcd serves.
 * @throws Error with the output of the step that has failed.
 */
export async function restoreOnNewMachine(
  { objects, recoveryKey, cluster }: Remains,
  through: readonly string[] = [],
): Promise<StoredKey[]> {
  await using scratch = tempDir('etcd-ops-oracle-');
  await using s3 = await startS3Bucket();
  for (const [key, object] of objects) s3.bucket.write(key, object);
  const shell = new UserShell(scratch.file('home'), s3.variables);
  const run = (...words: string[]) =>
    runCliOk([...words, '--config', scratch.file('config.yaml')], shell.options({ ...PATIENT_COMMAND, through }));
  const known = ['--bucket', 's3://backups', '--store-endpoint', s3.spec.endpoint];
  if (cluster !== undefined) known.push('--cluster-name', cluster);
  if (recoveryKey !== undefined) {
    await writeFile(scratch.file('key.txt'), recoveryKey, { mode: 0o600 });
    known.push('--identity-file', scratch.file('key.txt'));
  }
  await run('init', '--yes', '--role', 'workstation', ...known);
  const members = await planMembers(1, scratch.path);
  const { name, dataDir } = members[0]!;
  await run('restore', '--data-dir', dataDir, '--name', name, '--initial-cluster', initialClusterOf(members));
  await using etcd = await startEtcd({ name, dataDir });
  return await new Keys(etcd).list();
}
