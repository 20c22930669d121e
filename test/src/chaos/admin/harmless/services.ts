import type { TempDir } from '@etcd-ops/test-kit';
import { startCli, type RunningCli, type S3Bucket } from '../../../fixture/index.ts';
import { metricsPortIn } from '../../../fixture/metrics-port.ts';
import type { RunningPrometheus } from '../../../observe/prometheus.ts';
import type { Moment } from './truth.ts';

/** The watchers use an account of their own, so that a fault of the store can strike only them. */
export const WATCHER_KEY_ID = 'AKIDOFTHEWATCHERS';

interface ServicesOptions {
  scratch: TempDir;
  s3: S3Bucket;
  through: readonly string[];
  prometheus: RunningPrometheus;
  notifications: object;
  natsUrl: string;
  /** One free port for each label that will be used. */
  ports: readonly number[];
}

/** The processes of a fleet. Each has a label: `watcher` is the first of its service, and `watcher-2` the second. */
export class Services implements AsyncDisposable {
  /** The store does not answer the watchers, so they capture nothing. */
  isWatcherStalled = false;
  readonly #options: ServicesOptions;
  readonly #labels: string[] = [];
  /** The last process of each label that Prometheus scrapes. */
  readonly #wanted = new Map<string, RunningCli>();
  readonly #ready = new Set<RunningCli>();
  readonly #all: { label: string; command: RunningCli }[] = [];

  constructor(options: ServicesOptions) {
    this.#options = options;
    options.s3.server.accounts.push({ accessKeyId: WATCHER_KEY_ID, secretAccessKey: options.s3.secret });
  }

  async start(label: string): Promise<void> {
    const { scratch, s3, through, notifications, natsUrl } = this.#options;
    const name = serviceOf(label);
    if (!this.#labels.includes(label)) this.#labels.push(label);
    const env = {
      ...s3.variables,
      ...(name === 'watcher' && { AWS_ACCESS_KEY_ID: WATCHER_KEY_ID }),
      ETCD_OPS_NATS_URL: natsUrl,
      ETCD_OPS_HTTP_HOST: '127.0.0.1',
      ETCD_OPS_HTTP_PORT: String(this.#portOf(label)),
      ETCD_OPS_STATE_DIR: scratch.file('state', label),
      ETCD_OPS_SPOOL_DIR: scratch.file('spool', label),
      ETCD_OPS_SCHEDULER_NOTIFICATIONS: JSON.stringify(notifications),
      ETCD_OPS_PROOF_ETCD: 'none',
    };
    const command = startCli(['service', name], { env, through });
    this.#all.push({ label, command });
    this.#wanted.set(label, command);
    this.#discover();
    await command.until(() => metricsPortIn(command.errors()) !== undefined);
    this.#ready.add(command);
  }

  async stop(label: string, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const command = this.#wanted.get(label)!;
    this.#ready.delete(command);
    await command.stop(signal);
  }

  freeze(label: string): void {
    const command = this.#wanted.get(label)!;
    this.#ready.delete(command);
    command.child.kill('SIGSTOP');
  }

  /** Stops a process for good, so that the service discovery no longer lists it. */
  async remove(label: string, signal: NodeJS.Signals): Promise<void> {
    await this.stop(label, signal);
    this.#wanted.delete(label);
    this.#discover();
  }

  running(): RunningCli[] {
    return [...this.#wanted.values()];
  }

  state(): Pick<Moment, 'hasWriter' | 'hasSender' | 'isProcessDown'> {
    const served = [...this.#wanted].filter(([, one]) => this.#ready.has(one)).map(([label]) => serviceOf(label));
    return {
      hasWriter: !this.isWatcherStalled && served.includes('watcher') && served.includes('uploader'),
      hasSender: served.includes('scheduler'),
      isProcessDown: this.isWatcherStalled || served.length < this.#wanted.size,
    };
  }

  logs(): string[] {
    return this.#all.map(({ label, command }) => command.errors().replaceAll(/^(?=.)/gm, `${label}: `));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#all.map(({ command }) => command.stop('SIGKILL')));
  }

  #portOf(label: string): number {
    return this.#options.ports[this.#labels.indexOf(label)]!;
  }

  #discover(): void {
    this.#options.prometheus.setTargets([...this.#wanted.keys()].map((label) => `127.0.0.1:${this.#portOf(label)}`));
  }
}

function serviceOf(label: string): string {
  return label.replace(/-\d$/, '');
}
