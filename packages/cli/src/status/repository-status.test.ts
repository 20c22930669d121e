import { utimes, writeFile } from 'node:fs/promises';
import { writerKey } from '@etcd-ops/core';
import { TestRepository } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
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
