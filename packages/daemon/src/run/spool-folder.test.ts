import { tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { chooseSpoolFolder } from './spool-folder.ts';

test('a daemon spools in the named folder, and warns if it cannot', async () => {
  await using dir = tempDir();
  const warn = vi.fn<() => void>();
  const folderWith = (named?: string) => chooseSpoolFolder('/state', { ETCD_OPS_SPOOL_DIR: named }, { warn });
  expect(await folderWith()).toBe('/state/spool');
  expect(await folderWith(dir.file('new'))).toBe(dir.file('new'));
  expect(warn).not.toHaveBeenCalled();
  expect(await folderWith('/dev/null/spool')).toBe('/state/spool');
  expect(warn).toHaveBeenCalledOnce();
});
