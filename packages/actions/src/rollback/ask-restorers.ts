import { rollbackAnswerSchema, type MomentDescription } from '@etcd-ops/bus';
import { askRestorer, keyDescriber, type RemoteContext } from '../undelete/ask-restorers.ts';
import type { RollbackRequest } from './rollback-request.ts';
import type { RollbackResult } from './rollback-result.ts';

export interface RemoteRollback {
  moment: MomentDescription;
  result: RollbackResult;
  /** For `write`. */
  confirmation: string;
}

/** Has a restorer plan a request, and with `write` apply it, with the restorer's own credential for etcd. */
export async function rollbackOverNats(request: RollbackRequest, context: RemoteContext): Promise<RemoteRollback> {
  const answer = await askRestorer('rollback', request, rollbackAnswerSchema, context);
  const { moment, plan: confirmation, present = 0, changes, leftOut, changedMeanwhile, ...rest } = answer;
  const described = await keyDescriber(rest.registryPrefixes ?? []);
  const result: RollbackResult = {
    revision: moment.revision,
    timeline: moment.timeline,
    ...rest,
    changes: changes.map(described),
    present,
    leftOut: leftOut.map(described),
    ...(context.write === undefined ? {} : { changedMeanwhile: changedMeanwhile.map(({ key }) => key) }),
  };
  return { moment, result, confirmation };
}
