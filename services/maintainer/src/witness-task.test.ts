import { ModelEtcd, type ModelMember } from '@etcd-ops/actions/members/testing';
import { clusterSpecSchema, positions, type Bus } from '@etcd-ops/bus';
import { listWitnesses, LocalStore, readWitness, RevisionDigest, writeRevisionKey } from '@etcd-ops/core';
import { EtcdCluster, EtcdMember, type Watch, type WatchOptions } from '@etcd-ops/etcd-client';
import { createLogger, createMetrics } from '@etcd-ops/service-kit';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { createWitnessMetrics, runWitnessTask } from './witness-task.ts';

const COMPACTED = 20;
const CAPTURED = { revision: 30, row: 'captured' };
const metrics = createWitnessMetrics(createMetrics('test'));

interface Member extends Partial<ModelMember> {
  /** Its row of the last captured revision. */
  row?: string;
  /** The compaction to which its hash refers. */
  compactRevision?: number;
}

function capturedDigest(): string {
  const [digest, key] = [new RevisionDigest(), Buffer.alloc(18)];
  digest.update(key.subarray(0, writeRevisionKey(key, 0, CAPTURED.revision, 0, false)), Buffer.from(CAPTURED.row));
  return digest.hex();
}

/** A watch from the first revision is refused as compacted, and any other delivers one row. */
function watchOf(row: string, { startRevision, sink }: WatchOptions): Watch {
  const deliver = () => {
    if (startRevision === 1) return { kind: 'canceled', compactRevision: COMPACTED };
    sink.row(startRevision, false, { view: () => Buffer.from(row) } as Parameters<typeof sink.row>[2], 0n);
    sink.batch(true, startRevision);
    return { kind: 'aborted' };
  };
  return { closed: Promise.resolve().then(deliver), cancel: () => undefined } as unknown as Watch;
}

/** Runs the task after a compaction. Returns the stored hashes, and how often it has counted and logged a disagreement. */
async function witness(members: Member[], forksAfter = Infinity) {
  await using scratch = tempDir();
  using model = new ModelEtcd(members);
  const { access, signal } = model.context;
  const indexOf = ({ endpoint }: EtcdMember): number => access.endpoints.indexOf(endpoint);
  const client = EtcdMember.prototype;
  let asked = 0;
  using spies = new DisposableStack();
  spies.use(vi.spyOn(client, 'readAt')).mockResolvedValue('compacted');
  spies.use(vi.spyOn(client, 'watch')).mockImplementation(function (this: EtcdMember, options) {
    return watchOf(members[indexOf(this)]!.row ?? CAPTURED.row, options);
  });
  vi.spyOn(client, 'hashKV').mockImplementation(async function (this: EtcdMember, revision = 0) {
    asked++;
    const { data = 1, compactRevision = 10 } = members[indexOf(this)]!;
    return { hash: data, revision, compactRevision, memberId: BigInt(indexOf(this) + 1) };
  });
  const bus = {} as Bus;
  const documents = Object.getPrototypeOf(positions(bus)) as { get(key: string): Promise<object> };
  spies.use(vi.spyOn(documents, 'get')).mockImplementation(async () => {
    const value = { timeline: asked > forksAfter ? 2 : 1, revision: CAPTURED.revision, digest: capturedDigest() };
    return { value };
  });
  const counted = spies.use(vi.spyOn(metrics.disagreements, 'add'));
  const errors: string[] = [];
  const store = new LocalStore(scratch.path);
  await using etcd = await EtcdCluster.connect(access);
  await runWitnessTask({
    spec: clusterSpecSchema.parse({ version: 1, name: 'test', ...access, store: { provider: 'Local', bucket: '/b' } }),
    bus,
    logger: createLogger({ name: 'test', level: 'error', stream: { write: (line) => void errors.push(line) } }),
    clock: { now: () => Date.UTC(2027, 0), sleep: async () => undefined },
    store,
    etcd,
    metrics,
    signal,
  });
  const records = await Promise.all((await listWitnesses(store, 'test')).map(({ key }) => readWitness(store, key, [])));
  for (const record of records) {
    expect(record).toMatchObject({ timeline: 1, revision: COMPACTED, source: 'compaction' });
  }
  return {
    hashes: records.map((record) => record!.hash).toSorted((left, right) => left - right),
    alarms: [counted.mock.calls.length, errors.filter((line) => line.includes('MEMBERS DISAGREE')).length],
  };
}

test.for<[Member[], hashes: number[], alarms: number]>([
  [[{}, {}, {}], [1], 0],
  [[{ data: 2 }, {}, {}], [1, 2], 1],
  [[{}, {}, { data: 2 }], [1, 2], 1],
  [[{}, { data: 2, compactRevision: 5 }, {}], [1, 2], 0],
  [[{}, { data: 2, compactRevision: 5 }, { data: 3 }], [1, 2, 3], 1],
  [[{}, { data: 2, row: 'restored' }, {}], [1], 0],
  [[{}, { data: 2, isLearner: true }, {}], [1], 0],
  [[{}, { data: 2, state: 'lost' }, { data: 3 }], [1, 3], 1],
])('of the members %j, the hashes %j are stored, with %i alarms', async ([members, hashes, alarms]) => {
  expect(await witness(members)).toEqual({ hashes, alarms: [alarms, alarms] });
});

test('hashes that may belong to a new timeline are neither stored nor compared', async () => {
  expect(await witness([{}, { data: 2 }, {}], 2)).toEqual({ hashes: [], alarms: [0, 0] });
});
