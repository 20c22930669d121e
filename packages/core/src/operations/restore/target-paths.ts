import { realpathSync } from 'node:fs';
import { basename, dirname, join, relative, sep } from 'node:path';
import { EtcdOpsError } from '../../base/errors.ts';
import type { LocalizedText } from '../../base/localized-text.ts';
import { clusterPrefix } from '../../repository/keys/object-key.ts';
import type { RestorePlan } from '../../repository/planning/plan-restore.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';

/**
 * Checks that the directories of a restore do not overlap, and are outside the backup repository. Symbolic links are followed, because two
 * paths may lead to the same directory. The paths in `directories` must be absolute.
 */
export function checkTargetPaths(
  directories: readonly string[],
  { store, plan }: { store: Pick<ObjectStore, 'localPath'>; plan: Pick<RestorePlan, 'cluster' | 'full'> },
): void {
  const targets = directories.map((given) => ({ given, real: resolveLinks(given) }));
  // `root` is undefined unless the store is a local directory.
  const root = rootOf(store, plan.full.key);
  targets.forEach(({ given, real }, index) => {
    for (const other of targets.slice(0, index)) refuseOverlap({ given, real }, other);
    if (root !== undefined) refuseInRepository({ given, real }, root, plan.cluster);
  });
}

/** A directory as the user named it, and with its symbolic links resolved. */
interface TargetPath {
  given: string;
  real: string;
}

/**
 * Throws if two directories are the same, or if one is inside the other. An inner directory would be moved when the restore renames the
 * outer one, or would make that rename fail.
 */
function refuseOverlap(one: TargetPath, other: TargetPath): void {
  if (one.given === other.given) {
    throw usage({
      en: `The directory ${one.given} is specified twice: each data and WAL directory must be separate`,
      zh: `目录 ${one.given} 出现了两次：各数据目录和 WAL 目录必须相互独立`,
    });
  }
  if (one.real === other.real) {
    throw usage({
      en: `${other.given} and ${one.given} are the same directory: each data and WAL directory must be separate`,
      zh: `${other.given} 与 ${one.given} 是同一个目录：各数据目录和 WAL 目录必须相互独立`,
    });
  }
  const [outer, inner] = one.real.length < other.real.length ? [one, other] : [other, one];
  if (inner.real.startsWith(join(outer.real, sep))) {
    throw usage({
      en: `The directory ${inner.given} is inside ${outer.given}: each data and WAL directory must be separate`,
      zh: `目录 ${inner.given} 位于 ${outer.given} 之内：各数据目录和 WAL 目录必须相互独立`,
    });
  }
}

/**
 * Refuses a target directory that is inside this cluster's backup repository, or inside a timeline folder of any other cluster. Other
 * locations in the store are allowed, because a local store can be any directory and may contain other files.
 */
function refuseInRepository({ given, real }: TargetPath, root: string, cluster: string): void {
  const [folder, timeline] = relative(root, real).split(sep);
  const ownFolder = clusterPrefix(cluster).slice(0, -1);
  // A timeline folder has a name such as `t00000001`.
  if (folder !== ownFolder && !/^t\d{8}$/.test(timeline ?? '')) return;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `The directory ${given} is inside the repository ${join(root, folder!)}: etcd's data must not be stored among the backups`,
      zh: `目录 ${given} 位于仓库 ${join(root, folder!)} 之内：备份与 etcd 的数据不能放在一起`,
    },
    remedy: { en: 'Specify a directory outside the backup store.', zh: '请指定备份存储之外的目录。' },
    facts: { path: given },
  });
}

/** Derives the root directory of a local store from the path of one of its objects. */
function rootOf(store: Pick<ObjectStore, 'localPath'>, key: string): string | undefined {
  const path = store.localPath?.(key);
  if (path === undefined || !path.endsWith(`${sep}${key}`)) return undefined;
  return resolveLinks(path.slice(0, -key.length - 1));
}

/** Resolves all links, as far as the path exists. */
function resolveLinks(path: string): string {
  const missing: string[] = [];
  for (let at = path; ; at = dirname(at)) {
    try {
      return join(realpathSync(at), ...missing.toReversed());
    } catch (error) {
      if (dirname(at) === at) throw error;
      // Errors are not reported here. When the restore prepares the directory, it either creates the path or reports the error.
      missing.push(basename(at));
    }
  }
}

function usage(message: LocalizedText): EtcdOpsError {
  return new EtcdOpsError('USAGE', { message });
}
