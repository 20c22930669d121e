import { expect, test } from 'vitest';
import type { Fields } from './loose-fields.ts';
import { proposalsFor } from './proposals.ts';

const propose = (endpoint: string, fields: Fields, ...leftOut: string[]) =>
  proposalsFor(endpoint, { fields: { cluster: 'prod', ...fields }, notes: [], leftOut }, '/restored');

test.each<Fields>([
  { revision: 5, timeline: 2 },
  { time: '2026-11-20T06:00:00Z', destination: 'far' },
  { beforeDelete: '/a/', prefix: true },
  { beforeDeletePrefix: '/a/' },
  { beforeDeleteNamespace: 'shop' },
  { snapshot: 'audit' },
])('every proposal keeps %j, and there is none once a part of it is lost', (moment) => {
  const proposals = propose('restore', { ...moment, dataDir: '/var/lib/etcd' });
  expect(proposals).toMatchObject(Array.from({ length: 5 }, () => ({ fields: moment })));
  for (const name of Object.keys(moment)) expect(propose('restore', {}, name)).toEqual([]);
});

test.each<[string, Fields, string[], string[]]>([
  ['restore', {}, ['id'], ['restore', 'plan']],
  ['restore', {}, ['id', 'dryRun'], ['plan']],
  ['plan', {}, [], ['plan']],
  ['cancel', { id: 'a' }, [], ['job']],
  ['pin', {}, [], ['pin']],
  ['pin', {}, ['unpin'], []],
  ['pin', { release: 'audit' }, [], []],
])('%s %j without %j leads only to %j', (endpoint, fields, leftOut, endpoints) => {
  expect([...new Set(propose(endpoint, fields, ...leftOut).map((one) => one.endpoint))]).toEqual(endpoints);
});

test.each<[string, Fields, Fields, Fields]>([
  ['rollback', { write: 'plan', diffs: 5 }, { diffs: 5 }, {}],
  ['undelete', { write: 'plan' }, {}, {}],
  ['history', { values: true }, { values: true }, {}],
  ['get', {}, {}, { keysOnly: true, limit: 20 }],
])('%s %j never writes, and shows values only while no field is lost', (endpoint, fields, whole, partial) => {
  expect(propose(endpoint, fields)[0]!.fields).toEqual({ cluster: 'prod', ...whole });
  expect(propose(endpoint, fields, 'below')[0]!.fields).toEqual({ cluster: 'prod', ...partial });
});
