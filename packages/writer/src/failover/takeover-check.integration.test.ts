import { clusterSpecSchema } from '@etcd-ops/bus';
import { encodeWriter, EtcdOpsError, LocalStore, writerKey } from '@etcd-ops/core';
import { ManualClock } from '@etcd-ops/core/testing';
import { EtcdMember } from '@etcd-ops/etcd-client';
import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { FenceFiles } from '../fence-file/fence-files.ts';
import { ORIGINAL_BOOT_MS } from '../evidence/possible-original.ts';
import { TakeoverCheck } from './takeover-check.ts';
import { WriterPoll } from './writer-poll.ts';

test(
  'a new standby of a lone etcd lets the host that wrote last boot first, and waits for a store that takes writes',
  skipFor(missingServers()),
  async ({ signal }) => {
    await using dir = tempDir();
    await using etcd = await startEtcd();
    const { endpoints } = etcd;
    using member = new EtcdMember(etcd.endpoint, { endpoints });
    const [store, clock, at] = [new LocalStore(dir.path), new ManualClock(), new Date().toISOString()];
    const cluster = clusterSpecSchema.parse({
      version: 1,
      name: 'prod',
      endpoints,
      store: { provider: 'Local', bucket: dir.path },
    });
    const original = { cluster: 'prod', writer: '1'.repeat(16), host: 'elsewhere', endpoints, timeline: 1 };
    const clusterId = (await member.linearizableRead()).clusterId.toString(16);
    const times = { since: at, seenAt: at, ttlMs: 180_000 };
    await store.put(
      writerKey(original),
      encodeWriter({ version: 1, kind: 'writer', state: 'ended', clusterId, ...original, ...times }),
    );
    const check = new TakeoverCheck({
      cluster,
      writers: new WriterPoll('prod', () => Promise.resolve(store), clock),
      fenceFiles: new FenceFiles(dir.path, cluster),
      own: '',
      clock,
      signal,
    });
    await expect(check.findActiveHost()).rejects.toThrow('may be a clone of elsewhere');
    clock.skip(ORIGINAL_BOOT_MS);
    expect(await check.findActiveHost()).toBeUndefined();

    await store.put(
      writerKey(original),
      encodeWriter({ version: 1, kind: 'writer', state: 'writes', clusterId, ...original, ...times }),
    );
    expect(await check.findActiveHost()).toBe('elsewhere');
    clock.skip(2 * times.ttlMs);
    const put = vi.spyOn(store, 'put').mockRejectedValue(new EtcdOpsError('STORE_DENIED', { message: 'It is full' }));
    await expect(check.findActiveHost()).rejects.toThrow('It is full');
    put.mockRestore();
    // The record has expired, but its daemon has had no chance to renew it.
    expect(await check.findActiveHost()).toBe('elsewhere');
    // After a restart, that daemon first waits for a renewal itself.
    clock.skip(104_000);
    expect(await check.findActiveHost()).toBe('elsewhere');
    clock.skip(1_000);
    expect(await check.findActiveHost()).toBeUndefined();
  },
);
