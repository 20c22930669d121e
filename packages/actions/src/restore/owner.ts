import { existsSync, readFileSync } from 'node:fs';
import { lchown, readdir } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { EtcdOpsError } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';

export interface Owner {
  uid: number;
  gid: number;
}

/** The files that list the host's users and groups. Tests pass their own files. */
export interface AccountFiles {
  passwd: string;
  group: string;
}

const ACCOUNT_FILES: AccountFiles = { passwd: '/etc/passwd', group: '/etc/group' };

/**
 * Parses `etcd:etcd`, `etcd` (with the user's own group) or `998:996`.
 * @throws EtcdOpsError USAGE for an unknown name, or when this process may not change owners.
 */
export function parseOwner(text: string, files: AccountFiles = ACCOUNT_FILES): Owner {
  const [user = '', group, ...rest] = text.split(':');
  if (user === '' || rest.length > 0) {
    throw usage({
      en: `--owner ${text} is not in the format user or user:group`,
      zh: `--owner ${text} 不是 user 或 user:group 的形式`,
    });
  }
  const account = lookUp(files.passwd, user);
  if (account === undefined && !isNumber(user)) {
    throw usage({ en: `--owner: this host has no user '${user}'`, zh: `--owner：本机没有用户 '${user}'` });
  }
  // The fields of passwd are name, password, uid and gid.
  const uid = account === undefined ? Number(user) : Number(account[2]);
  const gid = groupOf(group, account, files);
  if (gid === undefined) {
    throw usage(
      group === undefined || group === ''
        ? {
            en: `--owner ${text}: the user ${user} has no group on this host`,
            zh: `--owner ${text}：用户 ${user} 在本机没有所属的用户组`,
          }
        : { en: `--owner: this host has no group '${group}'`, zh: `--owner：本机没有用户组 '${group}'` },
    );
  }
  requireRights({ uid, gid }, text);
  return { uid, gid };
}

/** Returns the directories above these paths that do not exist yet, and that a restore will create. */
export function missingParents(paths: readonly string[]): string[] {
  const missing = new Set<string>();
  for (const path of paths) {
    for (let parent = dirname(resolve(path)); !existsSync(parent); parent = dirname(parent)) missing.add(parent);
  }
  return [...missing];
}

/**
 * Changes the owner of a directory and all its content. The parent directories that were created for it are changed too, because with a
 * strict umask the new owner could not enter them. Symbolic links are changed, not followed.
 */
export async function giveTo(owner: Owner, path: string, madeParents: readonly string[] = []): Promise<void> {
  try {
    await giveTree(owner, path);
    for (const parent of madeParents) {
      if (path.startsWith(join(parent, '/'))) await lchown(parent, owner.uid, owner.gid);
    }
  } catch (error) {
    throw new EtcdOpsError('DISK_FAILED', {
      message: {
        en: `${path} is restored, but its owner could not be changed to ${owner.uid}:${owner.gid}`,
        zh: `${path} 已恢复，但无法把属主改为 ${owner.uid}:${owner.gid}`,
      },
      remedy: {
        en: `Run: chown -R ${owner.uid}:${owner.gid} ${path}`,
        zh: `请执行：chown -R ${owner.uid}:${owner.gid} ${path}`,
      },
      cause: error,
    });
  }
}

async function giveTree({ uid, gid }: Owner, path: string): Promise<void> {
  const entries = await readdir(path, { withFileTypes: true });
  for (const entry of entries) {
    const inside = join(path, entry.name);
    if (entry.isDirectory()) await giveTree({ uid, gid }, inside);
    else await lchown(inside, uid, gid);
  }
  await lchown(path, uid, gid);
}

function groupOf(group: string | undefined, account: string[] | undefined, files: AccountFiles): number | undefined {
  if (group === undefined || group === '') return account === undefined ? undefined : Number(account[3]);
  const found = lookUp(files.group, group);
  // The fields of group are name, password and gid.
  if (found !== undefined) return Number(found[2]);
  return isNumber(group) ? Number(group) : undefined;
}

/** Finds a line of passwd(5) or group(5) by its first field. */
function lookUp(path: string, name: string): string[] | undefined {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
  return text
    .split('\n')
    .map((line) => line.split(':'))
    .find(([first]) => first === name);
}

/** Returns whether a text is a valid numeric id. The highest 32-bit value is reserved: chown reads it as "unchanged". */
function isNumber(text: string): boolean {
  return /^\d{1,10}$/.test(text) && Number(text) <= 0xffff_fffe;
}

function requireRights({ uid, gid }: Owner, text: string): void {
  const [ownUid, ownGid] = [process.geteuid?.(), process.getegid?.()];
  if (ownUid === 0 || (ownUid === uid && ownGid === gid)) return;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `--owner ${text}: only root can change the owner of files, and this process runs as ${ownUid}:${ownGid}`,
      zh: `--owner ${text}：只有 root 才能把文件属主改为其他用户，而当前进程以 ${ownUid}:${ownGid} 运行`,
    },
    remedy: {
      en: `Run the command with sudo. Alternatively, omit --owner and afterwards run: sudo chown -R ${uid}:${gid} <data-dir>`,
      zh: `请用 sudo 运行；或去掉 --owner，之后再执行：sudo chown -R ${uid}:${gid} <data-dir>`,
    },
  });
}

function usage(message: LocalizedText): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message,
    remedy: {
      en: 'Use names that exist on this host, or numeric IDs: --owner 998:996',
      zh: '请使用本机已有的名称，或数字 ID：--owner 998:996',
    },
  });
}

export async function giveMembersTo(
  owner: Owner | undefined,
  members: readonly { dataDir: string; walDir?: string | undefined }[],
  madeParents: readonly string[] = [],
): Promise<void> {
  if (owner === undefined) return;
  for (const { dataDir, walDir } of members) {
    await giveTo(owner, dataDir, madeParents);
    const isSeparate = walDir !== undefined && !walDir.startsWith(join(dataDir, '/'));
    if (isSeparate) await giveTo(owner, walDir, madeParents);
  }
}
