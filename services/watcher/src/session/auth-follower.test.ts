import { expect, test } from 'vitest';
import { authFullIsDue, AuthFullPauses, isCurrent } from './auth-follower.ts';

const state = (authRevision?: number, authEnabled?: boolean) => ({ authRevision, authEnabled });

test.each([
  ['the same as in the newest full', state(7, true), state(7, true), false],
  ['with a higher revision', state(8, true), state(7, true), true],
  ['with a lower revision, because the cluster was replaced', state(2, false), state(7, false), true],
  ['switched on, which raises no revision', state(7, true), state(7, false), true],
  ['switched on, while the full does not record the switch', state(7, true), state(7), true],
  ['switched off, while the full does not record the switch', state(7, false), state(7), false],
  ['of which etcd tells nothing', state(), state(7, true), false],
])('a state of users %s', (_, current, recorded, due) => {
  expect(authFullIsDue(current, recorded)).toBe(due);
});

test.each([
  ['of which only the question itself was written to the log', true, { memberId: 1n, raftIndex: 101n }, true],
  ['behind which something was written', true, { memberId: 1n, raftIndex: 102n }, false],
  ['from the metrics, behind which one entry was written', false, { memberId: 1n, raftIndex: 101n }, false],
  ['of another member', true, { memberId: 2n, raftIndex: 100n }, false],
  ['of a history that is no more', true, { memberId: 1n, raftIndex: 7n }, false],
])('an answer %s', (_, isProposal, now, expected) => {
  expect(isCurrent({ memberId: 1n, raftIndex: 100n, isProposal }, now)).toBe(expected);
});

test('users that change all the time get a full every five minutes in the end, and the switch gets one at once', () => {
  const pauses = new AuthFullPauses(3_000);
  const seconds = Array.from({ length: 400 }, (_, poll) => poll * 3);
  const admitted = seconds.filter((second) => pauses.admits(state(second, false), second * 1_000));
  expect(admitted).toEqual([0, 3, 9, 21, 45, 93, 189, 381, 681, 981]);
  expect(pauses.admits(state(1_200, true), 1_200_000)).toBe(true);
});

test('one change gets one full, and another after five minutes if that has failed', () => {
  const pauses = new AuthFullPauses(3_000);
  const admitted = [0, 3, 200, 300].filter((second) => pauses.admits(state(8, true), second * 1_000));
  expect(admitted).toEqual([0, 300]);
});
