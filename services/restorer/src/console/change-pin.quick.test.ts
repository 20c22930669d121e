import type { PinRequest } from '@etcd-ops/bus';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { ServiceFixture } from '@etcd-ops/service-kit/testing';
import { missingServers, skipFor } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { changePin } from './change-pin.ts';

const UNTIL = '2099-01-01T00:00:00.000Z';

test('a request pins the named point once, and releases only the named pin', skipFor(missingServers()), async () => {
  await using fixture = await ServiceFixture.start({ spec: { name: 'test', endpoints: ['127.0.0.1:1'] } });
  const repository = new TestRepository(fixture.spec.store.bucket);
  writeModelStore(fixture.dir.file('full'), rowsOfHistory([[{ key: 'a' }], [{ key: 'b' }], [{ key: 'c' }]]));
  for (const timeline of [1, 2]) await repository.addFull(fixture.dir.file('full'), { timeline });
  const tools = {
    context: await fixture.createContext('restorer'),
    identities: undefined,
    signal: new AbortController().signal,
  };
  const change = (request: Omit<PinRequest, 'cluster'>) => changePin({ cluster: 'test', ...request }, tools);
  const pins = async (): Promise<string[]> =>
    (await repository.inventory())
      .retention!.pins.map(({ record }) => `${record.revision}@${record.timeline} ${record.until ?? 'for ever'}`)
      .toSorted();

  const tagged = { reason: 'test', revision: 3, timeline: 1, tag: '0000000a' };
  const { id } = await change(tagged);
  expect(await change(tagged)).toMatchObject({ id, revision: 3, timeline: 1 });
  await change({ reason: 'test', timeline: 1, tag: '0000000b' });
  await change({ reason: 'test', until: UNTIL });
  await expect(change({ reason: 'test', until: '2020-01-01T00:00:00Z' })).rejects.toMatchObject({ code: 'USAGE' });
  expect(await pins()).toEqual(['3@1 for ever', '4@1 for ever', `4@2 ${UNTIL}`]);
  await change({ release: id });
  expect(await pins()).toEqual(['4@1 for ever', `4@2 ${UNTIL}`]);

  // The request times out just after its pin was stored.
  const timeout = new AbortController();
  const store = await tools.context.openStore(fixture.spec.store);
  const put = store.put.bind(store);
  vi.spyOn(store, 'put').mockImplementation(async (key, ...rest) => {
    const stored = await put(key, ...rest);
    if (key.includes(tagged.tag)) timeout.abort();
    return stored;
  });
  await changePin({ cluster: 'test', ...tagged, name: 'late' }, { ...tools, signal: timeout.signal });
  expect(timeout.signal.aborted).toBe(true);
  expect(await pins()).toContain('3@1 for ever');
});

test(
  'a pin of the newest state has the waiting changes stored first',
  skipFor(missingServers()),
  async ({ signal }) => {
    await using fixture = await ServiceFixture.start({ spec: { name: 'test', endpoints: ['127.0.0.1:1'] } });
    const { bus, dir } = fixture;
    const repository = new TestRepository(fixture.spec.store.bucket);
    const rows = rowsOfHistory([[{ key: 'a' }], [{ key: 'b' }]]);
    writeModelStore(dir.file('full'), rows.slice(0, 1));
    await repository.addFull(dir.file('full'));
    const context = await fixture.createContext('restorer');
    // The delta arrives when the flush asks NATS for the stream, which is then empty.
    const jsm = await bus.jsm();
    vi.spyOn(bus, 'jsm').mockImplementationOnce(() => repository.addDelta(rows.slice(1)).then(() => jsm));
    expect(
      await changePin({ cluster: 'test', reason: 'test' }, { context, identities: undefined, signal }),
    ).toMatchObject({ revision: 3 });
  },
);
