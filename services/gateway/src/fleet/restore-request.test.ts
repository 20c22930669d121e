import type { PlanAnswer } from '@etcd-ops/bus';
import { restoreBodySchema } from '@etcd-ops/http-api';
import { expect, test } from 'vitest';
import { describeRestore, restoreRequest, type CommandReach } from './restore-request.ts';

test('the command restores each member into its own directory, also below a folder with the name of one', () => {
  const plan = { revision: 7, timeline: 1, deltas: [], bytesToFetch: 1, expectedDbBytes: 1, warnings: [] };
  const members = ['a', 'b'].map((name) => ({
    name,
    peerUrl: `https://${name}:2380`,
    dataDir: `/restored/prod-a/${name}`,
  }));
  const { command } = describeRestore(plan as unknown as PlanAnswer, {
    cluster: 'prod-a',
    body: { members, isWatched: false },
    restoreMs: undefined,
    flags: ['--bucket', '/backups'],
  });
  expect(command[command.indexOf('--data-dir') + 1]).toBe('/restored/prod-a/{name}');
});

test('a request may have a change that is a list', () => {
  const members = [{ name: 'a', peerUrl: 'https://a:2380', dataDir: '/restored/a' }];
  const body = restoreBodySchema.parse({ members, isWatched: false, changes: { onlyPrefix: ['/a/', '/b/'] } });
  expect(restoreRequest('prod', body).onlyPrefix).toEqual(['/a/', '/b/']);
});

test('a restore has the token of its plan, and without one a new token', () => {
  const plan = { revision: 7, timeline: 1, deltas: [], warnings: [] } as unknown as PlanAnswer;
  const body = { members: [{ name: 'a', peerUrl: 'https://a:2380', dataDir: '/restored/a' }], isWatched: false };
  const { token, command } = describeRestore(plan, { cluster: 'prod', body, restoreMs: undefined, flags: [] });
  expect(command.slice(-2)).toEqual(['--initial-cluster-token', token]);
  expect(restoreRequest('prod', { ...body, token }).token).toBe(token);
  const others = [1, 2].map(() => restoreRequest('prod', body).token);
  expect(new Set(['etcd-cluster', token, ...others]).size).toBe(4);
});

test('the command for a snapshot file has every flag of the store, or asks the fleet', () => {
  const plan = { revision: 7, timeline: 2, deltas: [], warnings: [] } as unknown as PlanAnswer;
  const members = [{ name: 'default', peerUrl: 'http://localhost:2380', dataDir: '/restored/file' }];
  const body = { members, isWatched: true, asFile: true as const };
  const commandWith = (reach: CommandReach): string =>
    describeRestore(plan, { cluster: 'prod', body, restoreMs: undefined, ...reach }).command.join(' ');
  expect(commandWith({ flags: ['--storage-provider', 'S3', '--bucket', 'b'] })).toBe(
    'etcd-ops restore --storage-provider S3 --bucket b --cluster-name prod --revision 7 --timeline 2 --to-file prod-7.db',
  );
  expect(commandWith({ flags: [], nats: { servers: ['nats://nats:4222'] } })).toMatch(
    /^nats --server nats:\/\/nats:4222 .*"snapshotFile":true/,
  );
});
