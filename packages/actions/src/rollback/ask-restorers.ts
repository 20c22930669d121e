import { rollbackAnswerSchema } from '@etcd-ops/bus';
import { askRestorers } from '../undelete/ask-restorers.ts';
import type { RemoteUndoContext, UndoPlan } from '../undelete/undo-plan.ts';
import type { RollbackRequest } from './rollback-request.ts';
import type { RollbackResult } from './rollback-result.ts';

/**
 * Asks the restorer service to plan a rollback. If the request confirms a plan, the service also applies the rollback, and keeps writing
 * even if this process exits.
 */
export async function rollbackOverNats(
  request: RollbackRequest,
  context: RemoteUndoContext<RollbackResult>,
  write?: string,
): Promise<UndoPlan<RollbackRequest, RollbackResult>> {
  const { fields, withObject, ...plan } = await askRestorers('rollback', rollbackAnswerSchema, {
    ...context,
    request,
    write,
  });
  return { ...plan, request, result: { ...fields, changes: fields.changes.map(withObject) } };
}
