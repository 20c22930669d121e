import type { ClusterReport } from '@etcd-ops/bus';
import { SERVICES } from '@etcd-ops/texts/parse';
import { expect, test } from 'vitest';
import { describeVerdict, type FleetFacts } from './fleet-verdict.ts';

const at = '2026-12-20T03:12:00Z';
const END = { timeline: 1, revision: 500, at };
const ETCD = { at, members: [{ name: 'a', version: '3.5.21', databaseBytes: 10 }], alarms: [], quotaBytes: 100 };
const UNREAD: ClusterReport = {
  cluster: 'prod',
  capture: { ...END, watching: true, etcd: ETCD },
  durable: END,
  last: { full: { at, ok: true } },
  schedules: { timezone: 'UTC', full: '@daily', deltaPeriodMs: 10_000, gcPeriodMs: 60_000 },
  failures: [],
};
const WELL = {
  ...UNREAD,
  repository: { at, restorable: END, invariants: { chain: 'yes', keys: 'yes' }, problems: [] },
};
const BROKEN = { ...WELL, repository: { ...WELL.repository, invariants: { chain: 'no' } } };
const services = Object.fromEntries(SERVICES.map((name) => [name, true]));
const verdictOf = (names: string[], fleet: Partial<FleetFacts>) =>
  describeVerdict(names, { clusters: [WELL], services, ...fleet }, Date.parse(at)).verdict;

test.each<[string, string, string[], Partial<FleetFacts>]>([
  ['well', 'all is confirmed', ['prod'], {}],
  ['unknown', 'the store was not read', ['prod'], { clusters: [UNREAD] }],
  ['unknown', 'a cluster has no report', ['prod', 'new'], {}],
  ['unknown', 'there is no cluster', [], {}],
  ['warning', 'the services are not known', ['prod'], { services: {} }],
  ['warning', 'a service is missing', ['prod'], { services: { ...services, uploader: false } }],
  ['critical', 'a chain is broken', ['prod', 'new'], { clusters: [BROKEN] }],
])('the verdict is %s if %s', (state, _, names, fleet) => {
  const verdict = verdictOf(names, fleet);
  expect([verdict.state, verdict.message.startsWith('All is well')]).toEqual([state, state === 'well']);
});

test('a missing uploader is critical once the backups have been behind for the limit', () => {
  const late = {
    ...WELL,
    lease: { seen: [] },
    capture: { ...END, watching: true, at: '2026-12-20T03:17:00Z', headRevision: 501 },
  };
  const fleet = { clusters: [late], services: { ...services, uploader: false } };
  const { verdict } = describeVerdict(['prod'], fleet, Date.parse(late.capture.at));
  expect(verdict).toMatchObject({ state: 'critical', outcomes: { current: 'critical' } });
  expect(verdict.problems).toContainEqual(expect.objectContaining({ id: 'service-missing', severity: 'critical' }));
});

test('only the reply about a single cluster has outcomes', () => {
  expect(verdictOf(['prod'], {}).outcomes).toEqual({
    current: 'good',
    restorable: 'good',
    etcd: 'good',
    intact: 'good',
  });
  expect(verdictOf(['prod', 'new'], {})).not.toHaveProperty('outcomes');
});

test('a thousand clusters with the same problem have a short verdict', () => {
  const names = Array.from({ length: 1_000 }, (_, index) => `edge-${index}`);
  const verdict = verdictOf(names, { clusters: names.map((cluster) => ({ ...BROKEN, cluster })) });
  expect(verdict.problems).toMatchObject([{ message: expect.stringContaining('1,000 clusters') }]);
  expect(JSON.stringify(verdict).length).toBeLessThan(1_000);
});
