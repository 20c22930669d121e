import type { Bus } from '@etcd-ops/bus';
import type { Audit } from '@etcd-ops/gateway';
import { testLogger } from '@etcd-ops/service-kit/testing';
import { expect, test } from 'vitest';
import { auditLog } from './audit-log.ts';

const action = 'GET /api/v1/clusters/:cluster/history';

/** Stores the outcomes of lines in an array. */
function auditInto(stored: unknown[]): Audit {
  const publish = async (_subject: string, line: string): Promise<void> =>
    void stored.push((JSON.parse(line) as Record<string, unknown>)['outcome']);
  return auditLog({
    hasUsers: true,
    logger: testLogger('ui'),
    bus: { js: { publish }, requestTimeoutMs: 1 } as unknown as Bus,
  });
}

test('stores what users do and wrong passwords, but no other refusals of anonymous callers', () => {
  const stored: unknown[] = [];
  const audit = auditInto(stored);
  audit({ action, user: 'ada', outcome: 'ok', address: '10.0.0.1' }, { isRead: true });
  for (const outcome of ['SIGN_IN_NEEDED', 'SIGN_IN_REFUSED', 'TOO_MANY_SIGN_INS']) {
    audit({ action, outcome, address: '10.0.0.2' }, { isRead: true });
  }
  expect(stored).toEqual(['ok', 'SIGN_IN_REFUSED']);
});
