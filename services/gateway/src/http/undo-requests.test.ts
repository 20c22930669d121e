import { planRequestSchema } from '@etcd-ops/actions/browse/schemas';
import { rollbackPlanRequestSchema } from '@etcd-ops/http-api';
import { expect, test } from 'vitest';
import type { Session } from '../access/session.ts';
import { PlanSeal } from '../undo/plan-seal.ts';
import { auditFacts, checkSelector, openConfirmation, sealPlan } from './undo-requests.ts';

test('a label selector needs the right to read values', () => {
  const viewer = { can: (right: string) => right === 'see' } as unknown as Session;
  expect(() => checkSelector({}, viewer, 'prod')).not.toThrow();
  expect(() => checkSelector({ selector: 'app=web' }, viewer, 'prod')).toThrow(
    expect.objectContaining({ code: 'VALUES_HIDDEN', needs: 'read' }),
  );
});

test('only the console that has sealed a plan takes it as approved', () => {
  const [seal, confirmation] = [new PlanSeal('one'), 'a'.repeat(64)];
  const { plan } = sealPlan(seal, { confirmation, result: {} });
  expect(openConfirmation(seal, plan)).toBe(confirmation);
  expect(() => openConfirmation(new PlanSeal('two'), plan)).toThrow(expect.objectContaining({ code: 'PLAN_OUTDATED' }));
});

test('the audit trail gets the selection and every option, but not the confirmation', () => {
  const body = { select: { namespace: 'shop' }, overwrite: false, accept: ['address'], plan: 'sealed' };
  expect(auditFacts(body)).toEqual({ namespace: 'shop', overwrite: 'false', accept: ['address'] });
});

test.each([
  [{ namespace: 'shop', kinds: ['cm'] }, true],
  [{ namespace: ['shop', 'ops'], kind: ['cm'], objectName: ['a'], selector: 'app=web' }, true],
  [{ key: '/a' }, true],
  [{ prefix: '' }, true],
  [{ deletion: '7-a3f9', namespace: 'shop' }, true],
  [{}, false],
  [{ key: '/a', keys: ['/b'] }, false],
  [{ prefix: '/a', selector: 'app=web' }, false],
  [{ kind: ['cm'], kinds: ['secret'] }, false],
])('the selection %j is taken: %s', (select, isTaken) => {
  expect(planRequestSchema.safeParse({ select }).success).toBe(isTaken);
  expect(rollbackPlanRequestSchema.safeParse({ select }).success).toBe(isTaken && !('deletion' in select));
});
