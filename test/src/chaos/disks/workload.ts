import type { Random } from '@etcd-ops/core';

/** A state that the cluster had. The drill uses etcd's JSON gateway, so that it shares no code with etcd-ops. */
export interface ClusterState {
  /** The index of the raft entry that produced this state. */
  index: number;
  /** All keys with their values, versions, revisions and leases, and all users with their roles. */
  content: string;
}

interface KeyState {
  value: string;
  version: number;
  created: number;
  modified: number;
  lease: string;
}

interface Answer {
  raftIndex?: string;
  users?: string[];
  roles?: string[];
  kvs?: {
    key: string;
    value?: string;
    version: string;
    create_revision: string;
    mod_revision: string;
    lease?: string;
  }[];
}

type Request = [path: string, body: object];

const KEYS = 25;

export async function ask(url: string, path: string, body: object = {}): Promise<Answer> {
  const response = await fetch(`${url}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) });
  const text = await response.text();
  if (!response.ok) throw new Error(`${path} at ${url}: ${text}`);
  return JSON.parse(text) as Answer;
}

/** Reads what `ClusterState.content` describes from a running etcd. */
export async function readContent(url: string): Promise<string> {
  const { kvs = [] } = await ask(url, 'kv/range', { key: btoa('\0'), range_end: btoa('\0') });
  const keys = kvs.map(({ key, value = '', lease = '0', ...kv }): [string, KeyState] => {
    const [version, created, modified] = [Number(kv.version), Number(kv.create_revision), Number(kv.mod_revision)];
    return [atob(key), { value: atob(value), version, created, modified, lease }];
  });
  const users = new Map<string, string[]>();
  for (const name of (await ask(url, 'auth/user/list')).users ?? []) {
    users.set(name, (await ask(url, 'auth/user/get', { name })).roles ?? []);
  }
  return describe(new Map(keys), users);
}

/** The only client of a cluster. It sends one request at a time, and keeps a model of the state after each. */
export class Workload {
  /** Every acknowledged state, oldest first. */
  readonly states: ClusterState[] = [];
  /** The state after the request that was under way when the cluster was killed. */
  unacknowledged: string | undefined;
  readonly #url: string;
  readonly #random: Random;
  readonly #keys = new Map<string, KeyState>();
  readonly #users = new Map<string, string[]>();
  readonly #leases: string[] = [];
  #revision = 1;
  #compacted = 0;
  #count = 0;

  constructor(url: string, random: Random) {
    this.#url = url;
    this.#random = random;
  }

  get last(): ClusterState {
    return this.states.at(-1)!;
  }

  /** After a restore, the log begins anew, and earlier states are older than all of its entries. */
  async beginLog(): Promise<void> {
    for (const state of this.states) state.index = 0;
    await this.#record();
  }

  async write(count: number): Promise<void> {
    for (let done = 0; done < count; done++) await this.#send(this.#draw());
  }

  async put(valueBytes = 40): Promise<void> {
    await this.#send(['kv/put', this.#put(this.#key(), '0', ++this.#revision, valueBytes)]);
  }

  /** Sends one more request, and lets the power fail without waiting for its answer. */
  async interrupt(cutPower: () => Promise<void>): Promise<void> {
    const sent = ask(this.#url, ...this.#draw()).catch(() => undefined);
    this.unacknowledged = describe(this.#keys, this.#users);
    await new Promise((resolve) => setTimeout(resolve, this.#random.integer(0, 3)));
    await Promise.all([cutPower(), sent]);
  }

  async #send(request: Request): Promise<void> {
    await ask(this.#url, ...request);
    await this.#record();
  }

  async #record(): Promise<void> {
    const { raftIndex } = await ask(this.#url, 'maintenance/status');
    this.states.push({ index: Number(raftIndex), content: describe(this.#keys, this.#users) });
  }

  /** Generates a random request, and applies it to the model. */
  #draw(): Request {
    const kind = this.#random.integer(1, 100);
    if (kind <= 40) {
      return ['kv/put', this.#put(this.#key(), this.#random.pick(['0', ...this.#leases]), ++this.#revision)];
    }
    if (kind <= 70) return this.#compareAndSwap();
    if (kind <= 80) {
      const prefix = this.#key();
      this.#delete((key) => key.startsWith(prefix));
      return ['kv/deleterange', { key: btoa(prefix), range_end: btoa(`${prefix}~`) }];
    }
    if (kind <= 88) return this.#leases.length < 2 ? this.#grant() : this.#revoke();
    if (kind <= 93 && this.#revision > this.#compacted + 10) {
      this.#compacted = this.#revision - this.#random.integer(0, 9);
      return ['kv/compaction', { revision: this.#compacted }];
    }
    const name = [...this.#users].find(([, roles]) => roles.length === 0)?.[0];
    if (name !== undefined) {
      this.#users.set(name, ['root']);
      return ['auth/user/grant', { user: name, role: 'root' }];
    }
    this.#users.set(`user${++this.#count}`, []);
    return ['auth/user/add', { name: `user${this.#count}`, options: { no_password: true } }];
  }

  /** Returns a transaction like those that Kubernetes sends. In some of them the comparison fails, so they write nothing. */
  #compareAndSwap(): Request {
    const key = this.#key();
    const isLost = this.#random.integer(1, 5) === 1;
    const compare = { key: btoa(key), target: 'MOD', mod_revision: isLost ? 1 : (this.#keys.get(key)?.modified ?? 0) };
    const puts = isLost
      ? [{ key: btoa(key), value: btoa('lost') }]
      : [this.#put(key, '0', ++this.#revision), this.#put('last', '0', this.#revision)];
    return ['kv/txn', { compare: [compare], success: puts.map((put) => ({ request_put: put })) }];
  }

  #grant(): Request {
    this.#leases.push(String(++this.#count));
    return ['lease/grant', { ID: this.#leases.at(-1), TTL: 86_400 }];
  }

  #revoke(): Request {
    const id = this.#leases.shift()!;
    this.#delete((_, { lease }) => lease === id);
    return ['lease/revoke', { ID: id }];
  }

  #put(key: string, lease: string, revision: number, bytes = this.#random.integer(10, 400)): object {
    const value = `${++this.#count}:`.padEnd(bytes, 'v');
    const { version = 0, created = revision } = this.#keys.get(key) ?? {};
    this.#keys.set(key, { value, version: version + 1, created, modified: revision, lease });
    return { key: btoa(key), value: btoa(value), lease };
  }

  #delete(isDeleted: (key: string, state: KeyState) => boolean): void {
    const deleted = [...this.#keys].filter(([key, state]) => isDeleted(key, state));
    for (const [key] of deleted) this.#keys.delete(key);
    if (deleted.length > 0) this.#revision++;
  }

  #key(): string {
    return `key/${this.#random.integer(1, KEYS)}`;
  }
}

function describe(keys: ReadonlyMap<string, KeyState>, users: ReadonlyMap<string, string[]>): string {
  const lines = [...keys].map(([key, { value, version, created, modified, lease }]) => {
    // This form is short, and yet shows any changed byte.
    const text = `${value.replace(/v{4,}$/, '')}/${value.length}`;
    return `${key}=${text} version ${version} created ${created} modified ${modified} lease ${lease}`;
  });
  return [...lines, ...[...users].map(([name, roles]) => `${name} has ${roles.join()}`)].toSorted().join('\n');
}
