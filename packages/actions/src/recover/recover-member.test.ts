import { BoltFile, EtcdOpsError, hashKV } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { before, ModelEtcd, outcomeOf, SOUND, type Scenario, type ModelMember } from '../members/testing/model-etcd.ts';
import { BACKED_UP, databaseOf, sampleBackups, sampleDataDir } from '../restore/testing/sample-backups.ts';
import { applyMemberRecovery, planMemberRecovery, type MemberRecoveryContext } from './recover-member.ts';

const lost = { state: 'lost' } as const;
const anew = (name: string): string => `add ${name}, start ${name}, promote ${name}`;
const corrupt = (etcd: ModelEtcd): unknown => etcd.alarms.push({ memberId: 0n, kind: 'CORRUPT' });

function recover(etcd: ModelEtcd, members: string[], more: Partial<MemberRecoveryContext> = {}): Promise<string> {
  const context = { ...etcd.context, ...more };
  return outcomeOf(async () =>
    applyMemberRecovery(await planMemberRecovery({ members, timeoutMs: 20_000 }, context), context),
  );
}

const SCENARIOS: Record<string, [names: string, ...Scenario]> = {
  'a lost member is replaced': ['m3', [{}, {}, lost], `backup, remove m3, ${anew('m3')}`, 'done'],
  'a damaged leader hands over, and the alarm ends last': [
    'm1',
    [{ data: 2 }, {}, {}],
    `backup of m2 m3, lead m2, remove m1, ${anew('m1')}, disarm CORRUPT, write`,
    'done',
    corrupt,
  ],
  'a lost member goes first, and a damaged one votes until its turn': [
    'm4 m5',
    [{}, {}, {}, lost, { data: 2 }],
    `backup of m1 m2 m3, remove m4, ${anew('m4')}, remove m5, ${anew('m5')}`,
    'done',
  ],
  'another lost member is removed, too, and stays as a reminder': [
    'm4',
    [{}, {}, {}, lost, lost],
    `backup, remove m4, remove m5, ${anew('m4')}, add m5`,
    'done',
  ],
  'a member that returns during the backup stays': [
    'm3',
    [{}, {}, lost],
    'backup',
    'NOTHING_TO_DO',
    before('backup', (etcd) => (etcd.member(3).state = 'runs')),
  ],
  'a member that returns behind a firewall stays': [
    'm3',
    [{}, {}, lost],
    'backup',
    'NOTHING_TO_DO',
    before('backup', (etcd) => (etcd.member(3).state = 'hidden')),
  ],
  'a damaged member that begins to lead hands over before it is copied': [
    'm4',
    [{}, {}, {}, lost, { data: 2 }],
    `backup of m1 m2 m3, remove m4, lead m1, ${anew('m4')}`,
    'done',
    before('backup', (etcd) => (etcd.leaderId = 5n)),
  ],
  'a copy that differs gets no vote': [
    'm3',
    [{}, {}, lost],
    'backup, remove m3, add m3, start m3',
    'PROOF_FAILED',
    (etcd) => (etcd.copied = 2),
  ],
  'the alarm stays while another member differs': [
    'm4',
    [{}, {}, {}, { data: 2 }, { data: 3 }],
    `backup of m1 m2 m3, remove m4, ${anew('m4')}`,
    'PROOF_FAILED',
    corrupt,
  ],
  'the alarm stays while another member gives no hash': [
    'm4',
    [{}, {}, {}, { data: 2 }, { hashFailure: 'ETCD_TIMEOUT' }],
    `backup of m1 m2 m3, remove m4, ${anew('m4')}`,
    'PROOF_FAILED',
    corrupt,
  ],
  'the alarm of a lone member stays without a backup': ['m1', [{}], '', 'PROOF_FAILED', corrupt],
};

test.for(Object.entries(SCENARIOS))('%s', async ([, [names, members, calls, outcome, event]]) => {
  using etcd = new ModelEtcd(members);
  event?.(etcd);
  const found = await recover(etcd, names.split(' '));
  expect([etcd.calls.join(', '), found]).toEqual([calls, outcome]);
});

test('the alarm of a lone member ends only if the backups confirm its data', async () => {
  await using scratch = tempDir();
  const backups = await sampleBackups(scratch.file('backups'));
  using file = BoltFile.open(databaseOf(await sampleDataDir(scratch.file('data'), BACKED_UP)));
  using etcd = new ModelEtcd([{}]);
  corrupt(etcd);
  const context = { openBackups: async () => backups, tempDir: scratch.path };
  expect([await recover(etcd, ['m1'], context), etcd.calls]).toEqual(['PROOF_FAILED', []]);
  etcd.member(1).data = (await hashKV(file)).hash;
  expect([await recover(etcd, ['m1'], context), etcd.calls]).toEqual(['done', ['disarm CORRUPT', 'write']]);
});

test('a member that nobody starts gets no vote, and the next call continues with it', async () => {
  using etcd = new ModelEtcd([{}, {}, lost]);
  expect(await recover(etcd, ['m3'], { onProgress: () => undefined })).toBe('ETCD_UNREACHABLE');
  expect(await recover(etcd, ['m3'])).toBe('done');
  expect(etcd.calls.join(', ')).toBe(`backup, remove m3, ${anew('m3')}`);
});

/** Returns the rules that a call would break now. */
function brokenRules(etcd: ModelEtcd, call: string, member: ModelMember | undefined): string[] {
  const isConnected = ({ state }: ModelMember): boolean => state === 'runs' || state === 'hidden';
  const others = etcd.voters.filter((voter) => voter !== member);
  const rules: Record<string, Record<string, boolean>> = {
    remove: {
      'a backup came first': etcd.calls.some((one) => one.startsWith('backup')),
      'it is lost or damaged': member?.state === 'lost' || (member?.state === 'runs' && member.data !== SOUND),
      'a quorum remains': 2 * others.filter(isConnected).length > others.length,
    },
    lead: { 'it is sound': member?.data === SOUND },
    start: { 'a sound member leads': etcd.leader.data === SOUND },
    promote: { 'it is sound': member?.data === SOUND },
    disarm: { 'all are sound': etcd.voters.every(({ state, data }) => state === 'runs' && data === SOUND) },
  };
  return Object.entries(rules[call.split(' ')[0]!] ?? {}).flatMap(([rule, isTrue]) =>
    isTrue ? [] : `${call}: ${rule}`,
  );
}

test('with any troubles, only lost or damaged members go, a quorum stays, and only sound data is copied', async () => {
  const TROUBLES: Partial<ModelMember>[] = [
    lost,
    lost,
    { data: 2 },
    { state: 'hidden' },
    { state: 'silent' },
    { hashFailure: 'ETCD_TIMEOUT' },
  ];
  const trouble = fc.option(fc.constantFrom(...TROUBLES), { freq: 4 });
  const cases = fc.record({
    troubles: fc.tuple(trouble, trouble),
    sound: fc.constantFrom(1, 2, 3, 3),
    named: fc.subarray(['m1', 'm2'], { minLength: 1 }),
    version: fc.constantFrom('3.5.16', '3.7.0'),
    isAlarmed: fc.boolean(),
    cutAt: fc.nat(15),
  });
  let repaired = 0;
  const property = fc.asyncProperty(fc.noBias(cases), async ({ troubles, sound, named, version, isAlarmed, cutAt }) => {
    // No two members have the same damage.
    const troubled = troubles.map((one, index) => (one?.data === undefined ? { ...one } : { data: 2 + index }));
    using etcd = new ModelEtcd([...troubled, ...Array.from({ length: sound }, () => ({}))]);
    Object.assign(etcd, { version, leaderId: etcd.members.find(({ state }) => state === 'runs')!.id });
    if (isAlarmed) corrupt(etcd);
    const broken: string[] = [];
    etcd.onCall = (call, member) => {
      broken.push(...brokenRules(etcd, call, member));
      if (etcd.calls.length === cutAt) throw new EtcdOpsError('CANCELLED', { message: 'It was interrupted' });
    };
    const outcome = await recover(etcd, named);
    expect(broken).toEqual([]);
    if (outcome !== 'done') return;
    repaired++;
    const joined = etcd.voters.filter(
      ({ name, state, data }) => named.includes(name) && state === 'runs' && data === SOUND,
    );
    expect([joined.length, etcd.alarms]).toEqual([named.length, []]);
  });
  await fc.assert(property, { numRuns: 80 });
  expect(repaired).toBeGreaterThan(5);
});
