import { copyFile, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { clusterSpecSchema, type ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, likeNohup, systemFolderFor } from '@etcd-ops/core';
import { EtcdCluster, openEtcd3, type EtcdMember } from '@etcd-ops/etcd-client';
import {
  QUIET_SCHEDULE,
  MissingBinaryError,
  planMembers,
  startEtcd,
  type LocalEtcd,
  type EtcdMemberPlan,
} from '@etcd-ops/local-servers';
import { createLogger } from '@etcd-ops/service-kit';
import type { Etcd3 } from 'etcd3';
import { destination } from 'pino';
import { startDaemon, type Daemon } from '@etcd-ops/daemon';

export const DEMO_CLUSTER = 'demo';
export const DEMO_TOKEN = 'etcd-ops-demo';
const DELTA_PERIOD_MS = 1_500;

/** A running etcd, with the two clients that the demo uses. */
export interface RunningEtcd extends AsyncDisposable {
  etcd: LocalEtcd;
  client: Etcd3;
  member: EtcdMember;
}

function rethrowMissingBinary(cause: unknown): never {
  if (cause instanceof MissingBinaryError) throw new EtcdOpsError('BINARY_MISSING', { message: cause.message });
  throw cause;
}

/** Starts all processes of the demo, and stops and removes them at the end. */
export class Stage implements AsyncDisposable {
  readonly root: string;
  readonly etcdVersion: string | undefined;
  readonly #resources = new AsyncDisposableStack();
  #isRetained = false;
  /** The ports and paths of the backed-up cluster. Its replacement uses the same ports. */
  readonly home: EtcdMemberPlan;

  private constructor(root: string, home: EtcdMemberPlan, etcdVersion: string | undefined) {
    this.root = root;
    this.home = home;
    this.etcdVersion = etcdVersion;
  }

  static async set(options: { etcdVersion?: string | undefined }): Promise<Stage> {
    const root = await mkdtemp(join(systemFolderFor('databases'), 'etcd-ops-demo-'));
    const [home] = await planMembers(1, root);
    const stage = new Stage(root, home!, options.etcdVersion);
    await mkdir(stage.restored);
    stage.#resources.defer(async () => {
      if (!stage.#isRetained) await rm(root, { recursive: true, force: true });
    });
    return stage;
  }

  /** Keeps the files after the demo, and returns their path. */
  retain(): string {
    this.#isRetained = true;
    return this.root;
  }

  get backups(): string {
    return join(this.root, 'backups');
  }

  /** The directory into which the services may write restores that are requested over NATS. */
  get restored(): string {
    return join(this.root, 'restored');
  }

  get stateDir(): string {
    return join(this.root, 'state');
  }

  get logFile(): string {
    return join(this.root, 'etcd-ops.log');
  }

  get initialCluster(): string {
    return `${this.home.name}=http://127.0.0.1:${this.home.peerPort}`;
  }

  get spec(): ClusterSpec {
    return clusterSpecSchema.parse({
      version: 1,
      name: DEMO_CLUSTER,
      endpoints: [`http://127.0.0.1:${this.home.clientPort}`],
      store: { provider: 'Local', bucket: this.backups },
      snapshots: { schedule: QUIET_SCHEDULE, deltaPeriodMs: DELTA_PERIOD_MS },
      proof: { schedule: QUIET_SCHEDULE },
    });
  }

  /** Starts etcd on the ports that the services connect to. With `dataDir`, it starts from restored data. */
  async startAtHome(dataDir?: string): Promise<RunningEtcd> {
    return await this.#start({ ...this.home, ...(dataDir === undefined ? {} : { dataDir }) });
  }

  /** Starts etcd on other ports, to which the services do not connect. */
  async startElsewhere(dataDir: string): Promise<RunningEtcd> {
    const [plan] = await planMembers(1, this.root);
    return await this.#start({ ...plan!, name: this.home.name, dataDir });
  }

  async startDaemon(): Promise<Daemon> {
    const daemon = await startDaemon({
      stateDir: this.stateDir,
      clusters: [this.spec],
      restoreRoots: [this.restored],
      logger: createLogger({
        level: 'info',
        name: 'etcd-ops',
        stream: destination({ dest: this.logFile, sync: true }),
      }),
      http: { host: '127.0.0.1', port: 0 },
    });
    return this.#resources.use(daemon);
  }

  /** Copies the log of the services to a path that remains after cleanup, and returns that path. */
  async saveLog(): Promise<string | undefined> {
    const path = join(systemFolderFor('small files'), `${basename(this.root)}.log`);
    return await copyFile(this.logFile, path).then(
      () => path,
      () => undefined,
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#resources.disposeAsync();
  }

  async #start(plan: EtcdMemberPlan): Promise<RunningEtcd> {
    const version = this.etcdVersion === undefined ? {} : { version: this.etcdVersion };
    const etcd = this.#resources.use(
      await startEtcd({ ...version, members: [plan], token: DEMO_TOKEN, launch: likeNohup }).catch(
        rethrowMissingBinary,
      ),
    );
    const access = { endpoints: etcd.endpoints };
    const cluster = this.#resources.use(await EtcdCluster.connect(access));
    const client = await openEtcd3(access);
    this.#resources.defer(() => client.close());
    const close = async (): Promise<void> => {
      client.close();
      await cluster[Symbol.asyncDispose]();
      await etcd.stop();
    };
    return { etcd, client, member: cluster.members()[0]!, [Symbol.asyncDispose]: close };
  }
}
