import type { Bus, JobAnswer } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, onTestFinished, test } from 'vitest';
import { ModelEtcd, outcomeOf, peerUrlOf } from '../members/testing/model-etcd.ts';
import { planQuorumRecovery } from './plan-quorum.ts';
import { readRecord } from './quorum-record.ts';
import { applyQuorumRecovery } from './recover-quorum.ts';
import type { QuorumRequest } from './recover-request.ts';

const INITIAL_CLUSTER = `m1=${peerUrlOf(1)},m2=${peerUrlOf(2)}`;

/** Two lost members with a restorer on each host, and a store that only the restorers reach. */
class Fleet {
  /** The requests for a restore. The id of each is its position. */
  readonly requests: Record<string, unknown>[] = [];
  readonly plans: Record<string, unknown>[] = [];
  revision = 50;
  bump = 1_000;
  /** What happens to the second member's restore; the first one always succeeds. */
  trouble: 'is not accepted' | 'fails' | 'is not awaited' | undefined;
  readonly #home = tempDir();
  readonly #etcd = new ModelEtcd([{ state: 'lost' }, { state: 'lost' }]);

  constructor() {
    onTestFinished(async () => {
      this.#etcd[Symbol.dispose]();
      await this.#home.remove();
    });
  }

  async record() {
    return (await readRecord(this.#home.path))!;
  }

  async recover(request: QuorumRequest = {}) {
    const stop = new AbortController();
    const context = {
      ...this.#etcd.context,
      signal: stop.signal,
      clusterName: 'test',
      stateDir: this.#home.path,
      openBackups: () => Promise.reject(new EtcdOpsError('STORE_UNREACHABLE', { message: 'down' })),
      connect: async () => this.#bus(stop),
    };
    const usual = { initialCluster: INITIAL_CLUSTER, startDataDir: '/data', pools: ['m2=b'], isDataOnly: true };
    await using plan = await planQuorumRecovery({ ...usual, ...request }, context);
    return await applyQuorumRecovery(plan, context);
  }

  #bus(stop: AbortController): Bus {
    const request = async (subject: string, body: string) => {
      const text = JSON.stringify(this.#answer(subject, JSON.parse(body) as Record<string, unknown>, stop));
      return { string: () => text };
    };
    const jsm = async () => ({ consumers: { info: async () => ({ num_waiting: 1 }) } });
    return { nc: { request }, jsm, [Symbol.asyncDispose]: async () => undefined } as unknown as Bus;
  }

  #answer(subject: string, body: Record<string, unknown>, stop: AbortController): object {
    if (subject.endsWith('.plan')) {
      this.plans.push(body);
      const { revision, bump } = this;
      const sizes = { full: 'full', cutFull: false, deltas: [], bytesToFetch: 0, expectedDbBytes: 0, warnings: [] };
      return { ...sizes, cluster: 'test', timeline: 2, revision, bumped: { by: bump, revision: revision + bump } };
    }
    if (subject.endsWith('.restore')) {
      if (body['pool'] === 'b' && this.trouble === 'is not accepted') return {};
      return { id: String(this.requests.push(body) - 1), target: { kind: 'latest' } };
    }
    const trouble =
      this.requests[Number(body['id'])]!['pool'] === 'b' && !stop.signal.aborted ? this.trouble : undefined;
    if (trouble === 'is not awaited') stop.abort();
    const state: JobAnswer['state'] = trouble === undefined ? 'done' : trouble === 'fails' ? 'failed' : 'running';
    return { ...body, kind: 'restore', cluster: 'test', acceptedAt: new Date(0).toISOString(), state, attempts: 0 };
  }
}

test('each restorer makes the data of its own member, and all get the same state and raise', async () => {
  const fleet = new Fleet();
  const history = { quotaBackendBytes: 2 ** 32 };
  const { record, onHosts } = await fleet.recover({ timeline: 2, history, dataDir: '/new/{name}' });
  expect(fleet.plans).toEqual([{ cluster: 'test', timeline: 2, safeBump: true, ...history }]);
  const state = { cluster: 'test', timeline: 2, revision: 50, bumpRevision: 1_000, markCompacted: true };
  const common = { ...state, ...history, initialCluster: INITIAL_CLUSTER, token: record.token };
  expect(fleet.requests).toEqual([
    { ...common, pool: 'm1', dataDirs: [{ member: 'm1', dataDir: '/new/m1' }] },
    { ...common, pool: 'b', dataDirs: [{ member: 'm2', dataDir: '/new/m2' }] },
  ]);
  expect(await fleet.record()).toEqual(record);
  expect([record, onHosts]).toMatchObject([
    { isOnHosts: true, startRevision: 1_050 },
    { isPlan: false, revision: 50, bumped: { revision: 1_050 } },
  ]);
});

test('complete data is made again only for a newer state, with another token', async () => {
  const fleet = new Fleet();
  const first = await fleet.recover();
  fleet.bump = 2_000;
  expect([await fleet.recover(), fleet.requests.length]).toEqual([first, 2]);
  fleet.revision = 51;
  const { record } = await fleet.recover();
  expect([record.startRevision, fleet.requests.length]).toEqual([2_051, 4]);
  expect(record.token).not.toBe(first.record.token);
});

test.for([
  ['is not accepted', 'BUS_MESSAGE_INVALID', 3, '-2'],
  ['fails', 'BUS_FAILED', 4, '-2'],
  ['is not awaited', 'CANCELLED', 2, ''],
] as const)(
  'a restore that %s ends the call with %s, and the next call completes it with the first raise',
  async ([trouble, code, requests, suffix]) => {
    const fleet = Object.assign(new Fleet(), { trouble });
    expect(await outcomeOf(() => fleet.recover())).toBe(code);
    const { token, startRevision } = await fleet.record();
    expect(startRevision).toBeUndefined();

    Object.assign(fleet, { trouble: undefined, bump: 2_000 });
    const { record, onHosts } = await fleet.recover();
    const dataDir = `/data/${token}${suffix}`;
    expect(record).toMatchObject({ token, dataDir, startRevision: 1_050 });
    expect(onHosts).toMatchObject({ bumped: { revision: 1_050 }, members: [{ dataDir }, { dataDir }] });
    const restore = { token, bumpRevision: 1_000, dataDirs: [{ dataDir }] };
    expect([fleet.requests.length, fleet.requests.slice(-2)]).toMatchObject([requests, [restore, restore]]);
  },
);

test('a directory that the user has named is asked for again under that name', async () => {
  const fleet = new Fleet();
  fleet.trouble = 'fails';
  await outcomeOf(() => fleet.recover({ dataDir: '/new' }));
  fleet.trouble = undefined;
  expect((await fleet.recover({ dataDir: '/new' })).record.dataDir).toBe('/new');
});

test.for(['m2', 'm2=', '=b'])('the pool %j is refused before a restorer is asked', async (word) => {
  const fleet = new Fleet();
  expect([await outcomeOf(() => fleet.recover({ pools: [word] })), fleet.plans]).toEqual(['USAGE', []]);
});
