import { setTimeout as delay } from 'node:timers/promises';
import { Metadata, status } from '@grpc/grpc-js';
import { EtcdOpsError } from '@etcd-ops/core';
import {
  CONNECT_TIMEOUT_DEFAULT_MS,
  parseEndpoint,
  REQUEST_TIMEOUT_DEFAULT_MS,
  type EtcdAccess,
  type EtcdAddress,
  type EtcdAuth,
} from '../access.ts';
import { encodeAuthenticate } from '../wire/requests.ts';
import { decodeToken } from '../wire/responses.ts';
import { ByteCall, type ByteCallOptions } from './byte-call.ts';
import { abortedCall, etcdFailure, type CallSite, type CallStatus } from './etcd-failure.ts';
import { readPassword } from './login.ts';
import { MemberLogins, NO_TOKEN, type CallToken } from './member-logins.ts';
import { MessageCall, type MessageCallOptions } from './message-call.ts';
import { SecureChannel } from './secure-channel.ts';
import { TlsFiles, type TlsMaterial } from './tls-files.ts';
import { unaryCall, type UnaryOutcome } from './unary-call.ts';

export interface CallOptions {
  signal?: AbortSignal | undefined;
  /** The default is `requestTimeoutMs` of the connection settings. */
  timeoutMs?: number | undefined;
}

export interface RpcMethod {
  /** The gRPC service, such as `KV` or `Maintenance`. */
  service: string;
  name: string;
}

/** Matches connection errors whose text already names the cause, so that no TLS diagnosis is needed. */
const NETWORK_TEXT = /ECONNREFUSED|ENOTFOUND|EHOSTUNREACH|ENETUNREACH|ETIMEDOUT|closed here/;
const CLOSED_HERE: CallStatus = { code: status.UNAVAILABLE, details: 'the connection was closed here, by the client' };
const WATCH: RpcMethod = { service: 'Watch', name: 'Watch' };
const AUTHENTICATE: RpcMethod = { service: 'Auth', name: 'Authenticate' };
/**
 * The names of small calls without side effects. Such a call shares the connection of an open watch, if there is one. If that connection
 * closes, the call is retried once.
 */
const SMALL_READS: readonly string[] = [
  'AuthStatus',
  'LeaseLeases',
  'LeaseTimeToLive',
  'MemberList',
  'Range',
  'Status',
];
/** A call option that makes etcd fail the call immediately if the member has no leader. */
export const REQUIRE_LEADER = { requireLeader: true } as const;
/** Maximum time a login waits for a leader: an election takes one to two seconds with etcd's defaults. */
const ELECTION_MS_MAX = 3_000;
const ELECTION_PAUSE_MS = 250;
/** The timeout for retrying an unanswered login. It is short, because the retry only checks for a missing leader, reported at once. */
const LEADER_ANSWER_MS_MAX = 2_000;

interface UnaryOptions extends CallOptions {
  requireLeader?: boolean;
}

type StreamOptions = Pick<
  MessageCallOptions,
  'onMessage' | 'onEnd' | 'requireLeader' | 'partBytes' | 'windowBytes' | 'admit'
>;

/** Opens the TLS files shared by the connections to all members of a cluster; undefined when no endpoint uses TLS. */
export function openTlsFiles(endpoints: readonly string[], { tls }: EtcdAccess): TlsFiles | undefined {
  return endpoints.some((endpoint) => parseEndpoint(endpoint, tls).secure) ? new TlsFiles(tls) : undefined;
}

/**
 * The connection to one member. This class manages the gRPC channel and logins, and converts errors to the error codes of etcd-ops. It
 * repeats a call only after a new login, as the maintenance user, or if the shared connection of a watch has closed.
 */
export class EtcdConnection implements Disposable {
  readonly endpoint: string;
  readonly requestTimeoutMs: number;
  readonly #channel: SecureChannel;
  readonly #address: EtcdAddress;
  readonly #access: EtcdAccess;
  readonly #logins: MemberLogins;
  /** Open streams, each with the TLS files it was opened with. */
  readonly #streams = new Map<MessageCall, TlsMaterial | undefined>();
  #closed = false;

  /** Prepares the connection, but does not connect yet. Throws CONFIG_INVALID or ETCD_TLS for unusable settings. */
  constructor(endpoint: string, access: EtcdAccess, files: TlsFiles | undefined = openTlsFiles([endpoint], access)) {
    const address = parseEndpoint(endpoint, access.tls);
    this.endpoint = endpoint;
    this.requestTimeoutMs = access.requestTimeoutMs ?? REQUEST_TIMEOUT_DEFAULT_MS;
    this.#address = address;
    this.#access = access;
    this.#logins = new MemberLogins(access, (auth) => this.#authenticate(auth));
    this.#channel = new SecureChannel({
      address,
      tls: access.tls,
      files: address.secure ? files : undefined,
      onWarning: (error) => access.onWarning?.(error),
    });
  }

  [Symbol.dispose](): void {
    this.#closed = true;
    this.#channel[Symbol.dispose]();
    for (const stream of this.#streams.keys()) stream.fail(CLOSED_HERE);
  }

  /** Makes a call. If etcd denies it to the capture user, it may be repeated as the maintenance user. Errors name the endpoint. */
  async unary(method: RpcMethod, request: Buffer, options: UnaryOptions = {}): Promise<Buffer> {
    const first = await this.#callWithLogin(method, request, options);
    if (first.ok) return first.message;
    if (!this.#logins.needsRoot(method.name, first.failure)) {
      throw await this.explained(method, first.failure, options.signal);
    }
    const second = await this.#callWithLogin(method, request, options);
    if (second.ok) return second.message;
    throw await this.explained(method, second.failure, options.signal);
  }

  /** Makes a call. If etcd rejects the token, it logs in again and retries once. */
  async #callWithLogin(method: RpcMethod, request: Buffer, options: UnaryOptions): Promise<UnaryOutcome> {
    const token = await this.token(options.signal, method);
    const first = await this.#attempt(method, request, token, options);
    // `noteFailure` drops a token that may have caused a timeout, and `needsLogin` drops one that etcd has rejected.
    if (!first.ok) this.#logins.noteFailure(first.failure, token);
    if (first.ok || !this.needsLogin(first.failure, token)) return first;
    return await this.#attempt(method, request, await this.token(options.signal, method), options);
  }

  /**
   * Opens a stream with an existing token (see `token`). The stream has its own network connection, separate from the channel, and ends at
   * the latest when this object is closed.
   */
  stream(method: RpcMethod, token: CallToken, options: StreamOptions): MessageCall {
    const callSettings = this.#callSettings(method, token);
    const stream = new MessageCall({
      ...callSettings,
      ...options,
      onEnd: (outcome) => {
        this.#streams.delete(stream);
        options.onEnd(outcome);
      },
    });
    this.#streams.set(stream, callSettings.tls.material);
    return stream;
  }

  /** Makes a call with a large answer, with an existing token (see `token`), on a separate connection from the channel. */
  byteCall(
    method: RpcMethod,
    token: CallToken,
    options: Pick<ByteCallOptions, 'request' | 'onData' | 'onEnd'>,
  ): ByteCall {
    return new ByteCall({ ...this.#callSettings(method, token), ...options });
  }

  /** Returns the auth token of the etcd user that makes this kind of call. It logs in first if necessary. */
  async token(signal?: AbortSignal, method: RpcMethod = WATCH): Promise<CallToken> {
    if (this.#closed) {
      throw this.failure(AUTHENTICATE, CLOSED_HERE);
    }
    const token = await this.#logins.token(method.name);
    if (signal?.aborted === true) throw abortedCall(this.#callSite(AUTHENTICATE), signal);
    return token;
  }

  /** Returns whether etcd has rejected the token, so that a new login is needed. See `MemberLogins`. */
  needsLogin(failure: CallStatus, token?: CallToken): boolean {
    return this.#logins.needsLogin(failure, token);
  }

  /** Works like `needsLogin`, for a watch that etcd refused. See `MemberLogins`. */
  watchNeedsLogin(failure: CallStatus, token?: CallToken): boolean {
    return this.#logins.watchNeedsLogin(failure, token);
  }

  /** Converts a failed call to an error, without the TLS diagnosis of `explained`. */
  failure(method: RpcMethod, outcome: CallStatus, signal?: AbortSignal): EtcdOpsError {
    const callSite = this.#callSite(method);
    return signal?.aborted === true ? abortedCall(callSite, signal) : etcdFailure(callSite, outcome);
  }

  /** Converts a failed call to an error. If the connection failed because of TLS, the error explains the TLS problem. */
  async explained(method: RpcMethod, outcome: CallStatus, signal?: AbortSignal): Promise<EtcdOpsError> {
    const error = this.failure(method, outcome, signal);
    const needsDiagnosis =
      error.code === 'ETCD_TLS' || (error.code === 'ETCD_UNREACHABLE' && !NETWORK_TEXT.test(outcome.details));
    if (!needsDiagnosis || this.#closed) return error;
    return (await this.#channel.diagnose(outcome.details)) ?? error;
  }

  #callSettings(method: RpcMethod, { value: token }: CallToken): Omit<ByteCallOptions, 'request' | 'onData' | 'onEnd'> {
    const { tls, connectTimeoutMs = CONNECT_TIMEOUT_DEFAULT_MS } = this.#access;
    return {
      address: this.#address,
      tls: { material: this.#channel.material, verify: tls?.insecureSkipVerify !== true },
      connectTimeoutMs,
      path: pathOf(method),
      token,
    };
  }

  /**
   * Returns an open stream, such as a watch, whose connection a small call can share. A stream is skipped if the TLS files have changed
   * since it was opened. Its connection still uses the old files, and is kept only until that stream ends.
   */
  #streamToShare(): MessageCall | undefined {
    const { material } = this.#channel;
    for (const [stream, openedWith] of this.#streams) if (openedWith === material) return stream;
    return undefined;
  }

  /** Logs in, and retries during a leader election. Returns the token, or undefined if etcd's authentication is off. */
  async #authenticate(auth: EtcdAuth): Promise<string | undefined> {
    const request = encodeAuthenticate(auth.username, await readPassword(auth));
    const deadline = performance.now() + ELECTION_MS_MAX;
    let answer = await this.#attempt(AUTHENTICATE, request, NO_TOKEN, REQUIRE_LEADER);
    // After a timeout, try the login again. During the first attempt, the member may not yet have noticed that it lost its leader. The
    // second attempt then reports the missing leader.
    if (!answer.ok && answer.failure.details.includes('request timed out')) {
      answer = await this.#attempt(AUTHENTICATE, request, NO_TOKEN, REQUIRE_LEADER);
    } else if (!answer.ok && answer.failure.code === status.DEADLINE_EXCEEDED) {
      // Use a short timeout here. A login can take twice etcd's timeout of 7 s if it is queued behind a read that waits for the lost leader
      // (etcd's linearizableReadLoop).
      const options = { ...REQUIRE_LEADER, timeoutMs: LEADER_ANSWER_MS_MAX };
      const again = await this.#attempt(AUTHENTICATE, request, NO_TOKEN, options);
      if (again.ok || again.failure.code !== status.DEADLINE_EXCEEDED) answer = again;
    }
    while (!answer.ok && answer.failure.details.includes('no leader') && performance.now() < deadline) {
      await delay(ELECTION_PAUSE_MS);
      answer = await this.#attempt(AUTHENTICATE, request, NO_TOKEN, REQUIRE_LEADER);
    }
    // When an election ends, the logins that were waiting for the old leader fail. A retry reaches the new leader.
    if (!answer.ok && answer.failure.details.includes('leader changed')) {
      answer = await this.#attempt(AUTHENTICATE, request, NO_TOKEN, REQUIRE_LEADER);
    }
    if (answer.ok) return decodeToken(answer.message);
    // It is not an error to have credentials for a cluster whose authentication is not enabled yet.
    if (answer.failure.details.includes('authentication is not enabled')) return undefined;
    const { username: user, passwordFile } = auth;
    const error = etcdFailure({ ...this.#callSite(AUTHENTICATE), user, passwordFile }, answer.failure);
    if (error.code === 'ETCD_NO_LEADER') {
      throw new EtcdOpsError('ETCD_NO_LOGIN', { message: error.message, facts: error.facts });
    }
    if (answer.failure.code === status.UNAVAILABLE) throw await this.explained(AUTHENTICATE, answer.failure);
    throw error;
  }

  #callSite({ name }: RpcMethod): CallSite {
    return { endpoint: this.endpoint, call: name, ...this.#logins.describe(name) };
  }

  /** Sends one request: a small read over the connection of an open stream if possible, and otherwise over the channel. */
  async #attempt(
    method: RpcMethod,
    request: Buffer,
    { value: token }: CallToken,
    options: UnaryOptions,
  ): Promise<UnaryOutcome> {
    const { requireLeader, signal, timeoutMs = this.requestTimeoutMs } = options;
    const path = pathOf(method);
    if (SMALL_READS.includes(method.name)) {
      const call = { path, token, requireLeader, request, timeoutMs, signal };
      const outcome = await this.#streamToShare()?.callBeside(call);
      if (outcome !== undefined) return outcome;
    }
    // This connection may have been closed while the call ran on the watch's connection.
    if (this.#closed) return { ok: false, failure: CLOSED_HERE };
    return await unaryCall({
      channel: this.#channel.channel,
      path,
      metadata: makeMetadata(token, requireLeader),
      request,
      timeoutMs,
      signal,
    });
  }
}

function pathOf({ service, name }: RpcMethod): string {
  return `/etcdserverpb.${service}/${name}`;
}

function makeMetadata(token: string | undefined, requireLeader = false): Metadata {
  const metadata = new Metadata();
  if (requireLeader) metadata.set('hasleader', 'true');
  if (token !== undefined) metadata.set('token', token);
  return metadata;
}
