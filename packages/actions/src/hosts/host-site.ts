import { EtcdOpsError, isEtcdOpsError, orError, type MemberSpec } from '@etcd-ops/core';
import type { EtcdAccess } from '@etcd-ops/etcd-client';
import type { LocalizedText } from '@etcd-ops/texts';
import { failureTexts } from '@etcd-ops/texts/failures';
import { newestRecord, type HostRecord } from '@etcd-ops/health/recovery';
import type { BlankHosts } from './control-plane/blank-hosts.ts';
import { lockHost } from './host-lock.ts';
import { runScript, type HostShell } from './host-shell.ts';
import { onEach } from './run-steps.ts';
import type { HostsContext, HostsRequest } from './hosts-request.ts';
import { inspectHost } from './inspect/inspect-host.ts';
import { combineFailures, examineHost, failedOn, isSameMember, unsupported, type MemberHost } from './member-host.ts';
import { destinationsOf, parseNamedHost, type NamedHost } from './reach/destinations.ts';
import type { Port } from './reach/dial-from-host.ts';
import { routePorts } from './reach/route-ports.ts';

/** What is found at an SSH destination: a member's host, a `blank` host that has no etcd set up, or an error. */
export type HostProbe = { host: MemberHost } | { blank: HostShell; why?: LocalizedText } | { failure: EtcdOpsError };

/**
 * This script prints several values that together identify a host. No single value is enough, because cloned machines share their machine
 * id, and containers share the boot id of their kernel.
 */
const IDENTIFY = `echo "$root"; uname -n
cat "$root/etc/machine-id" /proc/sys/kernel/random/boot_id 2>/dev/null || :
readlink /proc/self/ns/net || :`;

/**
 * The SSH connections to a cluster's hosts during one `recover` command. The class connects to the hosts in `--ssh`, and from there finds
 * the hosts of the other members. Each host is locked against other recoveries before it is inspected, so that the results of the
 * inspection stay valid.
 */
export class HostSite implements AsyncDisposable {
  /** The hosts that were found. Those from `--ssh` come first. */
  readonly hosts: MemberHost[] = [];
  /** The errors of the hosts from `--ssh` that were unreachable. */
  readonly unreached: EtcdOpsError[] = [];
  readonly #named: NamedHost[];
  readonly #request: HostsRequest;
  readonly #context: HostsContext;
  readonly #opened = new AsyncDisposableStack();
  /** The result for each SSH destination, so that each is connected to only once. */
  readonly #visits = new Map<string, Promise<HostProbe>>();
  /** The inspection result of each machine. Several SSH destinations may lead to one machine, which is locked and inspected only once. */
  readonly #machines = new Map<string, Promise<HostProbe>>();
  #blankHosts: BlankHosts | undefined;
  /** The previous interactive login. Logins run one at a time, because each may prompt on the terminal. */
  #previousLogin: Promise<unknown> = Promise.resolve();

  constructor(request: HostsRequest, context: HostsContext) {
    this.#named = request.ssh.map(parseNamedHost);
    this.#request = request;
    this.#context = context;
  }

  get record(): HostRecord | undefined {
    return newestRecord(this.hosts.map(({ disk }) => disk.record));
  }

  /**
   * Connects to the hosts from `--ssh`. An unreachable host is reported later, together with its member.
   * @throws EtcdOpsError HOST_* unless one of the hosts has an etcd; RECOVERY_RUNNING.
   */
  async enter(known: readonly MemberSpec[], blankHosts?: BlankHosts): Promise<void> {
    this.#blankHosts = blankHosts;
    const visits: HostProbe[] = [];
    const failures: EtcdOpsError[] = [];
    const peerUrls = known.flatMap((member) => member.peerUrls);
    for (const { destination, member } of this.#named) {
      const visit = await this.#visit(destination, peerUrls);
      visits.push(visit);
      if ('host' in visit && !this.hosts.includes(visit.host)) this.hosts.push(visit.host);
      // A failure is ignored if the user has declared the member as stopped.
      if (!('failure' in visit) || (member !== undefined && this.#request.stopped?.includes(member))) continue;
      (visit.failure.code === 'HOST_UNREACHABLE' ? this.unreached : failures).push(visit.failure);
    }
    if (failures.length > 0) throw combineFailures([...failures, ...this.unreached]);
    if (this.hosts.length > 0) return;
    // No host has an etcd. The first host from `--ssh` decides the error.
    const [first] = visits as [Exclude<HostProbe, { host: unknown }>];
    if ('blank' in first) throw unsupported(first.blank, 'none', first.why);
    if (first.failure.code !== 'HOST_UNREACHABLE') throw first.failure;
    throw new EtcdOpsError('HOST_UNREACHABLE', {
      message: failureTexts(combineFailures([first.failure, ...this.unreached])).message,
      remedy: {
        en: 'Specify a host that you can log in to with `ssh`. Talos has no ssh: follow docs/operations/distributions.md#talos.',
        zh: '请指定一台可以用 `ssh` 登录的主机。Talos 没有 ssh：请按 docs/operations/distributions.md#talos 操作。',
      },
    });
  }

  /** Finds the host of a member. A member without peer URLs is matched by its name, which may also be the hostname of its machine. */
  async locate(member: MemberSpec): Promise<HostProbe> {
    const runsMember = (host: MemberHost): boolean =>
      member.peerUrls.length === 0 ? host.name === member.name : isSameMember(host, member);
    const isByName = member.peerUrls.length === 0;
    const machines = this.hosts.filter(({ facts }) => isByName && facts.hostname === member.name);
    const known = this.hosts.find(runsMember) ?? (machines.length === 1 ? machines[0] : undefined);
    if (known !== undefined) return { host: known };
    const { shell, name } = this.hosts[0]!;
    // Use the destination that the user has given for this member. Otherwise, guess destinations from the member and the first host.
    const named = this.#named.find((one) => one.member === member.name)?.destination;
    // This error remains if there is no destination to try.
    let visit: HostProbe = {
      failure: new EtcdOpsError('HOST_UNREACHABLE', {
        message: { en: `${member.name} has no address that ssh accepts`, zh: `${member.name} 没有 ssh 可用的地址` },
      }),
    };
    for (const destination of named ? [named] : destinationsOf(member, { destination: shell.label, name })) {
      visit = await this.#visit(destination, member.peerUrls);
      if ('host' in visit && this.hosts.includes(visit.host)) {
        if (isByName || runsMember(visit.host)) return visit;
        // The member's name matched a hostname, but that machine runs a different member. Continue with the next candidate.
        continue;
      }
      // Only an unreachable destination is a reason to try the next one.
      if (!('failure' in visit) || visit.failure.code !== 'HOST_UNREACHABLE') break;
    }
    if (!('host' in visit)) return visit;
    if (runsMember(visit.host)) {
      this.hosts.push(visit.host);
      return visit;
    }
    const [found, wanted] = [visit.host, member].map((one) => [one.name, ...one.peerUrls].join(' '));
    const text = {
      en: `the etcd on this host is configured as ${found}, not as ${wanted}`,
      zh: `其 etcd 被配置为 ${found}，而不是 ${wanted}`,
    };
    return { failure: failedOn(visit.host.shell, text) };
  }

  /**
   * Finds the host of each member. A host may list further members, so the search is repeated until no new member appears. Returns the
   * members that have no usable host.
   */
  async locateAll(members: () => readonly MemberSpec[]): Promise<{ member: MemberSpec; visit: HostProbe }[]> {
    const sought: { member: MemberSpec; visit: HostProbe }[] = [];
    for (;;) {
      const unsought = members()
        .filter((one, index, all) => all.findIndex((other) => isSameMember(one, other)) === index)
        .filter((one) => !sought.some(({ member }) => isSameMember(member, one)));
      if (unsought.length === 0) return sought.filter(({ visit }) => !('host' in visit));
      sought.push(...(await onEach(unsought, async (member) => ({ member, visit: await this.locate(member) }))));
    }
  }

  /** Routes later etcd connections to each member through its host. Members without a known host are reached through `hosts[0]`. */
  async route(others: readonly (MemberSpec & { clientUrls?: readonly string[] })[]): Promise<void> {
    const ports = new Map<string, Port>();
    const add = (urls: readonly string[], port: (url: string) => Port): void =>
      urls.filter((url) => url.startsWith('http')).forEach((url) => ports.set(url, port(url)));
    // These connections cross the network, so the server's certificate is checked.
    const viaHost = (port: Port) => (url: string) => ({ ...port, url, tls: { ...port.tls, rejectUnauthorized: true } });
    for (const { peerUrls, clientUrls = [] } of others) {
      add(peerUrls, viaHost(this.hosts[0]!.ports.peer));
      add(clientUrls, viaHost(this.hosts[0]!.ports.client));
    }
    for (const host of this.hosts) {
      add(host.peerUrls, () => host.ports.peer);
      add([...host.etcd.clientUrls, endpointOf(host)], () => host.ports.client);
    }
    this.#opened.use(await routePorts(ports));
  }

  /** Returns the client settings for these hosts. TLS is left out, because the routes that `route` has set up handle it. */
  accessTo(hosts: readonly MemberHost[]): EtcdAccess {
    const { tls: _, ...users } = this.#context.credentials;
    return { ...users, endpoints: hosts.map(endpointOf) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#opened.disposeAsync();
  }

  /** Probes a destination once. An error of the host (HOST_*) becomes a `failure`, and any other error is thrown. */
  #visit(destination: string, peerUrls: readonly string[]): Promise<HostProbe> {
    const visit =
      this.#visits.get(destination) ??
      orError(() => this.#connectAndInspect(destination, peerUrls)).then((found) => {
        if (!isEtcdOpsError(found)) return found;
        if (!found.code.startsWith('HOST_')) throw found;
        return { failure: found };
      });
    this.#visits.set(destination, visit);
    return visit;
  }

  async #connectAndInspect(destination: string, peerUrls: readonly string[]): Promise<HostProbe> {
    const { connect, signal, isInteractive } = this.#context;
    const connected = this.#previousLogin.then(() => connect(destination, signal, this.#named[0]?.destination));
    if (isInteractive === true) {
      // Ctrl-C at one login prompt also cancels the logins that are queued after it.
      this.#previousLogin = connected.catch((error: unknown) => {
        if (isEtcdOpsError(error, 'CANCELLED')) throw error;
      });
      // Avoid an unhandled rejection if no further login follows.
      this.#previousLogin.catch(() => undefined);
    }
    const shell = this.#opened.use(await connected);
    const machine = await runScript(shell, IDENTIFY, { signal });
    const probe = this.#machines.get(machine) ?? this.#inspect(shell, peerUrls);
    this.#machines.set(machine, probe);
    return await probe;
  }

  async #inspect(shell: HostShell, peerUrls: readonly string[]): Promise<HostProbe> {
    const { signal, credentials } = this.#context;
    const lock = this.#request.isPreview === true ? undefined : this.#opened.use(await lockHost(shell));
    const facts = await inspectHost(shell, { peerUrls, signal });
    const examination = { holder: lock?.holder, tls: credentials.tls, signal };
    if (facts.way === 'none') {
      return (await this.#blankHosts?.examine(shell, facts, examination)) ?? { blank: shell };
    }
    return { host: await examineHost(shell, facts, examination) };
  }
}

/**
 * Returns a member's client URL, with its hostname replaced by the hostname of the peer URL. The advertised client URL cannot be used
 * unchanged, because all members may advertise an identical URL.
 */
function endpointOf({ peerUrls, ports }: MemberHost): string {
  const url = new URL(ports.client.url);
  url.hostname = new URL(peerUrls[0]!).hostname;
  return url.origin;
}
