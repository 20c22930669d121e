import { rollbackOverNats, rollbackShortfall } from '@etcd-ops/actions';
import type { LiveChange } from './live-change.ts';
import { momentFields } from './moments.ts';
import { obstacleOf, selectionFields } from './undelete-task.ts';

export const ROLLBACK: LiveChange = {
  kind: 'rollback',
  async ask({ rollback }, context) {
    const { to, release, allowDelete } = rollback!;
    const request = {
      ...selectionFields(rollback!),
      ...momentFields(to),
      ...(release === undefined ? {} : { release }),
      ...(allowDelete === undefined ? {} : { allowDelete }),
    };
    const { moment, result, confirmation } = await rollbackOverNats(request, context);
    const { changes, leftOut, written, undo, confirm = [] } = result;
    const unconfirmed = confirm.filter((word) => allowDelete?.includes(word) !== true);
    const guarded = changes
      .filter(({ guard }) => guard !== undefined && unconfirmed.includes(guard))
      .map(({ key }) => key);
    const unallowed = `The rollback would delete ${guarded.slice(0, 5).join(', ')}. To allow that, create a task with allowDelete: [${unconfirmed.join(', ')}].`;
    return {
      confirmation,
      timeline: moment.timeline,
      revision: result.revision,
      changes,
      leftOut,
      warnings: moment.warnings,
      obstacle: obstacleOf(result) ?? (unconfirmed.length === 0 ? undefined : unallowed),
      shortfall: rollbackShortfall(result),
      written,
      undo,
    };
  },
};
