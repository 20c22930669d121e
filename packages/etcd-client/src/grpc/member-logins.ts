import { describeError, type EtcdOpsError } from '@etcd-ops/core';
import { status } from '@grpc/grpc-js';
import type { EtcdAccess, EtcdAuth } from '../access.ts';
import { credentialFor, credentialsOf, mayNeedRoot, rightNeeded, type CredentialName } from './call-rights.ts';
import { isDenied, isTokenFailure, type CallSite, type CallStatus } from './etcd-failure.ts';
import { isPasswordMissing, Login } from './login.ts';

/** The auth token for one call, as `MemberLogins.token` returns it. */
export interface CallToken {
  /** Undefined when etcd's auth is disabled or no credential is given. */
  value: string | undefined;
  login: Login | undefined;
  /** True if the token comes from an earlier login, so that it may have expired. */
  isReused: boolean;
}

export const NO_TOKEN: CallToken = { value: undefined, login: undefined, isReused: false };

interface FallbackUser {
  user: string;
  because: string;
}

/**
 * Manages the auth tokens for one member. A cluster may have two etcd users: `capture` reads keys, and `maintenance` has the role root.
 * This class chooses the user for each RPC, logs in when needed, and drops tokens that etcd no longer accepts.
 */
export class MemberLogins {
  readonly #access: EtcdAccess;
  readonly #authenticate: (auth: EtcdAuth) => Promise<string | undefined>;
  /** One login per credential. */
  readonly #logins = new Map<EtcdAuth, Login>();
  /** If the password of an etcd user is not available on this host, this map gives the user to log in as instead. */
  readonly #fallbackUsers = new Map<CredentialName, FallbackUser>();
  /** The names of the calls that this member denied to the `capture` user. From then on, the `maintenance` user makes them. */
  readonly #rootCalls = new Set<string>();

  constructor(access: EtcdAccess, authenticate: (auth: EtcdAuth) => Promise<string | undefined>) {
    this.#access = access;
    this.#authenticate = authenticate;
  }

  /** Returns the token for this call, after a login if necessary. If its user's password is not on this host, the other user is tried. */
  async token(call: string): Promise<CallToken> {
    const name = this.#credentialFor(call);
    let passwordError: unknown;
    for (const auth of credentialsOf(this.#access, name)) {
      const login = this.#loginOf(auth);
      const isReused = login.isLoggedIn;
      try {
        const value = await login.token();
        if (passwordError === undefined) this.#fallbackUsers.delete(name);
        else this.#fallbackUsers.set(name, { user: auth.username, because: describeError(passwordError) });
        return { value, login, isReused };
      } catch (error) {
        if (!isPasswordMissing(error)) throw error;
        passwordError ??= error;
      }
    }
    if (passwordError !== undefined) throw passwordError as EtcdOpsError;
    return NO_TOKEN;
  }

  /** Returns true if etcd has rejected the token, and drops it, so that `token` logs in again. Without a token, all are dropped. */
  needsLogin(failure: CallStatus, token?: CallToken): boolean {
    return isTokenFailure(failure) && this.#forget(token);
  }

  /**
   * Drops a cached token if a call with that token timed out. The token may have been issued before the cluster was restored. etcd blocks a
   * call until its raft index reaches the index in the token (`isValidSimpleToken` in server/auth/simple_token.go). A restore resets the
   * raft index, so calls with an old token would keep blocking.
   */
  noteFailure(failure: CallStatus, token: CallToken): void {
    if (failure.code === status.DEADLINE_EXCEEDED && token.isReused) this.#forget(token);
  }

  /**
   * Works like `needsLogin`, for a watch that was refused. A watch needs its own check, because etcd up to 3.4.21 and 3.5.5 answers
   * `permission denied` if the watch has an outdated token. Source: server/etcdserver/api/v3rpc/watch.go.
   */
  watchNeedsLogin(failure: CallStatus, token?: CallToken): boolean {
    // A token from a fresh login cannot be outdated. Without a token, assume that it may be.
    const mayBeOutdated = isDenied(failure) && token?.isReused !== false;
    return (mayBeOutdated || isTokenFailure(failure)) && this.#forget(token);
  }

  /** Returns true if the call should be retried as the maintenance user. All later calls of this kind then use that user. */
  needsRoot(call: string, failure: CallStatus): boolean {
    const { auth, maintenanceAuth } = this.#access;
    const hasBoth = auth !== undefined && maintenanceAuth !== undefined;
    if (!hasBoth || !mayNeedRoot(call) || !isDenied(failure) || this.#rootCalls.has(call)) return false;
    this.#rootCalls.add(call);
    return true;
  }

  /** Returns the user that makes the call, and the permission that the call needs. */
  describe(call: string): Pick<CallSite, 'user' | 'needs'> {
    const name = this.#credentialFor(call);
    const fallback = this.#fallbackUsers.get(name);
    const user = fallback?.user ?? credentialsOf(this.#access, name)[0]?.username;
    const needs = rightNeeded(call) + (fallback === undefined ? '' : `. ${fallback.because}`);
    return { needs, ...(user !== undefined && { user }) };
  }

  #credentialFor(call: string): CredentialName {
    return this.#rootCalls.has(call) ? 'maintenance' : credentialFor(call);
  }

  #loginOf(auth: EtcdAuth): Login {
    let login = this.#logins.get(auth);
    if (login === undefined) {
      login = new Login(auth, this.#authenticate);
      this.#logins.set(auth, login);
    }
    return login;
  }

  /** Drops the given token, or all tokens if none is given. Returns false if no user is involved, so that a new login cannot help. */
  #forget(token: CallToken | undefined): boolean {
    if (this.#logins.size === 0) return false;
    if (token === undefined) for (const login of this.#logins.values()) login.drop();
    else token.login?.forget(token.value);
    return token === undefined || token.login !== undefined;
  }
}
