import { randomBytes } from 'node:crypto';
import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { EtcdOpsError, makeDirectories } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';

const PASSWORD_BYTES = 24;

export interface WantedSecret {
  /** The NATS role that the secret belongs to, such as `uploader`, or `routes` for the connections between NATS servers. */
  owner: string;
  name: 'user.nk' | 'password';
  create: () => string;
  /** Whether to replace an existing secret. */
  rotate: boolean;
}

/** Where the secrets of NATS users are kept. */
export interface NatsSecrets {
  /** Returns the existing secret, or undefined if there is none. */
  find(secret: Pick<WantedSecret, 'owner' | 'name'>): Promise<string | undefined>;
  /** Returns the existing secret, or stores and returns a new one. */
  keep(wanted: WantedSecret): Promise<string>;
  /** Returns the secret's folder or Kubernetes Secret, for messages. */
  locationOf(owner: string): string;
  /** Explains an error of `keep` if its only cause is a missing volume or RBAC rule for this NATS user. Otherwise returns undefined. */
  refusalOf(owner: string, error: unknown): LocalizedText | undefined;
}

export function createPassword(): string {
  return randomBytes(PASSWORD_BYTES).toString('base64url');
}

/** Keeps the secret of each NATS user in a separate folder, so that each folder can be mounted as its own volume. */
export function secretsInFolder(directory: string): NatsSecrets {
  const locationOf = (owner: string): string => join(directory, owner);
  return {
    locationOf,
    find: ({ owner, name }) => readSecretFile(join(locationOf(owner), name)),
    async keep({ owner, name, create, rotate }) {
      const path = join(locationOf(owner), name);
      const found = rotate ? undefined : await readSecretFile(path);
      if (found !== undefined) return found;
      const secret = create();
      await replaceFile(path, `${secret}\n`, 0o600);
      return secret;
    },
    refusalOf(owner, error) {
      const cause = error instanceof EtcdOpsError ? error.cause : undefined;
      if (!(cause instanceof Error && 'code' in cause && ['EROFS', 'EACCES'].includes(String(cause.code)))) {
        return undefined;
      }
      return {
        en: `${locationOf(owner)} cannot be written; mount a volume there`,
        zh: `无法写入 ${locationOf(owner)}；请在该处挂载卷`,
      };
    },
  };
}

/** Returns undefined if the file is missing or empty. */
export async function readSecretFile(path: string): Promise<string | undefined> {
  try {
    const text = (await readFile(path, 'utf8')).trim();
    return text === '' ? undefined : text;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    throw failed(path, error);
  }
}

/** Writes atomically, because a server may be reading the file. */
export async function replaceFile(path: string, text: string, mode: number): Promise<void> {
  const temporary = `${path}.part`;
  try {
    await makeDirectories(dirname(path), 0o700);
    // `mode` applies only to a new file, so remove any leftover of an earlier run.
    await rm(temporary, { force: true });
    await writeFile(temporary, text, { mode, flag: 'wx' });
    await rename(temporary, path);
  } catch (error) {
    throw failed(path, error);
  }
}

function failed(path: string, cause: unknown): EtcdOpsError {
  return new EtcdOpsError('DISK_FAILED', { message: `Cannot write ${path}`, cause });
}
