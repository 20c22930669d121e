import { expect, test } from 'vitest';
import { hashed, sampleCluster, type SampleMember } from '@etcd-ops/health/testing';
import { planSpace, safeRevision } from './plan-space.ts';

const NOSPACE = [{ memberId: 1n, kind: 'NOSPACE' as const }];
/** Samples have a database of 2 MB. */
const full: SampleMember = { quotaBytes: 2_000_000 };
const largeQuota: SampleMember = { quotaBytes: 20_000_000 };

test('a full cluster is backed up before anything is removed, and a write proves the end', () => {
  const { steps, why } = planSpace(sampleCluster([largeQuota, full, largeQuota], NOSPACE));
  expect(steps).toEqual(['backup', 'compact', 'defragment', 'disarm', 'prove']);
  expect(why.en).toBe('m2 uses 100 % of its quota; the NOSPACE alarm is active');
  expect(planSpace(sampleCluster([full])).steps).not.toContain('disarm');
  expect(planSpace(sampleCluster([{}], NOSPACE)).why.en).toContain('not known');
});

test('after an interruption behind the defragmentation, only the alarm is left', () => {
  expect(planSpace(sampleCluster([largeQuota], NOSPACE)).steps).toEqual(['disarm', 'prove']);
  expect(() => planSpace(sampleCluster([largeQuota]))).toThrow('The database is well below its quota');
});

test('no member pauses while another one is away', () => {
  expect(() => planSpace(sampleCluster([full, full, { answers: false }], NOSPACE))).toThrow(
    /while m3 does not respond/,
  );
});

test('a member that cannot be asked may be the full one, and members that differ keep their history', () => {
  expect(() => planSpace(sampleCluster([largeQuota, largeQuota, { answers: false, isConnected: true }]))).toThrow(
    'm3 does not respond',
  );
  const differing = [1, 2, 1].map((hash) => ({ ...full, ...hashed(hash) }));
  const remedy = expect.stringContaining('`etcd-ops recover member m2`');
  expect(() => planSpace(sampleCluster(differing, NOSPACE))).toThrow(expect.objectContaining({ remedy }));
});

test('history that is not captured yet is never compacted', () => {
  expect([safeRevision(90, 70), safeRevision(90, 95), safeRevision(90, undefined)]).toEqual([70, 90, 90]);
});
