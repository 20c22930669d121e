import type { Bus } from '@etcd-ops/bus';
import type { Audit } from '@etcd-ops/gateway';
import { testLogger } from '@etcd-ops/service-kit/testing';
import { expect, test } from 'vitest';
import { auditLog } from './audit-log.ts';

const action = 'GET /api/v1/clusters/:cluster/history';

/** Stores lines in an array, each as one of its fields. */
function auditInto(stored: unknown[], field: 'outcome' | 'about'): Audit {
  const publish = async (_subject: string, line: string): Promise<void> =>
    void stored.push((JSON.parse(line) as Record<string, unknown>)[field]);
  return auditLog({
    hasUsers: true,
    logger: testLogger('ui'),
    bus: { js: { publish }, requestTimeoutMs: 1 } as unknown as Bus,
  });
}

test('stores what users do and wrong passwords, but no other refusals of anonymous callers', () => {
  const stored: unknown[] = [];
  const audit = auditInto(stored, 'outcome');
  audit({ action, user: 'ada', outcome: 'ok', address: '10.0.0.1' });
  for (const outcome of ['SIGN_IN_NEEDED', 'SIGN_IN_REFUSED', 'TOO_MANY_SIGN_INS']) {
    audit({ action, outcome, address: '10.0.0.2' });
  }
  expect(stored).toEqual(['ok', 'SIGN_IN_REFUSED']);
});

test.each([action, 'POST /api/v1/clusters/:cluster/live/value-keys'])('records a repeated %s once', (read) => {
  const stored: unknown[] = [];
  const audit = auditInto(stored, 'about');
  for (const key of ['a', 'a', 'b', 'a']) {
    audit({ action: read, user: 'ada', about: { key }, outcome: 'ok', address: '10.0.0.1' });
  }
  expect(stored).toEqual([{ key: 'a' }, { key: 'b' }]);
});
