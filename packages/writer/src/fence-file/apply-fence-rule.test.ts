import { expect, test } from 'vitest';
import { findFenceRule, type FenceEvidence } from '../fence-rules.ts';
import { storedSite } from '../testing/stored-site.ts';
import { applyFenceRule } from './apply-fence-rule.ts';
import { fenceStateOf, type Fencing } from './fence-files.ts';

const FENCED: Fencing = { reason: 'cloned', host: 'before', at: '' };
const DISPUTING: Fencing = { ...FENCED, disputes: 2 };
const DIVERGED: FenceEvidence = { rows: 'other', history: 'other', isDivergenceNew: true };
const REWRITTEN = { reason: 'diverged', host: 'now' } as const;

// This host has no state file, and its etcd has not been compared with the backups.
test.for<[string, Fencing, FenceEvidence, Fencing | undefined]>([
  ['a new reason rewrites the file', FENCED, DIVERGED, { ...FENCED, ...REWRITTEN }],
  ['a new reason keeps the dispute', DISPUTING, DIVERGED, { ...DISPUTING, ...REWRITTEN }],
  ['a rule that changes nothing leaves the file alone', FENCED, { rows: 'other' }, FENCED],
  ['an impossible step leaves the file alone', FENCED, { isDisplaced: true }, FENCED],
  ['a rule without a step removes the file', FENCED, { isEtcdReplaced: true }, undefined],
  ['a won dispute removes the file', DISPUTING, { dispute: 'won', isLeaseVacant: true }, undefined],
])('%s', async ([, before, evidence, expected]) => {
  await using site = await storedSite();
  const { files, repository } = site;
  await files.fence(before);
  const state = fenceStateOf(before);
  const target = { store: repository.store, cluster: 'test', files, state, content: { ...before, host: 'now' } };
  await applyFenceRule(findFenceRule('file', state, evidence)!, target);
  expect(await files.readFencing()).toEqual(expected);
});
