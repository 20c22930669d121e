import { request as post, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { startEtcd, tempDir, type LocalEtcd } from '@etcd-ops/local-servers';
import { expect } from 'vitest';
import { BoltFile } from '../../../formats/bolt/bolt-file.ts';
import { salvageWal } from '../../../formats/datadir/salvage-wal.ts';
import { listWalSegments } from '../../../formats/datadir/wal-segments.ts';
import { scanKeyValue } from '../../../formats/mvcc/key-value.ts';
import { readLeases } from '../../../formats/mvcc/leases.ts';
import { readStoreInfo } from '../../../formats/mvcc/store-info.ts';
import { Randomness } from '../../../formats/mvcc/testing/randomness.ts';
import { AuthStore } from '../auth-store.ts';
import { latin1 } from '../../../base/key-text.ts';
import { createEmptyStore, replayInto } from '../replay-into.ts';

type Request = [path: string, body: object];

const KEYS = ['a', 'a/1', 'a/2', 'ab', 'b', 'b/1', 'c'];
const USERS = ['root', 'app'];
const ROUND_REQUESTS = 50;
/**
 * A role with many permissions on few keys. Its user sends no requests, so a warning about this role does not prevent other comparisons.
 */
const CROWDED = 'crowded';
/** Each kind of comparison, of a key with the version 1 and of a missing one. Random requests seldom make a branch depend on just one. */
const EVERY_COMPARISON = ['compared', 'missing'].flatMap((key) =>
  [
    { target: 'VERSION', version: 1 },
    { target: 'CREATE', create_revision: 0 },
    { target: 'MOD', mod_revision: 3 },
    { target: 'VALUE', value: '' },
    { target: 'LEASE', lease: 0 },
  ].flatMap((target) =>
    ['EQUAL', 'GREATER', 'LESS', 'NOT_EQUAL'].map((result): Request => {
      const success = [{ request_put: { key: btoa(`held/${key}/${target.target}/${result}`) } }];
      return ['kv/txn', { compare: [{ key: btoa(key), result, ...target }], success }];
    }),
  ),
);
const SET_UP: readonly Request[] = [
  ['kv/put', { key: btoa('compared'), value: btoa('x') }],
  ...EVERY_COMPARISON,
  // etcd refuses these three.
  ['auth/enable', {}],
  ['auth/user/add', { name: '', password: 'none' }],
  ['auth/role/add', { name: '' }],
  ['auth/user/add', { name: CROWDED, password: CROWDED }],
  ...USERS.flatMap((name): Request[] => [
    ['auth/user/add', { name, password: name }],
    ['auth/role/add', { name }],
    ['auth/user/grant', { user: name, role: name }],
  ]),
  ['auth/role/grant', { name: 'app', perm: { permType: 'READWRITE', key: btoa('a'), range_end: btoa('b') } }],
  ['auth/role/grant', { name: 'app', perm: { permType: 'WRITE', key: btoa('b') } }],
  ['auth/role/grant', { name: 'app', perm: { permType: 'READ', key: btoa('c') } }],
];

/**
 * Sends random requests to a real etcd, many of which it refuses or adjusts. After each round, a replay of the log must give the rows,
 * leases, alarms and roles of etcd's own snapshot. Authentication is enabled after a third of the rounds, and disabled for the last.
 * @returns the errors that etcd has answered.
 */
export async function expectReplayAgrees(version: string, rounds: number): Promise<string> {
  await using etcd = await startEtcd({
    version,
    extraFlags: ['--bcrypt-cost=4', '--heartbeat-interval=100', '--election-timeout=1000'],
  });
  await using scratch = tempDir();
  const client = new RandomClient(etcd, Number(process.env['ETCD_OPS_TEST_SEED'] ?? 1));
  for (const request of SET_UP) await client.send(request);
  const [replayed, saved] = [scratch.file('replayed'), scratch.file('saved')];
  createEmptyStore(replayed);
  let appliedIndex = 0;
  for (let round = 0; round < rounds; round++) {
    if (round === Math.floor(rounds / 3)) await client.enableAuth();
    if (round === rounds - 1) await client.disableAuth();
    const sent = await client.sendRound();
    await etcd.etcdctl(...client.flags, 'snapshot', 'save', saved);
    using theirs = BoltFile.open(saved);
    const { consistentIndex, compactRevision } = readStoreInfo(theirs);
    const { runs } = await salvageWal(listWalSegments(join(etcd.dataDir, 'member', 'wal')));
    const entries = runs[0]!.slice(appliedIndex, (appliedIndex = Number(consistentIndex)));
    const doubts = await replayInto(replayed, entries, { etcdVersion: etcd.version });
    using ours = BoltFile.open(replayed);
    expect(await contentOf(ours, compactRevision), sent).toEqual(await contentOf(theirs, compactRevision));
    const { reversedRange, repeatedGrant } = doubts;
    if (repeatedGrant === undefined) expect(crowdedIn(ours), sent).toEqual(crowdedIn(theirs));
    if (etcd.version.startsWith('3.7')) expect(doubts).toEqual({ reversedRange, repeatedGrant });
    expect(doubts.unknownUsers).toBeUndefined();
  }
  return [...client.errors].join('\n');
}

async function contentOf(file: BoltFile, above: number): Promise<object> {
  const rows: string[] = [];
  const cursor = file.bucket('key')!.cursor();
  for (let found = cursor.first(); found; found = cursor.next()) {
    const main = cursor.key.readUInt32BE(4);
    if (main > above) rows.push(`${main} ${latin1(scanKeyValue(cursor.value).key)} ${cursor.value.toString('hex')}`);
  }
  const { revision, compactRevision, alarms } = readStoreInfo(file);
  const { auth, authRoles, authUsers } = await AuthStore.read(file).encode();
  // A replay of etcd 3.4 hashes each password with a salt of its own, so each hash is compared as an empty field.
  const users = authUsers.map(({ value }) => latin1(value).replace(/<\$2.\$.{56}/, '\0')).sort();
  const roles = authRoles.filter(({ key }) => latin1(key) !== CROWDED);
  return { rows, revision, compactRevision, alarms, leases: readLeases(file), auth, roles, users };
}

/** The order of the permissions on one key is left to etcd's sort. */
function crowdedIn(file: BoltFile): string[] {
  return AuthStore.read(file)
    .permissionsOfRole(CROWDED)
    .map((one) => JSON.stringify(one))
    .sort();
}

class RandomClient {
  readonly errors = new Set<string>();
  /** For etcdctl. */
  readonly flags: string[] = [];
  readonly #etcd: LocalEtcd;
  readonly #random: Randomness;
  readonly #tokens = new Map<string, string>();
  #revision = 1;
  #sent: string[] = [];

  constructor(etcd: LocalEtcd, seed: number) {
    this.#etcd = etcd;
    this.#random = new Randomness(seed);
  }

  async send([path, body]: Request, user = 'root'): Promise<string | undefined> {
    const token = this.#tokens.get(user);
    const text = JSON.stringify(body);
    const options = { method: 'POST', headers: token === undefined ? {} : { authorization: token } };
    // There are about a thousand requests, and `fetch` takes more processor time for each.
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      post(`${this.#etcd.endpoint}/v3/${path}`, options, resolve).on('error', reject).end(text);
    });
    const answer = (await json(response)) as { header?: { revision?: string }; message?: string; token?: string };
    this.#revision = Number(answer.header?.revision ?? this.#revision);
    if (answer.message !== undefined) this.errors.add(answer.message);
    this.#sent.push(`${answer.message ?? this.#revision} <- ${user} ${path} ${text}`);
    return answer.token;
  }

  async enableAuth(): Promise<void> {
    await this.send(['auth/enable', {}]);
    for (const name of USERS) {
      this.#tokens.set(name, (await this.send(['auth/authenticate', { name, password: name }], name))!);
    }
    this.flags.push('--user=root:root');
  }

  async disableAuth(): Promise<void> {
    // The first changes nothing.
    for (const path of ['auth/enable', 'auth/disable']) await this.send([path, {}]);
    this.#tokens.clear();
    this.flags.length = 0;
  }

  /** Returns the requests with their answers. */
  async sendRound(): Promise<string> {
    this.#sent = [];
    const alarm = (action: string, name: string, memberID = this.#pick(1, 1, 2)) =>
      this.send(['maintenance/alarm', { action, memberID, alarm: name }]);
    const hasAlarms = this.#chance(3);
    await this.send(['kv/compaction', { revision: this.#nearRevision(), physical: true }]);
    for (let count = 0; count < ROUND_REQUESTS; count++) {
      if (hasAlarms && this.#chance(6)) {
        await alarm(this.#pick('ACTIVATE', 'DEACTIVATE'), this.#pick('NOSPACE', 'NOSPACE', 'CORRUPT'));
      }
      await this.send(this.#request(), this.#pick(...USERS));
    }
    for (const name of hasAlarms ? ['NOSPACE', 'CORRUPT'] : []) {
      for (const member of [1, 2]) await alarm('DEACTIVATE', name, member);
    }
    await this.#crowdRole();
    // etcd 3.4 stores its index only with a write of keys, so no lease may expire between the last one and the snapshot.
    if (this.#etcd.version.startsWith('3.4')) await this.send(['lease/revoke', { ID: 3 }]);
    await this.send(['kv/put', { key: btoa('round') }]);
    return this.#sent.join('\n');
  }

  /** Makes the role anew, with different ranges and then some repeated ones. Go sorts more than 12 in another way. */
  async #crowdRole(): Promise<void> {
    await this.send(['auth/role/delete', { role: CROWDED }]);
    await this.send(['auth/role/add', { name: CROWDED }]);
    if (this.#chance(2)) await this.send(['auth/user/grant', { user: CROWDED, role: CROWDED }]);
    const count = this.#pick(2, 4, 5, 14);
    const ranges = Array.from({ length: count }, (_, at) => [this.#pick('a', 'b', 'c'), `d${at}`] as const);
    for (const [key, end] of [...ranges, this.#pick(...ranges), this.#pick(...ranges)]) {
      const perm = { permType: this.#pick('READ', 'WRITE', 'READWRITE'), key: btoa(key), range_end: btoa(end) };
      await this.send(['auth/role/grant', { name: CROWDED, perm }]);
    }
  }

  #request(): Request {
    const die = this.#random.below(24);
    if (die < 4) return ['kv/put', this.#put()];
    if (die < 6) return ['kv/deleterange', { ...this.#range('\0'), prev_kv: this.#chance(3) }];
    if (die < 15) return ['kv/txn', this.#txn(1)];
    if (die < 16) return ['lease/grant', { ID: 3, TTL: this.#pick(-5, 0, 1, 9e9, 9e9 + 1) }];
    if (die < 18) return ['lease/grant', { ID: this.#pick(1, -2), TTL: this.#pick(600, 900, 9e9 + 1) }];
    if (die < 19) return ['lease/revoke', { ID: this.#lease() }];
    return this.#authRequest();
  }

  /** The users root and app stay, with their passwords and their own roles. These get so few permissions that etcd's sort keeps their order. */
  #authRequest(): Request {
    const [key, end] = this.#pick(['b/1', 'b0'], ['c', ''], ['c', '\0']);
    const range = { key: btoa(key), range_end: btoa(end) };
    const perm = { permType: this.#pick('READ', 'WRITE', 'READWRITE'), ...range };
    const [role, user] = [this.#pick('app', 'app', 'other'), this.#pick('app', 'guest')];
    const root = this.flags.length > 0 ? 'root' : 'none';
    return this.#pick<Request>(
      ['auth/role/grant', { name: role, perm }],
      ['auth/role/revoke', { role, ...range }],
      ['auth/role/add', { name: role }],
      ['auth/role/delete', { role: this.#pick('other', root) }],
      ['auth/user/grant', { user, role: this.#pick('other', 'app') }],
      ['auth/user/revoke', this.#pick({ name: user, role: 'other' }, { name: root, role: 'root' })],
      ['auth/user/add', { name: user, ...this.#pick<object>({ password: user }, { options: { no_password: true } }) }],
      this.#pick<Request>(
        ['auth/user/delete', { name: this.#pick('guest', root) }],
        ['auth/user/changepw', { name: 'guest', password: 'new' }],
      ),
    );
  }

  #txn(depth: number): object {
    const some = (most: number, make: () => object): object[] =>
      Array.from({ length: this.#random.below(most + 1) }, make);
    const operation = (): object => {
      const die = this.#random.below(7 + depth);
      if (die < 4) return { request_put: this.#put() };
      if (die < 5) return { request_delete_range: { ...this.#range(), prev_kv: this.#chance(3) } };
      if (die < 7) {
        return { request_range: { ...this.#range('\0'), revision: this.#pick(0, 0, 2, -1, this.#nearRevision()) } };
      }
      return { request_txn: this.#txn(depth - 1) };
    };
    return { compare: some(2, () => this.#compare()), success: some(3, operation), failure: some(2, operation) };
  }

  #compare(): object {
    const target = this.#pick<object>(
      { target: 'VERSION', version: this.#random.below(3) },
      { target: 'CREATE', create_revision: this.#pick(0, this.#nearRevision()) },
      { target: 'MOD', mod_revision: this.#nearRevision() },
      { target: 'VALUE', value: this.#value() },
      { target: 'LEASE', lease: this.#pick(0, 1) },
    );
    return { ...this.#range('\0'), result: this.#pick('EQUAL', 'GREATER', 'LESS', 'NOT_EQUAL'), ...target };
  }

  #put(): object {
    return {
      key: btoa(this.#pick(...KEYS)),
      prev_kv: this.#chance(4),
      ...(this.#chance(8) ? { ignore_value: true } : { value: this.#value() }),
      ...(this.#chance(8) ? { ignore_lease: true } : { lease: this.#chance(3) ? this.#lease() : 0 }),
    };
  }

  /**
   * Returns a random key range. Transactions never delete an open-ended range, because etcd panics if it then keeps the value of such a
   * key. A range that ends before it begins is used only for the first two permissions. For later permissions, etcd accepts or rejects it
   * depending on the shape of its interval tree, so a replay would report a warning.
   */
  #range(farEnd = 'd'): object {
    const key = this.#pick(...KEYS);
    const ends = key > 'b' ? ['c0', farEnd] : ['a0', 'b', farEnd];
    return { key: btoa(key), range_end: btoa(this.#chance(3) ? this.#pick(...ends) : '') };
  }

  #value(): string {
    return btoa(this.#pick('', 'x', 'y'));
  }

  #lease(): number {
    return this.#pick(1, -2, 3);
  }

  #nearRevision(): number {
    return Math.max(1, this.#revision + 1 - this.#random.below(5));
  }

  #chance(oneIn: number): boolean {
    return this.#random.below(oneIn) === 0;
  }

  #pick<Item>(...items: Item[]): Item {
    return items[this.#random.below(items.length)]!;
  }
}
