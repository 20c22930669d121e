import { lastEvent, streamFacts } from '@etcd-ops/bus';
import { ManualClock } from '@etcd-ops/core/testing';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import { ServiceFixture } from '@etcd-ops/service-kit/testing';
import { eventually, missingServers, skipFor, startEtcd } from '@etcd-ops/test-kit';
import { createWatcherService, watcherSettings } from '@etcd-ops/watcher';
import { expect, test } from 'vitest';
import { StreamGuard } from './stream-guard.ts';

const MIB = 2 ** 20;
const FREE_MIB = { ample: 9_000, inReserve: 900, critical: 60 };

test(
  'waiting changes pause at the reserve, and give way only to a running etcd',
  skipFor(missingServers()),
  async ({ signal }) => {
    await using etcd = await startEtcd();
    const { endpoints } = etcd;
    await using fixture = await ServiceFixture.start({ spec: { name: 'prod', endpoints } });
    const context = await fixture.createContext('watcher');
    let disk: keyof typeof FREE_MIB = 'inReserve';
    const clock = new ManualClock(Date.now());
    const guard = new StreamGuard({ ...context, clock }, async () => ({
      freeBytes: FREE_MIB[disk] * MIB,
      reserveBytes: 1_000 * MIB,
    }));
    const requireStreamSpace = guard.requireSpace.bind(guard);
    const watcher = createWatcherService({ ...context, requireStreamSpace }, watcherSettings.parse({}), 'record');
    const waitingMib = async (): Promise<number> => (await streamFacts(fixture.bus, 'prod')).bytes / MIB;
    const stop = new AbortController();
    const running = watcher.run(stop.signal);
    try {
      await eventually(async () => (await lastEvent(fixture.bus, 'prod')) !== undefined);
      using keys = new EtcdKeys({ endpoints }, { signal });
      for (let count = 0; count < 12; count++) {
        await keys.write([], [{ key: Buffer.from('k'), value: Buffer.alloc(MIB, count), lease: 0n }]);
      }
      await eventually(() => expect(watcher.health().detail).toContain('full, except for the space that is reserved'));
      expect(await waitingMib()).toSatisfy((mib: number) => mib >= 8 && mib < 10);
      disk = 'ample';
      await eventually(async () => (await lastEvent(fixture.bus, 'prod'))?.last === 13);
    } finally {
      stop.abort();
      await running;
    }

    const isKept = async (state: typeof disk): Promise<boolean> => {
      disk = state;
      await guard.relieveDisk(signal);
      return (await waitingMib()) >= 12;
    };
    expect(await isKept('critical'), 'changes that may be stored soon').toBe(true);
    clock.skip(3_600_000);
    expect(await isKept('inReserve'), 'a disk on which etcd has room').toBe(true);
    await etcd.members[0]!.stop();
    expect(await isKept('critical'), 'the only copy').toBe(true);
    await etcd.members[0]!.spawn();
    await eventually(async () => !(await isKept('critical')));
  },
);
