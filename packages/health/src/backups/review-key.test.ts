import type { ObjectStore } from '@etcd-ops/core';
import { expect, test, vi } from 'vitest';
import { judgeProofs } from './judge-repository.ts';
import { reviewKey } from './review-key.ts';

const nowMs = Date.parse('2026-12-20T03:12:00Z');
const ago = (hours: number): number => nowMs - hours * 3_600_000;

test.for([
  ['the first backup is minutes old', { sinceMs: ago(0.1) }, 0, []],
  ['no proof has missed the key yet', {}, 1, ['nothing-proven']],
  ['a proof has missed it', { refusedMs: ago(1) }, 0, ['nothing-proven']],
  ['another host has recorded a proof', { refusedMs: ago(1), decryptedMs: ago(20) }, 0, []],
  ['that host has stopped', { refusedMs: ago(1), decryptedMs: ago(80) }, 0, ['nothing-proven']],
] as const)('a daemon has no key, and %s', async ([, times, requests, ids]) => {
  const prover = { identities: async () => undefined, requestProof: vi.fn<() => Promise<void>>() };
  const recorded = { sinceMs: ago(200), decryptedMs: 0, refusedMs: 0, ...times };
  const { signal } = new AbortController();
  const { sealed } = await reviewKey({} as ObjectStore, recorded, { cluster: 'prod', prover, nowMs, signal });
  expect(prover.requestProof).toHaveBeenCalledTimes(requests);
  expect(judgeProofs({ sealed }, { nowMs }).map(({ id }) => id)).toEqual(ids);
});
