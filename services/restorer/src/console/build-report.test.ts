import type { LastDone } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { summarizeTask } from './build-report.ts';

test('keeps the tick of the last good task when a later one failed', () => {
  const failure = { code: 'STORE_DENIED', message: 'The store refused' };
  const tick = '2026-12-20T02:00:00.000Z';
  const at = '2026-12-20T03:10:00.000Z';
  const done: LastDone = { version: 1, taskId: 't', tick, finishedAt: at, ok: false, summary: { failure } };
  expect(summarizeTask(done)).toEqual({ at, ok: false, tick, failure });
});
