import type { RestorableRange } from '../../repository/coverage.ts';
import type { Finding } from './verify-report.ts';

/** Reports what can still be restored when an object in the middle is damaged. `before`: with it; `left`: without it. */
export function leftFinding(before: readonly RestorableRange[], left: readonly RestorableRange[]): Finding {
  const ranges = (found: typeof left): string[] => found.map(({ timeline, from, to }) => `${timeline}/${from}-${to}`);
  if (ranges(before).join() === ranges(left).join()) {
    const why = 'everything can still be restored without it, by another chain';
    return { id: 'left', kind: 'note', what: 'the damage', why, remedy: 'Restores avoid it automatically.' };
  }
  const still = left.map(({ timeline, from, to }) => `${from} to ${to} (timeline ${timeline})`).join(', ');
  const why = `without what is damaged, these revisions can be restored: ${still === '' ? 'none' : still}`;
  return {
    id: 'left',
    kind: 'partial',
    what: 'what is left',
    why,
    remedy: 'Take a full now: `etcd-ops snapshot --once`.',
  };
}
