import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { request } from 'node:http';
import { promisify } from 'node:util';
import { tempDir, type TempDir } from '@etcd-ops/test-kit';
import { Repository, runCli, startDaemon, type CliResult, type Tasks } from '../../fixture/index.ts';
import { NODE_ENVIRONMENT } from '../../real-node/node-host.ts';
import { API_SOCKET } from '../../real-node/start-node.ts';
import { callerOf, type TestKubernetes } from '../start-kubernetes.ts';
import { PATIENCE } from './cluster-state.ts';
import { DAEMON_FLAGS, type DrillWorld } from './drill-world.ts';

/** A Kubernetes with continuous backups, as its administrator reaches it. */
export interface ApplicationCluster {
  call: TestKubernetes['call'];
  kubeconfig: string;
  scratch: TempDir;
  tasks: Tasks;
  /** It has a scheduler and a kubelet. */
  hasNode: boolean;
  /** The daemon can read its volumes, so an alarm names them. */
  hasPlainVolumes: boolean;
  run: (program: 'helm' | 'kubectl', ...args: string[]) => Promise<unknown>;
  /** Runs etcd-ops with the flags that name the backups. All commands but `status` also get those that reach etcd. */
  etcdOps: (command: string, ...args: string[]) => Promise<CliResult>;
  restartControllers: () => Promise<void>;
}

export function clusterOfWorld(world: DrillWorld): ApplicationCluster {
  const { kubernetes, scratch, tasks, options } = world;
  const endpoints = ['--endpoints', kubernetes.etcd.endpoint];
  const keys = options.encrypted.length === 0 ? [] : ['--encryption-config', world.encryptionConfig];
  return {
    call: kubernetes.call,
    kubeconfig: kubernetes.kubeconfig,
    scratch,
    tasks,
    hasNode: false,
    hasPlainVolumes: !options.encrypted.includes('*.*'),
    run: (program, ...args) => world.run(program, ...args),
    etcdOps: (command, ...args) => etcdOps([command, ...args], [...endpoints, ...keys], scratch),
    restartControllers: async () => {
      await kubernetes.restartApiServer();
      await kubernetes.startControllers();
    },
  };
}

/** Starts backups of the real node on which this process runs. */
export async function clusterOfRealNode(): Promise<ApplicationCluster & AsyncDisposable> {
  if (!existsSync(API_SOCKET)) {
    throw new Error('Run this on the node: bin/real-node up bin/chaos kubernetes --real-node');
  }
  await using started = new AsyncDisposableStack();
  const scratch = started.use(tempDir());
  const pki = '/etc/kubernetes/pki';
  const flags = [
    ...['--endpoints', 'https://127.0.0.1:2379'],
    ...['--cacert', `${pki}/etcd/ca.crt`, '--cert', `${pki}/apiserver-etcd-client.crt`],
    ...['--key', `${pki}/apiserver-etcd-client.key`],
  ];
  const { stateDir } = new Repository(scratch.file('backups'), 'drill');
  const { tasks } = started.use(
    await startDaemon([...DAEMON_FLAGS, ...backupsIn(scratch), ...flags], { stateDir, cluster: 'drill' }),
  );
  const run = (program: string, ...args: string[]) => promisify(execFile)(program, args, { env: NODE_ENVIRONMENT });
  const running = started.move();
  return {
    call: callerOf(request, { socketPath: API_SOCKET }),
    kubeconfig: NODE_ENVIRONMENT.KUBECONFIG,
    scratch,
    tasks,
    hasNode: true,
    hasPlainVolumes: true,
    run,
    etcdOps: (command, ...args) => etcdOps([command, ...args], flags, scratch),
    // The kubelet starts the container again.
    restartControllers: async () =>
      void (await run('sh', '-c', 'crictl stop $(crictl ps --quiet --name kube-controller-manager)')),
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}

function backupsIn(scratch: TempDir): string[] {
  return ['--bucket', scratch.file('backups'), '--cluster-name', 'drill'];
}

function etcdOps(words: readonly string[], etcdFlags: readonly string[], scratch: TempDir): Promise<CliResult> {
  const args = [...words, ...backupsIn(scratch), ...(words[0] === 'status' ? [] : etcdFlags)];
  return runCli(args, { env: { XDG_CACHE_HOME: scratch.file('cache') }, timeoutMs: 2 * PATIENCE.timeoutMs });
}
