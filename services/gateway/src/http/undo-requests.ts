import type { VolumeReport } from '@etcd-ops/actions/undelete';
import { ONLY_VOLUMES } from '@etcd-ops/bus';
import type { Session } from '../access/session.ts';
import type { PlanSeal } from '../undo/plan-seal.ts';
import type { AuditFacts } from './audit.ts';
import { HttpProblem } from './refusal.ts';

/**
 * Rejects a label selector unless the user may read values. Labels are part of the values. Without this check, a user could guess a label,
 * and test the guess by previewing an undelete or rollback.
 * @throws HttpProblem VALUES_HIDDEN if the request has a label selector, and the session may see only key names.
 */
export function checkSelector({ selector }: { selector?: string }, session: Session, cluster: string): void {
  if (selector !== undefined && !session.can('read', cluster)) throw new HttpProblem('VALUES_HIDDEN', 'read');
}

/**
 * Decrypts the plan digest that the browser sends back to confirm an undelete or a rollback.
 * @throws HttpProblem PLAN_OUTDATED if this console did not encrypt the digest, for example because it has restarted since.
 */
export function openConfirmation(seal: PlanSeal, plan: string): string {
  const confirmation = seal.open(plan);
  if (confirmation === undefined) throw new HttpProblem('PLAN_OUTDATED');
  return confirmation;
}

/**
 * Encrypts the digests with which the browser confirms planned changes. The digest `keepPlan` confirms only the step that protects
 * PersistentVolumes from deletion.
 */
export function sealPlan(
  seal: PlanSeal,
  { confirmation, result }: { confirmation: string; result: VolumeReport },
): { plan: string; keepPlan?: string } {
  const isUrgent = result.volumes?.some(({ state }) => state === 'endangered') === true;
  return { plan: seal.close(confirmation), ...(isUrgent && { keepPlan: seal.close(ONLY_VOLUMES) }) };
}

/** Returns the selection and all options of a plan or a write, for the audit trail. */
export function auditFacts({ select, plan: _plan, ...options }: { select: object; plan?: string }): AuditFacts {
  const fields = Object.entries<AuditFacts[string] | boolean>({ ...select, ...options });
  return Object.fromEntries(fields.map(([name, value]) => [name, typeof value === 'boolean' ? String(value) : value]));
}
