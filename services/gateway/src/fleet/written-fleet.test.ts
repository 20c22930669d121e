import { gunzipSync } from 'node:zlib';
import type { ClusterReport } from '@etcd-ops/bus';
import type { Fleet } from '@etcd-ops/http-api';
import { expect, test, vi } from 'vitest';
import type { Describe } from './describe-fleet.ts';
import { FleetResponseCache } from './written-fleet.ts';
import type { FleetReports } from './fleet-lines.ts';

const lineOf = (cluster: string): ClusterReport => ({
  cluster,
  last: {},
  schedules: { timezone: 'UTC', full: '@daily', deltaPeriodMs: 0, gcPeriodMs: 1 },
  failures: [{ of: 'full', at: '2026-12-20T03:00:00Z', code: 'STORE_DENIED', message: 'no' }],
});

const only =
  (maySee: (name: string) => boolean) =>
  (reports: FleetReports): FleetReports => ({
    ...reports,
    clusters: reports.clusters.filter(({ cluster }) => maySee(cluster)),
  });

test('describes and compresses a list once for all its readers, and shows each only their clusters', async () => {
  const describe = vi.fn<Describe>(({ message }) => ({ message, why: message, remedy: '' }));
  const fleet = new FleetResponseCache();
  const read = { atMs: 0, clusters: ['a', 'b'].map(lineOf) };
  const wording = { describe, language: 'en', flags: [] } as const;
  const all = { narrow: only(() => true), isCompressed: true };
  const body = await fleet.of(read, wording, all);
  expect(await fleet.of(read, wording, all)).toBe(body);
  const namesIn = (text: string): string[] => (JSON.parse(text) as Fleet).clusters.map(({ name }) => name);
  expect(namesIn(gunzipSync(body).toString())).toEqual(['a', 'b']);
  for (const names of [['b'], ['a'], [], ['a', 'b']]) {
    const options = { narrow: only((name) => names.includes(name)), isCompressed: false };
    expect(namesIn(String(await fleet.of(read, wording, options)))).toEqual(names);
  }
  expect(describe).toHaveBeenCalledTimes(2);
});

test('a cluster with an open alarm keeps its state, and stands among those that need somebody', async () => {
  const at = '2026-12-20T02:58:41Z';
  const newest = { at, what: 'namespace', name: 'shop', keys: 214, timeline: 1, revision: 9 } as const;
  const clusters = [
    { ...lineOf('a'), failures: [] },
    { ...lineOf('b'), failures: [], deletions: { open: 2, newest } },
    lineOf('c'),
  ];
  const describe: Describe = ({ message }) => ({ message, why: message, remedy: '' });
  const options = { narrow: only(() => true), isCompressed: false };
  const body = await new FleetResponseCache().of(
    { atMs: 0, clusters },
    { describe, language: 'en', flags: [] },
    options,
  );
  expect((JSON.parse(body.toString()) as Fleet).clusters).toMatchObject([
    { name: 'b', verdict: 'critical', state: 'first-backup', urgency: 'bad', deletion: { name: 'shop', others: 1 } },
    { name: 'c', verdict: 'warning', state: 'backup-fails', urgency: 'look' },
    { name: 'a', verdict: 'warning', state: 'first-backup', urgency: 'look' },
  ]);
  expect(JSON.parse(body.toString())).toMatchObject({ verdict: 'critical' });

  const restricted = { ...options, narrow: only((name) => name !== 'b') };
  const others = await new FleetResponseCache().of(
    { atMs: 0, clusters },
    { describe, language: 'en', flags: [] },
    restricted,
  );
  expect(JSON.parse(others.toString())).toMatchObject({ verdict: 'warning' });
});
