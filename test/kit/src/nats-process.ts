import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { connect, credsAuthenticator, nkeyAuthenticator, type ConnectionOptions } from 'nats';
import { eventually, ServerStartError, spawnGuarded, type GuardedProcess, type TempDir } from '@etcd-ops/local-servers';

const START_MS_MAX = 60_000;

/** Options for a test's own NATS connection. The long timeout prevents failures when the machine stalls for a few seconds. */
export const PATIENT = { requestTimeoutMs: 30_000 } as const;

/** The credentials for readiness checks, if the server requires any. */
export type NatsAccess = Pick<ConnectionOptions, 'user' | 'pass' | 'tls'> & { nkeySeed?: string; creds?: string };

/** A real nats-server with JetStream. Port and store stay the same over restarts. */
export interface TestNats extends AsyncDisposable {
  readonly url: string;
  readonly storeDir: string;
  readonly pid: number;
  /** Sends SIGTERM, and waits until the server exits. */
  stop(): Promise<void>;
  /** Sends SIGKILL, and waits until the server exits. */
  kill(): Promise<void>;
  /** Restarts the server with the same port and store. Resolves when the server responds. */
  start(): Promise<void>;
  /** Restarts the server with another storage limit (`max_file_store`). */
  restartWithLimit(storeBytesMax: number): Promise<void>;
  /** Replaces a part of the configuration, and resolves when the running server has reloaded it. */
  reload(part: string, replacement: string): Promise<void>;
  /** Sends SIGSTOP, so that the process exists but does not respond. Resolves when the process is paused. */
  pause(): Promise<void>;
  resume(): void;
  log(): string;
}

/**
 * Returns the JetStream configuration with an explicit storage limit. By default, streams may reserve only three quarters of the free disk
 * space, so tests would fail on a small disk.
 */
export function jetstreamConfig(storeDir: string, storeBytesMax = 2 ** 44): string {
  return `jetstream { store_dir: ${JSON.stringify(storeDir)}, max_file_store: ${storeBytesMax} }`;
}

export class NatsProcess implements TestNats {
  readonly url: string;
  readonly storeDir: string;
  readonly #binary: string;
  readonly #dir: TempDir;
  #config: string;
  readonly #access: NatsAccess | undefined;
  readonly #flags: readonly string[];
  #process: GuardedProcess | undefined;
  #spawning: Promise<void> | undefined;

  constructor(plan: {
    binary: string;
    dir: TempDir;
    port: number;
    /** Additional configuration, beside address and store. */
    config?: string;
    /** The complete configuration. */
    whole?: string;
    access?: NatsAccess;
    flags?: readonly string[];
    storeBytesMax?: number | undefined;
  }) {
    this.#binary = plan.binary;
    this.#access = plan.access;
    this.#flags = plan.flags ?? [];
    this.#dir = plan.dir;
    this.url = `nats://127.0.0.1:${plan.port}`;
    this.storeDir = plan.dir.file('store');
    const own = [
      `listen: "127.0.0.1:${plan.port}"`,
      jetstreamConfig(this.storeDir, plan.storeBytesMax),
      plan.config ?? '',
      '',
    ];
    this.#config = plan.whole ?? own.join('\n');
  }

  get pid(): number {
    if (this.#process === undefined) throw new Error('nats-server was not started');
    return this.#process.pid;
  }

  async start(): Promise<void> {
    await this.launch();
    const endedOrAnswers = async (): Promise<void> => {
      if (this.#process?.running === true) await this.answers();
    };
    await eventually(endedOrAnswers, { timeoutMs: START_MS_MAX }).catch((cause: unknown) => {
      throw new ServerStartError('nats-server does not answer', { cause });
    });
    if (this.#process?.running !== true) throw new ServerStartError(`nats-server ended: ${this.log()}`);
  }

  /**
   * Starts the server unless it is running, without waiting until it responds. Two overlapping faults may both call this method. It starts
   * only one process, because later faults would affect only the second process.
   */
  async launch(): Promise<void> {
    if (this.#process?.running === true) return;
    await (this.#spawning ??= this.#spawn().finally(() => (this.#spawning = undefined)));
  }

  async #spawn(): Promise<void> {
    const path = this.#dir.file('nats.conf');
    await writeFile(path, this.#config);
    this.#process = await spawnGuarded(this.#binary, ['-c', path, ...this.#flags]);
  }

  /**
   * Checks that JetStream is ready, which happens some time after the server starts listening.
   * @throws Error if JetStream is not ready yet.
   */
  async answers(): Promise<void> {
    const connection = await connect({
      servers: this.url,
      reconnect: false,
      timeout: 1_000,
      ...connectionOptions(this.#access),
    });
    try {
      await connection.jetstreamManager();
    } finally {
      await connection.close();
    }
  }

  async stop(): Promise<void> {
    await this.#process?.stop();
  }

  async restartWithLimit(storeBytesMax: number): Promise<void> {
    await this.stop();
    this.#config = this.#config.replace(/(?<=max_file_store: )\d+/, String(storeBytesMax));
    await this.start();
  }

  async reload(part: string, replacement: string): Promise<void> {
    const countReloads = (): number => this.log().split('Reloaded server configuration').length;
    const before = countReloads();
    this.#config = this.#config.replace(part, () => replacement);
    await writeFile(this.#dir.file('nats.conf'), this.#config);
    process.kill(this.pid, 'SIGHUP');
    await eventually(() => countReloads() > before);
  }

  async kill(): Promise<void> {
    await this.#process?.kill();
  }

  async pause(): Promise<void> {
    const paused = this.#process;
    paused?.signal('SIGSTOP');
    if (!existsSync('/proc/self')) return;
    await eventually(
      async () => paused?.running !== true || / T /.test(await readFile(`/proc/${paused.pid}/stat`, 'utf8')),
    );
  }

  resume(): void {
    this.#process?.signal('SIGCONT');
  }

  log(): string {
    return this.#process?.log() ?? '';
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
    await this.#dir.remove();
  }
}

function connectionOptions(access: NatsAccess = {}): ConnectionOptions {
  const { nkeySeed, creds, ...options } = access;
  if (creds !== undefined) return { ...options, authenticator: credsAuthenticator(new TextEncoder().encode(creds)) };
  if (nkeySeed === undefined) return options;
  return { ...options, authenticator: nkeyAuthenticator(new TextEncoder().encode(nkeySeed)) };
}
