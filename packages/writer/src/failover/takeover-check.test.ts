import { utimesSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { EtcdOpsError, isEtcdOpsError, orError, systemClock, writerKey, type WriterRecord } from '@etcd-ops/core';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import { faultyStore, ManualClock } from '@etcd-ops/core/testing';
import { expect, test, vi } from 'vitest';
import { storedSite } from '../testing/stored-site.ts';
import { TakeoverCheck } from './takeover-check.ts';
import { WriterPoll } from './writer-poll.ts';

// This etcd is behind the backups, so its rows differ. The active daemon renews its record before every poll except a `silent` one.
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

interface Silence {
  /** The record of the other daemon, which expired long ago. */
  last?: Partial<WriterRecord>;
  /** This host has an expired record, too, which is this much newer. */
  ownLaterS?: number;
}

// A number lets that many seconds pass before a poll at which the store works.
test.for<[Silence, string, string]>([
  [{}, '0', 'free'],
  [{}, 'put put 0 104 1', 'fails fails waits waits free'],
  [{}, 'put 80 put 80 104 1', 'fails waits fails waits waits free'],
  [{}, 'list 500 105', 'fails waits free'],
  [{}, 'etcd 0', 'fails free'],
  [{ last: { state: 'ended' } }, 'put 0 39 1', 'fails waits waits free'],
  [{ last: { state: 'ended', host: hostname() } }, 'put', 'free'],
  [{ last: { host: hostname() } }, 'put 0', 'fails waits'],
  [{ last: { endpoints: ['127.0.0.1:1'] } }, '0 119 1', 'fails fails free'],
  [{ last: { endpoints: ['127.0.0.1:1'], clusterId: '2' } }, '0', 'free'],
  [{ ownLaterS: 1 }, 'put', 'free'],
  [{ ownLaterS: 0 }, 'put', 'free'],
  [{ ownLaterS: -1 }, 'put 0', 'fails waits'],
])('with %j and the failures "%s", a standby: %s', async ([{ last, ownLaterS }, events, expected], { signal }) => {
  await using site = await storedSite();
  const { repository, spec: cluster, files: fenceFiles } = site;
  const addWriter = async (writer: string, atS: number, fields?: Partial<WriterRecord>): Promise<void> => {
    await repository.addWriter({ writer, host: 'silenced', endpoints: [], ttlMs: 180_000, ...fields });
    utimesSync(join(cluster.store.bucket, writerKey({ cluster: 'test', writer })), atS, atS);
  };
  const own = '2'.repeat(16);
  await addWriter('1'.repeat(16), 1_000, last);
  if (ownLaterS !== undefined) await addWriter(own, 1_000 + ownLaterS);
  const [store, clock] = [faultyStore(repository.store), new ManualClock(Date.now())];
  const writers = new WriterPoll('test', async () => store, clock);
  const check = new TakeoverCheck({ cluster, writers, fenceFiles, own, clock, signal });
  const etcd = { clusterId: 1n, chooseForWatch: async () => undefined, [Symbol.asyncDispose]: async () => undefined };
  using connect = vi.spyOn(EtcdCluster, 'connect');
  const outcomes: string[] = [];
  for (const event of events.split(' ')) {
    connect.mockResolvedValue(Object.setPrototypeOf(etcd, EtcdCluster.prototype) as EtcdCluster);
    store.faults.length = 0;
    if (event === 'put' || event === 'list') store.faults.push({ call: event, nth: 0, kind: 'before' });
    else if (event === 'etcd') connect.mockRejectedValue(new EtcdOpsError('ETCD_UNREACHABLE', { message: 'Down' }));
    else clock.skip(Number(event) * 1_000);
    const host = await orError(() => check.findActiveHost());
    outcomes.push(host === undefined ? 'free' : isEtcdOpsError(host) ? 'fails' : 'waits');
  }
  expect(outcomes.join(' ')).toBe(expected);
});

test.for<[string, Partial<WriterRecord>, boolean]>([
  ['backs up a lone etcd of its own host', {}, true],
  ['may reach this very etcd', { endpoints: ['etcd.invalid:1'] }, false],
  ['has begun a timeline that is not stored yet', { timeline: 3 }, false],
  ['has stopped', { state: 'ended' }, false],
])(
  'a former writer with other rows, whose successor %s (%j), is fenced at once: %s',
  async ([, successor, expected], { signal }) => {
    await using site = await storedSite();
    const { repository, spec: cluster, files: fenceFiles } = site;
    const own = '2'.repeat(16);
    await fenceFiles.saveState({ writer: own, count: 1, wrote: { host: hostname(), timeline: 1, revision: 2 } });
    await repository.addWriter({
      host: 'successor',
      endpoints: ['127.0.0.1:1'],
      timeline: 2,
      silentMs: 0,
      ...successor,
    });
    const head = { clusterId: 1n, revision: 1, raftTerm: 1n };
    const chooseForWatch = async () => ({ head, member: { linearizableRead: async () => head } });
    const etcd = { clusterId: 1n, chooseForWatch, [Symbol.asyncDispose]: async () => undefined };
    using _connect = vi
      .spyOn(EtcdCluster, 'connect')
      .mockResolvedValue(Object.setPrototypeOf(etcd, EtcdCluster.prototype) as EtcdCluster);
    const writers = new WriterPoll('test', async () => repository.store, systemClock);
    await orError(() =>
      new TakeoverCheck({ cluster, writers, fenceFiles, own, clock: systemClock, signal }).findActiveHost(),
    );
    expect((await fenceFiles.readFencing()) !== undefined).toBe(expected);
  },
);
