import { EtcdOpsError, isEtcdOpsError, orError, systemClock } from '@etcd-ops/core';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import { expect, test, vi } from 'vitest';
import { storedSite } from '../fence/testing/stored-site.ts';
import { TakeoverCheck } from './takeover-check.ts';
import { WriterPoll } from './writer-poll.ts';

// This etcd is behind the backups, so its rows differ. The writer renews its record before each poll but a silent one.
test.for([
  ['poll poll poll', 'waits waits fenced'],
  ['poll silent silent silent', 'waits waits waits waits'],
  ['poll poll election poll poll', 'waits waits waits waits fenced'],
  ['poll poll leaderless poll poll poll', 'waits waits waits waits waits fenced'],
  ['poll poll outage poll poll poll', 'waits waits fails waits waits fenced'],
  ['poll poll poll lifted poll poll', 'waits waits fenced waits waits fenced'],
] as const)('only unbroken evidence fences a standby: %s', async ([events, expected], { signal }) => {
  await using site = await storedSite();
  const { repository, spec: cluster, files: fenceFiles } = site;
  using connect = vi.spyOn(EtcdCluster, 'connect');
  const writers = new WriterPoll('test', async () => repository.store, systemClock);
  const check = new TakeoverCheck({ cluster, writers, fenceFiles, own: '', clock: systemClock, signal });
  const outcomes: string[] = [];
  let raftTerm = 1n;
  for (const [index, event] of events.split(' ').entries()) {
    if (event === 'election') raftTerm++;
    if (event === 'lifted') await fenceFiles.release();
    const seenAt = new Date(index + 1).toISOString();
    if (event !== 'silent') {
      await repository.addWriter({ host: 'active', endpoints: [], timeline: 2, seenAt, silentMs: 0 });
    }
    const head = { clusterId: 1n, revision: 1, raftTerm };
    const etcd = {
      clusterId: 1n,
      chooseForWatch: async () => {
        if (event === 'leaderless') throw new Error('No leader');
        return { head, member: { linearizableRead: async () => head } };
      },
      [Symbol.asyncDispose]: async () => undefined,
    };
    connect.mockResolvedValue(Object.setPrototypeOf(etcd, EtcdCluster.prototype) as EtcdCluster);
    if (event === 'outage') connect.mockRejectedValue(new EtcdOpsError('ETCD_UNREACHABLE', { message: 'It is down' }));
    const host = await orError(() => check.findActiveHost());
    outcomes.push(host === 'active' ? 'waits' : isEtcdOpsError(host, 'REPOSITORY_IN_USE') ? 'fenced' : 'fails');
  }
  expect(outcomes.join(' ')).toBe(expected);
});
