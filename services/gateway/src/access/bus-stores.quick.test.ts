import { AUDIT_STREAM, connectBus, ensureConsoleTopology, recordAction } from '@etcd-ops/bus';
import { eventually, NATS_VERSIONS, natsOrSkip } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { BusEndedSessions } from './bus-ended-sessions.ts';
import { BusUsers } from './bus-users.ts';
import type { User } from './users.ts';

const ADA: User = {
  password: '$scrypt$...',
  passwordChangedAt: '2026-11-20T06:00:00Z',
  grants: [{ role: 'reader', clusters: { env: 'production' } }],
};

test('replicas share users and ended sessions, and record actions', async (context) => {
  await using server = await natsOrSkip(context, NATS_VERSIONS[0]);
  await using opened = new AsyncDisposableStack();
  const connect = async () => {
    const bus = await connectBus({ url: server.url, name: 'test' });
    opened.defer(async () => await bus.close());
    return bus;
  };
  const [first, second] = [await connect(), await connect()];
  await ensureConsoleTopology(first);
  await ensureConsoleTopology(second);

  const users = [new BusUsers(first), new BusUsers(second)] as const;
  await users[0].save('艾达 ada', ADA);
  expect(await users[1].find('艾达 ada')).toMatchObject(ADA);
  expect([...(await users[1].list()).keys()]).toEqual(['艾达 ada']);
  expect(await users[1].find('bob')).toBeUndefined();
  expect(await users[0].remove('艾达 ada')).toBe(true);
  expect(await users[0].remove('艾达 ada')).toBe(false);
  // Another replica may miss it for two seconds.
  using _later = vi.spyOn(performance, 'now').mockReturnValueOnce(performance.now() + 2_000);
  expect(await users[1].find('艾达 ada')).toBeUndefined();

  const ended = opened.use(await BusEndedSessions.open(first));
  await ended.end({ key: 'early', atMs: 1 });
  const other = opened.use(await BusEndedSessions.open(second));
  expect(other.endedAtMs('early')).toBe(1);
  await ended.end({ key: 'late', atMs: 2 });
  await eventually(() => expect(other.endedAtMs('late')).toBe(2));

  const line = { action: 'POST /api/v1/session', outcome: 'ok', address: '10.0.0.7', user: 'ada' };
  await recordAction(first, { version: 1, time: '2026-11-20T06:00:00Z', ...line });
  const jsm = await second.jsm();
  const { subject, data } = await jsm.streams.getMessage(AUDIT_STREAM, { seq: 1 });
  expect([subject, JSON.parse(Buffer.from(data).toString())]).toEqual([
    'etcdops.audit._',
    expect.objectContaining(line),
  ]);
});
