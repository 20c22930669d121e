import { utimesSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { writerKey, type WriterRecord } from '@etcd-ops/core';
import { faultyStore, ManualClock } from '@etcd-ops/core/testing';
import { ownProcess } from '../lease/writer-facts.ts';
import { expect, test } from 'vitest';
import { storedSite } from '../testing/stored-site.ts';
import { WriterPoll } from './writer-poll.ts';
import { LastWriterCheck } from './last-writer.ts';

const OWN = '1'.repeat(16);
const HOUR_S = 3_600;

/** By default, the only record is this host's, of an earlier boot an hour ago. */
interface Scene {
  own?: string;
  record?: Partial<WriterRecord>;
  ageS?: number;
  other?: { ageS: number; state: WriterRecord['state'] };
  state?: 'lost' | 'succeeded' | 'fenced';
}

// A number lets that many seconds pass before a poll at which the store works.
test.for<[string, Scene, string, string]>([
  ['a power failure', {}, '0', 'this'],
  [
    'a power failure before the store',
    { record: { process: { place: 'an earlier boot', pid: 1, start: '1' } } },
    'list 500 64 1',
    'unconfirmed unconfirmed unconfirmed this',
  ],
  ['a power failure while writes are refused', {}, 'put 0 65', 'unconfirmed unconfirmed this'],
  ['a record that the fence will watch', { ageS: 10 }, 'put', 'this'],
  ['a clean stop', { record: { state: 'ended' } }, 'list put', 'unconfirmed this'],
  ['a crash of the process', { record: { process: { ...ownProcess()!, start: '0' } } }, 'list 0', 'unconfirmed this'],
  ['a run in this process', { record: { process: ownProcess()! } }, 'list 0', 'unconfirmed this'],
  ['a new name', { record: { host: 'cp0' } }, 'list 0 104 1', 'unconfirmed unconfirmed unconfirmed this'],
  ['a stop and a new name', { record: { host: 'cp0', state: 'ended' } }, 'list 0 40', 'unconfirmed unconfirmed this'],
  ['a later writer', { other: { ageS: 1_000, state: 'ended' } }, 'list 0 list', 'unconfirmed other other'],
  ['a writer at work', { ageS: 1, other: { ageS: 20, state: 'writes' } }, '0', 'other'],
  ['an earlier writer', { other: { ageS: 2 * HOUR_S, state: 'writes' } }, '0', 'this'],
  ['a later claim', { other: { ageS: 1_000, state: 'claims' } }, '0', 'this'],
  ['the loss of its record', { own: '3'.repeat(16) }, '0', 'other'],
  ['the loss of its state', { state: 'lost' }, 'list', 'unconfirmed'],
  ['a known successor', { state: 'succeeded' }, 'list', 'other'],
  ['a fence', { state: 'fenced' }, 'list', 'other'],
  ['no run at all', { own: '' }, 'list', 'other'],
])('the last writer after %s', async ([, scene, events, expected], { signal }) => {
  const { own = OWN, record, ageS = HOUR_S, other, state } = scene;
  await using site = await storedSite();
  const { repository, spec: cluster, files: fenceFiles } = site;
  const addWriter = async (writer: string, age: number, fields?: Partial<WriterRecord>): Promise<void> => {
    await repository.addWriter({ writer, host: hostname(), endpoints: [], ttlMs: 180_000, silentMs: 0, ...fields });
    const atS = Date.now() / 1_000 - age;
    utimesSync(join(cluster.store.bucket, writerKey({ cluster: 'test', writer })), atS, atS);
  };
  await addWriter(OWN, ageS, record);
  if (other !== undefined) await addWriter('2'.repeat(16), other.ageS, { state: other.state });
  const wrote = state === 'succeeded' ? undefined : { host: hostname(), timeline: 1, revision: 2 };
  if (state !== 'lost') await fenceFiles.saveState({ writer: OWN, count: 1, wrote });
  if (state === 'fenced') await fenceFiles.fence({ reason: 'cloned', host: 'cp0', at: '' });
  const [store, clock] = [faultyStore(repository.store), new ManualClock(Date.now())];
  const writers = new WriterPoll('test', async () => store, clock);
  const check = new LastWriterCheck({ cluster, writers, fenceFiles, own, clock, signal });
  const outcomes: string[] = [];
  for (const event of events.split(' ')) {
    store.faults.length = 0;
    if (event === 'put' || event === 'list') store.faults.push({ call: event, nth: 0, kind: 'before' });
    else clock.skip(Number(event) * 1_000);
    check.doubt = undefined;
    outcomes.push(await check.read());
    expect(check.doubt !== undefined, 'the doubt is what holds the uploads').toBe(outcomes.at(-1) === 'unconfirmed');
  }
  expect(outcomes.join(' ')).toBe(expected);
});

test.for<[string, string, Partial<WriterRecord>, number]>([
  ['has expired', 'ended', {}, HOUR_S],
  ['is of a process that has died', 'ended', { process: { ...ownProcess()!, start: '0' } }, 0],
  ['may still be renewed', 'writes', {}, 100],
  ['names another host', 'writes', { host: 'cp0' }, HOUR_S],
])('after the drain, a record that %s says: %s', async ([, state, fields, ageS], { signal }) => {
  await using site = await storedSite();
  const { repository, spec: cluster, files: fenceFiles } = site;
  const kept = { writer: OWN, headRevision: 9, renewal: { count: 7, nonce: 'n' } };
  await repository.addWriter({ ...kept, host: hostname(), endpoints: [], ttlMs: 180_000, silentMs: 0, ...fields });
  const clock = new ManualClock(Date.now() + ageS * 1_000);
  const writers = new WriterPoll('test', async () => repository.store, clock);
  const check = new LastWriterCheck({ cluster, writers, fenceFiles, own: OWN, clock, signal });
  await check.read();
  await check.endRecord();
  const { record } = (await writers.list())[0]!;
  expect(record).toMatchObject({ ...kept, state, ...(state === 'ended' && { due: { revision: 9 } }) });
});
