import { expect, test } from 'vitest';
import { judgeProofs, judgeRecord } from './judge-repository.ts';

test.for([
  [7, []],
  [60, ['not-proven']],
] as const)('a proof that is dated %i minutes ahead has the problems %j', ([minutes, ids]) => {
  const nowMs = Date.UTC(2026, 10, 20);
  const problems = judgeProofs({ proven: { timeMs: nowMs + minutes * 60_000 }, failedProof: undefined }, { nowMs });
  expect(problems.map(({ id }) => id)).toEqual(ids);
});

test.for([
  [{}, ['settings-weakened']],
  [{ until: new Date(0).toISOString() }, []],
  [{ destination: 'removed' }, []],
] as const)('a retention that waits with %j has the problems %j', ([fields, ids]) => {
  const [at, until] = [new Date(0).toISOString(), new Date(2).toISOString()];
  const heldRetentions = [{ retention: { maxBackups: 7 }, host: 'cp2', at, until, ...fields }];
  const record = { version: 1, kind: 'cluster', cluster: 'prod', clusterId: '1', createdAt: at } as const;
  expect(judgeRecord({ record: { ...record, heldRetentions } }, Date.now()).map(({ id }) => id)).toEqual(ids);
});

test.for([
  ['is new', 1, undefined, ['backups-lost']],
  ['is newer than the last test restore', 1, 2, ['backups-lost']],
  ['has only a test restore that is dated far ahead', 1, -600, ['backups-lost']],
  ['was followed by a test restore', 2, 1, []],
  ['was repaired some minutes ago', 6, undefined, []],
] as const)('a loss of backups that %s', ([, lostMinutes, provenMinutes, ids]) => {
  const nowMs = Date.UTC(2026, 10, 20);
  const at = new Date(nowMs - lostMinutes * 60_000).toISOString();
  const record = { version: 1, kind: 'cluster', cluster: 'prod', clusterId: '1', createdAt: at } as const;
  const proven = provenMinutes && { full: 'full', to: 1, timeMs: nowMs - provenMinutes * 60_000 };
  const problems = judgeRecord({ record: { ...record, losses: [{ what: 'fulls', at }] }, proven }, nowMs);
  expect(problems.map(({ id }) => id)).toEqual(ids);
});
