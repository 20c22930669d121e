import { randomBytes } from 'node:crypto';
import { hashPassword, isPassword } from './password-hash.ts';
import { userNameSchema, type Users } from './users.ts';

/** The maximum number of queued password checks. Checks run one at a time, because each takes 32 MiB of memory and 0.1 s. */
const WAITING_MAX = 20;

export interface Checked {
  isRight: boolean;
  /** The user's name as it is stored, or undefined if there is no such user. */
  name: string | undefined;
}

/** Checks passwords. Rejecting an unknown user takes as long as rejecting a wrong password. */
export class PasswordCheck {
  readonly #users: Users;
  readonly #dummyHash: Promise<string>;
  #last: Promise<unknown> = Promise.resolve();
  #waiting = 0;

  constructor(users: Users) {
    this.#users = users;
    this.#dummyHash = hashPassword(randomBytes(32).toString('base64'));
  }

  /** Checks a name and password. Returns undefined if too many checks are already queued. */
  async check(typedName: string, password: string): Promise<Checked | undefined> {
    if (this.#waiting >= WAITING_MAX) return undefined;
    this.#waiting += 1;
    const turn = this.#last.then(async () => await this.#checkNow(typedName, password));
    this.#last = turn.catch(() => undefined);
    try {
      return await turn;
    } finally {
      this.#waiting -= 1;
    }
  }

  async #checkNow(typedName: string, password: string): Promise<Checked> {
    const { data: name = '' } = userNameSchema.safeParse(typedName);
    const user = await this.#users.find(name);
    const isRight = await isPassword(password, user?.password ?? (await this.#dummyHash));
    return { isRight: isRight && user !== undefined, name: user === undefined ? undefined : name };
  }
}
