import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { spawnChildSync } from '@etcd-ops/core';
import { DAEMON_COMMAND } from '../daemon/snapshot-flags.ts';
import { CA_VARIABLES } from '../store/store-env.ts';
import { readLines } from '../settings/read-lines.ts';
import type { SettingsDraft } from './settings-draft.ts';

/**
 * Paths that systemd's `ProtectHome` and `PrivateTmp` hide from the service. The service gets a copy of any file that it needs from these
 * paths. That copy is made once and never refreshed, because users other than root can write to these paths, and could replace the original
 * later.
 */
export const HIDDEN = /^\/(?:home|root|tmp|var\/tmp|run\/user|dev)\//;

/** A copy of a file that the service cannot read. etcd-ops-files.timer refreshes it, so that the service gets a renewed certificate. */
export interface FileCopy {
  original: string;
  copy: string;
}

/**
 * Plans a private copy of each file that the service's user cannot read, such as kubeadm's keys, and points the settings and environment
 * variables to the copies.
 * @param environment The environment variables that the service will have.
 */
export function planCopies(
  draft: SettingsDraft,
  user: { uid: number; gid: number },
  environment: Readonly<Record<string, string | undefined>>,
): FileCopy[] {
  const copies: FileCopy[] = [];
  const serviceCanRead = (path: string): boolean =>
    !HIDDEN.test(path) &&
    !HIDDEN.test(realpathSync(path)) &&
    spawnChildSync('test', ['-r', path], { uid: user.uid, gid: user.gid }).status === 0;
  // A TLS certificate and its key are always copied together. Otherwise, after a renewal, the new certificate would not match the old key.
  const isPairUnreadable = [draft.get('cert'), draft.get('key')].some(
    (path) => path !== undefined && !serviceCanRead(path),
  );
  /** Returns the path of the copy, if a copy is needed. */
  const planCopy = (key: string, path: string): string | undefined => {
    // The files in the secrets folder are already readable by the service.
    if (path.startsWith(`${draft.secretsFolder}/`) || !existsSync(path)) return undefined;
    // If `path` is a file and not a directory, `names` is one empty string, so that `join(path, name)` is the file itself.
    const names = statSync(path).isDirectory()
      ? readdirSync(path).filter((name) => statSync(join(path, name), { throwIfNoEntry: false })?.isFile())
      : [''];
    const isOfUnreadablePair = isPairUnreadable && (key === 'cert' || key === 'key');
    if (!isOfUnreadablePair && serviceCanRead(path) && names.every((name) => serviceCanRead(join(path, name)))) {
      return undefined;
    }
    // A directory is copied to a directory whose name ends in `.d`.
    const copyPath = names[0] === '' ? draft.secretPath(key) : `${draft.secretPath(key)}.d`;
    for (const name of names) {
      const [original, copy] = [join(path, name), join(copyPath, name)];
      // An undecodable byte is copied as U+FFFD, which the reader of the copy also refuses in a value.
      draft.secrets.set(copy, readLines(original));
      // Only the files in `copies` are refreshed later (see `HIDDEN`).
      if (!HIDDEN.test(original)) copies.push({ original, copy });
    }
    return copyPath;
  };
  for (const [key, [path = '']] of draft.values) {
    const isInputPath = DAEMON_COMMAND.flags[key]?.value === 'file' || key === 'storeCredentialsDir';
    const copyPath = isInputPath ? planCopy(key, path) : undefined;
    if (copyPath !== undefined) draft.set(key, copyPath);
  }
  for (const name of CA_VARIABLES) {
    const copyPath = planCopy(name.toLowerCase().replaceAll('_', '-'), environment[name] ?? '');
    if (copyPath !== undefined) draft.variables.set(name, copyPath);
  }
  return copies;
}
