import { applyRollback, planRollback, rollbackFailure } from '@etcd-ops/actions/rollback';
import { sentWarningsOn } from '@etcd-ops/core';
import type { LiveChange } from './live-change.ts';
import { momentFields } from './moments.ts';
import { needWarnings, obstacleOf, requestOfTask, volumeChanges } from './undelete-task.ts';

/**
 * Asks the restorer service to plan or apply a `rollback` task. Between planning and applying, `advanceLiveChange` waits for the user's
 * approval.
 */
export const ROLLBACK: LiveChange = {
  kind: 'rollback',
  async ask(run, context, approved) {
    const { to, ...spec } = run.task.spec.rollback!;
    const { allowDelete } = spec;
    const request = { ...requestOfTask(spec), ...(await momentFields(run, to)) };
    const { moment, result, confirmation } = await (approved === undefined
      ? planRollback(request, context)
      : applyRollback({ request, confirmation: approved }, context));
    const { changes, leftOut, written, undo, confirm = [] } = result;
    // Some kinds of deletion need explicit confirmation. Each kind has a confirmation word (its `guard`), and `confirm` lists the words
    // that this rollback needs. The user must put all of these words in `allowDelete`.
    const unconfirmed = confirm.filter((word) => allowDelete?.includes(word) !== true);
    const guarded = changes
      .filter(({ guard }) => guard !== undefined && unconfirmed.includes(guard))
      .map(({ key }) => key);
    const unallowed = `The rollback would delete ${guarded.slice(0, 5).join(', ')}. To allow that, create a task with allowDelete: [${unconfirmed.join(', ')}].`;
    return {
      confirmation,
      timeline: moment.timeline,
      revision: result.revision,
      changes: [...volumeChanges(result), ...changes],
      leftOut,
      warnings: [...sentWarningsOn(run.surface, moment), ...needWarnings(result)],
      obstacle: obstacleOf(result) ?? (unconfirmed.length === 0 ? undefined : unallowed),
      failure: rollbackFailure(result),
      written,
      undo,
    };
  },
};
