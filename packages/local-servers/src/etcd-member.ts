import { mkdir } from 'node:fs/promises';
import { request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { compareVersions } from './binaries.ts';
import { eventually } from './eventually.ts';
import { spawnGuarded, type GuardedProcess } from './guarded-process.ts';
import { ServerStartError } from './server-start-error.ts';

/** The ports and paths of a member. They are chosen before it starts, so that a restored data directory can contain its peer URLs. */
export interface EtcdMemberPlan {
  name: string;
  clientPort: number;
  peerPort: number;
  /** Data directory of this member; created when absent. An existing one, such as a restored one, is used unchanged. */
  dataDir: string;
}

export interface EtcdTls {
  caFile: string;
  certFile: string;
  keyFile: string;
  /** Require client certificates signed by the CA. */
  clientCertAuth?: boolean;
  /** The members also use these TLS files for peer connections, and require client certificates from each other. */
  betweenPeers?: boolean;
}

export function peerUrlOf({ peerPort }: EtcdMemberPlan, tls?: EtcdTls): string {
  return `${tls?.betweenPeers === true ? 'https' : 'http'}://127.0.0.1:${peerPort}`;
}

export interface MemberSettings {
  plan: EtcdMemberPlan;
  binaryPath: string;
  /** Changes the command that starts etcd, for example to run it through another program. */
  launch?: ((path: string, args: string[]) => [string, string[]]) | undefined;
  version: string;
  initialCluster: string;
  token: string;
  fsync: boolean;
  tls?: EtcdTls | undefined;
  extraFlags: readonly string[];
  /** Timeout for the election of a leader. */
  readyTimeoutMs: number;
}

/** One local etcd process, which listens only on 127.0.0.1. */
export class LocalEtcdMember {
  readonly name: string;
  readonly dataDir: string;
  readonly endpoint: string;
  readonly peerUrl: string;
  readonly version: string;
  readonly #settings: MemberSettings;
  #process: GuardedProcess | undefined;
  /** Whether the data directory already contained a member's data at the last start. */
  #hadData = false;

  constructor(settings: MemberSettings) {
    const { plan } = settings;
    this.name = plan.name;
    this.dataDir = plan.dataDir;
    this.endpoint = `${settings.tls === undefined ? 'http' : 'https'}://127.0.0.1:${plan.clientPort}`;
    this.peerUrl = peerUrlOf(plan, settings.tls);
    this.version = settings.version;
    this.#settings = settings;
  }

  /** The process id, or -1 if the member is not running. */
  get pid(): number {
    return this.#process?.running === true ? this.#process.pid : -1;
  }

  get running(): boolean {
    return this.#process?.running === true;
  }

  log(): string {
    return this.#process?.log() ?? '';
  }

  /** Starts the process without waiting for a leader, because other members may not have started yet. */
  async spawn(flags: readonly string[] = []): Promise<void> {
    this.#hadData = existsSync(join(this.dataDir, 'member'));
    await mkdir(this.dataDir, { recursive: true, mode: 0o700 });
    // Removes the ETCD_* environment variables, including ETCD_OPS_*. They are not meant for this etcd, and etcd would warn about each
    // variable that it does not know.
    const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('ETCD')));
    const { binaryPath, launch = (...command) => command } = this.#settings;
    this.#process = await spawnGuarded(...launch(binaryPath, [...this.#arguments(), ...flags]), { env });
  }

  /** Resolves when the member accepts requests and has a leader. If it exits or times out, the error includes the end of its log. */
  async ready(): Promise<void> {
    const { readyTimeoutMs } = this.#settings;
    try {
      await eventually(
        async () => {
          // Any result but `false` ends the polling, so an exit is reported without waiting for the timeout.
          if (!this.running) return 'dead';
          return (await this.#healthy()) ? 'ready' : false;
        },
        { timeoutMs: readyTimeoutMs },
      ).then((outcome) => {
        if (outcome === 'dead') throw new Error('it ended');
      });
    } catch (error) {
      const message = `etcd ${this.version} "${this.name}" is not ready:\n${this.log().slice(-4_000)}`;
      // If etcd does not start on existing data, the cause may be a faulty restore, so this is not a `ServerStartError`.
      const mayBeCausedByData = this.#hadData && !this.log().includes('address already in use');
      throw mayBeCausedByData ? new Error(message, { cause: error }) : new ServerStartError(message, { cause: error });
    }
  }

  async stop(): Promise<void> {
    await this.#process?.stop();
  }

  async kill(): Promise<void> {
    await this.#process?.kill();
  }

  signal(signal: NodeJS.Signals): void {
    this.#process?.signal(signal);
  }

  /** Restarts the member with the same data and ports. */
  async restart(flags: readonly string[] = []): Promise<void> {
    await this.stop();
    await this.spawn(flags);
    await this.ready();
  }

  #arguments(): string[] {
    const { plan, initialCluster, token, fsync, tls, version, extraFlags } = this.#settings;
    const flags = [
      `--name=${plan.name}`,
      `--data-dir=${plan.dataDir}`,
      `--listen-client-urls=${this.endpoint}`,
      `--advertise-client-urls=${this.endpoint}`,
      `--listen-peer-urls=${this.peerUrl}`,
      `--initial-advertise-peer-urls=${this.peerUrl}`,
      `--initial-cluster=${initialCluster}`,
      `--initial-cluster-token=${token}`,
      '--initial-cluster-state=new',
      '--logger=zap',
      '--log-outputs=stderr',
      // Use the lowest bcrypt cost. With the default cost of 10, each login takes about 50 ms of CPU time.
      '--bcrypt-cost=4',
    ];
    if (!fsync && compareVersions(version, '3.5.0') >= 0) flags.push('--unsafe-no-fsync');
    if (tls !== undefined) {
      flags.push(`--cert-file=${tls.certFile}`, `--key-file=${tls.keyFile}`, `--trusted-ca-file=${tls.caFile}`);
      if (tls.clientCertAuth === true) flags.push('--client-cert-auth');
    }
    if (tls?.betweenPeers === true) {
      flags.push(`--peer-cert-file=${tls.certFile}`, `--peer-key-file=${tls.keyFile}`);
      flags.push(`--peer-trusted-ca-file=${tls.caFile}`, '--peer-client-cert-auth');
    }
    return [...flags, ...extraFlags];
  }

  /** Requests `/health`. The server's certificate is not verified, and also serves as the client certificate. */
  #healthy(): Promise<boolean> {
    const { tls } = this.#settings;
    return new Promise((resolve) => {
      const url = `${this.endpoint}/health`;
      const options = { timeout: 2_000, agent: false } as const;
      const request =
        tls === undefined
          ? httpRequest(url, options)
          : httpsRequest(url, {
              ...options,
              rejectUnauthorized: false,
              cert: readFileSync(tls.certFile),
              key: readFileSync(tls.keyFile),
            });
      request.once('response', (response) => {
        response.resume();
        resolve(response.statusCode === 200);
      });
      request.once('timeout', () => request.destroy());
      request.once('error', () => resolve(false));
      request.end();
    });
  }
}
