import { dispatchTask, lastDone, lastDoneKey, readSummary, TASKS_STREAM, type TaskInput } from '@etcd-ops/bus';
import {
  BoltFile,
  DeltaEncoder,
  deltaKey,
  encodeFacts,
  manifestKey,
  pidNamespaceId,
  readInventory,
  readProofs,
  rowsAbove,
  type FullManifest,
} from '@etcd-ops/core';
import { eventually, startEtcd } from '@etcd-ops/test-kit';
import { randomUUID } from 'node:crypto';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { CLUSTER, need, storeFull, RestorerFixture } from './testing/restorer-fixture.ts';

const HOUR_MS = 3_600_000;

/**
 * Uploads the rows between two full snapshots as deltas of three revisions each, dated two hours ago. The manifest is that of the fixture's
 * last snapshot.
 */
async function storeDeltas(fixture: RestorerFixture, from: number, { clusterId }: FullManifest): Promise<string[]> {
  using file = BoltFile.open(fixture.dir.file('taken.db'));
  const keys: string[] = [];
  const beganMs = Math.floor(Date.now() / HOUR_MS - 2) * HOUR_MS;
  for (const block of rowsAbove(file, from)) {
    const last = block.main(block.rowCount - 1);
    for (let first = from + 1; first <= last; first += 3) {
      const end = Math.min(last, first + 2);
      const encoder = new DeltaEncoder({ clusterId: BigInt(`0x${clusterId}`), timeline: 1, epoch: '1'.repeat(32) });
      encoder.addRows(block, block.firstRowAbove(first - 1), block.firstRowAbove(end));
      const lastObservedMs = beganMs + keys.length * 20_000;
      encoder.addTime(end, lastObservedMs);
      const key = deltaKey({ cluster: CLUSTER, timeline: 1, first, last: end, lastObservedMs });
      await fixture.store.put(key, encoder.finish().bytes);
      keys.push(key);
    }
  }
  return keys;
}

function task(fields: Record<string, unknown>): TaskInput {
  const base = {
    version: 1,
    id: randomUUID(),
    cluster: CLUSTER,
    cause: 'request',
    createdAt: new Date().toISOString(),
  };
  return { ...base, ...fields } as TaskInput;
}

async function run(fixture: RestorerFixture, wanted: TaskInput): Promise<object> {
  expect(await dispatchTask(fixture.bus, wanted)).toBe('accepted');
  const key = lastDoneKey(wanted.kind, CLUSTER);
  const done = async () => (await lastDone(fixture.bus).get(key))?.value;
  await eventually(async () => (await done())?.taskId === wanted.id);
  // A task leaves the queue after its result is stored; until then, the next one of its kind is refused.
  const jsm = await fixture.bus.jsm();
  await eventually(async () => (await jsm.streams.info(TASKS_STREAM)).state.messages === 0);
  return (await done())!.summary;
}

const PROVE = { kind: 'verify', depth: 'prove', scope: { kind: 'newest' } };

describe('a restorer proves and merges', () => {
  it('what it rebuilt, from small deltas and from merged ones, and reports the result', async (ctx) => {
    need(ctx, 'etcd', 'nats-server');
    await using etcd = await startEtcd();
    await using fixture = await RestorerFixture.open(etcd.endpoints);
    await etcd.etcdctl('put', 'first', 'value');
    const base = await storeFull(fixture, etcd);
    for (let write = 0; write < 40; write++) await etcd.etcdctl('put', `key-${write % 7}`, `value ${write}`);
    const next = await storeFull(fixture, etcd);
    const small = await storeDeltas(fixture, base.revision, next);
    expect(small.length).toBeGreaterThan(10);

    // A killed process leaves such a directory behind. No process has this pid.
    const old = fixture.dir.file(`spool/restorer/compact-${randomUUID()}`);
    await mkdir(old, { recursive: true });
    const marker = { pid: 2 ** 30, start: '1', place: pidNamespaceId() };
    await writeFile(`${old}/etcd-ops-compact.json`, JSON.stringify(marker));

    const proven = await run(fixture, task(PROVE));
    expect(proven).toMatchObject({
      verdict: 'sound',
      findings: [],
      proofs: [{ verdict: 'open' }, { verdict: 'ok', equal: 1 }],
    });
    const { proven: record, restoreMs, recovery } = await readProofs(fixture.store, CLUSTER);
    expect(record?.record).toMatchObject({ proof: 'chain', from: 1, to: next.revision });
    expect(restoreMs).toBeGreaterThanOrEqual(0);
    expect(recovery?.recoveryMs).toBeGreaterThan(0);

    const merged = await run(fixture, task({ kind: 'merge' }));
    expect(merged).toMatchObject({ inputs: small.length });
    const { deltas } = (await readInventory(fixture.store, CLUSTER)).timelines[0]!;
    expect(deltas.length).toBe(small.length + readSummary('merge', merged).merged!);
    await fixture.store.delete(small);
    expect(await run(fixture, task(PROVE))).toMatchObject({ verdict: 'sound', proofs: [{}, { verdict: 'ok' }] });
    expect(await readdir(fixture.dir.file('spool'))).toEqual(['restorer']);
    expect(await readdir(fixture.dir.file('spool/restorer'))).toEqual([]);

    // Nothing is left to do, so the history gets no entry.
    const again = await run(fixture, task({ kind: 'merge' })).catch(() => undefined);
    expect(again ?? { merged: 0 }).toMatchObject({ merged: 0 });

    const { fulls } = (await readInventory(fixture.store, CLUSTER)).timelines[0]!;
    const bytes = await fixture.store.get(fulls[1]!.key);
    bytes[8_192 + 100]! ^= 1;
    await fixture.store.delete([fulls[1]!.key]);
    await fixture.store.put(fulls[1]!.key, bytes);
    const damaged = await run(fixture, task({ kind: 'verify', depth: 'read', scope: { kind: 'all' } }));
    expect(damaged).toMatchObject({ verdict: 'damaged', findings: [{ kind: 'damaged', what: fulls[1]!.key }] });
  });

  it('a chain into an interim full with the history of the cluster, or says why not', async (ctx) => {
    need(ctx, 'etcd', 'nats-server');
    await using etcd = await startEtcd();
    await using fixture = await RestorerFixture.open(etcd.endpoints);
    const base = await storeFull(fixture, etcd);
    for (let write = 0; write < 9; write++) await etcd.etcdctl('put', 'key', `value ${write}`);
    const next = await storeFull(fixture, etcd);
    await storeDeltas(fixture, base.revision, next);
    const readFulls = async () => (await readInventory(fixture.store, CLUSTER)).timelines[0]!.fulls;
    const { key: later } = (await readFulls())[1]!;
    await fixture.store.delete([manifestKey(later), later]);
    const interim = { kind: 'merge', interim: true };
    expect(await run(fixture, task(interim))).toEqual({ reason: 'no compaction of the cluster is recorded' });

    const samples = [{ at: new Date().toISOString(), revision: 8, compactRevision: 6, databaseBytes: 20_480 }];
    const facts = encodeFacts({ version: 1, kind: 'facts', cluster: CLUSTER, timeline: 1, memberId: '1', samples });
    await fixture.store.put(facts.key, facts.body);
    const summary = await run(fixture, task(interim));
    const { key, manifest } = (await readFulls())[1]!;
    expect(summary).toMatchObject({ base: { key, revision: 10, plainBytes: manifest.plainBytes } });
    expect(manifest).toMatchObject({ cause: 'compact', interim: true, compactRevision: 6 });
  });
});
