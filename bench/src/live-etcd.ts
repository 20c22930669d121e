import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { findBinary, freePorts, missingBinary, toolsDirectory } from '@etcd-ops/local-servers';

const READY_TIMEOUT_MS = 120_000;
const POLL_MS = 10;

/** Returns the path of a program built for the tests, from `.tools/built` or PATH. */
export function findBuilt(name: string): string | undefined {
  const built = join(toolsDirectory(), 'built');
  const folders = entries(built).map((folder) => join(built, folder, 'bin'));
  return [...folders, ...(process.env['PATH'] ?? '').split(delimiter)]
    .map((directory) => join(directory, name))
    .find((path) => existsSync(path));
}

function entries(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}

/** An etcd 3.5 on a data directory, with its own ports. */
export class LiveEtcd implements AsyncDisposable {
  readonly endpoint: string;
  readonly spawnedAtMs = performance.now();
  readonly #process: ChildProcess;

  private constructor(endpoint: string, process: ChildProcess) {
    this.endpoint = endpoint;
    this.#process = process;
  }

  static async start(dataDir: string, quotaBytes = 8 * 2 ** 30): Promise<LiveEtcd> {
    const binary = findBinary('etcd', '3.5');
    if (binary === undefined) throw new Error(`There is ${missingBinary('etcd', '3.5')}`);
    const [client, peer] = await freePorts(2);
    const endpoint = `http://127.0.0.1:${client}`;
    const args = [
      ...['--name', 'default', '--data-dir', dataDir, '--quota-backend-bytes', String(quotaBytes)],
      ...['--listen-client-urls', endpoint, '--advertise-client-urls', endpoint],
      ...['--listen-peer-urls', `http://127.0.0.1:${peer}`, '--log-level', 'error'],
    ];
    const etcd = new LiveEtcd(endpoint, spawn(binary, args, { stdio: 'ignore' }));
    const deadline = performance.now() + READY_TIMEOUT_MS;
    while (!(await isHealthy(endpoint))) {
      if (etcd.#process.exitCode !== null) throw new Error(`etcd ended with ${etcd.#process.exitCode}`);
      if (performance.now() > deadline) {
        await etcd.stop();
        throw new Error('etcd did not become healthy');
      }
      await sleep(POLL_MS);
    }
    return etcd;
  }

  get pid(): number {
    return this.#process.pid!;
  }

  /** Writes a key; returns etcd's refusal, if any. */
  async put(): Promise<string | undefined> {
    const body = JSON.stringify({ key: btoa('first'), value: btoa('write') });
    const answer = await fetch(`${this.endpoint}/v3/kv/put`, { method: 'POST', body });
    const text = await answer.text();
    return answer.ok ? undefined : (JSON.parse(text) as { message: string }).message;
  }

  async stop(): Promise<void> {
    if (this.#process.exitCode !== null || this.#process.signalCode !== null) return;
    const ended = new Promise((resolve) => this.#process.once('exit', resolve));
    this.#process.kill('SIGTERM');
    await ended;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }
}

async function isHealthy(endpoint: string): Promise<boolean> {
  const answer = await fetch(`${endpoint}/health`).catch(() => undefined);
  return answer?.ok === true && (await answer.text()).includes('true');
}
