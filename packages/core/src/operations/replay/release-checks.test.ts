import { tempDir } from '@etcd-ops/local-servers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { ProtoWriter } from '../../formats/datadir/proto-writer.ts';
import { Alarms, CORRUPT, NO_SPACE } from './alarms.ts';
import type { Doubts } from './doubts.ts';
import type { PutOp, RaftRequest, RequestOp, TxnOp } from './raft-request.ts';
import { createEmptyStore } from './replay-into.ts';
import { applyRequests } from './replay-log.ts';

const scratch = tempDir();
beforeAll(() => createEmptyStore(scratch.file('empty')));
afterAll(() => scratch.remove());

const NOBODY = { user: '', authRevision: 0 };
/** Its login is from after the six changes of `SET_UP`. */
const APP = { user: 'app', authRevision: 7 };

const message = (...parts: (string | Uint8Array)[]): Uint8Array =>
  parts.reduce((writer, part, at) => writer.bytes(at + 1, Buffer.from(part)), new ProtoWriter()).finish();
const auth = (field: number, ...parts: (string | Uint8Array)[]): RaftRequest => ({
  caller: NOBODY,
  kind: 'auth',
  field,
  body: message(...parts),
});
const alarm = (type: number): RaftRequest => ({ caller: NOBODY, kind: 'alarm', action: 1, memberId: 1n, alarm: type });
const txn = (...success: RequestOp[]): TxnOp => ({ kind: 'txn', compares: [], success, failure: [] });
const remove = (key: string) => ({ kind: 'delete', key, rangeEnd: '', prevKv: false }) as const;
const put = (key: string, prevKv = false): PutOp => ({
  kind: 'put',
  key,
  value: Buffer.from('x'),
  lease: 0n,
  prevKv,
  ignoreValue: false,
  ignoreLease: false,
});

/** The user app may write the key `own`, and read none. */
const SET_UP: readonly RaftRequest[] = [
  { caller: NOBODY, ...txn(put('own'), put('other')) },
  auth(1100, 'root'),
  auth(1104, 'root', 'root'),
  auth(1100, 'app'),
  auth(1200, 'app'),
  auth(1104, 'app', 'app'),
  auth(1203, 'app', new ProtoWriter().varint(1, 1).bytes(2, Buffer.from('own')).finish()),
  auth(1000),
];

interface Case {
  alarms?: number[];
  request: Exclude<RequestOp, { kind: 'range' }>;
  doubt: keyof Doubts;
  /** The last release of each line that applies the request, and the first that refuses it. */
  applied: string;
  refused: string;
}

// The random requests meet only the releases that are installed. These are from etcd's source at each tag.
test.for(
  Object.entries<Case>({
    'a nested put without permission': {
      request: txn(txn(put('other'))),
      doubt: 'patchRelease',
      applied: '3.3.27 3.4.41 3.5.27 3.6.8',
      refused: '3.4.42 3.5.28 3.6.9 3.7.0',
    },
    'a put in a transaction that reads without permission': {
      request: txn(put('own', true)),
      doubt: 'patchRelease',
      applied: '3.4.43 3.5.29 3.6.10',
      refused: '3.4.44 v3.5.30 3.6.11 3.7.0',
    },
    'a nested put without space': {
      alarms: [NO_SPACE],
      request: txn(txn(put('own'))),
      doubt: 'patchRelease',
      applied: '3.4.45 3.5.32 3.6.13 3.7.0',
      refused: '3.5.33 3.6.14 3.7.1',
    },
    'a deletion without permission during an alarm': {
      alarms: [NO_SPACE],
      request: remove('other'),
      doubt: 'duringAlarm',
      applied: '3.4.45 3.5.35',
      refused: '3.5.36 3.6.0 3.7.0',
    },
    'a deletion after a second alarm has replaced CORRUPT': {
      alarms: [CORRUPT, NO_SPACE],
      request: remove('own'),
      doubt: 'duringAlarm',
      applied: '3.4.45 3.5.37',
      refused: '3.6.0 3.7.0',
    },
  }),
)('%s is decided by the release, and is in doubt where the files do not tell', async ([, given]) => {
  using file = BoltFile.open(scratch.file('empty'));
  const outcomeOf = async (etcdVersion: string | undefined, clusterVersion?: string) => {
    const upgrade: RaftRequest[] = clusterVersion ? [{ caller: NOBODY, kind: 'none', clusterVersion }] : [];
    const requests = [
      ...upgrade.map((one) => ({ ...one, clusterVersion: '3.3.0' })),
      ...SET_UP,
      ...upgrade,
      ...(given.alarms ?? []).map(alarm),
      { caller: APP, ...given.request },
    ];
    const { applier } = await applyRequests(file, requests, { onRow: () => undefined, etcdVersion, signal: undefined });
    return [applier.revision > 2 ? 'applied' : 'refused', applier.doubts];
  };
  const [applied, refused] = [given.applied.split(' '), given.refused.split(' ')];
  const inDoubt = { [given.doubt]: 1 };
  // A restart during an alarm would have changed the outcome in any patch release.
  const certain = given.doubt === 'duringAlarm' ? inDoubt : {};
  for (const version of applied) expect(await outcomeOf(version), version).toEqual(['applied', certain]);
  for (const version of refused) expect(await outcomeOf(version), version).toEqual(['refused', {}]);
  for (const line of ['3.4', '3.5', '3.6', '3.7', '3.8']) {
    const [mayApply, mayRefuse] = [applied, refused].map((list) => list.some((one) => one.includes(`${line}.`)));
    const expected = mayApply ? ['applied', mayRefuse ? inDoubt : certain] : ['refused', {}];
    expect(await outcomeOf(undefined, `${line}.0`), line).toEqual(expected);
  }
  expect(await outcomeOf(undefined)).toEqual(['applied', inDoubt]);
});

test.each([
  ['of a user is in doubt', APP, 'a', { reversedRange: 1 }],
  ['of root is certain', { ...APP, user: 'root' }, 'a', {}],
  ['without that range is certain', APP, '', {}],
])('a write beside a range that ends before it begins: that %s', async (_, caller, rangeEnd, doubts) => {
  using file = BoltFile.open(scratch.file('empty'));
  const requests = [...SET_UP, { caller, ...txn(put('own')), failure: [{ ...remove('own'), rangeEnd }] }];
  const options = { onRow: () => undefined, etcdVersion: '3.7.1', signal: undefined };
  const { applier } = await applyRequests(file, requests, options);
  expect([applier.revision, applier.doubts]).toEqual([3, doubts]);
});

test.each([
  ['in a small role is certain', 4, 'b1', {}],
  ['in a larger one is in doubt', 5, 'b1', { repeatedGrant: 1 }],
  ['of a new range is certain', 5, 'b3', {}],
])('a grant beside others on its key: that %s', async (_, others, rangeEnd, doubts) => {
  using file = BoltFile.open(scratch.file('empty'));
  const grant = (key: string, end: string): RaftRequest =>
    auth(1203, 'app', new ProtoWriter().bytes(2, Buffer.from(key)).bytes(3, Buffer.from(end)).finish());
  const requests = [
    auth(1200, 'app'),
    ...Array.from({ length: others }, (__, at) => grant(`c${at}`, '')),
    ...['b1', 'b2', rangeEnd].map((end) => grant('a', end)),
  ];
  const options = { onRow: () => undefined, etcdVersion: '3.7.1', signal: undefined };
  expect((await applyRequests(file, requests, options)).applier.doubts).toEqual(doubts);
});

test.each([
  [0, 'refused', {}],
  [APP.authRevision - 1, 'refused', {}],
  [APP.authRevision, 'applied', {}],
  [APP.authRevision + 1, 'applied', { unknownUsers: 1 }],
])('a put with a login from revision %i of the users is %s', async (authRevision, outcome, doubts) => {
  using file = BoltFile.open(scratch.file('empty'));
  const requests = [...SET_UP, { caller: { ...APP, authRevision }, ...put('own') }];
  const options = { onRow: () => undefined, etcdVersion: '3.7.1', signal: undefined };
  const { applier } = await applyRequests(file, requests, options);
  expect([applier.revision > 2 ? 'applied' : 'refused', applier.doubts]).toEqual([outcome, doubts]);
});

test.each(['NOSPACE', 'CORRUPT'] as const)('a stored alarm %s is enforced from the first request on', (name) => {
  const alarms = new Alarms([{ memberId: 1n, alarm: name }]);
  expect([alarms.enforces(NO_SPACE), alarms.enforces(CORRUPT)]).toEqual([name === 'NOSPACE', name === 'CORRUPT']);
});

test('a lease is recorded at the revision of its grant, and as gone at that which deletes its keys', async () => {
  using file = BoltFile.open(scratch.file('empty'));
  const grant = (lease: bigint): RaftRequest => ({ caller: NOBODY, kind: 'grant', lease, ttlSeconds: 60 });
  const revoke = (lease: bigint): RaftRequest => ({ caller: NOBODY, kind: 'revoke', lease });
  const requests = [grant(7n), { caller: NOBODY, ...put('a'), lease: 7n }, grant(8n), revoke(8n), revoke(7n)];
  const options = { onRow: () => undefined, etcdVersion: '3.7.1', signal: undefined };
  const { applier } = await applyRequests(file, requests, options);
  expect(applier.leaseRecords.map(({ id, source, askedAtRevision }) => `${id} ${source} ${askedAtRevision}`)).toEqual([
    '7 file 1',
    '8 file 2',
    '8 gone 2',
    '7 gone 3',
  ]);
});
