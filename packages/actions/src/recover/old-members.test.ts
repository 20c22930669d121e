import { describe, expect, test } from 'vitest';
import { obstacleOf, type AddressAnswer, type OldCluster } from './old-members.ts';

const at = (host: string) => [1, 2, 3].map((n) => ({ name: `m${n}`, peerUrls: [`http://${host}${n}:2380`] }));
const members = at('m');

/** `answers` are those of the peer URLs of m1, m2 and m3; other addresses refuse unless `others` names them. */
function judge(answers: AddressAnswer[], more: Partial<OldCluster> = {}, others: Record<string, AddressAnswer> = {}) {
  const old = {
    members,
    oldMembers: members,
    endpoints: [],
    answering: [],
    unsaved: undefined,
    mayHaveQuorum: false,
    stopped: [],
  };
  const peers = members.map(({ peerUrls }, index) => [peerUrls[0]!, answers[index] ?? 'refuses'] as const);
  return obstacleOf({ ...old, ...more }, new Map([...peers, ...Object.entries(others)]));
}

test('a member without an answer counts as stopped only if the operator names it', () => {
  expect(judge([])).toBeUndefined();
  const dead: AddressAnswer[] = ['refuses', 'silent', 'silent'];
  expect(judge(dead)?.message).toMatch(/^No response from m2 \(\S+\), m3 \(\S+: .*firewall/);
  expect(judge(dead, { stopped: ['m2'] })?.message).toMatch(/^No response from m3 /);
  expect(judge(dead, { stopped: ['m2', 'm3'] })).toBeUndefined();
  expect(() => judge(dead, { stopped: ['m2', 'm4'] })).toThrow('there is no member m4; the members are m1, m2, m3');
});

test('a member that runs is refused, whatever the operator says', () => {
  const stopped = ['m1', 'm2', 'm3', 'http://m1:2380'];
  const says = /still running at http:\/\/m1:2380,/;
  expect(judge(['listens'], { stopped })?.message).toMatch(says);
  // A firewall drops its peer port, but it has just answered a client.
  expect(judge(['silent'], { stopped, answering: ['http://m1:2380'] })?.message).toMatch(says);
});

test('the remedy is the next command, and stops no cluster that may have a quorum', () => {
  expect(judge(['listens', 'refuses', 'silent'])?.remedy).toMatch(
    /^Stop etcd on every host, .* hosts of m3 are off\. .* `etcd-ops recover quorum --initial-cluster m1=\S+,m2=\S+,m3=\S+ --stopped m3`\.$/,
  );
  expect(judge(['listens'], { mayHaveQuorum: true })?.remedy).toMatch(/^The cluster may still have a quorum/);
});

describe('a new cluster at other addresses', () => {
  const moved = { members: at('new') };

  test('waits for old members that run, hang or give no answer', () => {
    expect(judge(['listens'], { ...moved, stopped: ['m1'] })?.message).toContain('http://m1:2380');
    expect(judge(['ours'], { ...moved, stopped: ['http://m1:2380'] })?.message).toContain('http://m1:2380');
    expect(judge(['silent'], moved)?.message).toMatch(/^No response from m1/);
    expect(judge(['silent'], { ...moved, stopped: ['m1'] })).toBeUndefined();
  });

  test('does not wait for something else that has an old address now', () => {
    expect(judge(['foreign'], moved)).toBeUndefined();
    expect(judge(['listens'], { ...moved, stopped: ['http://m1:2380'] })).toBeUndefined();
  });

  test('waits for the old endpoints, too', () => {
    const unrecorded = { ...moved, oldMembers: [], endpoints: ['lb:2379'] };
    for (const answer of ['listens', 'silent'] as const) {
      expect(judge([], unrecorded, { 'lb:2379': answer })?.remedy).toContain('--stopped lb:2379`');
      expect(judge([], { ...unrecorded, stopped: ['lb:2379'] }, { 'lb:2379': answer })).toBeUndefined();
    }
  });
});
