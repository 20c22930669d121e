import { lstat } from 'node:fs/promises';
import { basename, matchesGlob } from 'node:path';

/** `kubeadm upgrade` leaves a copy of the data directory in /etc/kubernetes/tmp under this name and a date (phases/upgrade/staticpods.go). */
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
 * Returns whether a path matches an exclude pattern. A pattern that begins with a slash is compared with the whole path, any other with its
 * end: `*.log`, `tmp`, `pki/old-*`.
 */
export function isExcluded(path: string, patterns: readonly string[]): boolean {
  const names = path.split('/');
  return patterns.some((given) => {
    const pattern = given.replace(/^\.\//, '').replace(/(?<!\/)\/+$/, '');
    const compared = pattern.startsWith('/') ? [path] : names.map((_, start) => names.slice(start).join('/'));
    return compared.some((end) => end === pattern || matchesGlob(end, pattern));
  });
}
