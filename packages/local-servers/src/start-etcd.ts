import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { findBinaries, missingBinary, MissingBinaryError, newestBinary, type Binary } from './binaries.ts';
import { runEtcdctl } from './etcdctl.ts';
import { LocalEtcdMember, peerUrlOf, type EtcdMemberPlan, type EtcdTls, type MemberSettings } from './etcd-member.ts';
import { freePorts } from './free-port.ts';
import { tempDir } from './temp-dir.ts';

const START_TRIES_MAX = 5;
/**
 * Short timeouts for a single-member cluster. They speed up the start, because a single member waits up to two election timeouts before it
 * elects itself. They are safe, because there is no peer that could miss a heartbeat.
 */
const LONE_MEMBER_FLAGS = ['--heartbeat-interval=40', '--election-timeout=200'];

export interface StartEtcdOptions extends Pick<MemberSettings, 'launch'> {
  /** Path of an etcd binary; default: the newest that matches `version`. */
  binary?: string;
  version?: string;
  /**
   * The data directory of a single member. It may already exist, for example after a restore. The default is a temporary directory that is
   * deleted at the end.
   */
  dataDir?: string;
  /** Name of a single member, default `m1`. */
  name?: string;
  /** The number of members (default 1), or each member's name, ports and data directory as `planMembers` returns them. */
  members?: number | readonly EtcdMemberPlan[];
  /** Initial cluster token, default `etcd-ops-test`. */
  token?: string;
  extraFlags?: readonly string[];
  /**
   * Whether etcd syncs its writes to disk. If false (the default), etcd 3.5 and newer start with `--unsafe-no-fsync`. Older versions always
   * sync.
   */
  fsync?: boolean;
  tls?: EtcdTls;
  /** How long to wait until etcd is ready. The default is 30 s. */
  readyTimeoutMs?: number;
}

/** A running etcd with one or several members. Stops at the end of the scope: `await using etcd = await startEtcd()`. */
export interface LocalEtcd extends AsyncDisposable {
  readonly version: string;
  readonly members: readonly LocalEtcdMember[];
  readonly endpoints: string[];
  readonly peerUrls: string[];
  /** The value of `--initial-cluster`, such as `m1=http://127.0.0.1:1234,...`. A restore with the same members needs it. */
  readonly initialCluster: string;
  readonly token: string;
  /** Client URL of the first member. */
  readonly endpoint: string;
  readonly clientUrl: string;
  readonly dataDir: string;
  readonly pid: number;
  /** The end of the logs of all members. */
  log(): string;
  /** Sends SIGTERM; the data stays until the object is disposed of. */
  stop(): Promise<void>;
  /** Sends SIGKILL. */
  kill(): Promise<void>;
  /** Restarts all members with the same data and ports; `flags` apply to this start only. */
  restart(flags?: readonly string[]): Promise<void>;
  /** Runs etcdctl of the same version (API 3) against all members; returns its stdout. */
  etcdctl(...args: string[]): Promise<string>;
}

/** Assigns names `m1`, `m2`, ..., free ports and data directories below `root`. */
export async function planMembers(count: number, root: string): Promise<EtcdMemberPlan[]> {
  const ports = await freePorts(count * 2);
  return Array.from({ length: count }, (_, index) => ({
    name: `m${index + 1}`,
    clientPort: ports[index * 2]!,
    peerPort: ports[index * 2 + 1]!,
    dataDir: join(root, `m${index + 1}.etcd`),
  }));
}

export function initialClusterOf(plans: readonly EtcdMemberPlan[], tls?: EtcdTls): string {
  return plans.map((plan) => `${plan.name}=${peerUrlOf(plan, tls)}`).join(',');
}

/** Starts etcd and waits until it is ready. Throws if the version is not installed, or with the end of the log if the start fails. */
export async function startEtcd(options: StartEtcdOptions = {}): Promise<LocalEtcd> {
  const binary = chooseBinary(options);
  const scratch = tempDir('etcd-ops-etcd-');
  try {
    for (let attempt = 1; ; attempt++) {
      const plans = await choosePlans(options, scratch.path);
      const members = makeMembers(options, binary, plans);
      try {
        await startAll(members);
        return asLocalEtcd(options, binary, members, plans, () => scratch.remove());
      } catch (error) {
        await Promise.all(members.map((member) => member.kill()));
        // If another process took a port before etcd could bind it, retry with new ports, unless the caller chose the ports.
        const portTaken = members.some((member) => member.log().includes('address already in use'));
        const callerChosePorts = typeof options.members === 'object';
        if (!portTaken || callerChosePorts || attempt === START_TRIES_MAX) throw error;
        const temporary = plans.filter((plan) => plan.dataDir !== options.dataDir);
        await Promise.all(temporary.map((plan) => rm(plan.dataDir, { recursive: true, force: true })));
      }
    }
  } catch (error) {
    await scratch.remove();
    throw error;
  }
}

function chooseBinary({ binary, version }: StartEtcdOptions): Binary {
  const all = findBinaries('etcd', { withBuilt: true });
  if (binary !== undefined) {
    // A binary outside the searched directories is assumed to have the given version, or else 3.5.0.
    return all.find((candidate) => candidate.path === binary) ?? { path: binary, version: version ?? '3.5.0' };
  }
  const chosen = newestBinary('etcd', version);
  if (chosen === undefined) {
    const others = all.length === 0 ? '' : `; there are ${all.map((found) => found.version).join(', ')}`;
    throw new MissingBinaryError(`There is ${missingBinary('etcd', version)}${others}`);
  }
  return chosen;
}

async function choosePlans(options: StartEtcdOptions, scratch: string): Promise<readonly EtcdMemberPlan[]> {
  const { members = 1, name, dataDir } = options;
  if (typeof members !== 'number') return members;
  const plans = await planMembers(members, scratch);
  if (members !== 1) return plans;
  return plans.map((plan) => ({ ...plan, name: name ?? plan.name, dataDir: dataDir ?? plan.dataDir }));
}

function makeMembers(options: StartEtcdOptions, binary: Binary, plans: readonly EtcdMemberPlan[]): LocalEtcdMember[] {
  return plans.map(
    (plan) =>
      new LocalEtcdMember({
        plan,
        binaryPath: binary.path,
        launch: options.launch,
        version: binary.version,
        initialCluster: initialClusterOf(plans, options.tls),
        token: options.token ?? 'etcd-ops-test',
        fsync: options.fsync ?? false,
        tls: options.tls,
        extraFlags: [...(plans.length === 1 ? LONE_MEMBER_FLAGS : []), ...(options.extraFlags ?? [])],
        readyTimeoutMs: options.readyTimeoutMs ?? 30_000,
      }),
  );
}

async function startAll(members: readonly LocalEtcdMember[], flags: readonly string[] = []): Promise<void> {
  await Promise.all(members.map((member) => member.spawn(flags)));
  await Promise.all(members.map((member) => member.ready()));
}

function asLocalEtcd(
  options: StartEtcdOptions,
  binary: Binary,
  members: readonly LocalEtcdMember[],
  plans: readonly EtcdMemberPlan[],
  removeScratch: () => Promise<void>,
): LocalEtcd {
  const first = members[0]!;
  const endpoints = members.map((member) => member.endpoint);
  return {
    version: binary.version,
    members,
    endpoints,
    peerUrls: members.map((member) => member.peerUrl),
    initialCluster: initialClusterOf(plans, options.tls),
    token: options.token ?? 'etcd-ops-test',
    endpoint: first.endpoint,
    clientUrl: first.endpoint,
    dataDir: first.dataDir,
    get pid() {
      return first.pid;
    },
    log: () => members.map((member) => member.log()).join('\n'),
    stop: async () => void (await Promise.all(members.map((member) => member.stop()))),
    kill: async () => void (await Promise.all(members.map((member) => member.kill()))),
    restart: async (flags) => {
      await Promise.all(members.map((member) => member.stop()));
      await startAll(members, flags);
    },
    etcdctl: (...args) =>
      runEtcdctl({ version: binary.version, endpoints, ...(options.tls && { tls: options.tls }) }, ...args),
    [Symbol.asyncDispose]: async () => {
      await Promise.all(members.map((member) => member.kill()));
      await removeScratch();
    },
  };
}
