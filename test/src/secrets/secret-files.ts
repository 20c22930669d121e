import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import type { Secret } from './find-secrets.ts';

/** Characters that JSON, URLs and shells escape. */
const AWKWARD = '"\\/+ %&=ü';

/** Files of secrets, with every value that they ever had. */
export class SecretFiles {
  readonly #known: Secret[] = [];

  get known(): readonly Secret[] {
    return this.#known;
  }

  /** Creates a new secret without writing it to its file, because the server has to accept it first. */
  invent(name: string): string {
    const value = `${randomBytes(9).toString('base64url')}${AWKWARD}${randomBytes(9).toString('base64url')}`;
    this.#known.push({ name, value });
    return value;
  }

  /** Writes the value with the final line end that editors add. */
  write(path: string, value: string): void {
    writeFileSync(path, `${value}\n`, { mode: 0o600 });
  }

  /** Registers a secret that another program created. */
  learn(name: string, path: string): void {
    this.#known.push({ name, value: readFileSync(path, 'utf8').trim() });
  }
}
