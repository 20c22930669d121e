import { Readable } from 'node:stream';
import type { HistoryEntry } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { notedHistory, type ChangeNote, type NoteOptions } from './noted-history.ts';

const key = Buffer.from('/registry/deployments/shop/web');
const REPLICAS = { 'f:spec': { 'f:replicas': {} } };
const IMAGE = { 'f:spec': { 'f:containers': { 'k:{"name":"web"}': { '.': {}, 'f:image': {} } } } };

function entry(version: number, object: object): HistoryEntry {
  const value = Buffer.from(JSON.stringify({ apiVersion: 'v1', kind: 'Deployment', ...object }));
  const put = { key, value, version, createRevision: 1, modRevision: version, lease: 0n };
  return { revision: version, key, put, storedBytes: 0, isTimeClose: true };
}

function deployment(version: number, replicas: number, image: string, managedFields: object[]): HistoryEntry {
  const spec = { replicas, containers: [{ name: 'web', image }] };
  return entry(version, { metadata: { generation: version, managedFields }, spec });
}

async function notesOf(entries: HistoryEntry[], options?: NoteOptions): Promise<(ChangeNote | undefined)[]> {
  const notes: (ChangeNote | undefined)[] = [];
  for await (const { note } of notedHistory(Readable.from(entries), options)) notes.push(note);
  return notes;
}

test('each write has its manager, also without a new time in its entry', async () => {
  const helm = { manager: 'helm', operation: 'Update', time: '2026-11-20T06:00:00Z', fieldsV1: IMAGE };
  const scale = { manager: 'kubectl', operation: 'Update', subresource: 'scale', fieldsV1: REPLICAS };
  const notes = await notesOf([
    deployment(1, 3, 'a', [helm]),
    deployment(2, 0, 'a', [helm, scale]),
    deployment(3, 5, 'a', [helm, scale]),
    deployment(4, 5, 'b', [helm, scale]),
  ]);
  expect(notes).toEqual([
    { managers: ['helm'] },
    { managers: ['kubectl-scale'], fields: [{ path: 'spec.replicas', before: '3', after: '0' }] },
    { managers: ['kubectl-scale'], fields: [{ path: 'spec.replicas', before: '0', after: '5' }] },
    { managers: ['helm'], fields: [{ path: 'spec.containers.web.image', before: 'a', after: 'b' }] },
  ]);
});

test('a first entry is compared with the state before it, and without one blames no manager', async () => {
  const owners = [{ manager: 'helm', time: '2026-11-20T06:00:00Z' }];
  const [first, second] = [deployment(1, 3, 'a', owners), deployment(2, 0, 'a', owners)];
  expect(await notesOf([second])).toEqual([undefined]);
  expect(await notesOf([second], { earlier: () => [first] })).toEqual([
    { fields: [{ path: 'spec.replicas', before: '3', after: '0' }] },
  ]);
});

test('scaling to zero has no name, and records that were written back blame nobody', async () => {
  const helm = (time: string, fieldsV1: object) => ({ manager: 'helm', time: `2026-11-20T0${time}:00:00Z`, fieldsV1 });
  const notes = await notesOf([
    deployment(1, 3, 'a', [helm('7', REPLICAS)]),
    deployment(2, 0, 'a', [helm('7', IMAGE)]),
    deployment(3, 0, 'b', [helm('6', IMAGE)]),
  ]);
  expect(notes.map((note) => note?.managers)).toEqual([['helm'], ['unknown (scale)'], undefined]);
});

const owner = (manager: string, second: number, fieldsV1: object) => ({
  manager,
  time: `2026-11-20T06:00:0${second}Z`,
  fieldsV1,
});
const CREATED = owner('kubectl-create', 1, { ...REPLICAS, 'f:metadata': { 'f:labels': {} } });
const WITHOUT_REPLICAS = { ...CREATED, fieldsV1: { 'f:metadata': { 'f:labels': {} } } };

test.for<[string, object[]]>([
  ['had lost the field', [WITHOUT_REPLICAS, owner('kubectl-patch', 5, REPLICAS)]],
  ['had lost it within the same second', [WITHOUT_REPLICAS, owner('kubectl-patch', 1, REPLICAS)]],
  ['had lost all its fields', [owner('kubectl-replace', 5, REPLICAS)]],
  ['follows our own write through the API server', [owner('etcd-ops', 5, REPLICAS)]],
])('a manager whose entry is written back is not named, if it %s', async ([, between]) => {
  const notes = await notesOf([
    deployment(1, 3, 'a', [CREATED]),
    deployment(2, 9, 'a', between),
    deployment(3, 3, 'a', [CREATED]),
  ]);
  expect(notes.map((note) => note?.managers?.length)).toEqual([1, 1, undefined]);
});

test('an undeleted object does not name its creator, and a new one of the same name does', async () => {
  const created = (uid: string, afterSeconds: number): HistoryEntry => ({
    ...entry(1, { metadata: { uid, managedFields: [CREATED] } }),
    reachedMs: Date.parse(CREATED.time) + afterSeconds * 1_000,
  });
  const deleted = { revision: 2, key, put: undefined, storedBytes: 0, isTimeClose: true };
  const lastManagers = async (...entries: HistoryEntry[]) => (await notesOf(entries)).at(-1)?.managers;
  expect(await lastManagers(created('a', 0), deleted, created('a', 5))).toBeUndefined();
  expect(await lastManagers(created('a', 0), deleted, created('b', 5))).toEqual(['kubectl-create']);
  expect(await lastManagers(created('a', 3_600))).toBeUndefined();
  expect(await lastManagers({ ...created('a', 3_600), isTimeClose: false })).toEqual(['kubectl-create']);
});

test('an object that is created again is not compared with the deleted one', async () => {
  const other = (version: number) => ({ ...entry(version, { metadata: {} }), key: Buffer.from(`${key.toString()}-2`) });
  const deleted = { revision: 2, key, put: undefined, storedBytes: 0, isTimeClose: true };
  // The update of the other object makes the history read the earlier writes, which include the deleted object.
  const notes = await notesOf([deleted, other(2), deployment(1, 5, 'b', [CREATED])], {
    earlier: () => [deployment(1, 3, 'a', [CREATED]), other(1)],
  });
  expect(notes.at(-1)).toEqual({ managers: ['kubectl-create'] });
});

test('the note of a Secret has no value', async () => {
  const secret = (version: number, password: string) =>
    entry(version, { kind: 'Secret', metadata: {}, data: { password } });
  expect((await notesOf([secret(1, 'old'), secret(2, 'new')]))[1]).toEqual({ fields: [{ path: 'data.password' }] });
});
