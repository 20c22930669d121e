import { expect, test } from 'vitest';
import type { OnUndeleteProgress } from '../undelete-result.ts';
import { askMeanwhile } from './volumes-first.ts';

test('volumes are kept while a restorer waits for the backups, and its plan is then made again', async () => {
  const kept = Promise.withResolvers<boolean>();
  let plans = 0;
  const ask = async (onProgress: OnUndeleteProgress): Promise<number> => {
    onProgress({ phase: 'await-backups' });
    await kept.promise;
    return ++plans;
  };
  const keep = (): Promise<boolean> => (kept.resolve(true), kept.promise);
  expect(await askMeanwhile(ask, keep, {})).toBe(2);
  expect(await askMeanwhile(ask, () => Promise.resolve(false), {})).toBe(3);
});
