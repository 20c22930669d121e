import { EtcdOpsError } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { endWithoutSpace, fullBackoffMs } from './full-pause.ts';
import { uploaderSettings } from './settings.ts';

test.for([
  ['SPOOL_FULL', 1, {}, true],
  ['SPOOL_FULL', 2, {}, false],
  ['SPOOL_FULL', 2, { spoolFullBackoffMs: 50 }, true],
  ['ETCD_TIMEOUT', 2, {}, true],
] as const)('after %s in attempt %i with %j, a full stays in the queue: %s', ([code, attempt, given, retriable]) => {
  const settings = uploaderSettings.parse(given);
  const error = new EtcdOpsError(code, { message: 'It failed', remedy: { en: 'Act.', zh: '请处理。' } });
  expect(endWithoutSpace(error, attempt, settings)).toMatchObject({ code, retriable, remedy: 'Act.' });
  expect(fullBackoffMs(1, code, settings)).toBeLessThan(2_000);
});
