import {
  checkRecipients,
  decodeTimelineRecord,
  deltaKey,
  DeltaEncoder,
  Identities,
  LocalStore,
  RowBlock,
  RowBlockBuilder,
  STORED_PLAIN,
  timelineRecordKey,
} from '@etcd-ops/core';
import { createLogger } from '@etcd-ops/service-kit';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import type { CutStep } from './delta-cutter.ts';
import { makeDurable } from './durable-step.ts';

const NAME = { cluster: 'c', timeline: 1, first: 11, last: 11, lastObservedMs: 1_000 };
const logger = createLogger({ level: 'silent', name: 'test' });
const { signal } = new AbortController();
const optionsIn = (path: string) => ({ store: new LocalStore(path), packing: STORED_PLAIN, logger, signal });

/** The row came with message 3 of the stream, and the step ends with message 5. */
function deltaStep({ key = deltaKey(NAME), row = 'a row', epoch = 'e' } = {}) {
  const builder = new RowBlockBuilder();
  builder.append(11, 0, false, Buffer.from(row));
  const encoder = new DeltaEncoder({ clusterId: 7n, timeline: 1, epoch: epoch.repeat(32), codec: 'none' });
  encoder.addRows(RowBlock.parse(builder.take()));
  encoder.addTime(11, 1_000);
  const position = { timeline: 1, revision: 11, digest: null, sequence: 5 };
  return { kind: 'delta', key, delta: encoder.finish(), position, rowsSequence: 3 } as const;
}

test('stored bytes are released from memory', async () => {
  await using dir = tempDir();
  const [step, options] = [deltaStep(), optionsIn(dir.path)];
  const { bytes } = step.delta;
  expect(await makeDurable(step, 'c', options)).toEqual({ step, storedBytes: bytes.length });
  expect(await options.store.get(step.key)).toEqual(bytes);
  expect(step.delta.bytes).toHaveLength(0);
});

test('a delta is encrypted to the recipients', async () => {
  await using dir = tempDir();
  const recipients = await checkRecipients((await Identities.generate()).recipients);
  const step = deltaStep({ key: `${deltaKey(NAME)}.age` });
  const options = { ...optionsIn(dir.path), packing: { ...STORED_PLAIN, recipients } };
  expect(Buffer.from(step.delta.bytes).includes('a row')).toBe(true);
  await makeDurable(step, 'c', options);
  expect((await options.store.get(step.key)).includes('a row')).toBe(false);
});

test('an object with the name of a delta counts only for what it has', async () => {
  await using dir = tempDir();
  const options = optionsIn(dir.path);
  const store = async (step: CutStep) => (await makeDurable(step, 'c', options)).step;
  const { key } = deltaStep();
  await store(deltaStep());
  expect(await store(deltaStep())).toMatchObject({ key, position: { sequence: 5 } });
  expect(await store(deltaStep({ epoch: 'f' }))).toMatchObject({ key, position: { sequence: 3 } });
  await expect(store(deltaStep({ row: 'another row' }))).rejects.toMatchObject({ code: 'STORE_EXISTS' });
  await options.store.put(key, Buffer.from('torn'));
  expect(await store(deltaStep())).toMatchObject({ key: deltaKey({ ...NAME, lastObservedMs: 1_001 }) });
});

test.for([
  ['first', undefined, undefined, [undefined, undefined]],
  ['fork', 1, 9, [1, 9]],
  ['fork', 2, 9, [undefined, undefined]],
  ['fork', 1, undefined, [undefined, undefined]],
  ['resume', 1, 9, undefined],
] as const)('a start (%s) after timeline %s and revision %s records %j', async ([cause, timeline, after, expected]) => {
  await using dir = tempDir();
  const options = optionsIn(dir.path);
  const start = { cause, timeline: 2, clusterId: 7n, revision: 4, observedMs: 1_000, after };
  await makeDurable({ kind: 'start', start, previous: timeline && { timeline } } as CutStep, 'c', options);
  const record = await options.store.get(timelineRecordKey('c', 2)).then(decodeTimelineRecord, () => undefined);
  expect(record && [record.previousTimeline, record.previousRevision]).toEqual(expected);
});
