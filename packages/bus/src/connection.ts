import { stretched } from '@etcd-ops/core';
import {
  connect,
  createInbox,
  Events,
  type Authenticator,
  type ConnectionOptions,
  type JetStreamClient,
  type JetStreamManager,
  type JetStreamManagerOptions,
  type NatsConnection,
  type Status,
  tokenAuthenticator,
} from 'nats';
import { cancelled, CONNECTING, toBusError } from './bus-error.ts';
import {
  credentialsFileAuthenticator,
  nkeyFileAuthenticator,
  passwordFileAuthenticator,
  tokenFileAuthenticator,
  type OnSecret,
} from './credentials-file.ts';
import { tlsOfFiles, type BusTlsFiles } from './tls-files.ts';

export interface BusOptions {
  /** One URL, or several URLs of one NATS cluster. */
  url: string | readonly string[];
  token?: string;
  /** Returns the current token. It is called at every connection attempt. */
  currentToken?: () => string;
  user?: string;
  pass?: string;
  /** Path of a file that contains the token. Every file that these options name is read again at each connection attempt. */
  tokenFile?: string;
  /** File with the password of `user`. */
  passwordFile?: string;
  /** A NATS `.creds` file. */
  credsFile?: string;
  /** File with the seed of a user's nkey (`SU...`). */
  nkeyFile?: string;
  onSecret?: OnSecret;
  tls?: BusTlsFiles;
  /** The connection name that `nats server report connections` shows. */
  name: string;
  /** Prefix of the subjects on which replies arrive, such as `_INBOX_watcher`. Each NATS role has permission for its own prefix. */
  inboxPrefix?: string;
  /** Timeout of one JetStream request; default 2 s. A reply that is lost in a disconnect is noticed only through this timeout. */
  requestTimeoutMs?: number;
  /** Interval between pings; default 2.5 s. A server that hangs without closing the connection is detected after two to three pings. */
  pingIntervalMs?: number;
  /** Timeout of the first connection; default 5 s. */
  connectTimeoutMs?: number;
  /** If false, a lost connection is closed, which ends its pending requests at once. */
  reconnects?: boolean;
}

export type BusStatus =
  | { type: 'disconnected'; server: string }
  | { type: 'reconnected'; server: string }
  | { type: 'error'; message: string }
  | { type: 'closed'; message?: string };

const REQUEST_TIMEOUT_MS = 2_000;
const PING_INTERVAL_MS = 2_500;
const CONNECT_TIMEOUT_MS = 5_000;
/** Timeout for requests that a running server answers within milliseconds. */
const QUICK_REQUEST_TIMEOUT_MS = 500;
/** Timeout for purging a stream. Purging gigabytes takes seconds, whereas other NATS requests take about a millisecond. */
const SLOW_REQUEST_TIMEOUT_MS = 30_000;

/**
 * Connects to NATS. Once the first connection has succeeded, the client by default reconnects indefinitely.
 * @throws EtcdOpsError BUS_UNREACHABLE if the first connection fails, CONFIG_INVALID if a file does not contain the expected credentials,
 * certificate or key.
 */
export async function connectBus(options: BusOptions): Promise<Bus> {
  const servers = typeof options.url === 'string' ? [options.url] : [...options.url];
  const where = servers.map(withoutCredentials).join(', ');
  try {
    return new Bus(await connect(connectionOptions(options, servers)), options);
  } catch (error) {
    throw toBusError(error, `${CONNECTING} ${where}`);
  }
}

/** A NATS connection with JetStream. The code that opens the connection is responsible for closing it. */
export class Bus implements AsyncDisposable {
  readonly nc: NatsConnection;
  readonly js: JetStreamClient;
  /** JetStream client with a short timeout, for requests that are retried when they get no answer. */
  readonly quickJs: JetStreamClient;
  readonly requestTimeoutMs: number;
  readonly #options: BusOptions;
  readonly #jetStreamOptions: JetStreamManagerOptions;
  readonly #listeners = new Set<(status: BusStatus) => void>();
  #connected = true;
  #disconnects = 0;
  #manager: Promise<JetStreamManager> | undefined;
  #slowManager: Promise<JetStreamManager> | undefined;
  #quickManager: Promise<JetStreamManager> | undefined;

  constructor(nc: NatsConnection, options: BusOptions) {
    this.nc = nc;
    this.#options = options;
    this.requestTimeoutMs = options.requestTimeoutMs ?? REQUEST_TIMEOUT_MS;
    this.#jetStreamOptions = { timeout: stretched(this.requestTimeoutMs), checkAPI: false };
    this.js = nc.jetstream(this.#jetStreamOptions);
    this.quickJs = nc.jetstream({ ...this.#jetStreamOptions, timeout: stretched(QUICK_REQUEST_TIMEOUT_MS) });
    void this.#followStatus();
  }

  get connected(): boolean {
    return this.#connected && !this.nc.isClosed();
  }

  get isClustered(): boolean {
    return this.nc.info?.cluster !== undefined;
  }

  /** The server URLs in the syntax of `--nats`, without credentials. */
  get address(): string {
    return [this.#options.url]
      .flat()
      .join(',')
      .replaceAll(/(?<=^|,|\/\/)[^/,]*@/g, ''); // Removes `user:password@` from each URL.
  }

  /** Number of disconnects so far. Read this number before and after an operation to find out whether the connection broke in between. */
  get disconnects(): number {
    return this.#disconnects;
  }

  /** The server's current limit for payload and headers together, in bytes. */
  get maxPayloadBytes(): number {
    return this.nc.info?.max_payload ?? 1024 * 1024;
  }

  jsm(): Promise<JetStreamManager> {
    return (this.#manager ??= this.nc.jetstreamManager(this.#jetStreamOptions));
  }

  /** JetStream manager with a short timeout, for requests that are retried when they get no answer. */
  quickJsm(): Promise<JetStreamManager> {
    const timeoutMs = Math.min(QUICK_REQUEST_TIMEOUT_MS, this.requestTimeoutMs);
    return (this.#quickManager ??= this.nc.jetstreamManager({
      ...this.#jetStreamOptions,
      timeout: stretched(timeoutMs),
    }));
  }

  /** JetStream manager with a long timeout, for purges. */
  slowJsm(): Promise<JetStreamManager> {
    const options: JetStreamManagerOptions = { ...this.#jetStreamOptions, timeout: stretched(SLOW_REQUEST_TIMEOUT_MS) };
    return (this.#slowManager ??= this.nc.jetstreamManager(options));
  }

  createInbox(): string {
    return createInbox(this.#options.inboxPrefix);
  }

  /** Calls `listener` at every status change; returns the function that unsubscribes it. */
  onStatus(listener: (status: BusStatus) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves once connected. Rejects with CANCELLED when the signal is aborted, with BUS_UNREACHABLE when the bus was closed. */
  async whenConnected(signal?: AbortSignal): Promise<void> {
    if (signal?.aborted === true) throw cancelled('Waiting for NATS', signal);
    if (this.connected) return;
    if (this.nc.isClosed()) throw toBusError(new Error('the connection was closed'), 'Waiting for NATS');
    await new Promise<void>((resolve, reject) => {
      const finish = (settle: () => void) => {
        unsubscribe();
        signal?.removeEventListener('abort', onAbort);
        settle();
      };
      const onAbort = () => finish(() => reject(cancelled('Waiting for NATS', signal)));
      const unsubscribe = this.onStatus((status) => {
        if (status.type === 'reconnected') finish(resolve);
        if (status.type === 'closed') {
          finish(() => reject(toBusError(new Error('the connection was closed'), 'Waiting for NATS')));
        }
      });
      signal?.addEventListener('abort', onAbort, { once: true });
    });
  }

  /** Lets requests in flight finish, then closes. */
  async drain(): Promise<void> {
    // Without a connection, close at once. Draining needs replies from the server, so it would never finish.
    if (this.nc.isClosed() || this.nc.isDraining() || !this.connected) return this.close();
    await this.nc.drain().catch(() => this.close());
  }

  async close(): Promise<void> {
    await this.nc.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #followStatus(): Promise<void> {
    void this.nc.closed().then((error) => {
      this.#connected = false;
      this.#disconnects++;
      this.#emit(error instanceof Error ? { type: 'closed', message: error.message } : { type: 'closed' });
    });
    for await (const status of this.nc.status()) this.#onClientStatus(status);
  }

  #onClientStatus(status: Status): void {
    const text = typeof status.data === 'string' ? status.data : JSON.stringify(status.data);
    if (status.type === Events.Disconnect) {
      this.#connected = false;
      this.#disconnects++;
      this.#emit({ type: 'disconnected', server: withoutCredentials(text) });
    } else if (status.type === Events.Reconnect) {
      this.#connected = true;
      this.#emit({ type: 'reconnected', server: withoutCredentials(text) });
    } else if (status.type === Events.Error) {
      this.#emit({ type: 'error', message: text });
    }
  }

  #emit(status: BusStatus): void {
    for (const listener of [...this.#listeners]) listener(status);
  }
}

function connectionOptions(options: BusOptions, servers: string[]): ConnectionOptions {
  const { token, user, pass, passwordFile, tls, inboxPrefix } = options;
  return {
    servers,
    name: options.name,
    // By default, the client gives up reconnecting after ten attempts, and takes minutes to detect an unresponsive server.
    reconnect: options.reconnects ?? true,
    maxReconnectAttempts: -1,
    reconnectTimeWait: 250,
    reconnectJitter: 100,
    pingInterval: stretched(options.pingIntervalMs ?? PING_INTERVAL_MS),
    maxPingOut: 2,
    timeout: stretched(options.connectTimeoutMs ?? CONNECT_TIMEOUT_MS),
    // The NATS client records a stack trace for every request by default. Turn this off, because it costs more than the request itself.
    noAsyncTraces: true,
    ...(token === undefined ? {} : { token }),
    // Omit `user` if there is a password file. If `user` were passed together with an authenticator, the client would send the user name
    // without the password from the file.
    ...(user === undefined || passwordFile !== undefined ? {} : { user }),
    ...(pass === undefined ? {} : { pass }),
    ...(inboxPrefix === undefined ? {} : { inboxPrefix }),
    ...(tls === undefined ? {} : { tls: tlsOfFiles(tls, servers) }),
    ...authenticatorOf(options),
  };
}

function authenticatorOf(options: BusOptions): Pick<ConnectionOptions, 'authenticator' | 'ignoreAuthErrorAbort'> {
  const { currentToken } = options;
  const authenticator = currentToken === undefined ? fileAuthenticator(options) : tokenAuthenticator(currentToken);
  // By default, the NATS client closes the connection permanently after two failed logins in a row. `ignoreAuthErrorAbort` makes the client
  // keep trying, because the credentials file may be renewed.
  return authenticator === undefined ? {} : { authenticator, ignoreAuthErrorAbort: true };
}

function fileAuthenticator(options: BusOptions): Authenticator | undefined {
  const { credsFile, nkeyFile, passwordFile, tokenFile, user = '', onSecret } = options;
  if (credsFile !== undefined) return credentialsFileAuthenticator(credsFile);
  if (nkeyFile !== undefined) return nkeyFileAuthenticator(nkeyFile, onSecret);
  if (passwordFile !== undefined) return passwordFileAuthenticator(passwordFile, user, onSecret);
  return tokenFile === undefined ? undefined : tokenFileAuthenticator(tokenFile, onSecret);
}

export function withoutCredentials(url: string): string {
  return url.replace(/^([a-z]+:\/\/)?.*@/i, '$1');
}
