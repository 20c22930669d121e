import { randomBytes } from 'node:crypto';
import { dispatchTask, findResult } from '@etcd-ops/bus';
import { EtcdOpsError, readInventory, verifyRepository, type ObjectStore } from '@etcd-ops/core';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import { eventually, missingServers, skipFor, startEtcd } from '@etcd-ops/test-kit';
import { describe, expect, it } from 'vitest';
import { fullTask, spooledFiles } from './testing/run-full.ts';
import { CLUSTER, proxy, UploaderFixture } from './testing/uploader-fixture.ts';

describe('a full whose upload fails', skipFor(missingServers()), () => {
  it.for([
    {
      name: 'is repeated from its packed file',
      fill: (bytes: number) => Buffer.alloc(bytes),
      code: 'STORE_BUSY',
      method: 'putFile',
      revision: 10,
    },
    {
      name: 'is packed again if it shrinks little',
      fill: randomBytes,
      code: 'STORE_BUSY',
      method: 'putStream',
      revision: 10,
    },
    {
      name: 'does not answer a later request',
      fill: (bytes: number) => Buffer.alloc(bytes),
      code: 'STORE_DENIED',
      method: 'putFile',
      revision: 11,
    },
  ] as const)('$name', async ({ fill, code, method, revision }) => {
    await using etcd = await startEtcd();
    using keys = new EtcdKeys({ endpoints: etcd.endpoints });
    const put = () => keys.write([], [{ key: Buffer.from('key'), value: fill(1_000_000), lease: 0n }]);
    for (let count = 0; count < 9; count++) await put();
    await using fixture = await UploaderFixture.open(etcd.endpoints, {
      snapshots: { deltaPeriodMs: 0, codec: 'zstd' },
    });
    const { store, bus } = fixture;
    let uploads = 0;
    const upload = async (key: string, source: never): Promise<unknown> => {
      if (++uploads > 1) return await store[method](key, source);
      // Only a second snapshot has this revision.
      await put();
      throw new EtcdOpsError(code, { message: 'refused' });
    };
    const remote = proxy<ObjectStore>(store, { localPath: undefined, [method]: upload } as never);
    await using _uploader = await fixture.startUploader({}, { openStore: () => Promise.resolve(remote) });
    const since = new Date(Date.now() - 60_000).toISOString();
    const request = async () => {
      const id = await eventually(async () => {
        const task = fullTask();
        return (await dispatchTask(bus, task)) === 'accepted' && task.id;
      });
      return await eventually(
        async () => (await findResult(bus, { kind: 'full', cluster: CLUSTER, id, since })) ?? false,
      );
    };
    const first = await request();
    expect(first.ok ? first : await request()).toMatchObject({ ok: true, summary: { revision } });
    expect(uploads).toBe(2);
    expect(await spooledFiles(fixture)).toEqual([]);
    const [inventory, scratchDir] = [await readInventory(store, CLUSTER), fixture.context.spoolDir];
    expect(await verifyRepository({ store, inventory, depth: 'read', scratchDir })).toMatchObject({
      verdict: 'sound',
      fulls: 1,
    });
  });
});
