import { EtcdOpsError } from '@etcd-ops/core';
import { describe, expect, test } from 'vitest';
import { hashed, sampleCluster, type SampleMember } from '@etcd-ops/health/testing';
import type { Change } from './members-request.ts';
import { planChange } from './plan-change.ts';
import { newMember, planJoin } from './plan-join.ts';

const dead: SampleMember = { answers: false };

function plan(change: Change, ...samples: SampleMember[]): string {
  const { steps, why } = planChange(sampleCluster(samples), change);
  return `${steps.map((step) => ('to' in step ? `${step.kind} ${step.to.name}` : step.kind)).join(', ')}: ${why.en}`;
}

function refusal(change: Change, ...samples: SampleMember[]): string {
  try {
    return `not refused: ${plan(change, ...samples)}`;
  } catch (error) {
    if (!(error instanceof EtcdOpsError)) throw error;
    expect(error.code).toBe('MEMBER_CHANGE_REFUSED');
    expect(error.facts['messageZh']).toMatch(/\p{Script=Han}/u);
    return error.message;
  }
}

describe('remove', () => {
  test('refuses what costs the quorum, with the arithmetic', () => {
    expect(refusal({ kind: 'remove', member: 'm2' }, {}, {}, dead)).toBe(
      '3 voting members, 2 healthy: removing m2 leaves 1 of 2, which is not a quorum: refused',
    );
    expect(refusal({ kind: 'remove', member: 'm2' }, {}, dead, dead)).toContain('without a quorum');
    expect(refusal({ kind: 'remove', member: 'm1' }, {})).toContain('last voting member');
  });

  test('takes a dead member away, and the leader after another one leads', () => {
    expect(plan({ kind: 'remove', member: 'm3' }, {}, {}, dead)).toMatch(/^remove: .* leaves 2 of 2, a quorum without/);
    const ahead = { status: { raftAppliedIndex: 51n } };
    expect(plan({ kind: 'remove', member: 'm1' }, {}, {}, ahead)).toMatch(/^move-leader m3, remove: /);
    expect(plan({ kind: 'remove', member: 'm2' }, {}, { isLearner: true, ...dead })).toContain('no vote');
  });
});

test('without a quorum, the refusal names the way out', () => {
  const remove = () => planChange(sampleCluster([{}, { name: '', ...dead }]), { kind: 'remove', member: '2' });
  expect(remove).toThrow(expect.objectContaining({ remedy: expect.stringContaining('`etcd-ops recover quorum`') }));
});

test('a member that the others are connected to counts, one of which nothing is known does not', () => {
  const remove: Change = { kind: 'remove', member: 'm2' };
  expect(plan(remove, {}, {}, { ...dead, isConnected: true })).toMatch(/^remove: .* leaves 2 of 2/);
  expect(refusal(remove, {}, {}, { ...dead, peer: 'silent' })).toContain('2 known to be healthy');
});

test('a member is found by its id as etcdctl prints it', () => {
  const cluster = sampleCluster([{}, {}, { id: 0xabcn }]);
  for (const member of ['abc', '0000000000000ABC', '0xabc', '2748']) {
    expect(planChange(cluster, { kind: 'remove', member }).steps).toMatchObject([{ member: { name: 'm3' } }]);
  }
});

test('the beginning of a name, an id or a URL selects no member', () => {
  const cluster = sampleCluster([{}, {}, { name: 'etcd-10', id: 0xabcn }]);
  for (const member of ['etcd-1', 'etcd-100', '10', 'ab', '274', 'http://10.0.0.3:238']) {
    expect(() => planChange(cluster, { kind: 'remove', member })).toThrow('There is no member');
  }
});

describe('add', () => {
  const add: Change = { kind: 'add', name: 'm4', peerUrls: ['http://10.0.0.4:2380'] };

  test('a new member joins without a vote; one that was added before is not added again', () => {
    expect(plan(add, {}, {}, dead)).toBe(
      'add-learner: m4 joins as a learner: it has no vote yet, so the quorum stays 2 of 3',
    );
    expect(plan(add, {}, {}, {}, { name: '', isLearner: true, ...dead })).toMatch(/^: /);
  });

  test('a sound member leads first; if none is known to be sound, nothing is added', () => {
    expect(plan(add, hashed(2), hashed(1), hashed(1))).toMatch(/^move-leader m2, add-learner: /);
    expect(plan(add, { status: { revision: 2 } }, {}, {})).toMatch(/^move-leader m2, add-learner: /);
    expect(plan(add, hashed(1), hashed(2), hashed(1))).toMatch(/^add-learner: /);
    expect(refusal(add, hashed(1), hashed(2), dead)).toContain('not known to be intact');
    const hidden = { ...dead, isConnected: true };
    expect(refusal(add, hashed(1), hidden, hidden)).toContain('not known to be intact');
  });

  test('a name or address that is taken is refused', () => {
    expect(refusal({ ...add, name: 'm2' }, {}, {})).toContain('m2 is already a member');
    expect(refusal({ ...add, peerUrls: ['http://10.0.0.2:2380/'] }, {}, {})).toContain('m2 is already a member');
  });

  test('the new member is started with the addresses of all, and joins', () => {
    const spec = newMember('m2', ['https://10.0.0.2:2380']);
    const start = planJoin(sampleCluster([{}]), spec, { startDataDir: '/data/{name}' });
    expect(start).toMatchObject({
      state: 'existing',
      dataDir: '/data/m2',
      advertiseClientUrls: ['https://10.0.0.2:2379'],
      initialCluster: 'm1=http://10.0.0.1:2380,m2=https://10.0.0.2:2380',
    });
    expect(() => newMember('m2', ['10.0.0.2'])).toThrow('cannot be added');
    // Started with etcd's defaults for both.
    const plain = { name: 'default', clientUrls: ['http://localhost:2379'] };
    expect(planJoin(sampleCluster([plain, plain]), spec, {}).initialCluster).toBe(
      '1=http://10.0.0.1:2380,2=http://10.0.0.2:2380,m2=https://10.0.0.2:2380',
    );
  });
});

test('promote needs a learner that was started, and is done when it votes', () => {
  const promote: Change = { kind: 'promote', member: 'm2' };
  expect(plan(promote, {}, { isLearner: true })).toMatch(/^promote: 1 voting members?, 1 healthy: .* 2 of 2/);
  expect(plan(promote, {}, {})).toBe(': m2 is a voting member');
  expect(refusal({ kind: 'promote', member: '2' }, {}, { name: '', isLearner: true, ...dead })).toContain(
    'not been started',
  );
});

test('a new address is refused where the cluster needs the member meanwhile', () => {
  const update: Change = { kind: 'update', member: 'm2', peerUrls: ['http://10.0.0.9:2380'] };
  expect(plan(update, {}, {}, {})).toMatch(/^update: .* leaves 2 of 3/);
  expect(plan(update, {}, dead, {})).toMatch(/^update: /);
  expect(refusal(update, {}, {}, dead)).toContain('not a quorum');
  expect(refusal({ ...update, peerUrls: ['http://10.0.0.1:2380'] }, {}, {}, {})).toContain('m1 already uses one');
});

test.each([
  ['3.4.45', 'remove, add-learner'],
  ['3.5.30', 'remove, add-learner'],
  ['3.5.31', 'update'],
  ['3.6.11', 'remove, add-learner'],
  ['3.6.12', 'update'],
  ['3.7.0', 'update'],
])('on etcd %s a learner gets a new address by: %s', (version, steps) => {
  const update: Change = { kind: 'update', member: 'm2', peerUrls: ['http://10.0.0.9:2380'] };
  expect(plan(update, { status: { version } }, { isLearner: true, status: { version } }).split(':')[0]).toBe(steps);
});

test('only a healthy voting member takes over', () => {
  expect(plan({ kind: 'move-leader' }, {}, dead, {})).toMatch(/^move-leader m3: /);
  expect(plan({ kind: 'move-leader', member: 'm1' }, {}, {})).toBe(': m1 is already the leader');
  expect(refusal({ kind: 'move-leader', member: 'm2' }, {}, dead, {})).toContain('m2 cannot become the leader');
  expect(plan({ kind: 'move-leader' }, hashed(1), hashed(2), hashed(1))).toMatch(/^move-leader m3: /);
  expect(refusal({ kind: 'move-leader' }, {})).toContain('No other');
});

test('an address that several members advertise selects none of them', () => {
  const clientUrls = ['http://localhost:2379'];
  const facts = sampleCluster([{ clientUrls }, { clientUrls }, {}]);
  const remove = (member: string): unknown => planChange(facts, { kind: 'remove', member });
  expect(() => remove('http://localhost:2379')).toThrow(/2 members are called http:.*: 1 \(http.*2 \(http/);
  expect(remove('http://10.0.0.2:2380')).toMatchObject({ steps: [{ kind: 'remove', member: { name: 'm2' } }] });
});

test('a removal that is repeated after it was done names no other member to remove', () => {
  const facts = sampleCluster([{ name: 'etcd01' }, { name: 'etcd02' }]);
  const remedyFor = (member: string): string => {
    try {
      planChange(facts, { kind: 'remove', member });
    } catch (error) {
      return (error as EtcdOpsError).remedy;
    }
    return '';
  };
  expect(remedyFor('etcd03')).toMatch(/^Specify a member .* already removed the member, nothing is left to do\.$/);
  expect(remedyFor('ectd02')).toContain('Did you mean etcd02?');
});
