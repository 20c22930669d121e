import { connectBus, ensureTopology, type Bus, type LoggedAlert } from '@etcd-ops/bus';
import { eventually, missingServers, PATIENT, skipFor, startNats, useRealTimeouts } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { natsLog } from './nats-log.ts';
import { SenderLease } from './sender-lease.ts';
import { surveyServices } from './survey.ts';

const observed = async (bus: Bus) => (await surveyServices(bus)).problems;

describe('the schedulers of a fleet', skipFor(missingServers()), () => {
  test('have one sender: after a crash, after a stop, and while NATS is away', async () => {
    useRealTimeouts();
    await using nats = await startNats();
    await using bus = await connectBus({ url: nats.url, name: 'test', ...PATIENT });
    await ensureTopology(bus);
    let lacksFile = false;
    const [first, second] = [new SenderLease(bus, () => lacksFile), new SenderLease(bus)];
    const holdersAfter = async (rounds: number, ...living: SenderLease[]): Promise<boolean[]> => {
      for (let round = 0; round < rounds; round++) for (const lease of living) await lease.contend();
      return living.map(({ term }) => term !== undefined);
    };
    expect(await holdersAfter(10, first, second)).toEqual([true, false]);
    expect(await holdersAfter(4, second)).toEqual([true]);
    expect(await holdersAfter(1, first, second)).toEqual([false, true]);
    await second.release();
    expect(await holdersAfter(1, first, second)).toEqual([true, false]);
    lacksFile = true;
    expect(await holdersAfter(1, first, second)).toEqual([false, true]);
    lacksFile = false;
    expect(await holdersAfter(5, first)).toEqual([true]);
    expect(await holdersAfter(1, first, second)).toEqual([true, false]);
    await nats.kill();
    await eventually(() => !bus.connected);
    expect(await holdersAfter(10, first, second)).toEqual([true, false]);
  });

  test('tell a NATS that has lost its data from missing services, and from an empty notification log', async () => {
    await using nats = await startNats();
    await using bus = await connectBus({ url: nats.url, name: 'test', ...PATIENT });
    expect(await observed(bus)).toMatchObject([{ id: 'nats-empty' }]);
    await ensureTopology(bus);
    expect(await observed(bus)).toContainEqual({ id: 'service-missing', facts: { service: 'restorer' } });

    const notificationLog = natsLog(bus);
    const words = { id: 'split', severity: 'critical', message: '', manual: '' } as const;
    const alert: LoggedAlert = {
      ...words,
      key: 'a.b/split',
      cluster: 'a.b',
      command: [],
      extent: [],
      sentTo: [],
      beganAt: '2026-11-20T06:00:00Z',
    };
    expect(await notificationLog.read()).toBeUndefined();
    await notificationLog.write([alert]);
    expect(await notificationLog.read()).toEqual([alert]);
    await notificationLog.write([]);
    expect(await notificationLog.read()).toEqual([]);
  });

  test('all send events, and invent no problem, if NATS permissions are missing', async () => {
    const deny = '["etcdops.fleet", "$KV.etcdops_state.>"]';
    const config = `authorization { users: [{ user: old, password: old, permissions { publish { deny: ${deny} } } }] }`;
    const access = { user: 'old', pass: 'old' };
    await using nats = await startNats({ config, access });
    await using bus = await connectBus({ url: nats.url, name: 'test', ...access, ...PATIENT });
    await ensureTopology(bus);
    const lease = new SenderLease(bus);
    await lease.contend();
    expect(lease.term).toBeDefined();
    await expect(observed(bus)).rejects.toThrow('missing a permission');
  });
});
