import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { readCommandLine } from '../command-line/command-line.ts';
import { restoreCommand } from './restore-command.ts';
import { runRestore } from './run-restore.ts';
import type { RestoreOptions } from './restore-flags.ts';

let directory: string;
const isRoot = process.geteuid?.() === 0;

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'etcd-ops-owner-'));
});

afterAll(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));

test('the new owner can enter parents created by a restore, even with a strict umask', async ({ skip }) => {
  skip(!isRoot, 'only root can give files away');
  const before = process.umask(0o077);
  try {
    const source = fileURLToPath(
      new URL('../../../core/src/formats/bolt/golden/etcd-3.4.23-snapshot.db', import.meta.url),
    );
    const dataDir = join(directory, 'made', 'for', 'etcd');
    const line = ['--from-file', source, '--data-dir', dataDir, '--owner', '998:996', '-o', 'json'];
    const read = await readCommandLine(restoreCommand, line, {});
    if (read.kind === 'help') throw new Error('help was asked for');
    const written = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    await runRestore(read.options as unknown as RestoreOptions).finally(() => written.mockRestore());
    for (const path of ['made', 'made/for', 'made/for/etcd', 'made/for/etcd/member/snap/db']) {
      expect(statSync(join(directory, path)), path).toMatchObject({ uid: 998, gid: 996 });
    }
    expect(statSync(directory).uid).toBe(0);
  } finally {
    process.umask(before);
  }
});
