import { lstat } from 'node:fs/promises';
import { basename, matchesGlob } from 'node:path';

/**
 * The name prefix of the copy of etcd's data directory that `kubeadm upgrade` leaves in /etc/kubernetes/tmp. A date follows the prefix.
 * Source: kubeadm phases/upgrade/staticpods.go.
 */
const KUBEADM_COPY = 'kubeadm-backup-etcd-';

/**
 * Returns whether a path is a copy of etcd's data: the copy that kubeadm makes, or the `member` directory of any data directory. The backup
 * of host files skips such paths, because the snapshot already contains the data.
 */
export async function isEtcdData(path: Buffer): Promise<boolean> {
  const name = basename(path.toString());
  if (name.startsWith(KUBEADM_COPY)) return true;
  if (name !== 'member') return false;
  const snap = await lstat(Buffer.concat([path, Buffer.from('/snap')])).catch(() => undefined);
  return snap?.isDirectory() === true;
}

/**
 * Returns whether a path matches an exclude pattern. A pattern that begins with a slash is compared with the whole path. Any other pattern,
 * such as `*.log`, `tmp` or `pki/old-*`, is compared with the end of the path.
 */
export function isExcluded(path: string, patterns: readonly string[]): boolean {
  const names = path.split('/');
  return patterns.some((given) => {
    const pattern = given.replace(/^\.\//, '').replace(/(?<!\/)\/+$/, '');
    const compared = pattern.startsWith('/') ? [path] : names.map((_, start) => names.slice(start).join('/'));
    return compared.some((end) => end === pattern || matchesGlob(end, pattern));
  });
}
