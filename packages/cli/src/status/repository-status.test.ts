import { judgeCluster } from '@etcd-ops/health';
import { utimes, writeFile } from 'node:fs/promises';
import { writerKey } from '@etcd-ops/core';
import { TestRepository } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { forkedBackups } from '../command-line/testing/forked-backups.ts';
import { renderStatus, type ShownCluster } from './render-status.ts';
import { readRepository } from './repository-status.ts';
import type { StatusOptions } from './status-flags.ts';

test.for([
  [600_000, 'active'],
  [300_000, undefined],
] as const)(
  'by a clock that is %i ms fast, a record of ten minutes ago shows the writer %s',
  async ([aheadMs, host]) => {
    await using dir = tempDir();
    await new TestRepository(dir.path).addWriter({ host: 'active', endpoints: [], ttlMs: 180_000, silentMs: 0 });
    const at = new Date(Date.now() - 600_000);
    await utimes(dir.file(writerKey({ cluster: 'test', writer: '0'.repeat(16) })), at, at);
    await writeFile(dir.file('fast-clock.json'), JSON.stringify({ aheadMs, atMs: Date.now() }));
    const options = { clusterName: 'test', stateDir: dir.path } as StatusOptions;
    const { status } = await readRepository(options, { provider: 'Local', bucket: dir.path });
    expect(status.repository!.writer?.host).toBe(host);
  },
);

test('status names the revisions that a stopped daemon has not stored', async () => {
  await using backups = await forkedBackups();
  const options = { clusterName: 'test', stateDir: backups.scratch.file('state') } as StatusOptions;
  const bucket = backups.flags[backups.flags.indexOf('--bucket') + 1]!;
  const shown = async (headRevision: number): Promise<string> => {
    await backups.repository.addWriter({ host: 'cp1', endpoints: [], state: 'ended', timeline: 2, headRevision });
    const { status } = await readRepository(options, { provider: 'Local', bucket });
    const cluster = { status: { ...status, cluster: 'test', ...judgeCluster({}, { nowMs: 0 }) }, facts: {} };
    return renderStatus([], [cluster as unknown as ShownCluster], {
      nowMs: Date.now(),
      language: 'en',
      verbose: false,
    });
  };
  expect(await shown(1)).not.toMatch(/missing|not uploaded/);
  expect(await shown(900)).toMatch(/not uploaded .*had reached revision 900/s);
});
