import { ModelEtcd, type ModelMember } from '@etcd-ops/actions/members/testing';
import { clusterSpecSchema, type Position } from '@etcd-ops/bus';
import { encodeRevisionKey, listWitnesses, LocalStore, readWitness, RevisionDigest } from '@etcd-ops/core';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import { encodeRow, MemoryEtcd } from '@etcd-ops/etcd-client/testing';
import { createLogger, createMetrics } from '@etcd-ops/service-kit';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { createWitnessMetrics, runWitnessTask } from './witness-task.ts';

const COMPACTED = 20;
const CAPTURED = 30;

interface Member extends Partial<ModelMember> {
  /** It has other rows than those that were captured. */
  isRestored?: boolean;
  /** The compaction to which its hash refers. */
  compactRevision?: number;
  /** A new timeline begins while it computes its hash. */
  forksMeanwhile?: boolean;
}

function historyWith(value: string): MemoryEtcd {
  const history = new MemoryEtcd();
  while (history.revision < CAPTURED) history.set({ key: value });
  history.compactRevision = COMPACTED;
  return history;
}

function capturedPosition(): Position {
  const digest = new RevisionDigest();
  digest.update(encodeRevisionKey(CAPTURED, 0, false), encodeRow(historyWith('captured').rows.at(-1)!));
  return {
    version: 1,
    timeline: 1,
    revision: CAPTURED,
    digest: digest.hex(),
    sequence: 1,
    updatedAt: '2027-01-01T00:00:00Z',
  };
}

/** Runs the task after a compaction. Returns the stored hashes, and the disagreements in the metric and in the log. */
async function witness(members: Member[], previous: object = {}) {
  await using scratch = tempDir();
  using model = new ModelEtcd(members);
  const { access, signal } = model.context;
  let position = capturedPosition();
  await using etcd = await EtcdCluster.connect(access);
  for (const client of etcd.members()) {
    const index = access.endpoints.indexOf(client.endpoint);
    const { data = 1, compactRevision = 10, isRestored = false, forksMeanwhile = false } = members[index]!;
    const { keys } = historyWith(isRestored ? 'restored' : 'captured');
    client.watch = (options) => keys.watch(options);
    client.readAt = async (revision) => (revision < COMPACTED ? 'compacted' : 'ok');
    client.hashKV = async (revision?: number) => {
      if (forksMeanwhile) position = { ...position, timeline: 2 };
      return { hash: data, revision: revision ?? 0, compactRevision, memberId: BigInt(index + 1) };
    };
  }
  const metrics = createMetrics('test');
  const errors: string[] = [];
  const store = new LocalStore(scratch.path);
  const { summary } = await runWitnessTask({
    lastDone: { version: 1, taskId: 't', finishedAt: position.updatedAt, ok: true, summary: { ...previous } },
    spec: clusterSpecSchema.parse({ version: 1, name: 'test', ...access, store: { provider: 'Local', bucket: '/b' } }),
    positions: { get: async () => ({ value: position }) },
    logger: createLogger({ name: 'test', level: 'error', stream: { write: (line) => void errors.push(line) } }),
    clock: { now: () => Date.UTC(2027, 0), sleep: async () => undefined },
    store,
    etcd,
    metrics: createWitnessMetrics(metrics),
    signal,
  });
  const records = await Promise.all((await listWitnesses(store, 'test')).map(({ key }) => readWitness(store, key, [])));
  for (const record of records) {
    expect(record).toMatchObject({ timeline: 1, revision: COMPACTED, source: 'compaction' });
  }
  return {
    disagreeing: summary.disagreeing,
    hashes: records.map((record) => record!.hash).toSorted((left, right) => left - right),
    counted: Number(/disagreements_total\{.*\} (\d+)/.exec(await metrics.text())?.[1] ?? 0),
    logged: errors.filter((line) => line.includes('MEMBERS DISAGREE')).length,
  };
}

test.for<[string, Member[], hashes: number[], disagreements: number]>([
  ['equal hashes are stored once', [{}, {}, {}], [1], 0],
  ['a leader with other data is reported', [{ data: 2 }, {}, {}], [1, 2], 1],
  ['a follower with other data is reported', [{}, {}, { data: 2 }], [1, 2], 1],
  ['hashes of different compactions are not compared', [{}, { data: 2, compactRevision: 5 }, {}], [1, 2], 0],
  ['another compaction hides no difference', [{}, { data: 2, compactRevision: 5 }, { data: 3 }], [1, 2, 3], 1],
  ['a restored member is left out', [{}, { data: 2, isRestored: true }, {}], [1], 0],
  ['a learner is left out', [{}, { data: 2, isLearner: true }, {}], [1], 0],
  ['a lost member hides no difference', [{}, { data: 2, state: 'lost' }, { data: 3 }], [1, 3], 1],
  ['hashes that may belong to a new timeline are dropped', [{}, { data: 2 }, { forksMeanwhile: true }], [], 0],
])('%s', async ([, members, hashes, disagreements]) => {
  expect(await witness(members)).toMatchObject({ hashes, counted: disagreements, logged: disagreements });
});

const DISAGREED = { known: { timeline: 1 }, disagreeing: ['1', '2', '3'] };
/** Nothing was compacted since the hashes were read. */
const UNCHANGED = { ...DISAGREED, known: { timeline: 1, compactRevision: COMPACTED } };

test.for<[string, Member[], object, boolean]>([
  ['begins with different hashes', [{}, {}, { data: 2 }], {}, true],
  ['stands while no new hash is due', [{}, {}, {}], UNCHANGED, true],
  ['stands while a member is down', [{}, {}, { state: 'lost' }], DISAGREED, true],
  ['ends with equal hashes', [{}, {}, {}], DISAGREED, false],
  ['ends when a member was replaced', [{}, {}, {}], { ...UNCHANGED, disagreeing: ['1', '9'] }, false],
  ['ends with a restore', [{}, {}, { state: 'lost' }], { ...DISAGREED, known: { timeline: 0 } }, false],
])('a disagreement %s', async ([, members, previous, stands]) => {
  expect((await witness(members, previous)).disagreeing).toEqual(stands ? ['1', '2', '3'] : undefined);
});
