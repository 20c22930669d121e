import { EtcdOpsError } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { withPinnedTargets, type Target } from './pinned-targets.ts';

const cannotPin = existsSync('/proc/self/fd') ? undefined : 'directories are pinned by /proc, which only Linux has';

describe('withPinnedTargets', () => {
  const target = (dataDir: string): Target[] => [{ member: 'm1', dataDir }];

  it('writes to the requested directory, and creates missing ones', async () => {
    await using dir = tempDir();
    await withPinnedTargets(target(dir.file('a', 'b')), [dir.path], async ([pinned]) => {
      await writeFile(join(pinned!.dataDir, 'db'), 'x');
    });
    expect(readdirSync(dir.file('a', 'b'))).toEqual(['db']);
  });

  it('removes directories that stayed empty', async () => {
    await using dir = tempDir();
    const failing = withPinnedTargets(target(dir.file('a', 'b')), [dir.path], () =>
      Promise.reject(new EtcdOpsError('DISK_FAILED', { message: 'no space' })),
    );
    await expect(failing).rejects.toMatchObject({ code: 'DISK_FAILED' });
    expect(readdirSync(dir.path)).toEqual([]);
  });

  it('stays in the checked directory when a link replaces it', async ({ skip }) => {
    if (cannotPin !== undefined) skip(cannotPin);
    await using dir = tempDir();
    mkdirSync(dir.file('root', 'a'), { recursive: true });
    mkdirSync(dir.file('outside', 'b'), { recursive: true });
    await withPinnedTargets(target(dir.file('root', 'a', 'b')), [dir.file('root')], async ([pinned]) => {
      renameSync(dir.file('root', 'a'), dir.file('root', 'moved'));
      symlinkSync(dir.file('outside'), dir.file('root', 'a'));
      await writeFile(join(pinned!.dataDir, 'db'), 'x');
    });
    expect(readdirSync(dir.file('outside', 'b'))).toEqual([]);
    expect(readdirSync(dir.file('root', 'moved', 'b'))).toEqual(['db']);
  });

  it('never writes outside while links are being swapped continuously', async ({ skip }) => {
    if (cannotPin !== undefined) skip(cannotPin);
    await using dir = tempDir();
    const [root, way] = [dir.file('root'), dir.file('root', 'a')];
    mkdirSync(root);
    mkdirSync(dir.file('outside'));
    const enough = new AbortController();
    const swapper = (async () => {
      for (let turn = 0; !enough.signal.aborted; turn++) {
        try {
          rmSync(way, { recursive: true, force: true });
          if (turn % 2 === 0) symlinkSync(dir.file('outside'), way);
          else mkdirSync(way);
        } catch {
          // The restore created the directory, or a file in it, at the same time.
        }
        await new Promise((resolve) => setImmediate(resolve));
      }
    })();
    for (let attempt = 0; attempt < 400; attempt++) {
      const work = withPinnedTargets(target(join(way, 'x')), [root], async ([pinned]) => {
        await writeFile(join(pinned!.dataDir, `db${attempt}`), 'x');
      });
      // The restore may be refused, or may lose its directory. Only a file outside the root is a fault.
      await work.catch(() => undefined);
    }
    enough.abort();
    await swapper;
    expect(readdirSync(dir.file('outside'))).toEqual([]);
  });

  it('refuses a link, a file, and a second restore to the same place', async () => {
    await using dir = tempDir();
    mkdirSync(dir.file('root'));
    writeFileSync(dir.file('root', 'file'), '');
    const run = (path: string, work = async (): Promise<void> => {}): Promise<void> =>
      withPinnedTargets(target(path), [dir.file('root')], work);
    await expect(run(dir.file('root', 'file', 'x'))).rejects.toMatchObject({ code: 'TARGET_REFUSED' });
    await expect(run(dir.file('root', 'file'))).rejects.toMatchObject({ code: 'TARGET_REFUSED' });
    const second = (): Promise<void> =>
      expect(run(dir.file('root', 'x'))).rejects.toMatchObject({ code: 'TARGET_OCCUPIED' });
    await run(dir.file('root', 'x'), second);
    await run(dir.file('root', 'x'));
  });

  it('reports errors with the requested paths', async () => {
    await using dir = tempDir();
    const failing = withPinnedTargets(target(dir.file('x')), [dir.path], ([pinned]) =>
      Promise.reject(new EtcdOpsError('TARGET_OCCUPIED', { message: `${pinned!.dataDir}: it holds 'member'` })),
    );
    await expect(failing).rejects.toThrow(`${dir.file('x')}: it holds 'member'`);
  });

  it('keeps the facts and the Chinese remedy of an error, with the requested paths', async () => {
    await using dir = tempDir();
    const failing = withPinnedTargets(target(dir.file('x')), [dir.path], ([pinned]) => {
      const [path, remedy] = [pinned!.dataDir, { en: 'Free space.', zh: '请腾出空间。' }];
      return Promise.reject(new EtcdOpsError('DISK_FAILED', { message: `${path}: full`, remedy, facts: { path } }));
    });
    await expect(failing).rejects.toMatchObject({ facts: { path: dir.file('x'), remedyZh: '请腾出空间。' } });
  });
});
