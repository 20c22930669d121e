import type { User, Users } from './users.ts';

/**
 * Combines two user stores. If both have a user with the same name, the user in the first store is used. Users are saved to the first
 * store.
 */
export class EitherUsers implements Users {
  readonly #first: Users;
  readonly #second: Users;

  constructor(first: Users, second: Users) {
    this.#first = first;
    this.#second = second;
  }

  async find(name: string): Promise<User | undefined> {
    return (await this.#first.find(name)) ?? (await this.#second.find(name));
  }

  async list(): Promise<Map<string, User>> {
    return new Map([...(await this.#second.list()), ...(await this.#first.list())]);
  }

  async save(name: string, user: User): Promise<void> {
    await this.#first.save(name, user);
  }

  async remove(name: string): Promise<boolean> {
    return [await this.#first.remove(name), await this.#second.remove(name)].includes(true);
  }
}
