import type { RestoreTask } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { lstat, realpath } from 'node:fs/promises';
import { hostname } from 'node:os';
import { basename, dirname, isAbsolute, join, normalize, sep } from 'node:path';
import type { LocalizedText } from '@etcd-ops/texts';

/** The path of a restore target, with symbolic links resolved. */
export interface PathBelowRoot {
  /** The real path of the restore root that contains the target. */
  root: string;
  /** The path of the target, with symbolic links resolved in the part that already exists. */
  path: string;
}

/**
 * Refuses a target outside the restore roots. The check first resolves symbolic links in the part of the path that exists. A link may be
 * changed after this check, so code that writes to the target must use `withPinnedTargets`.
 * @throws EtcdOpsError TARGET_REFUSED
 */
export async function assertBelowRoots(target: string, roots: readonly string[]): Promise<PathBelowRoot> {
  if (!isAbsolute(target)) throw refused(target, 'it is not an absolute path');
  if (target.includes('\0')) throw refused(target, 'it is not a valid path, because it contains a NUL character');
  if (roots.length === 0) {
    const remedy = {
      en: 'Set ETCD_OPS_RESTORE_ROOTS for the restorer service to the directories that restores may write to, and restart that service.',
      zh: '请在 restorer 的 ETCD_OPS_RESTORE_ROOTS 中指定用于恢复的目录，然后重启它们。',
    };
    throw refused(target, 'the restorer service has no restore roots (directories that it may write to)', remedy);
  }
  const realTarget = await realPathOf(normalize(target));
  let isRoot = false;
  for (const root of roots) {
    const realRoot = await realpath(root).catch(() => undefined);
    isRoot ||= realTarget === realRoot;
    if (realRoot !== undefined && realTarget.startsWith(realRoot.endsWith(sep) ? realRoot : realRoot + sep)) {
      return { root: realRoot, path: realTarget };
    }
  }
  if (isRoot) {
    const reason =
      'it is a restore root itself (a directory in ETCD_OPS_RESTORE_ROOTS), and a restore can write only to a subdirectory';
    throw refused(target, reason, {
      en: `Specify a subdirectory, such as ${join(target, 'm1')}.`,
      zh: `请指定其下的一个目录，如 ${join(target, 'm1')}。`,
    });
  }
  throw refused(
    target,
    `it is outside the restore roots of ${hostname()}, which are the directories that restores may write to`,
    {
      en: `Specify a new directory below ${roots.join(' or ')}. A restore request writes the data on the host of the restorer service, and not on the etcd hosts.`,
      zh: `请指定 ${roots.join(' 或 ')} 之下的新目录。请求在那里生成数据，而不是在 etcd 的主机上。`,
    },
  );
}

/** Moves a task's default directory below a restore root of this worker. The accepting instance does not know these roots. */
export function withOwnRoot(task: RestoreTask, roots: readonly string[]): RestoreTask {
  const { defaultRoot, dataDirs, startFiles } = task;
  const [ownRoot] = roots;
  if (defaultRoot === undefined || ownRoot === undefined || roots.includes(defaultRoot)) return task;
  // The default layout is `<root>/<generated folder>/<member>`. A path that the user chose outside that folder stays as it is.
  const folder = dirname(dataDirs[0]!.dataDir);
  const move = (path: string): string =>
    dirname(path) === folder ? join(ownRoot, basename(folder), basename(path)) : path;
  return {
    ...task,
    dataDirs: dataDirs.map((one) => ({ ...one, dataDir: move(one.dataDir) })),
    ...(startFiles !== undefined && { startFiles: move(startFiles) }),
  };
}

/** Resolves the existing part of the path and keeps the rest. */
async function realPathOf(path: string): Promise<string> {
  try {
    return await realpath(path);
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : undefined;
    // A dangling symbolic link must not be treated as a missing path, because creating the target would follow the link.
    if (code !== 'ENOENT' || (await isLink(path))) {
      throw refused(path, 'its real path cannot be determined, for example because of a broken symbolic link');
    }
    const parent = dirname(path);
    if (parent === path) return path;
    return join(await realPathOf(parent), basename(path));
  }
}

async function isLink(path: string): Promise<boolean> {
  return lstat(path).then(
    (found) => found.isSymbolicLink(),
    () => false,
  );
}

export function refused(target: string, reason: string, remedy?: LocalizedText): EtcdOpsError {
  return new EtcdOpsError('TARGET_REFUSED', {
    message: `${JSON.stringify(target.slice(0, 400))} is refused: ${reason}`,
    ...(remedy === undefined ? {} : { remedy }),
  });
}
