import { InterceptingCall, Metadata, status, type Interceptor } from '@grpc/grpc-js';
import { describeError, isEtcdOpsError } from '@etcd-ops/core';
import type { EtcdAccess } from '../access.ts';
import { EtcdConnection, openTlsFiles } from './connection.ts';
import type { CallToken } from './member-logins.ts';

/** The only error text after which the `etcd3` client retries a call (see its lib/errors.js). */
const EXPIRED = 'etcdserver: invalid auth token';
/** The method for which the token is requested. It selects the etcd user that reads and writes keys, not the maintenance user. */
const RANGE = { service: 'KV', name: 'Range' };

/**
 * Handles the login for the `etcd3` client. The client's built-in login is not used, because it fails while etcd's authentication is
 * disabled, and because it never rereads a changed password.
 */
export class ClientLogin implements Disposable {
  readonly #connections: readonly EtcdConnection[];
  /** The index of the member that most recently answered a login. */
  #current = 0;

  /** @throws EtcdOpsError CONFIG_INVALID or ETCD_TLS. */
  constructor(access: EtcdAccess) {
    const files = openTlsFiles(access.endpoints, access);
    this.#connections = access.endpoints.map((endpoint) => new EtcdConnection(endpoint, access, files));
  }

  /** Adds the token to every call. */
  readonly interceptor: Interceptor = (options, nextCall) =>
    new InterceptingCall(nextCall(options), {
      start: (metadata, listener, next) => {
        const end = (code: status, details: string): void =>
          listener.onReceiveStatus({ code, details, metadata: new Metadata() });
        const begin = async (): Promise<void> => {
          const loginOrRefusal = await this.#token().catch(toGrpcStatus);
          // An array is the gRPC code and message of a failed login.
          if (Array.isArray(loginOrRefusal)) return end(...loginOrRefusal);
          const { connection, token } = loginOrRefusal;
          // If the deadline passed during the login, report the timeout here. grpc-js has then already ended the call, and would never
          // report its status.
          if (Number(options.deadline ?? Infinity) <= Date.now()) {
            return end(status.DEADLINE_EXCEEDED, 'the login took too long');
          }
          if (token.value !== undefined) metadata.set('token', token.value);
          next(metadata, {
            onReceiveStatus: (outcome, report) => {
              // If etcd rejects a cached token, `needsLogin` drops it, and `EXPIRED` makes `etcd3` repeat the call with a new one.
              const isOutdated = connection.needsLogin(outcome, token) && token.isReused;
              report(isOutdated ? { ...outcome, details: EXPIRED } : outcome);
            },
          });
        };
        void begin();
      },
    });

  [Symbol.dispose](): void {
    for (const connection of this.#connections) connection[Symbol.dispose]();
  }

  /** Gets a token from the member that last answered, or else from each of the others in turn. */
  async #token(): Promise<{ connection: EtcdConnection; token: CallToken }> {
    const count = this.#connections.length;
    for (let tried = 1; ; tried++) {
      const connection = this.#connections[this.#current]!;
      try {
        return { connection, token: await connection.token(undefined, RANGE) };
      } catch (error) {
        // Do not try the next member after an authentication error, because it would refuse the same user too.
        if (tried === count || isEtcdOpsError(error, 'ETCD_AUTH')) throw error;
        this.#current = (this.#current + 1) % count;
      }
    }
  }
}

/** Returns only etcd's own message, because the caller adds the call and the user. */
function toGrpcStatus(error: unknown): [status, string] {
  if (!isEtcdOpsError(error, 'ETCD_AUTH')) return [status.UNAVAILABLE, describeError(error)];
  return [status.UNAUTHENTICATED, String(error.facts['etcdSaid'] ?? describeError(error))];
}
