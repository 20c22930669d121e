import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import type { Random } from '@etcd-ops/core';
import { eventually, findBinary, tempDir, type TempDir } from '@etcd-ops/test-kit';
import { Repository, runCli, startDaemon, type CliOptions, type CliResult, type Tasks } from '../../fixture/index.ts';
import { startKubernetes, type TestKubernetes } from '../start-kubernetes.ts';
import { listCluster, PATIENCE, settledState, type ClusterState } from './cluster-state.ts';
import { KmsPlugin } from './kms-plugin.ts';
import { CUSTOM_KINDS, definitionOf, DEFINITIONS, FINALIZER } from './shop.ts';

export const PROVIDERS = ['aescbc', 'aesgcm', 'secretbox'] as const;

/**
 * The daemon's flags. Deltas are uploaded periodically, because the drill tests undelete during normal backups. The namespaces of one
 * pipeline are excluded from alarms, as etcd-ops advises.
 */
export const DAEMON_FLAGS = ['--delta-snapshot-period', '1s', '--alarm-ignore', 'ci-*'];

export interface WorldOptions {
  /** The `resources` of the EncryptionConfiguration; empty: there is none. */
  encrypted: readonly string[];
  /** Encrypts through a plugin of KMS v2, whose keys no file has. */
  kms?: boolean;
  cbor: boolean;
  registryPrefix: string;
}

interface Key {
  provider: (typeof PROVIDERS)[number];
  name: string;
  secret: string;
}

/** A control plane without nodes, with continuous backups. */
export class DrillWorld implements AsyncDisposable {
  readonly options: WorldOptions;
  readonly scratch: TempDir;
  readonly #started = new AsyncDisposableStack();
  readonly #random: Random;
  readonly #kms = new KmsPlugin();
  #kubernetes!: TestKubernetes;
  #tasks!: Tasks;
  #key: Key;

  static async start(options: WorldOptions, random: Random): Promise<DrillWorld> {
    const world = new DrillWorld(options, random);
    try {
      await world.#start();
      return world;
    } catch (error) {
      await world[Symbol.asyncDispose]();
      throw error;
    }
  }

  private constructor(options: WorldOptions, random: Random) {
    this.options = options;
    this.#random = random;
    this.scratch = this.#started.use(tempDir());
    this.#key = this.#newKey('key1');
  }

  get kubernetes(): TestKubernetes {
    return this.#kubernetes;
  }

  get tasks(): Tasks {
    return this.#tasks;
  }

  /** The file that the API server reads. */
  get encryptionConfig(): string {
    return this.scratch.file('encryption.json');
  }

  async #start(): Promise<void> {
    const { encrypted, cbor, registryPrefix } = this.options;
    if (this.options.kms === true) {
      await this.#kms.listen(this.scratch.file('kms'));
      this.#started.use(this.#kms);
    }
    await this.#configure([this.#key]);
    const flags = [
      `--etcd-prefix=${registryPrefix}`,
      ...(encrypted.length === 0 ? [] : [`--encryption-provider-config=${this.encryptionConfig}`]),
      ...(cbor ? ['--feature-gates=CBORServingAndStorage=true'] : []),
    ];
    this.#kubernetes = this.#started.use(await startKubernetes({ controllers: false, flags }));
    const { call } = this.#kubernetes;
    const { stateDir } = new Repository(this.scratch.file('backups'), 'drill');
    const daemonFlags = [...DAEMON_FLAGS, ...this.repository()];
    const daemon = this.#started.use(await startDaemon(daemonFlags, { stateDir, cluster: 'drill' }));
    this.#tasks = daemon.tasks;
    await this.defineKinds();
    const keep = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'keep' }, stringData: { a: 'b' } };
    await call('POST', '/api/v1/namespaces/default/secrets', keep);
    await this.#kubernetes.startControllers();
  }

  /** Creates the custom kinds that do not exist, and waits until they are served. */
  async defineKinds(): Promise<void> {
    const { call } = this.#kubernetes;
    for (const kind of CUSTOM_KINDS) {
      const definition = definitionOf(kind);
      await call('GET', `${DEFINITIONS}/${definition.metadata.name}`).catch(() =>
        call('POST', DEFINITIONS, definition),
      );
      await eventually(() => call('GET', `/apis/${kind.apiVersion}/${kind.plural}`), PATIENCE);
    }
  }

  async #listsCustomKinds(): Promise<boolean> {
    const { call } = this.#kubernetes;
    const { apiVersion } = CUSTOM_KINDS[0];
    const defined = (await call('GET', DEFINITIONS))['items'] as unknown[];
    const listed = (await call('GET', `/apis/${apiVersion}`))['resources'] as unknown[];
    return listed.length >= defined.length && JSON.stringify(await call('GET', '/apis')).includes(apiVersion);
  }

  #newKey(name: string): Key {
    return { provider: this.#random.pick(PROVIDERS), name, secret: this.#random.bytes(32).toString('base64') };
  }

  async #configure(keys: readonly Key[]): Promise<void> {
    // A KMS never gives two keys the same id.
    this.#kms.keyIds = keys.map(({ name, secret }) => `${name}-${Buffer.from(secret, 'base64').toString('hex', 0, 4)}`);
    const kms = { apiVersion: 'v2', name: 'vault', endpoint: `unix://${this.scratch.file('kms')}` };
    const own = keys.map(({ provider, ...key }) => ({ [provider]: { keys: [key] } }));
    const providers = [...(this.options.kms === true ? [{ kms }] : own), { identity: {} }];
    const resources = [{ resources: this.options.encrypted, providers }];
    const config = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources };
    await writeFile(this.encryptionConfig, JSON.stringify(config));
  }

  /** Rotates the key as Kubernetes' manual says, and retires the old one. `sameName` does so twice, back to the first name. */
  async rotate({ sameName }: { sameName: boolean }): Promise<void> {
    const { provider, name } = this.#key;
    const next = this.#newKey(name === 'key1' ? 'key2' : 'key1');
    for (const key of sameName ? [next, { ...this.#newKey(name), provider }] : [next]) {
      await this.#configure([key, this.#key]);
      await this.#kubernetes.restartApiServer();
      // A newly started API server lists custom resources slightly later than the built-in ones.
      await eventually(() => this.#listsCustomKinds(), PATIENCE);
      const state = await eventually(() => listCluster(this.#kubernetes), PATIENCE);
      for (const { path, plural, object } of state.values()) {
        const isEncrypted = this.options.encrypted.some((resource) => resource.split('.')[0] === plural);
        if (isEncrypted) await this.#kubernetes.call('PUT', path, object);
      }
      this.#key = key;
    }
    await this.#configure([this.#key]);
    await this.#kubernetes.restartApiServer();
    await this.defineKinds();
    await this.#kubernetes.startControllers();
  }

  /** Waits for the controllers. Meanwhile it removes finalizers as an operator does, and released volumes as a provisioner does. */
  async settle(): Promise<ClusterState> {
    const { call } = this.#kubernetes;
    return await settledState(this.#kubernetes, async (state) => {
      for (const { path, object } of state.values()) {
        const { metadata, spec, status } = object as typeof object & Record<'spec' | 'status', Record<string, unknown>>;
        const finalizers = (metadata['finalizers'] ?? []) as string[];
        if (metadata.deletionTimestamp !== undefined && finalizers.includes(FINALIZER)) {
          const others = finalizers.filter((finalizer) => finalizer !== FINALIZER);
          await call('PUT', path, { ...object, metadata: { ...metadata, finalizers: others } });
        }
        const isDeleted = object.kind === 'PersistentVolume' && spec['persistentVolumeReclaimPolicy'] === 'Delete';
        if (isDeleted && status['phase'] === 'Released') await call('DELETE', path);
      }
    });
  }

  async undelete(args: readonly string[]): Promise<CliResult> {
    return await runCli(['undelete', ...args, ...this.repository()], this.#cliOptions());
  }

  /** The arguments name the repository, as those of a printed command do. */
  async rollback(args: readonly string[], options: Pick<CliOptions, 'onStarted'> = {}): Promise<CliResult> {
    return await runCli(['rollback', ...args, '--yes', '-o', 'json'], { ...this.#cliOptions(), ...options });
  }

  async run(program: 'helm' | 'kubectl', ...args: string[]): Promise<void> {
    const env = { HOME: this.scratch.file('home'), KUBECONFIG: this.#kubernetes.kubeconfig };
    await promisify(execFile)(findBinary(program, program === 'helm' ? '3' : '1')!, args, { env });
  }

  /** The flags that name the backups and the cluster. */
  repository(): string[] {
    const { endpoint } = this.#kubernetes.etcd;
    return ['--bucket', this.scratch.file('backups'), '--cluster-name', 'drill', '--endpoints', endpoint];
  }

  #cliOptions() {
    return { env: { XDG_CACHE_HOME: this.scratch.file('cache') }, timeoutMs: PATIENCE.timeoutMs };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#started.disposeAsync();
  }
}
