import type { Random } from '@etcd-ops/core';
import type { EtcdKeys } from '@etcd-ops/etcd-client';

/** A key's value, with the TTL of its lease; 0: none. */
export interface Stored {
  value: string;
  ttl: number;
}

export interface AccidentWorld {
  keys: EtcdKeys;
  /** Calls etcd's JSON gateway, for leases with chosen ids and for deletions of ranges. */
  call: (path: string, body: object) => Promise<{ header: { revision: string } }>;
  /** Returns when the backups show that time has passed since the last write. */
  pause: () => Promise<void>;
}

export interface Accident {
  /** What happened, for the report of a finding. */
  story: string[];
  /** The revision before the accident. */
  before: number;
  /** Selects what to undelete. */
  words: string[];
  /** All keys below the root after undelete. */
  expected: Map<string, Stored>;
}

/** The lease of a lock may end before the watcher has asked for its TTL, so the drill names this one as --lease-unknown-ttl. */
export const LOCK_TTL_SECONDS = 450;

/** The accident happens in the first folder. The other folders have names that begin with the same letters. */
const FOLDERS = ['app/', 'app-staging/', 'app2/'];

/** Writes a random history below a root, and a random accident at its end. A model of the keys says what must come back. */
export async function causeAccident(
  root: string,
  round: number,
  random: Random,
  world: AccidentWorld,
): Promise<Accident> {
  const model = new Model(root, round, world);
  const target = root + FOLDERS[0];
  const namesIn = (folder: string): string[] => Array.from({ length: 8 }, (_, index) => `${root}${folder}${index}`);
  const some = (keys: readonly string[]): string[] => {
    const chosen = keys.filter(() => random.fraction() < 0.5);
    return chosen.length > 0 ? chosen : [random.pick(keys)];
  };
  const fill = async (): Promise<void> => {
    for (const key of FOLDERS.flatMap((folder) => some(namesIn(folder)))) {
      await model.put(key, random.fraction() < 0.2 ? await model.grant(random.integer(600, 3_000)) : undefined);
    }
  };
  await fill();
  for (let era = random.integer(0, 2); era > 0; era--) {
    const kind = random.pick(['retire', 'retire', 'clear', 'regrant']);
    model.story.push(`earlier: ${kind}`);
    if (kind === 'retire') await model.delete([random.pick(model.keysBelow(target))]);
    else if (kind === 'clear') await model.deletePrefix(target);
    else await model.grantAgain(`${target}session`, random.integer(600, 3_000));
    if (kind !== 'retire' || model.keysBelow(target).length === 0 || random.fraction() < 0.5) await fill();
    await world.pause();
  }
  const lock = `${target}lock`;
  const lockLease = random.fraction() < 0.3 ? await model.grant(LOCK_TTL_SECONDS) : undefined;
  if (lockLease !== undefined) await model.put(lock, lockLease);
  const existed = model.keysBelow(target);
  await model.put(random.pick(existed.filter((key) => key !== lock)));

  const before = model.revision;
  const victims = some(existed.filter((key) => key !== lock));
  const how = random.pick(['range', 'transaction', 'loop', 'loop with edits']);
  model.story.push(`accident after revision ${before}: ${how}`);
  if (how === 'range') await model.deletePrefix(target);
  else if (how === 'transaction') await model.delete(victims);
  else {
    for (const [index, key] of victims.entries()) {
      await model.delete([key]);
      if (how !== 'loop' && index + 1 < victims.length) await model.put(random.pick(victims.slice(index + 1)));
    }
  }

  if (random.fraction() < 0.5) await model.deletePrefix(root + random.pick(FOLDERS.slice(1)));
  if (lockLease !== undefined && model.live.has(lock)) await model.revoke(lockLease);
  if (random.fraction() < 0.3) await model.put(random.pick(victims));
  const named =
    random.fraction() < 0.4 ? some([...model.lastValues.keys()]).toSorted(() => random.fraction() - 0.5) : undefined;
  const returning = (named ?? existed).filter((key) => !model.live.has(key));
  return {
    story: model.story,
    before,
    words: named ?? ['--prefix', target],
    expected: new Map([...model.live, ...returning.map((key) => [key, model.lastValues.get(key)!] as const)]),
  };
}

interface Lease {
  id: bigint;
  ttl: number;
}

/** Writes to etcd, and remembers the outcome. */
class Model {
  readonly story: string[] = [];
  readonly live = new Map<string, Stored>();
  /** The value that each deleted key had before its most recent deletion. */
  readonly lastValues = new Map<string, Stored>();
  revision = 0;
  readonly #world: AccidentWorld;
  readonly #leases = new Map<string, Lease | undefined>();
  #nextLease: bigint;
  #writes = 0;

  constructor(root: string, round: number, world: AccidentWorld) {
    this.#world = world;
    this.#nextLease = BigInt(round) * 1_000n;
    this.story.push(`below ${root}`);
  }

  keysBelow(prefix: string): string[] {
    return [...this.live.keys()].filter((key) => key.startsWith(prefix));
  }

  async put(key: string, lease?: Lease): Promise<void> {
    const value = `value ${++this.#writes}`;
    await this.#write([{ key: Buffer.from(key), value: Buffer.from(value), lease: lease?.id ?? 0n }]);
    this.live.set(key, { value, ttl: lease?.ttl ?? 0 });
    this.#leases.set(key, lease);
  }

  async delete(keys: readonly string[]): Promise<void> {
    await this.#write(keys.map((key) => ({ key: Buffer.from(key), value: undefined, lease: 0n })));
    this.#forget(keys);
  }

  async deletePrefix(prefix: string): Promise<void> {
    await this.#world.call('kv/deleterange', { key: btoa(prefix), range_end: btoa(`${prefix.slice(0, -1)}0`) });
    this.#forget(this.keysBelow(prefix));
  }

  async grant(ttl: number, id = ++this.#nextLease): Promise<Lease> {
    await this.#world.call('lease/grant', { ID: String(id), TTL: ttl });
    return { id, ttl };
  }

  async revoke(lease: Lease): Promise<void> {
    await this.#world.call('lease/revoke', { ID: String(lease.id) });
    this.story.push(`lease ${lease.id} revoked`);
    this.#forget([...this.live.keys()].filter((key) => this.#leases.get(key) === lease));
  }

  /** As a client does that chooses its ids and starts again. */
  async grantAgain(key: string, ttl: number): Promise<void> {
    const first = await this.grant(500);
    await this.put(key, first);
    await this.#world.pause();
    await this.revoke(first);
    await this.put(key, await this.grant(ttl, first.id));
  }

  async #write(writes: Parameters<EtcdKeys['write']>[1]): Promise<void> {
    ({ revision: this.revision } = await this.#world.keys.write([], writes));
  }

  #forget(keys: readonly string[]): void {
    for (const key of keys) {
      this.lastValues.set(key, this.live.get(key)!);
      this.live.delete(key);
    }
    this.story.push(`deleted ${keys.join(' ')}`);
  }
}
