import { EtcdOpsError } from '@etcd-ops/core';

/**
 * Converts a member name, which may contain anything, to a file name. Non-Latin letters are kept, so that different members get different
 * directories.
 */
export function fileName(name: string): string {
  const safe = name.normalize('NFC').replaceAll(/[^\p{L}\p{M}\p{N}._-]/gu, '_');
  if (safe === '.' || safe === '..') {
    const message = `The member ${name} has a name that cannot be used for a directory`;
    throw new EtcdOpsError('USAGE', {
      message: { en: message, zh: `成员名称 ${name} 不能用作目录名` },
      remedy: { en: 'Give the member another name.', zh: '请为该成员换一个名称。' },
    });
  }
  return safe;
}
