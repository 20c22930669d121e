import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { freePorts, spawnGuarded, type GuardedProcess } from '@etcd-ops/local-servers';
import { serviceEnvironment } from '@etcd-ops/test-kit';
import { bundledProgram } from '../bundle.ts';
import { cpuSecondsOf, forgetPeak, memoryOf, sum, until, type MemoryFacts } from './process-facts.ts';

/** `up`: all six in one process. */
export type ServiceName = 'scheduler' | 'watcher' | 'uploader' | 'garbage-collector' | 'restorer' | 'maintainer' | 'up';

/** Number of processes per service. */
export type ServiceCounts = Partial<Record<ServiceName, number>>;

const READY_MS_MAX = 60_000;
const STOP_MS_MAX = 40_000;
/** Above the numbers of the processes started first, because each needs its own folder. */
const STARTED_AGAIN = 100;

export interface ServiceReading extends MemoryFacts {
  name: ServiceName;
  pid: number;
  cpuSeconds: number;
}

interface StartOptions {
  natsUrls: readonly string[];
  dir: string;
  nodeFlags: readonly string[];
  counts: ServiceCounts;
  /** The checkout whose services run. The default is this one. */
  checkout?: string | undefined;
  /** For `up`: a file that names one of the clusters. */
  fleetFile?: string;
  env?: Partial<Record<ServiceName, Record<string, string>>>;
  signal: AbortSignal;
}

interface Running {
  name: ServiceName;
  process: GuardedProcess;
  url: string;
  log: string;
}

/** A log line written by pino. */
interface LogLine {
  level: string;
  msg: string;
  error?: { code?: string };
}
const QUIET = ['info', 'debug', 'trace'];

/** All services of a fleet, each in a separate process. */
export class ServiceGroup implements AsyncDisposable {
  readonly #running: Running[] = [];
  readonly #main: string;
  readonly #options: StartOptions;

  private constructor(main: string, options: StartOptions) {
    this.#main = main;
    this.#options = options;
  }

  static async start(options: StartOptions): Promise<ServiceGroup> {
    const group = new ServiceGroup(await bundledProgram(options.checkout), options);
    try {
      await group.#spawnAll();
      await group.#allReady();
      return group;
    } catch (error) {
      await group[Symbol.asyncDispose]();
      throw error;
    }
  }

  async #spawnAll(): Promise<void> {
    const starts = Object.entries(this.#options.counts).flatMap(([name, count]) =>
      Array.from({ length: count }, async (_, index) => await this.#spawn(name as ServiceName, index)),
    );
    await Promise.all(starts);
  }

  /** Starts all services again after `stop`, with new logs. It does not wait until they are ready. */
  async restart(): Promise<void> {
    this.#running.length = 0;
    await this.#spawnAll();
  }

  readings(): ServiceReading[] {
    return this.#running
      .filter(({ process }) => process.running)
      .map(({ name, process: { pid } }) => ({
        name,
        pid,
        cpuSeconds: cpuSecondsOf(pid),
        ...memoryOf(pid),
      }));
  }

  pids(service: ServiceName): number[] {
    return this.#running
      .filter(({ name, process }) => name === service && process.running)
      .map((one) => one.process.pid);
  }

  /** Returns the CPU time of all instances of a service. */
  cpuSeconds(service: ServiceName): number {
    return sum(this.pids(service).map(cpuSecondsOf));
  }

  forgetPeaks(): void {
    for (const { process } of this.#running) if (process.running) forgetPeak(process.pid);
  }

  /** Returns the clusters that each watcher reports as its own, largest number first. */
  async owned(): Promise<{ pid: number; clusters: string[] }[]> {
    const watchers = this.#running.filter(({ name, process }) => ['watcher', 'up'].includes(name) && process.running);
    const owners = watchers.map(async ({ process: { pid }, url }) => ({ pid, clusters: await ownedAt(url) }));
    return (await Promise.all(owners)).toSorted((left, right) => right.clusters.length - left.clusters.length);
  }

  /** Scrapes all services, like Prometheus. */
  async scrape(): Promise<void> {
    const urls = this.#running.filter(({ process }) => process.running).map(({ url }) => url);
    await Promise.all(urls.map(async (url) => await (await fetch(`${url}/metrics`)).arrayBuffer()));
  }

  async kill(pid: number): Promise<void> {
    await this.#running.find(({ process }) => process.pid === pid)?.process.kill();
  }

  async stopOne(pid: number): Promise<void> {
    await this.#running.find(({ process }) => process.pid === pid)?.process.stop(STOP_MS_MAX);
  }

  /** Replaces a process that has ended; clusters move to it gradually. */
  async startAgain(pid: number): Promise<void> {
    const gone = this.#running.findIndex(({ process }) => process.pid === pid);
    const [{ name }] = this.#running.splice(gone, 1) as [Running];
    await this.#spawn(name, this.#running.length + STARTED_AGAIN);
    await this.#allReady();
  }

  async #allReady(): Promise<void> {
    await until(
      async () => (await Promise.all(this.#running.map(async ({ url }) => await isReady(url)))).every(Boolean),
      { timeoutMs: READY_MS_MAX, message: () => 'The services are not ready', signal: this.#options.signal },
    );
  }

  /** Stops all services as an operator does; returns those that did not exit cleanly. */
  async stop(): Promise<string[]> {
    const alive = this.#running.filter(({ process }) => process.running);
    const ends = alive.map(async ({ name, process }) => {
      await process.stop(STOP_MS_MAX);
      const { code, signal } = await process.exited;
      return code === 0 ? [] : [`${name} ended with ${code ?? signal}`];
    });
    return (await Promise.all(ends)).flat();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#running.map(async ({ process }) => await process.kill()));
  }

  /** Counts each warning and error, by service and text. */
  async complaints(): Promise<Map<string, number>> {
    const counts = new Map<string, number>();
    for (const { name, log } of this.#running) {
      for (const line of (await readFile(log, 'utf8')).split('\n')) {
        const parsed = parse(line);
        if (parsed === undefined || QUIET.includes(parsed.level)) continue;
        const said = `${name}: ${parsed.msg}${parsed.error?.code === undefined ? '' : ` (${parsed.error.code})`}`;
        counts.set(said, (counts.get(said) ?? 0) + 1);
      }
    }
    return counts;
  }

  async #spawn(name: ServiceName, index: number): Promise<void> {
    const { natsUrls, dir, nodeFlags, env, fleetFile = '' } = this.#options;
    const [port] = await freePorts(1);
    const own = join(dir, `${name}-${index}`);
    await mkdir(own, { recursive: true });
    const log = join(own, 'log');
    const up = ['up', '--config', fleetFile, '--nats', natsUrls.join(','), '--http', `127.0.0.1:${port}`];
    const args = name === 'up' ? [...up, '--state-dir', join(own, 'state')] : ['service', name];
    const command = [process.execPath, ...nodeFlags, this.#main, ...args];
    const child = await spawnGuarded('/bin/sh', ['-c', 'exec "$@" > "$0" 2>&1', log, ...command], {
      env: {
        ...process.env,
        ...serviceEnvironment(),
        ...env?.[name],
        ...(name === 'up' ? {} : serviceSettings(natsUrls, own, port!)),
      },
    });
    this.#running.push({ name, process: child, url: `http://127.0.0.1:${port}`, log });
  }
}

function serviceSettings(natsUrls: readonly string[], dir: string, port: number): Record<string, string> {
  return {
    ETCD_OPS_NATS_URL: natsUrls.join(','),
    ETCD_OPS_STATE_DIR: join(dir, 'state'),
    ETCD_OPS_SPOOL_DIR: join(dir, 'spool'),
    ETCD_OPS_HTTP_HOST: '127.0.0.1',
    ETCD_OPS_HTTP_PORT: String(port),
  };
}

function parse(line: string): LogLine | undefined {
  try {
    return JSON.parse(line) as LogLine;
  } catch {
    return undefined;
  }
}

async function isReady(url: string): Promise<boolean> {
  return await fetch(`${url}/readyz`).then(
    ({ ok }) => ok,
    () => false,
  );
}

async function ownedAt(url: string): Promise<string[]> {
  const text = await fetch(`${url}/metrics`).then(async (answer) => await answer.text());
  return [...text.matchAll(/^etcdops_watcher_owned\{cluster="(?<cluster>[^"]+)"\} 1$/gm)].map(
    ({ groups }) => groups?.['cluster'] ?? '',
  );
}
