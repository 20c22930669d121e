/** Tells whose a state directory is. One inside a store may belong to any host and user that can write to that store. */
import { randomUUID } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { rm, stat, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { readDaemonRecord } from './daemon-register.ts';
import { orUndefined } from './or-undefined.ts';

/** The name of the state files of `FenceFiles`. */
const WRITER_STATE = /^writer-[0-9a-f]+\.json$/;

/** Returns whether another host was the last to use a state directory. */
export function isOfOtherHost(stateDir: string): boolean {
  const hosts = listWriterStates(stateDir).flatMap(
    (name) => orUndefined(() => readLastHost(join(stateDir, name))) ?? [],
  );
  if (hosts.length > 0) return !hosts.includes(hostname());
  // A daemon that has never written to the repository has left only its record.
  const record = readDaemonRecord(stateDir);
  return (
    record !== undefined && (record.standbyOn === undefined ? !record.isOfThisBoot : record.standbyOn !== hostname())
  );
}

export function listWriterStates(stateDir: string): string[] {
  return (orUndefined(() => readdirSync(stateDir)) ?? []).filter((name) => WRITER_STATE.test(name));
}

function readLastHost(path: string): string | undefined {
  return (JSON.parse(readFileSync(path, 'utf8')) as { wrote?: { host: string } }).wrote?.host;
}

/**
 * Returns whether a directory belongs to another user. The owner is compared with that of a new file, because NFS and SMB may map this
 * user's ID to another one.
 */
export async function isOfOtherUser(stateDir: string): Promise<boolean> {
  const { uid } = await stat(stateDir);
  if (uid === process.getuid?.()) return false;
  const probe = join(stateDir, `.owner-${randomUUID()}`);
  try {
    await writeFile(probe, '', { flag: 'wx', mode: 0o600 });
    return (await stat(probe)).uid !== uid;
  } catch {
    return true;
  } finally {
    await rm(probe, { force: true }).catch(() => undefined);
  }
}
