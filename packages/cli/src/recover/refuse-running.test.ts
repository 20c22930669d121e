import { expect, test } from 'vitest';
import type { PeerAnswer } from '../ensure/live-peers.ts';
import { refuseRunning, type OldMembers } from './refuse-running.ts';

const members = ['m1', 'm2', 'm3'].map((name) => ({ name, peerUrls: [`http://${name}:2380`] }));
const judge = (answers: PeerAnswer[], more: Partial<OldMembers> = {}): void => {
  const peers = new Map(members.map(({ peerUrls }, index) => [peerUrls[0]!, answers[index]!]));
  refuseRunning({ members, peers, answering: [], unsaved: undefined, stopped: [], ...more });
};

test('a member without an answer counts as stopped only if the operator names it', () => {
  expect(() => judge(['refuses', 'refuses', 'refuses'])).not.toThrow();
  const dead: PeerAnswer[] = ['refuses', 'silent', 'silent'];
  expect(() => judge(dead)).toThrow(/^No answer from m2 \(\S+\), m3 \(\S+: .*firewall/);
  expect(() => judge(dead, { stopped: ['m2'] })).toThrow(/^No answer from m3 /);
  expect(() => judge(dead, { stopped: ['m2', 'm3'] })).not.toThrow();
  expect(() => judge(dead, { stopped: ['m2', 'm4'] })).toThrow('there is no member m4; there are m1, m2, m3');
});

test('a member that runs is refused, whatever the operator says', () => {
  const stopped = ['m1', 'm2', 'm3'];
  const says = /still runs at http:\/\/m1:2380:/;
  expect(() => judge(['listens', 'refuses', 'refuses'], { stopped })).toThrow(says);
  // A firewall drops its peer port, but it has just answered as a client expects.
  const answering = ['http://m1:2380'];
  expect(() => judge(['silent', 'refuses', 'refuses'], { stopped, answering })).toThrow(says);
});

test('the remedy names what to add to the same command', () => {
  const remedy = expect.stringMatching(
    /hosts of m3, .* are off; .* --initial-cluster m1=\S+,m2=\S+,m3=\S+ --stopped m3\.$/,
  );
  expect(() => judge(['listens', 'refuses', 'silent'])).toThrow(expect.objectContaining({ remedy }));
});
