import {
  BoltFile,
  EtcdOpsError,
  fileOfFull,
  hashPassword,
  matchPassword,
  readStoreInfo,
  type FullEntry,
  type Identities,
  type ObjectStore,
  type PasswordMatch,
} from '@etcd-ops/core';
import { readPassword, type EtcdAuth } from '@etcd-ops/etcd-client';

/** Returns the field `passwordHashes` of a restore, so that the request does not have to contain plaintext passwords. */
export async function hashPasswords(users: readonly EtcdAuth[]): Promise<Record<string, string>> {
  const hashes = new Map<string, string>();
  for (const user of users) {
    const password = await readPassword(user);
    if (password === '') {
      throw new EtcdOpsError('USAGE', {
        message: { en: `The password of ${user.username} is empty`, zh: `${user.username} 的密码为空` },
        remedy: { en: 'Write the password into the password file of that user.', zh: '请把密码写入对应的文件。' },
      });
    }
    hashes.set(user.username, await hashPassword(password));
  }
  return Object.fromEntries(hashes);
}

/**
 * Compares the given passwords with the passwords of the etcd users in a full snapshot. A restored cluster would have the snapshot's
 * passwords. Returns undefined if authentication is disabled in the snapshot.
 */
export async function comparePasswords(
  { store, full, identities }: { store: ObjectStore; full: FullEntry; identities?: Identities | undefined },
  users: readonly EtcdAuth[],
  signal?: AbortSignal,
): Promise<Map<string, PasswordMatch> | undefined> {
  if (full.manifest.authEnabled === false) {
    return undefined;
  }
  await using fetched = await fileOfFull(store, full, { identities, signal });
  using file = BoltFile.open(fetched.path);
  if (!readStoreInfo(file).authEnabled) {
    return undefined;
  }
  const matches = new Map<string, PasswordMatch>();
  for (const user of users) {
    const password = await readPassword(user);
    const stored = file.bucket('authUsers')?.get(Buffer.from(user.username));
    matches.set(user.username, await matchPassword(stored, password));
  }
  return matches;
}
