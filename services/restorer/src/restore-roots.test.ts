import { tempDir } from '@etcd-ops/test-kit';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { assertBelowRoots } from './restore-roots.ts';

describe('assertBelowRoots', () => {
  it('accepts paths below a root, whether they exist or not', async () => {
    await using dir = tempDir();
    mkdirSync(dir.file('allowed', 'there'), { recursive: true });
    const roots = [dir.file('elsewhere'), dir.file('allowed')];
    await assertBelowRoots(dir.file('allowed', 'there'), roots);
    await assertBelowRoots(dir.file('allowed', 'new', 'deep'), roots);
    await assertBelowRoots(`${dir.file('allowed')}/there/../new`, roots);
    // A root that lies below another one.
    await assertBelowRoots(dir.file('allowed', 'there'), [dir.file('allowed', 'there'), ...roots]);
  });

  it('follows links in the root as well as in the target', async () => {
    await using dir = tempDir();
    mkdirSync(dir.file('real'));
    symlinkSync(dir.file('real'), dir.file('allowed'));
    await assertBelowRoots(dir.file('allowed', 'x'), [dir.file('allowed')]);
    await assertBelowRoots(dir.file('real', 'x'), [dir.file('allowed')]);
  });

  it('names the setting to a restorer without roots', async () => {
    const refused = { code: 'TARGET_REFUSED', remedy: expect.stringContaining('ETCD_OPS_RESTORE_ROOTS') as string };
    await expect(assertBelowRoots('/restored/a', [])).rejects.toMatchObject(refused);
  });

  it.each([
    ['outside', (base: string) => `${base}/other/x`],
    ['a neighbour that begins alike', (base: string) => `${base}/allowed-2/x`],
    ['out by dots', (base: string) => `${base}/allowed/../other`],
    ['the root itself', (base: string) => `${base}/allowed`],
    ['a link that leads out', (base: string) => `${base}/allowed/out/x`],
    ['a link that leads nowhere', (base: string) => `${base}/allowed/dangling`],
    ['a relative path', () => 'root/x'],
  ])('refuses %s', async (_, target) => {
    await using dir = tempDir();
    mkdirSync(dir.file('allowed'));
    mkdirSync(dir.file('other'));
    symlinkSync(dir.file('other'), dir.file('allowed', 'out'));
    symlinkSync(dir.file('nowhere'), dir.file('allowed', 'dangling'));
    await expect(assertBelowRoots(target(dir.path), [dir.file('allowed')])).rejects.toMatchObject({
      code: 'TARGET_REFUSED',
    });
  });

  it('explains that the target is a root itself, and what to name instead', async () => {
    await using dir = tempDir();
    mkdirSync(dir.file('allowed'));
    symlinkSync(dir.file('allowed'), dir.file('link'));
    for (const root of [dir.file('allowed'), dir.file('link'), `${dir.file('allowed')}/`]) {
      await expect(assertBelowRoots(root, [dir.file('elsewhere'), dir.file('allowed')])).rejects.toMatchObject({
        message: `${JSON.stringify(root)} is refused: it is a restore root itself (a directory in ETCD_OPS_RESTORE_ROOTS), and a restore can write only to a subdirectory`,
        remedy: `Specify a subdirectory, such as ${join(root, 'm1')}.`,
      });
    }
  });

  it('refuses everything without roots', async () => {
    await expect(assertBelowRoots('/anything', [])).rejects.toMatchObject({ code: 'TARGET_REFUSED' });
  });
});
