import { expect, test } from 'vitest';
import { nextRole, type Situation } from './daemon-roles.ts';

const ROLES = ['standby', 'draining', 'capturing'] as const;

test.for<[Situation, string]>([
  [{}, 'standby draining capturing'],
  [{ lastWriter: 'unconfirmed' }, 'capturing capturing capturing'],
  [{ lastWriter: 'this', vacantPolls: 1, hasBacklog: true }, 'active active active'],
  [{ lastWriter: 'this', vacantPolls: 0, hasBacklog: true }, 'draining draining standby'],
  [{ lastWriter: 'this', hasBacklog: false }, 'standby standby standby'],
  [{ lastWriter: 'this', vacantPolls: 2, successor: 'cp2', hasBacklog: true }, 'draining draining standby'],
  [{ lastWriter: 'other', vacantPolls: 1, hasBacklog: false }, 'standby standby standby'],
  [{ lastWriter: 'other', vacantPolls: 2, hasBacklog: true }, 'active active standby'],
])('with %j, the roles standby, draining and capturing become: %s', ([situation, expected]) => {
  expect(ROLES.map((role) => nextRole(role, situation)).join(' ')).toBe(expected);
});

test('the active daemon leaves only for a rival or a successor', () => {
  const situations: Situation[] = [{}, { lastWriter: 'unconfirmed' }, { rival: 'cp2' }, { successor: 'cp2' }];
  expect(situations.map((situation) => nextRole('active', situation)).join(' ')).toBe('active active standby standby');
});
