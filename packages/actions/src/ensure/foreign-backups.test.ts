import type { WriterEntry } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { whyForeign } from './foreign-backups.ts';

const NOW_MS = Date.parse('2026-12-20T10:00:00.000Z');

function writer(
  timeline: number,
  host: string,
  changes: Partial<WriterEntry['record']> = {},
  ageMs = 3_600_000,
): WriterEntry {
  const id = String(timeline).repeat(16);
  const record: WriterEntry['record'] = {
    version: 1,
    kind: 'writer',
    cluster: 'prod',
    writer: id,
    state: 'writes',
    host,
    endpoints: ['http://127.0.0.1:2379'],
    clusterId: 'default',
    timeline,
    since: '2026-12-20T09:00:00.000Z',
    seenAt: '2026-12-20T09:00:00.000Z',
    ttlMs: 180_000,
    ...changes,
  };
  return { key: id, writer: id, bytes: 1, modifiedAtMs: NOW_MS - ageMs, record };
}

const own = { host: 'one', configured: 'default', machine: 'm1', nowMs: NOW_MS };

test.each([
  ['nothing is recorded', [], undefined],
  ['this host wrote it', [writer(2, 'one')], undefined],
  ['the host was replaced', [writer(2, 'dead')], undefined],
  [
    'another daemon began a timeline after that of this host',
    [writer(1, 'one'), writer(2, 'two')],
    /this host's cluster are in timeline 1/,
  ],
  [
    'another daemon began a timeline after that of the configured cluster',
    [writer(1, 'x'), writer(2, 'x', { clusterId: 'other' })],
    /this host's cluster are in timeline 1/,
  ],
  ['a live daemon backs up its own host', [writer(2, 'two', {}, 1_000)], /the daemon on two is backing it up/],
  [
    'the daemon had moved to another host, and its cluster forked there',
    [writer(1, 'one'), writer(2, 'two', { firstTimeline: 1 })],
    undefined,
  ],
  [
    'another machine of the same name began a timeline for a cluster of the same id',
    [writer(1, 'one', { machine: 'm1' }), writer(2, 'one', { machine: 'm2' })],
    /this host's cluster are in timeline 1/,
  ],
  [
    'a version that records no machine began the timeline',
    [writer(1, 'one', { machine: 'm1' }), writer(2, 'one')],
    undefined,
  ],
  [
    'a live daemon backs up etcds elsewhere',
    [writer(2, 'two', { endpoints: ['http://10.0.0.1:2379'] }, 1_000)],
    undefined,
  ],
  ['the daemon there has stopped', [writer(2, 'two', { state: 'ended' }, 1_000)], undefined],
] as const)('%s', (_, writers, expected) => {
  const found = whyForeign(writers, 2, own);
  if (expected === undefined) expect(found).toBeUndefined();
  else expect(found).toMatch(expected);
});

test('the new cluster id of restored members is no evidence of another cluster', () => {
  const peerUrls = ['http://a:2380', 'http://b:2380'];
  const members = peerUrls.map((url, index) => ({
    id: `${index}`,
    name: `m${index}`,
    peerUrls: [url],
    clientUrls: [],
  }));
  const writers = [writer(1, 'x'), writer(2, 'x', { clusterId: 'derived', members })];
  expect(whyForeign(writers, 2, { ...own, peerUrls })).toBeUndefined();
  expect(whyForeign(writers, 2, { ...own, peerUrls: ['http://c:2380', 'http://d:2380'] })).toContain('timeline 1');
});
