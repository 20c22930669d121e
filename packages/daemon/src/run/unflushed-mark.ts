import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/**
 * An empty marker file in the state directory. It shows that the directory may contain a backlog. The file is created at startup and
 * removed after the last upload. It therefore remains after a crash, or after a shutdown on a full disk. No method of this class throws.
 */
export class UnflushedMark {
  readonly #path: string;

  constructor(stateDir: string, cluster: string) {
    this.#path = join(stateDir, `unflushed-${createHash('sha256').update(cluster).digest('hex').slice(0, 12)}`);
  }

  /** Returns when the mark was last set, or undefined if it is not set. */
  read(): string | undefined {
    try {
      return statSync(this.#path).mtime.toISOString();
    } catch {
      return undefined;
    }
  }

  async set(): Promise<void> {
    await writeFile(this.#path, '', { mode: 0o600 }).catch(() => undefined);
  }

  async clear(): Promise<void> {
    await rm(this.#path, { force: true }).catch(() => undefined);
  }
}
