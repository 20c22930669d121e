import type { HostRestoreBody } from '@etcd-ops/http-api';
import { expect, test } from 'vitest';
import { beginOnHosts, correctedHost, type Send, startOn, withStart } from './begin-on-hosts.ts';

const hosts = ['a', 'b'].map((member) => ({ member, pool: member, dataDir: `/restored/${member}` }));
const request: HostRestoreBody = { isWatched: true, initialCluster: 'a=http://a:2380,b=http://b:2380', hosts };

test('a member that is refused does not stop the others, and gets the same data later', async () => {
  const refusal = new Error('No restorer serves the pool "b"');
  const asked: [string, object][] = [];
  let isServed = false;
  const answer = (route: string, body: object): object => {
    asked.push([route, body]);
    // Each plan is made later than the one before it, and continues at a higher revision.
    if (route === 'host-restore-plan') {
      return { revision: 70, timeline: 2, continuesAt: 1000 * asked.length, token: `t${asked.length}` };
    }
    const { host } = body as { host: { member: string } };
    if (host.member === 'b' && !isServed) throw refusal;
    return { id: `id-${host.member}` };
  };
  const send: Send = async <Answer>(route: string, body: object) => answer(route, body) as Answer;
  const begun = await beginOnHosts(send, request, { revision: 70, timeline: 2 });
  expect(asked[0]).toEqual(['host-restore-plan', { ...request, revision: 70, timeline: 2 }]);
  expect(begun.starts).toEqual([
    { host: hosts[0], id: 'id-a' },
    { host: hosts[1], error: refusal },
  ]);

  isServed = true;
  const after = withStart(begun, await startOn(send, begun, hosts[1]!));
  expect(after.starts.map(({ id }) => id)).toEqual(['id-a', 'id-b']);
  const state = { revision: 70, timeline: 2, continuesAt: 1000, token: 't1', initialCluster: request.initialCluster };
  expect(asked.slice(1)).toEqual([hosts[0], hosts[1], hosts[1]].map((host) => ['host-restores', { ...state, host }]));
});

test('a member is restored again with the pool and the directory that were corrected', () => {
  const [first, second] = [hosts[0]!, hosts[1]!];
  const corrected = { member: 'b', pool: 'host-b', dataDir: '/srv/b' };
  expect(correctedHost({ hosts: [first, corrected] }, second)).toEqual(corrected);
  // The typed members cannot be read.
  expect(correctedHost({ hosts: [] }, second)).toEqual(second);
});
