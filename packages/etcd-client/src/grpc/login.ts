import { decodePassword, EtcdOpsError, isEtcdOpsError, NotTextError, readBounded } from '@etcd-ops/core';
import { adviseReadable } from '@etcd-ops/texts';
import type { EtcdAuth } from '../access.ts';

const PASSWORD_BYTES_MAX = 64 * 1024;

/** One user's login at one member. All calls share its token, and the connection calls `forget` when etcd rejects that token. */
export class Login {
  readonly auth: EtcdAuth;
  readonly #authenticate: (auth: EtcdAuth) => Promise<string | undefined>;
  /** The current login, whether it is still running or has succeeded. */
  #login: Promise<string | undefined> | undefined;
  #token: string | undefined;
  #hasToken = false;

  /** `authenticate` returns undefined when etcd's auth is off. */
  constructor(auth: EtcdAuth, authenticate: (auth: EtcdAuth) => Promise<string | undefined>) {
    this.auth = auth;
    this.#authenticate = authenticate;
  }

  /** True if a login has already happened, so that `token` returns the cached token. */
  get isLoggedIn(): boolean {
    return this.#login !== undefined && this.#hasToken;
  }

  /**
   * Returns the token, and logs in if necessary. The login cannot be aborted, because all waiting calls share it. After a failed login, the
   * next call tries again.
   */
  token(): Promise<string | undefined> {
    if (this.#login !== undefined) return this.#login;
    this.#hasToken = false;
    const login = this.#authenticate(this.auth);
    this.#login = login;
    login.then(
      (token) => {
        // Ignore the result of a login that has been replaced.
        if (this.#login !== login) return;
        this.#token = token;
        this.#hasToken = true;
      },
      () => {
        if (this.#login === login) this.#login = undefined;
      },
    );
    return login;
  }

  /**
   * Drops a token that etcd rejected. If the token has already been replaced, the new token is kept, because several calls may report the
   * same rejected token one after another.
   */
  forget(token: string | undefined): void {
    if (this.#hasToken && this.#token === token) this.#login = undefined;
  }

  /** Drops the token, whichever it is. A login that is still running is kept. */
  drop(): void {
    if (this.#hasToken) this.#login = undefined;
  }
}

/** @throws EtcdOpsError CONFIG_INVALID when neither a password nor its file is given, ETCD_AUTH when the file cannot be read. */
export async function readPassword(auth: EtcdAuth): Promise<string> {
  if (auth.password !== undefined) return auth.password;
  if (auth.passwordFile === undefined) {
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: {
        en: `The etcd user ${auth.username} has neither a password nor a password file`,
        zh: `etcd 用户 ${auth.username} 既没有密码，也没有密码文件`,
      },
    });
  }
  try {
    return decodePassword(await readBounded(auth.passwordFile, PASSWORD_BYTES_MAX));
  } catch (error) {
    if (error instanceof NotTextError) {
      const file = {
        en: `The password file ${auth.passwordFile} of the etcd user ${auth.username}`,
        zh: `etcd 用户 ${auth.username} 的密码文件 ${auth.passwordFile}`,
      };
      throw error.inFile(file, 'ETCD_AUTH');
    }
    throw new EtcdOpsError('ETCD_AUTH', {
      message: {
        en: `The password file ${auth.passwordFile} of the etcd user ${auth.username} cannot be read`,
        zh: `无法读取 etcd 用户 ${auth.username} 的密码文件 ${auth.passwordFile}`,
      },
      remedy:
        (error as NodeJS.ErrnoException).code === 'EACCES'
          ? adviseReadable()
          : { en: 'Check the path.', zh: '请检查路径。' },
      cause: error,
    });
  }
}

/** Returns whether the error means that a password file is missing on this host. A second etcd user may then still work. */
export function isPasswordMissing(error: unknown): boolean {
  // `readPassword` gives the error of the file system as the cause, and only such an error has `syscall`.
  return isEtcdOpsError(error, 'ETCD_AUTH') && error.cause instanceof Error && 'syscall' in error.cause;
}
