import { writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { findRemovedCluster } from './host-problems.ts';

const SPEC = { version: 1, name: 'prod', endpoints: ['http://a:2379'], store: { provider: 'Local', bucket: '/b' } };
const STORED = { store: '/b', fulls: 1, deltas: 0, bytes: 1, gaps: 0, incomplete: 0, damaged: 0, failedProofs: [] };

test.each([
  { when: 'its own record is still valid', cluster: 'prod', host: hostname(), ids: ['no-daemon'] },
  { when: 'no record is left', cluster: 'prod', host: undefined, ids: ['no-daemon'] },
  { when: 'another host has taken over', cluster: 'prod', host: `${hostname()}-2`, ids: [] },
  { when: 'it never had that cluster', cluster: 'other', host: hostname(), ids: [] },
])('a daemon that answers without a cluster has the problems $ids if $when', async ({ cluster, host, ids }) => {
  await using state = tempDir();
  writeFileSync(
    state.file('daemon.json'),
    JSON.stringify({ stateDir: state.path, pid: 1, place: '', clusters: [SPEC] }),
  );
  const repository = { ...STORED, ...(host !== undefined && { writer: { host, renewedAt: '', seenAt: '' } }) };
  const problems = await findRemovedCluster({ cluster, status: { repository } }, state.path);
  expect(problems.map(({ id }) => id)).toEqual(ids);
});
