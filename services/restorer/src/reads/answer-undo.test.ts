import type { Bus } from '@etcd-ops/bus';
import { createLogger } from '@etcd-ops/service-kit';
import { expect, test } from 'vitest';
import { recorded } from './answer-undo.ts';

test('the audit trail names the user who had keys written back', async () => {
  const lines: unknown[] = [];
  const publish = async (_subject: string, line: string): Promise<void> => void lines.push(JSON.parse(line));
  const ops = { js: { publish }, requestTimeoutMs: 1 } as unknown as Bus;
  const planned = { revision: 5, timeline: 1, returns: [], present: 0, leftOut: [] };
  const request = { cluster: 'prod', prefix: 'a', user: 'ada' };
  const write = async () => ({ ...planned, written: 2 });
  const logger = createLogger({ level: 'silent', name: 'test' });
  await recorded(write, { request, planned }, { ops, logger });
  expect(lines).toMatchObject([{ kind: 'undelete', ok: true, summary: { prefix: 'a', written: 2, user: 'ada' } }]);
});
