import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { hashPasswords } from '@etcd-ops/actions/restore';
import { BoltFile, EtcdOpsError, isMissing, passwordHashOf } from '@etcd-ops/core';
import { readPassword, type EtcdAuth } from '@etcd-ops/etcd-client';

const DATABASE_PATH = 'member/snap/db';

/**
 * Reads the files of `--keep-password [USER=]FILE`, and returns the password hashes by user. A restore writes them over the hashes in the
 * backup, so that a password that was changed after the backup keeps working. If FILE is a data directory, the hash is read from its
 * database.
 */
export async function readKeptPasswords(values: readonly string[]): Promise<Record<string, string>> {
  const users = values.map((value) => {
    // The name of an existing file may itself contain `=`. With -1, the whole value is the file.
    const equalsAt = existsSync(value) ? -1 : value.indexOf('=');
    return { username: equalsAt > 0 ? value.slice(0, equalsAt) : 'root', passwordFile: value.slice(equalsAt + 1) };
  });
  // The error does not quote the value, because the user may have passed the password itself.
  if (users.some(({ passwordFile }) => isMissing(passwordFile))) {
    throw new EtcdOpsError('USAGE', {
      message: { en: 'The file given with --keep-password does not exist', zh: '--keep-password 指定的文件不存在' },
      remedy: {
        en: 'Write the password into a file. Then pass FILE for the user root, or USER=FILE for another user.',
        zh: '请把密码写入文件：root 用 FILE，其他用户用 USER=FILE。',
      },
    });
  }
  if (new Set(users.map(({ username }) => username)).size < users.length) {
    throw new EtcdOpsError('USAGE', {
      message: { en: '--keep-password specifies the same user twice', zh: '--keep-password 重复指定了同一个用户' },
      remedy: { en: 'Use USER=FILE for each user other than root.', zh: '除 root 外，每个用户请写成 USER=FILE。' },
    });
  }
  // `stored` are the users whose FILE is a data directory, and `typed` those whose FILE contains the password.
  const { stored = [], typed = [] } = Object.groupBy(users, ({ passwordFile }) =>
    existsSync(join(passwordFile, DATABASE_PATH)) ? 'stored' : 'typed',
  );
  return {
    ...Object.fromEntries(stored.map(({ username, passwordFile }) => [username, readHash(username, passwordFile)])),
    ...(await hashPasswords(await Promise.all(typed.map(readLogin)))),
  };
}

function readHash(username: string, dataDir: string): string {
  using file = BoltFile.open(join(dataDir, DATABASE_PATH));
  const hash = passwordHashOf(file.bucket('authUsers')?.get(Buffer.from(username)));
  if (hash !== undefined) return hash;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `${dataDir} has no user ${username} with a password to keep`,
      zh: `${dataDir} 中没有带密码的用户 ${username}`,
    },
    remedy: {
      en: 'Pass a file that contains the password to --keep-password.',
      zh: '请为 --keep-password 指定保存密码的文件。',
    },
  });
}

/**
 * Reads an etcd user's password from a file, and refuses a password with surrounding whitespace. The password cannot be tested by logging
 * in, and a wrong password would lock the user out after the restore.
 */
async function readLogin({ username, passwordFile }: { username: string; passwordFile: string }): Promise<EtcdAuth> {
  const password = (await readPassword({ username, passwordFile })).replace(/[\r\n]\s*$/, '');
  if (/^\s|\s$|[\r\n]/.test(password)) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `${passwordFile} has several lines, or spaces around the password`,
        zh: `${passwordFile} 有多行内容，或密码前后有空格`,
      },
      remedy: { en: 'Edit the password file so that it contains only the password.', zh: '请在该文件中只保留密码。' },
    });
  }
  return { username, password };
}
