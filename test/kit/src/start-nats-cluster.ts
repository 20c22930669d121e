import { execFileSync } from 'node:child_process';
import { eventually, ServerStartError, findBinary, freePorts, missingBinary, tempDir } from '@etcd-ops/local-servers';
import { jetstreamConfig, NatsProcess, type NatsAccess, type TestNats } from './nats-process.ts';

/** How long a node may be missing from the cluster before it is restarted, and the maximum number of restarts. */
const HEARD_MS_MAX = 10_000;
const RESTARTS_MAX = 8;

/** Three real servers in one cluster, for streams with three replicas. */
export interface TestNatsCluster extends AsyncDisposable {
  readonly servers: readonly TestNats[];
  readonly urls: string[];
}

/** One of three nodes, for callers that write its whole configuration. */
export interface NatsNode {
  /** `n1`. */
  name: string;
  port: number;
  storeDir: string;
  /** The route port of this node, followed by the route ports of all nodes. */
  routePort: number;
  routePorts: readonly number[];
  /**
   * True from nats-server 2.10 on, where a route is a pool of connections. With pools, one of three servers that started together stayed
   * unconnected in about one of fifteen starts.
   */
  hasRoutePool: boolean;
}

export interface StartNatsClusterOptions {
  /** The nats-server version, as in `startNats`. */
  version?: string | undefined;
  access?: NatsAccess;
  /** The configuration of a node; default: the minimum for a cluster. */
  configOf?: (node: NatsNode) => string;
}

/** Starts three servers, or skips the test with the reason where that version is not installed. */
export async function natsClusterOrSkip(
  context: { skip: (reason: string) => never },
  version?: string,
): Promise<TestNatsCluster> {
  if (findBinary('nats-server', version) === undefined) context.skip(missingBinary('nats-server', version));
  return startNatsCluster({ version });
}

/** Starts a cluster of three servers. @throws Error if that version of nats-server is not installed. */
export async function startNatsCluster(options: StartNatsClusterOptions = {}): Promise<TestNatsCluster> {
  const binary = findBinary('nats-server', options.version);
  if (binary === undefined) throw new Error(missingBinary('nats-server', options.version));
  const { configOf = plainNode, access = {} } = options;
  const hasRoutePool = !execFileSync(binary, ['-v'], { encoding: 'utf8' }).includes('v2.9.');
  const ports = await freePorts(9);
  const [routePorts, monitorPorts] = [ports.slice(3, 6), ports.slice(6)];
  const servers = ports.slice(0, 3).map((port, index) => {
    const dir = tempDir('etcd-ops-nats-');
    const node = {
      name: `n${index + 1}`,
      port,
      storeDir: dir.file('store'),
      routePort: routePorts[index]!,
      routePorts,
      hasRoutePool,
    };
    const flags = ['-m', String(monitorPorts[index])];
    return new NatsProcess({ binary, dir, port, access, flags, whole: configOf(node) });
  });
  const dispose = async () => {
    for (const server of servers) await server[Symbol.asyncDispose]();
  };
  try {
    await Promise.all(servers.map((server) => server.launch()));
    await becomeMembers(servers, monitorPorts);
  } catch (error) {
    await dispose();
    throw error;
  }
  return { servers, urls: servers.map(({ url }) => url), [Symbol.asyncDispose]: dispose };
}

/**
 * Waits until the leader lists all three nodes and each node responds. After a simultaneous start, nats-server 2.10 sometimes misses one
 * node. A stream with three replicas then cannot be created until that node is restarted (deploy/nats/README.md).
 */
async function becomeMembers(servers: readonly NatsProcess[], monitorPorts: readonly number[]): Promise<void> {
  for (let restarts = 0; ; restarts++) {
    let lost: readonly NatsProcess[] = [];
    const areAll = async (): Promise<boolean> => {
      const unknown = await unknownToLeader(monitorPorts);
      const silent = await Promise.all(
        servers.map((server) =>
          server.answers().then(
            () => false,
            () => true,
          ),
        ),
      );
      lost = servers.filter((_, index) => unknown.includes(index) || silent[index]);
      return lost.length === 0;
    };
    const isWell = await eventually(areAll, { timeoutMs: HEARD_MS_MAX }).catch(() => false);
    if (isWell) return;
    if (restarts === RESTARTS_MAX) {
      throw new ServerStartError(`A nats-server is not heard by the others: ${lost[0]?.log()}`);
    }
    for (const server of lost) {
      await server.stop();
      await server.launch();
    }
  }
}

interface MetaCluster {
  leader?: string;
  replicas?: { name: string }[];
}

/**
 * Indexes of nodes that the leader does not know.
 * @throws Error while there is no leader
 */
async function unknownToLeader(monitorPorts: readonly number[]): Promise<number[]> {
  const names = monitorPorts.map((_, index) => `n${index + 1}`);
  const reports = await Promise.all(
    monitorPorts.map(async (port) => {
      const answer = await fetch(`http://127.0.0.1:${port}/jsz`);
      return ((await answer.json()) as { meta_cluster?: MetaCluster }).meta_cluster;
    }),
  );
  const leader = reports.find((report, index) => report?.leader === names[index]);
  if (leader === undefined) throw new Error('No server of the cluster leads');
  const known = [leader.leader, ...(leader.replicas ?? []).map(({ name }) => name)];
  return names.flatMap((name, index) => (known.includes(name) ? [] : [index]));
}

function plainNode({ name, port, storeDir, routePort, routePorts, hasRoutePool }: NatsNode): string {
  const routes = routePorts.map((one) => `nats-route://127.0.0.1:${one}`);
  const pool = hasRoutePool ? ', pool_size: -1' : '';
  return [
    `server_name: ${name}`,
    `listen: "127.0.0.1:${port}"`,
    jetstreamConfig(storeDir),
    // These are the values of `nats-config`. They decide how long requests are still routed to a frozen node.
    'ping_interval: "10s"',
    'ping_max: 3',
    `cluster { name: test, listen: "127.0.0.1:${routePort}", routes: ${JSON.stringify(routes)}${pool} }`,
    '',
  ].join('\n');
}
