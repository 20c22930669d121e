import { clusterToken, consoleUsers, type Bus, type ConsoleUser } from '@etcd-ops/bus';
import type { User, Users } from './users.ts';

/**
 * How long a replica caches a user. A change to the user may go unnoticed for this long. Without the cache, every HTTP request would query
 * NATS.
 */
const FRESH_MS = 2_000;
const KNOWN_MAX = 1_000;

/** Stores the console's users in NATS, so that all replicas of a gateway share them. */
export class BusUsers implements Users {
  readonly #bus: Bus;
  readonly #known = new Map<string, { untilMs: number; user: Promise<User | undefined> }>();

  constructor(bus: Bus) {
    this.#bus = bus;
  }

  async find(name: string): Promise<User | undefined> {
    const known = this.#known.get(name);
    if (known !== undefined && known.untilMs > performance.now()) return await known.user;
    const user = consoleUsers(this.#bus)
      .get(clusterToken(name))
      .then((stored) => stored?.value);
    // Limit the cache, because sign-in attempts can name any number of users.
    if (this.#known.size >= KNOWN_MAX) this.#known.clear();
    this.#known.set(name, { untilMs: performance.now() + FRESH_MS, user });
    user.catch(() => this.#known.delete(name));
    return await user;
  }

  async list(): Promise<Map<string, User>> {
    const entries = await consoleUsers(this.#bus).entries();
    return new Map(entries.map(({ value }) => [value.name, value]));
  }

  async save(name: string, { password, passwordChangedAt, grants }: User): Promise<void> {
    const value: ConsoleUser = { version: 1, name, password, passwordChangedAt, grants };
    await consoleUsers(this.#bus).put(clusterToken(name), value);
    this.#known.delete(name);
  }

  async remove(name: string): Promise<boolean> {
    const key = clusterToken(name);
    const users = consoleUsers(this.#bus);
    const isThere = (await users.get(key)) !== undefined;
    if (isThere) await users.delete(key);
    this.#known.delete(name);
    return isThere;
  }
}
