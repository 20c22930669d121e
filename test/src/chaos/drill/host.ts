import { existsSync } from 'node:fs';
import { cp, mkdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { findBinary, spawnGuarded, type CertificateFiles, type GuardedProcess } from '@etcd-ops/test-kit';
import { plainEnvironment } from '../world/chaos-env.ts';
import { Relay } from './relay.ts';

export const PORTS_OF_HOST = 5;

export interface HostOptions {
  name: string;
  version: string;
  directory: string;
  ports: readonly number[];
  flags: readonly string[];
  /** The certificate that the member presents to clients. */
  certificate: CertificateFiles | undefined;
  /** Whether its traffic passes relays, which can cut it. */
  hasRelays: { clients: boolean; peers: boolean };
  /** Whether the member with this peer URL is cut off from its peers. */
  isIsolated: (peerUrl: string) => boolean;
}

/** What etcd needs to find its cluster at the first start. */
export interface Membership {
  initialCluster: string;
  token: string;
  state: string;
}

/** The machine of one member: its disk, its etcd and its network. */
export class Host {
  readonly name: string;
  readonly dataDir: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
  /** A direct URL that only the drill uses. No fault affects it. */
  readonly directUrl: string;
  readonly certificate: CertificateFiles | undefined;
  membership: Membership | undefined;
  /** Whether its data is still that with which the round began. */
  hasFirstDisk = true;
  isFrozen = false;
  isIsolated = false;
  /** Whether its etcd was started with the id of another cluster. */
  isForeign = false;
  /** What happens to connections of clients. */
  clients: 'pass' | 'refused' | 'dropped' = 'pass';
  readonly #options: HostOptions;
  readonly #listen: { clients: string; peers: string };
  readonly #clientRelay: Relay | undefined;
  readonly #peerRelay: Relay | undefined;
  #process: GuardedProcess | undefined;
  #moved = 0;

  constructor(options: HostOptions) {
    const { name, directory, certificate, hasRelays, isIsolated } = options;
    const [client, peer, direct, innerClient, innerPeer] = options.ports as [number, number, number, number, number];
    const scheme = certificate === undefined ? 'http' : 'https';
    this.#options = options;
    this.name = name;
    this.certificate = certificate;
    this.dataDir = join(directory, name);
    this.clientUrl = `${scheme}://127.0.0.1:${client}`;
    this.peerUrl = `http://127.0.0.1:${peer}`;
    this.directUrl = `http://127.0.0.1:${direct}`;
    this.#listen = {
      clients: `${scheme}://127.0.0.1:${hasRelays.clients ? innerClient : client}`,
      peers: `http://127.0.0.1:${hasRelays.peers ? innerPeer : peer}`,
    };
    if (hasRelays.clients) {
      this.#clientRelay = new Relay({ port: client, target: () => innerClient, isCut: () => this.clients !== 'pass' });
    }
    if (hasRelays.peers) {
      const isCut = (sender: string | undefined): boolean =>
        sender !== undefined && (this.isIsolated || isIsolated(sender));
      this.#peerRelay = new Relay({ port: peer, target: () => innerPeer, isCut });
    }
  }

  get isRunning(): boolean {
    return this.#process?.running === true;
  }

  /** Whether this host's etcd is running and not frozen. */
  get isAwake(): boolean {
    return this.isRunning && !this.isFrozen;
  }

  get hasData(): boolean {
    return existsSync(join(this.dataDir, 'member'));
  }

  log(): string {
    return this.#process?.log() ?? '';
  }

  async start(...flags: string[]): Promise<void> {
    if (this.isRunning) return;
    await mkdir(this.dataDir, { recursive: true, mode: 0o700 });
    const binary = findBinary('etcd', this.#options.version)!;
    const started = await spawnGuarded(binary, [...this.#flags(), ...flags], {
      env: { ...plainEnvironment(), GOMAXPROCS: '1' },
    });
    this.#process = started;
    // Close the relays when etcd exits, because an open relay would make etcd appear to be running.
    void started.exited.then(() => this.#process === started && this.#closeRelays());
    await this.#peerRelay?.open();
    if (this.clients !== 'refused') await this.#clientRelay?.open();
  }

  async kill(): Promise<void> {
    await this.#process?.kill();
    this.isFrozen = false;
    this.#closeRelays();
  }

  async wipe(): Promise<void> {
    await this.kill();
    this.hasFirstDisk = false;
    await rm(this.dataDir, { recursive: true, force: true });
  }

  /** Stops etcd, moves its data aside, and puts a copy of `from` in its place, if given. */
  async replaceData(from?: string): Promise<void> {
    await this.kill();
    this.hasFirstDisk = false;
    this.isForeign = false;
    const member = join(this.dataDir, 'member');
    if (this.hasData) await rename(member, `${member}.lost-${++this.#moved}`);
    if (from !== undefined) await cp(join(from, 'member'), member, { recursive: true });
  }

  setFrozen(isFrozen: boolean): void {
    this.isFrozen = isFrozen && this.isRunning;
    this.#process?.signal(isFrozen ? 'SIGSTOP' : 'SIGCONT');
  }

  async setClients(clients: Host['clients']): Promise<void> {
    this.clients = clients;
    this.#clientRelay?.close();
    if (clients !== 'refused' && this.isRunning) await this.#clientRelay?.open();
  }

  /** Resets the peer connections, after a change of the network between members. */
  resetPeers(): void {
    this.#peerRelay?.reset();
  }

  #closeRelays(): void {
    this.#clientRelay?.close();
    this.#peerRelay?.close();
  }

  #flags(): string[] {
    const { initialCluster, token, state } = this.membership!;
    const { certificate } = this;
    return [
      `--name=${this.name}`,
      `--data-dir=${this.dataDir}`,
      `--listen-client-urls=${this.directUrl},${this.#listen.clients}`,
      `--advertise-client-urls=${this.clientUrl}`,
      `--listen-peer-urls=${this.#listen.peers}`,
      `--initial-advertise-peer-urls=${this.peerUrl}`,
      `--initial-cluster=${initialCluster}`,
      `--initial-cluster-token=${token}`,
      `--initial-cluster-state=${state}`,
      '--logger=zap',
      '--log-level=warn',
      // Send fewer heartbeats. The idle members of many parallel rounds would otherwise use a quarter of the CPU time.
      '--heartbeat-interval=300',
      '--election-timeout=1500',
      // Only processes are killed, so the page cache is as good as a disk.
      '--unsafe-no-fsync',
      ...(certificate === undefined
        ? []
        : [
            `--cert-file=${certificate.certFile}`,
            `--key-file=${certificate.keyFile}`,
            `--trusted-ca-file=${certificate.caFile}`,
            '--client-cert-auth',
          ]),
      ...this.#options.flags,
    ];
  }
}
