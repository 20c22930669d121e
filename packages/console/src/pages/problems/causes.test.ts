import type { ClusterProblem } from '@etcd-ops/http-api';
import { expect, test } from 'vitest';
import { oncePerCause, sharedProblems, tasksByCause } from './causes.ts';

function problem(message: string, key?: string, severity: ClusterProblem['severity'] = 'warning'): ClusterProblem {
  const group = key === undefined ? {} : { group: { key, isOneCause: key !== 'alike' } };
  return { id: 'task-fails', severity, message, advice: '', command: [], manual: '', ...group };
}

test('the tasks that one store has failed are one problem, and others stay apart', () => {
  const problems = [problem('delta', 'eu'), problem('one'), problem('gc', 'eu'), problem('two'), problem('copy', 'us')];
  expect(oncePerCause(problems).map(({ message }) => message)).toEqual(['delta', 'one', 'two', 'copy']);
});

test('a shared cause has its most severe problem, and names each cluster once', () => {
  const shared = sharedProblems([
    { name: 'idle', problems: [problem('gc', 'eu'), problem('merge', 'eu'), problem('etcd', 'alike')] },
    { name: 'busy', problems: [problem('delta', 'eu', 'critical'), problem('copy', 'us'), problem('etcd', 'alike')] },
  ]);
  expect(shared).toMatchObject([{ message: 'delta', clusters: ['busy', 'idle'] }]);
});

test('tasks that have failed in the same way follow each other, and only the first gives the reason', () => {
  const groups = Object.entries({ delta: 'eu', defrag: undefined, copy: 'us', witness: undefined, gc: 'eu' });
  const tasks = groups.map(([kind, group]) => ({ kind, state: 'failed' as const, at: '', ...(group && { group }) }));
  const shown = tasksByCause(tasks).map(({ kind, isRepeated }) => (isRepeated ? `(${kind})` : kind));
  expect(shown).toEqual(['delta', '(gc)', 'defrag', 'copy', 'witness']);
});
