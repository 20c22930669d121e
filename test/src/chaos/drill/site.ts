import { copyFileSync } from 'node:fs';
import {
  createAuthority,
  eventually,
  findBinary,
  freePorts,
  spawnGuarded,
  tempDir,
  type Authority,
  type CertificateFiles,
  type GuardedProcess,
} from '@etcd-ops/test-kit';
import { plainEnvironment } from '../world/chaos-env.ts';
import { hasFault, memberNames, struckBy, type Round } from './draw-round.ts';
import { ask, put, servingCluster } from './etcd-gateway.ts';
import type { FirstData } from './first-data.ts';
import { Host, PORTS_OF_HOST } from './host.ts';
import { makeMistakes } from './mistakes.ts';
import { Relay } from './relay.ts';

const QUOTA_BYTES = 4 * 1024 * 1024;
const FILLER = 'x'.repeat(200_000);
const START_MS_MAX = 120_000;

/** The hosts of one round, and any load balancer or proxy in front of them. */
export class Site implements AsyncDisposable {
  readonly round: Round;
  readonly scratch = tempDir('etcd-ops-drill-');
  readonly hosts: readonly Host[];
  /** The operator's client certificate. */
  certificate: CertificateFiles | undefined;
  /** Whether the operator knows the addresses of the members behind a balancer or proxy. */
  knowsMembers = false;
  readonly #authority: Authority | undefined;
  readonly #frontPort: number;
  #balancer: Relay | undefined;
  #proxy: GuardedProcess | undefined;
  readonly #expired = new Set<Host>();
  readonly #valid: CertificateFiles | undefined;

  static async plan(round: Round): Promise<Site> {
    return new Site(round, await freePorts(round.size * PORTS_OF_HOST + 1));
  }

  private constructor(round: Round, ports: number[]) {
    this.round = round;
    this.#frontPort = ports.pop()!;
    if (hasFault(round, 'expired', 'client-expired')) this.#authority = createAuthority(this.scratch.path, 'etcd');
    this.#valid = this.#authority?.issue('valid');
    this.certificate = this.#valid;
    this.hosts = memberNames(round.size).map(
      (name) =>
        new Host({
          name,
          version: round.version,
          directory: this.scratch.file('hosts'),
          ports: ports.splice(0, PORTS_OF_HOST),
          flags: hasFault(round, 'full') ? [`--quota-backend-bytes=${QUOTA_BYTES}`] : [],
          certificate: this.#authority?.issue(name),
          hasRelays: {
            clients: struckBy(round, 'unreachable').includes(name),
            peers: hasFault(round, 'isolated', 'forced', 'removed'),
          },
          isIsolated: (peerUrl) => this.hosts.some((host) => host.peerUrl === peerUrl && host.isIsolated),
        }),
    );
    const { initialCluster } = this;
    for (const host of this.hosts) host.membership = { initialCluster, token: 'drill', state: 'new' };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#balancer?.close();
    await Promise.all([this.#proxy?.kill(), ...this.hosts.map((host) => host.kill())]);
    await this.scratch.remove();
  }

  get initialCluster(): string {
    return this.hosts.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',');
  }

  /** Whether the operator knows only the address of a balancer or proxy. */
  get knowsOnlyFront(): boolean {
    return !this.knowsMembers && (this.#balancer !== undefined || this.#proxy !== undefined);
  }

  /** The addresses that the operator knows. */
  get endpoints(): string[] {
    if (!this.knowsOnlyFront) return this.hosts.map(({ clientUrl }) => clientUrl);
    return [`${this.certificate === undefined ? 'http' : 'https'}://127.0.0.1:${this.#frontPort}`];
  }

  host(name: string): Host | undefined {
    return this.hosts.find((host) => host.name === name);
  }

  /** Renews a host's certificate. No restart is needed, because etcd rereads its certificate for each handshake. */
  renewCertificateOf(host: Host): void {
    if (this.#expired.delete(host)) this.#install(host, this.#valid!);
  }

  /** Starts the cluster. Damaged and missing data are there from the beginning. */
  async start(data: FirstData): Promise<void> {
    const { round, hosts } = this;
    for (const host of hosts) {
      const state = (['damaged', 'behind'] as const).find((kind) => struckBy(round, kind).includes(host.name));
      await data.write(host, round.version, state ?? 'sound');
    }
    await Promise.all(hosts.map((host) => host.start()));
    await this.#awaitServing(hosts);
  }

  /** Injects the faults that were not already present at the start. */
  async strike(): Promise<void> {
    const { round } = this;
    const struck = (kind: Parameters<typeof struckBy>[1]): Host[] =>
      struckBy(round, kind).map((name) => this.host(name)!);
    await this.#lead(this.host(round.leader)!);
    if (hasFault(round, 'balancer')) await this.#startBalancer();
    if (hasFault(round, 'proxy')) await this.#startProxy();
    if (hasFault(round, 'full')) await this.#fill();
    if (hasFault(round, 'alarm')) await this.#raiseCorrupt();
    await this.#awaitSameIndex();
    await makeMistakes(this);
    const expired = this.#authority?.issue('expired', { expired: true });
    if (hasFault(round, 'client-expired')) this.certificate = expired;
    for (const host of struck('expired')) {
      this.#install(host, expired!);
      this.#expired.add(host);
    }
    for (const host of struck('frozen')) host.setFrozen(true);
    for (const host of struck('isolated')) host.isIsolated = true;
    await Promise.all([
      ...struck('killed').map((host) => host.kill()),
      ...struck('wiped').map((host) => host.wipe()),
      ...struck('unreachable').map((host) => host.setClients(round.isDropping ? 'dropped' : 'refused')),
    ]);
  }

  /** Replaces the certificates that have expired. Returns whether there were any. */
  renewCertificates(): boolean {
    const hasExpired = this.#expired.size > 0 || this.certificate !== this.#valid;
    this.certificate = this.#valid;
    for (const host of this.hosts) this.renewCertificateOf(host);
    return hasExpired;
  }

  /** Repairs the network of a host, and lets it run on if it hangs. Returns whether anything was wrong with them. */
  async reconnect(host: Host): Promise<boolean> {
    const { isFrozen, isIsolated, clients } = host;
    if (isFrozen) host.setFrozen(false);
    if (clients !== 'pass') await host.setClients('pass');
    host.isIsolated = false;
    if (isIsolated) for (const one of this.hosts) one.resetPeers();
    return isFrozen || isIsolated || clients !== 'pass';
  }

  #install({ certificate }: Host, { certFile, keyFile }: CertificateFiles): void {
    copyFileSync(certFile, certificate!.certFile);
    copyFileSync(keyFile, certificate!.keyFile);
  }

  async #awaitServing(hosts: readonly Host[]): Promise<void> {
    for (const host of hosts) {
      await patiently(async () => (await servingCluster(host.directUrl)) !== undefined).catch((cause: unknown) => {
        throw new Error(`${host.name} did not start:\n${host.log().slice(-2_000)}`, { cause });
      });
    }
  }

  async #lead(wanted: Host): Promise<void> {
    await patiently(async () => {
      const statuses = await Promise.all(this.hosts.map(({ directUrl }) => ask(directUrl, 'maintenance/status')));
      const leader = this.hosts[statuses.findIndex(({ header, leader: id }) => header.member_id === id)];
      if (leader === wanted) return true;
      const targetID = statuses[this.hosts.indexOf(wanted)]!.header.member_id;
      if (leader !== undefined) await ask(leader.directUrl, 'maintenance/transfer-leadership', { targetID });
      return false;
    });
  }

  /** Waits until every disk has all writes so far, so that the drill knows what survives the loss of some disks. */
  async #awaitSameIndex(): Promise<void> {
    await patiently(async () => {
      const statuses = await Promise.all(this.hosts.map(({ directUrl }) => ask(directUrl, 'maintenance/status')));
      return new Set(statuses.map(({ raftAppliedIndex }) => raftAppliedIndex)).size === 1;
    });
  }

  async #fill(): Promise<void> {
    const { directUrl } = this.hosts[0]!;
    await patiently(async () => {
      await put(directUrl, 'filler', FILLER).catch(() => undefined);
      return (await ask(directUrl, 'maintenance/alarm', { action: 'GET' })).alarms !== undefined;
    }, 10);
  }

  async #raiseCorrupt(): Promise<void> {
    const { directUrl } = this.host(struckBy(this.round, 'damaged', 'behind')[0] ?? this.round.leader)!;
    await patiently(async () => {
      const memberID = (await ask(directUrl, 'maintenance/status')).header.member_id;
      await ask(directUrl, 'maintenance/alarm', { action: 'ACTIVATE', alarm: 'CORRUPT', memberID });
      return true;
    });
  }

  /** Starts a load balancer that sends each connection to the next member that accepts it, like one with TCP health checks. */
  async #startBalancer(): Promise<void> {
    let count = 0;
    const target = (): number | undefined => {
      const open = this.hosts.filter(({ isRunning, clients }) => isRunning && clients !== 'refused');
      const next = open[count++ % open.length];
      return next && Number(new URL(next.clientUrl).port);
    };
    this.#balancer = new Relay({ port: this.#frontPort, target });
    await this.#balancer.open();
  }

  async #startProxy(): Promise<void> {
    const address = `127.0.0.1:${this.#frontPort}`;
    const flags = [
      `--endpoints=${this.endpoints.join(',')}`,
      `--listen-addr=${address}`,
      `--advertise-client-url=${address}`,
      `--data-dir=${this.scratch.file('proxy')}`,
    ];
    const binary = findBinary('etcd', this.round.version)!;
    this.#proxy = await spawnGuarded(binary, ['grpc-proxy', 'start', ...flags], { env: plainEnvironment() });
    await patiently(async () => (await fetch(`http://${address}/health`)).ok);
  }
}

async function patiently(condition: () => Promise<boolean>, intervalMs = 200): Promise<void> {
  await eventually(condition, { timeoutMs: START_MS_MAX, intervalMs });
}
