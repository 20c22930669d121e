import { EtcdOpsError } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { applyMemberChange, planMemberChange } from './change-members.ts';
import type { MemberChangeRequest } from './members-request.ts';
import { before, MIB, ModelEtcd, outcomeOf, peerUrlOf, type Scenario } from './testing/model-etcd.ts';

const REFUSED = 'MEMBER_CHANGE_REFUSED';
const THREE = [{}, {}, {}];
const learner = { isLearner: true };
const remove = (member: string): MemberChangeRequest => ({ change: { kind: 'remove', member } });
const add: MemberChangeRequest = { change: { kind: 'add', name: 'm4', peerUrls: [peerUrlOf(4)] } };
const update: MemberChangeRequest = { change: { kind: 'update', member: 'm2', peerUrls: [peerUrlOf(5)] } };
const promote: MemberChangeRequest = { change: { kind: 'promote', member: 'm4' } };
const refuse = (message: string) => () => {
  throw new EtcdOpsError(REFUSED, { message });
};

const SCENARIOS: Record<string, [MemberChangeRequest, ...Scenario]> = {
  'a voter is removed after a backup': [remove('m2'), THREE, 'backup, remove m2', 'done'],
  'a leader hands over first': [remove('m1'), THREE, 'backup, lead m2, remove m1', 'done'],
  'a damaged member neither leads nor gives the backup': [
    remove('m1'),
    [{}, { data: 2 }, {}],
    'backup of m1 m3, lead m3, remove m1',
    'done',
  ],
  'the backup can be left out': [{ ...remove('m2'), backup: false }, THREE, 'remove m2', 'done'],
  'a learner is removed without a backup': [remove('m4'), [...THREE, learner], 'remove m4', 'done'],
  'nothing is removed without its backup': [remove('m2'), THREE, '', REFUSED, before('backup', refuse('no store'))],
  'a member that is lost during the backup stops the removal of another': [
    remove('m2'),
    THREE,
    'backup',
    REFUSED,
    before('backup', (etcd) => (etcd.member(3).state = 'lost')),
  ],
  'a member that begins to lead during the backup hands over': [
    remove('m2'),
    THREE,
    'backup, lead m1, remove m2',
    'done',
    before('backup', (etcd) => (etcd.leaderId = 2n)),
  ],
  'a refusal of etcd is final': [remove('m2'), THREE, 'backup', REFUSED, before('remove', refuse('never'))],
  'an unhealthy cluster is asked again': [
    remove('m2'),
    THREE,
    'backup, remove m2',
    'done',
    before('remove', refuse('unhealthy cluster')),
  ],
  'an address changes after a backup': [update, THREE, 'backup, update m2', 'done'],
  'a learner is added without a backup': [add, THREE, 'add m4', 'done'],
  'no learner copies a damaged leader': [add, [{ data: 2 }, {}, {}], 'lead m2, add m4', 'done'],
  'no learner is added where no member is known to be sound': [add, [{ data: 2 }, { data: 3 }, {}], '', REFUSED],
  'an equal learner is promoted': [promote, [...THREE, learner], 'backup, promote m4', 'done'],
  'a learner with other data gets no vote': [
    promote,
    [...THREE, { ...learner, data: 2 }],
    'backup of m1 m2 m3',
    'PROOF_FAILED',
  ],
  'a learner whose hash fails gets no vote': [
    promote,
    [...THREE, { ...learner, hashFailure: 'ETCD_TIMEOUT' }],
    'backup',
    REFUSED,
  ],
  'a user who may not compare gives no vote': [
    promote,
    [...THREE, { ...learner, hashFailure: 'ETCD_AUTH' }],
    'backup',
    'ETCD_AUTH',
  ],
  'a learner that is behind gets no vote': [promote, [...THREE, { ...learner, lag: 9_000 }], 'backup', REFUSED],
  'a learner that catches up is awaited': [
    promote,
    [...THREE, { ...learner, lag: 9_000 }],
    'backup, promote m4',
    'done',
    (etcd) => (etcd.onSleep = () => (etcd.member(4).lag = 0)),
  ],
  'a learner is not removed for a new address if etcd would not add it again': [
    update,
    [{}, learner, {}, { state: 'lost' }],
    '',
    REFUSED,
  ],
  'a lost learner gets no vote': [promote, [...THREE, { ...learner, state: 'lost' }], 'backup', REFUSED],
  'a hidden learner is trusted if all voters are equal': [
    promote,
    [...THREE, { ...learner, state: 'hidden' }],
    'backup, promote m4',
    'done',
  ],
  'a hidden learner is not trusted beside a damaged voter': [
    promote,
    [{}, {}, { data: 2 }, { ...learner, state: 'hidden' }],
    'backup of m1 m2',
    REFUSED,
  ],
  'a hidden learner is not trusted beside a voter that gives no hash': [
    promote,
    [{}, {}, { hashFailure: 'ETCD_TIMEOUT' }, { ...learner, state: 'hidden' }],
    'backup',
    REFUSED,
  ],
  'a hidden learner is compared once it votes': [
    promote,
    [...THREE, { ...learner, state: 'hidden', data: 2 }],
    'backup, promote m4',
    'PROOF_FAILED',
    before('promote', (etcd) => (etcd.member(4).state = 'runs')),
  ],
  'a new voter that is lost at once is no success': [
    promote,
    [...THREE, learner],
    'backup, promote m4',
    'ETCD_UNREACHABLE',
    before('promote', (etcd) => (etcd.member(4).state = 'lost')),
  ],
  'a new voter near its quota is defragmented, and the alarm of another stays': [
    promote,
    [...THREE, { ...learner, dbBytes: 90 * MIB }],
    'backup, promote m4, defragment m4',
    'done',
    (etcd) => etcd.alarms.push({ memberId: 1n, kind: 'NOSPACE' }),
  ],
  'the alarm that a new voter has raised while it copied ends': [
    promote,
    [...THREE, { ...learner, dbBytes: 90 * MIB }],
    'backup, promote m4, defragment m4, disarm NOSPACE',
    'done',
    (etcd) => etcd.alarms.push({ memberId: 4n, kind: 'NOSPACE' }),
  ],
};

test.for(Object.entries(SCENARIOS))('%s', async ([, [request, members, calls, outcome, event]]) => {
  using etcd = new ModelEtcd(members);
  event?.(etcd);
  const { context } = etcd;
  const found = await outcomeOf(async () => {
    const plan = await planMemberChange({ ...request, timeoutMs: 60_000 }, context);
    expect(etcd.calls).toEqual([]);
    await applyMemberChange(plan, context);
  });
  expect([etcd.calls.join(', '), found]).toEqual([calls, outcome]);
});

test.for<MemberChangeRequest>([remove('m2'), add, update, promote, { change: { kind: 'move-leader' } }])(
  'a change that the members do not show is no success: $change.kind',
  async (request) => {
    using etcd = new ModelEtcd(request === promote ? [...THREE, learner] : THREE);
    const { context, members, leaderId } = etcd;
    const listed = structuredClone(members);
    etcd.onCall = () => queueMicrotask(() => Object.assign(etcd, { members: structuredClone(listed), leaderId }));
    const plan = await planMemberChange(request, context);
    expect(await outcomeOf(() => applyMemberChange(plan, context))).toBe('ETCD_TIMEOUT');
  },
);
