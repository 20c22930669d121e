import type { HostRestorePlan } from '@etcd-ops/http-api';
import type { Reads } from '@etcd-ops/actions/browse';
import { expect, test } from 'vitest';
import type { AuditLine } from './audit.ts';
import type { FleetConnection } from './fleet-routes.ts';
import { createGateway } from './gateway.ts';

const HOST = { host: '127.0.0.1' };
const PLAN = {
  cluster: 'prod',
  timeline: 2,
  revision: 70,
  full: 'f',
  cutFull: false,
  deltas: ['d'],
  bytesToFetch: 5,
  expectedDbBytes: 9,
  bumped: { by: 930, revision: 1000 },
  warnings: [],
};
const INITIAL = 'm1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380';
const HOSTS = [
  { member: 'm1', pool: 'm1', dataDir: '/restored/prod/m1' },
  { member: 'm2', pool: 'host-b', dataDir: '/restored/prod/m2' },
];

/** Opens the console of a fleet whose restorers accept everything. `asked` has their requests, by subject. */
async function openConsole() {
  const asked: Record<string, Record<string, unknown>[]> = {};
  const request = async (subject: string, body: string): Promise<object> => {
    (asked[subject] ??= []).push(JSON.parse(body) as Record<string, unknown>);
    const answer =
      subject === 'etcdops.plan' ? PLAN : { id: 'r1', target: { kind: 'latest' }, kind: 'full', warnings: [] };
    return { string: () => JSON.stringify(answer) };
  };
  const nc = { request, subscribe: () => ({ closed: Promise.resolve(), unsubscribe: () => undefined }) };
  const lines: AuditLine[] = [];
  const gateway = await createGateway({
    version: '0.0.0',
    onFault: () => undefined,
    audit: (line: AuditLine) => void lines.push(line),
    reads: {
      [Symbol.asyncDispose]: async () => undefined,
      timeline: async () => ({ restoreMs: 3_000 }),
    } as unknown as Reads,
    fleet: {
      bus: { nc },
      lines: { read: async () => ({ clusters: [{ cluster: 'prod' }] }) },
      flags: ['--nats', 'nats://n:4222'],
      nats: { servers: ['nats://n:4222'] },
    } as unknown as FleetConnection,
    describeFailure: (_language, { message, remedy }) => ({ message, why: message, remedy }),
  });
  const { headers } = await gateway.app.inject({ url: gateway.newLink(), headers: HOST });
  const cookie = String(headers['set-cookie']).split(';')[0]!;
  const post = async <Answer>(path: string, payload: object, method: 'POST' | 'DELETE' = 'POST'): Promise<Answer> => {
    const url = `/api/v1/clusters/prod/${path}`;
    return (await gateway.app.inject({ method, url, payload, headers: { ...HOST, cookie } })).json<Answer>();
  };
  return { post, asked, lines, [Symbol.asyncDispose]: () => gateway[Symbol.asyncDispose]() };
}

test('each member is restored by its own restorer, all to the planned data, and each start is recorded', async () => {
  await using opened = await openConsole();
  const { post, asked, lines } = opened;
  const requestBody = { isWatched: true, initialCluster: INITIAL, hosts: HOSTS };
  const plan = await post<HostRestorePlan>('host-restore-plan', requestBody);
  expect(plan).toMatchObject({ revision: 70, timeline: 2, continuesAt: 1000, estimatedSeconds: 3 });
  expect(plan.starts?.[1]?.command).toEqual(
    expect.arrayContaining(['etcd', '--name=m2', '--data-dir=/restored/prod/m2']),
  );
  // With its pool, because the answer then shows whether that has a restorer.
  expect(asked['etcdops.plan']).toMatchObject([{ pool: 'm1' }, { pool: 'host-b' }]);

  const { revision, timeline, continuesAt } = plan;
  for (const host of HOSTS) {
    const start = { revision, timeline, continuesAt, token: plan.token, initialCluster: INITIAL, host };
    expect(await post('host-restores', start)).toEqual({ id: 'r1' });
  }
  const restores = asked['etcdops.restore']!;
  const { token } = restores[0]!;
  const same = { revision: 70, timeline: 2, bumpRevision: 930, markCompacted: true, token, initialCluster: INITIAL };
  expect(restores).toMatchObject([
    { ...same, pool: 'm1', dataDirs: [{ member: 'm1', dataDir: '/restored/prod/m1' }] },
    { ...same, pool: 'host-b', dataDirs: [{ member: 'm2', dataDir: '/restored/prod/m2' }] },
  ]);
  expect(plan.commands.map((words) => JSON.parse(words.at(-1)!) as unknown)).toEqual(restores);
  expect(lines.slice(-2)).toMatchObject(
    HOSTS.map((host) => ({ cluster: 'prod', outcome: 'ok', about: { revision: 70, continuesAt: 1000, ...host } })),
  );
});

test('tasks, pins and restores reach the restorers as they were requested', async () => {
  await using opened = await openConsole();
  const { post, asked } = opened;
  for (const kind of ['full', 'delta', 'verify']) await post('tasks', { kind });
  const pin = { revision: 5, timeline: 2, reason: 'audit' };
  await post('pins', pin);
  await post('pins/0000000a', {}, 'DELETE');
  const members = [{ name: 'm1', peerUrl: 'http://10.0.0.1:2380', dataDir: '/restored/m1' }];
  const state = { revision: 5, timeline: 2, token: 'planned' };
  for (const path of ['restore-plan', 'restores']) {
    await post(path, { ...state, members, isWatched: true, changes: { leases: 'drop' } });
  }
  const cluster = 'prod';
  const restore = {
    cluster,
    ...state,
    leases: 'drop',
    initialCluster: 'm1=http://10.0.0.1:2380',
    dataDirs: [{ member: 'm1', dataDir: '/restored/m1' }],
  };
  expect(asked).toEqual({
    'etcdops.snapshot': ['full', 'delta'].map((kind) => ({ cluster, kind })),
    'etcdops.verify': [{ cluster }],
    'etcdops.pin': [
      { cluster, ...pin, tag: expect.stringMatching(/^[0-9a-f]{8}$/) },
      { cluster, release: '0000000a' },
    ],
    'etcdops.plan': [restore],
    'etcdops.restore': [restore],
  });
});
