import type { LastDone } from '@etcd-ops/bus';
import { fullKey } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { lastProof } from './build-report.ts';

const done = (summary: object) => ({ finishedAt: '2026-11-20T06:00:00Z', ok: true, summary }) as LastDone;
const proof = (timeline: number, to: number, verdict = 'ok') => {
  const full = fullKey({ cluster: 'prod', timeline, revision: 1, createdAtMs: 1, codec: 'none' });
  return { full, to, verdict, ...(verdict === 'ok' && { provenTo: to }) };
};

test('the proven revision is one of the cluster since its last restore', () => {
  const verified = done({ proofs: [proof(1, 900)] });
  const raised = done({ origins: [{ timeline: 1, revision: 900, startsAt: 6_001_000 }] });
  expect(lastProof(verified, done({}), 1)?.revision).toBe(900);
  expect(lastProof(verified, done({}), 2)).toBeUndefined();
  expect(lastProof(verified, raised, 1)).toBeUndefined();
  expect(lastProof(done({ proofs: [proof(1, 900), proof(2, 1, 'open')] }), done({}), 2)).not.toHaveProperty('revision');
});

test('a failed proof counts after a restore, too', () => {
  expect(lastProof(done({ proofs: [proof(1, 900, 'failed')] }), done({}), 2)?.verdict).toBe('failed');
});
