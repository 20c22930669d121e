import assert from 'node:assert';
import type { MemberDisk } from '@etcd-ops/etcd-client';
import { MemberReader } from '@etcd-ops/health/members';
import { expect, test } from 'vitest';
import { ModelEtcd } from '../members/testing/model-etcd.ts';
import { observeCluster } from './cluster-view.ts';
import { nextDefragStep } from './defrag-plan.ts';
import { defragFaultOf } from './etcd-faults.ts';
import { skippedAsRisky } from './scheduled-risk.ts';

const MB = 1_000_000;
const LIMITS = { reclaimBytesMin: MB, reclaimRatioMin: 0.2, lagEntriesMax: 1_000, isScheduled: true };
const roomy = { path: '/data', freeBytes: 1_000 * MB };
const measured: MemberDisk = { kind: 'measured', data: roomy };

test.for([
  ['corrupts', ['2.3.8', '3.2.32', '3.3.18', '3.4.0', '3.4.3', '3.5.0', '3.5.5']],
  ['crashes', ['3.3.19', '3.3.27', '3.4.4', '3.4.34', '3.5.6', '3.5.16', 'v3.5.13-k3s1']],
  [undefined, ['3.4.35', '3.4.100', '3.5.17', '3.5.21+vendor', '3.6.0', '3.10.1', '4.0.0']],
  ['unknown', ['', 'not_decided', '3.6', '3.6.0-alpha.0', '3.5.20-rc.1', 'etcd 3.6.0']],
] as const)('the fault %s', ([fault, versions]) => {
  for (const version of versions) expect([version, defragFaultOf(version)]).toEqual([version, fault]);
});

/** Returns a cluster whose members all have free pages. m1 is the leader. */
async function clusterOf(...members: [version: string, disk?: MemberDisk | undefined][]) {
  using etcd = new ModelEtcd(members.map(() => ({ dbBytes: 40 * MB, dbInUseBytes: 18 * MB })));
  using reader = new MemberReader(etcd.context.access);
  const view = await observeCluster(reader);
  for (const [index, [version, disk]] of members.entries()) {
    view.members[index]!.status!.version = version;
    view.members[index]!.disk = disk;
  }
  return view;
}

test.for<[string, MemberDisk | undefined, string]>([
  ['3.5.16', undefined, 'risky'],
  ['3.5.16', { kind: 'not-found', guess: roomy }, 'risky'],
  ['3.5.16', measured, 'defragment'],
  ['3.5.17', undefined, 'defragment'],
  ['3.5.17', { kind: 'not-found', guess: undefined }, 'defragment'],
  ['3.5.5', measured, 'risky'],
  ['', measured, 'risky'],
])('etcd %j with the disk %j is %s on schedule, and defragmented on request', async ([version, disk, kind]) => {
  const view = await clusterOf([version, disk]);
  expect(nextDefragStep(view, new Set(), LIMITS).kind).toBe(kind);
  expect(nextDefragStep(view, new Set(), { ...LIMITS, isScheduled: false }).kind).toBe('defragment');
});

test('the safe members are defragmented first, and a skipped leader keeps its role', async () => {
  const view = await clusterOf(['3.5.16'], ['3.5.16'], ['3.5.16', measured]);
  expect(nextDefragStep(view, new Set(), LIMITS)).toMatchObject({ kind: 'defragment', member: { name: 'm3' } });
  expect(nextDefragStep(view, new Set([3n]), LIMITS)).toMatchObject({
    kind: 'risky',
    skipped: [{ name: 'm1' }, { name: 'm2' }],
  });
});

test('a member that has nothing to gain is not reported', async () => {
  const limits = { ...LIMITS, reclaimBytesMin: 100 * MB };
  expect(nextDefragStep(await clusterOf(['3.5.0']), new Set(), limits).kind).toBe('finished');
});

test('the failure names every skipped member with its reason, and is not retried', async () => {
  const full: MemberDisk = { kind: 'measured', data: { path: '/full', freeBytes: MB } };
  const view = await clusterOf(['3.5.5', measured], ['3.5.5', measured], ['3.6.0', full], ['dev', measured]);
  const step = nextDefragStep(view, new Set(), LIMITS);
  assert(step.kind === 'risky');
  expect(skippedAsRisky(step.skipped, 'nothing was defragmented')).toMatchObject({
    message: expect.stringMatching(/m3, because .* at \/full; and m1, m2, because .* 3\.5\.5; and m4, because .*"dev"/),
    remedy: expect.stringMatching(/^Free up .* Upgrade etcd .*recover space --defragment/),
    retriable: false,
  });
});
