import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { EtcdOpsError, secretFolderPrefix } from '@etcd-ops/core';
import { ownText } from '@etcd-ops/texts';
import { askHidden, type Conversation } from '../output/ask-hidden.ts';
import type { EtcdOptions } from '../options/etcd-options.ts';

const OWNER_ONLY = 0o600;

type PasswordOptions = Pick<EtcdOptions, 'etcdUsername' | 'etcdPassword' | 'etcdPasswordFile'>;

export interface PasswordFile extends AsyncDisposable {
  /** Overrides for the given options. */
  readonly options: { etcdUsername?: string; etcdPasswordFile?: string };
}

/**
 * Moves an etcd password that was given as text into a temporary file, which only its owner can read. Specs, messages and logs then hold a
 * path, never the secret. Disposing of the result removes the file. On a terminal, a missing password is prompted for.
 * @throws EtcdOpsError USAGE when both a password and a password file are given.
 */
export async function passwordFileOf(
  options: PasswordOptions,
  terminal: Conversation = { input: process.stdin, output: process.stderr },
): Promise<PasswordFile> {
  const { etcdPassword, etcdPasswordFile } = options;
  if (etcdPassword !== undefined && etcdPasswordFile !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: 'Both --etcd-password and --etcd-password-file are given',
        zh: '同时给出了 --etcd-password 与 --etcd-password-file',
      },
      remedy: {
        en: 'Omit --etcd-password and use the password file, which keeps the password out of the process list.',
        zh: '请去掉 --etcd-password：使用文件可避免密码出现在进程列表中。',
      },
    });
  }
  if (etcdPasswordFile !== undefined) return withoutTemporaryFile({});
  const { name, password = etcdPassword } = splitUser(options);
  if (name === undefined) return withoutTemporaryFile({});
  const finalPassword =
    password ??
    (await askHidden(
      ownText({ en: `Password of the etcd user ${name}: `, zh: `etcd 用户 ${name} 的密码：` }),
      terminal,
    ));
  // There is no terminal on which to ask.
  if (finalPassword === undefined) return withoutTemporaryFile({});
  const directory = await mkdtemp(secretFolderPrefix('password'));
  const path = join(directory, 'password');
  await writeFile(path, finalPassword, { mode: OWNER_ONLY });
  return {
    options: { etcdUsername: name, etcdPasswordFile: path },
    [Symbol.asyncDispose]: () => rm(directory, { recursive: true, force: true }),
  };
}

/** Splits the user option at the colon, as in `name:password`. If a password is given separately, the colon is part of the user name. */
function splitUser({ etcdUsername, etcdPassword }: PasswordOptions): { name?: string; password?: string } {
  if (etcdUsername === undefined) return {};
  const colon = etcdPassword === undefined ? etcdUsername.indexOf(':') : -1;
  if (colon < 0) return { name: etcdUsername };
  return { name: etcdUsername.slice(0, colon), password: etcdUsername.slice(colon + 1) };
}

function withoutTemporaryFile(options: PasswordFile['options']): PasswordFile {
  return { options, [Symbol.asyncDispose]: async () => undefined };
}
