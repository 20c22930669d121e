import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { connectBus, inboxPrefix, type Bus } from '@etcd-ops/bus';
import { openEtcd3 } from '@etcd-ops/etcd-client';
import { S3Server, startEtcd, startNats, type TempDir, type TestEtcd, type TestNats } from '@etcd-ops/test-kit';
import { AGE_KEY, runCli, type CliResult } from '../fixture/index.ts';
import { startService, type ServiceProcess } from '../fleet/run-services.ts';
import { splitLogin } from './nats-logins.ts';
import { recordingProxy, type RecordingProxy } from './recording-proxy.ts';
import { SecretFiles } from './secret-files.ts';

export const SERVICES = ['scheduler', 'watcher', 'uploader', 'garbage-collector', 'maintainer', 'restorer'] as const;
const USERS = [...SERVICES, 'restorer-ops', 'operator', 'operator-ops'];
const BUCKET = 'backups';
const ACCESS_KEY = 'AKIDOFTHETESTS';

export type NatsAuth = 'password' | 'nkey';

/**
 * Real servers that require secrets, and all services as processes that read them from files. The traffic to NATS and to the store is
 * recorded.
 */
export class SecretFleet implements AsyncDisposable {
  readonly secrets = new SecretFiles();
  readonly #auth: NatsAuth;
  readonly #scratch: TempDir;
  readonly #started = new AsyncDisposableStack();
  #root = '';
  nats!: TestNats;
  natsTraffic!: RecordingProxy;
  storeTraffic!: RecordingProxy;
  store!: S3Server;
  etcd!: TestEtcd;
  services: readonly ServiceProcess[] = [];

  private constructor(auth: NatsAuth, scratch: TempDir) {
    this.#auth = auth;
    this.#scratch = scratch;
  }

  static async start(auth: NatsAuth, scratch: TempDir): Promise<SecretFleet> {
    const fleet = new SecretFleet(auth, scratch);
    try {
      await fleet.#start();
      return fleet;
    } catch (error) {
      await fleet[Symbol.asyncDispose]();
      throw error;
    }
  }

  async #start(): Promise<void> {
    const file = (...path: string[]): string => this.#scratch.file(...path);
    await this.#makeUsers();
    this.nats = this.#started.use(
      await startNats({
        config: this.#accounts(),
        access:
          this.#auth === 'nkey'
            ? { nkeySeed: readFileSync(this.#userFile('operator'), 'utf8').trim() }
            : { user: 'operator', pass: readFileSync(this.#userFile('operator'), 'utf8').trim() },
      }),
    );
    this.natsTraffic = this.#started.use(await recordingProxy(this.nats.url));

    const secretAccessKey = this.secrets.invent('key of the store');
    this.store = this.#started.use(
      await S3Server.start({ accounts: [{ accessKeyId: ACCESS_KEY, secretAccessKey }], buckets: [BUCKET] }),
    );
    this.storeTraffic = this.#started.use(await recordingProxy(this.store.endpoint));
    mkdirSync(file('s3'));
    writeFileSync(file('s3', 'accessKeyID'), ACCESS_KEY);
    this.secrets.write(file('s3', 'secretAccessKey'), secretAccessKey);

    this.etcd = this.#started.use(await startEtcd());
    this.#root = this.secrets.invent('password of root');
    const reader = this.secrets.invent('password of the reader');
    this.secrets.write(file('root'), this.#root);
    this.secrets.write(file('reader'), reader);
    for (const command of [
      ['user', 'add', `root:${this.#root}`],
      ['user', 'grant-role', 'root', 'root'],
      ['role', 'add', 'reader'],
      ['role', 'grant-permission', 'reader', 'read', '', '--from-key=true'],
      ['user', 'add', `reader:${reader}`],
      ['user', 'grant-role', 'reader', 'reader'],
      ['auth', 'enable'],
    ]) {
      await this.etcd.etcdctl(...command);
    }

    this.secrets.write(file('identity'), AGE_KEY.identity);
    this.secrets.learn('identity', file('identity'));
    this.secrets.write(
      file('hook'),
      `http://127.0.0.1:1/${encodeURIComponent(this.secrets.invent('token of the hook'))}`,
    );
    this.secrets.write(file('hook-headers'), 'Authorization: Bearer T0K3N-of-the-header');
    this.secrets.learn('headers of the hook', file('hook-headers'));
    mkdirSync(file('restored'));
    await this.#register();
    this.services = SERVICES.map((name) => this.#started.use(startService(name, this.#environment(name))));
  }

  /** Creates the NATS users and their secrets; `rotated` get new ones. */
  async #makeUsers(...rotated: string[]): Promise<void> {
    const rotate = rotated.length === 0 ? [] : ['--rotate', rotated.join(',')];
    await this.run('nats-config', '--dir', this.#scratch.file('nats'), '--auth', this.#auth, ...rotate);
    for (const user of rotated.length === 0 ? USERS : rotated) {
      this.secrets.learn(`${this.#auth} of ${user}`, this.#userFile(user));
    }
  }

  #accounts(): string {
    return readFileSync(this.#scratch.file('nats', 'accounts.conf'), 'utf8');
  }

  #userFile(user: string): string {
    return this.#scratch.file('nats', 'users', user, this.#auth === 'nkey' ? 'user.nk' : 'password');
  }

  async #register(): Promise<void> {
    const path = this.#scratch.file('clusters.yaml');
    const cluster = {
      name: 'prod',
      endpoints: this.etcd.endpoints,
      auth: { username: 'reader', passwordFile: this.#scratch.file('reader') },
      maintenanceAuth: { username: 'root', passwordFile: this.#scratch.file('root') },
      store: {
        provider: 'S3',
        bucket: BUCKET,
        region: this.store.region,
        forcePathStyle: true,
        retryDeadlineMs: 1_000,
        endpoint: `http://${this.storeTraffic.address}`,
        credentials: { directory: this.#scratch.file('s3') },
      },
      encryption: { recipients: [AGE_KEY.recipient] },
      snapshots: { deltaPeriodMs: 500, schedule: '*/10 * * * * *' },
    };
    writeFileSync(path, JSON.stringify({ clusters: [cluster] }));
    await this.ask('apply', '--config', path);
  }

  #environment(name: string): Record<string, string> {
    const file = (...path: string[]): string => this.#scratch.file(...path);
    const identity = (prefix: string, user: string): Record<string, string> =>
      this.#auth === 'nkey'
        ? { [`ETCD_OPS_${prefix}_NKEY_FILE`]: this.#userFile(user) }
        : { [`ETCD_OPS_${prefix}_USER`]: user, [`ETCD_OPS_${prefix}_PASSWORD_FILE`]: this.#userFile(user) };
    const webhook = { urlFile: file('hook'), headersFile: file('hook-headers') };
    return {
      ETCD_OPS_NATS_URL: `nats://${this.natsTraffic.address}`,
      ETCD_OPS_LOG_LEVEL: 'trace',
      ETCD_OPS_STATE_DIR: file(`state-${name}`),
      ETCD_OPS_SPOOL_DIR: file(`spool-${name}`),
      ...identity('NATS', name),
      ...(name === 'restorer' ? identity('NATS_OPS', 'restorer-ops') : {}),
      ETCD_OPS_IDENTITY_FILE: file('identity'),
      ETCD_OPS_RESTORE_ROOTS: file('restored'),
      ETCD_OPS_SCHEDULER_JITTER_MS_MAX: '0',
      ETCD_OPS_SCHEDULER_NOTIFICATIONS: JSON.stringify({ webhook, on: ['failure'], intervalMs: 100 }),
    };
  }

  /** Runs a command that must succeed. */
  async run(...args: string[]): Promise<CliResult> {
    const result = await runCli(args);
    if (result.exitCode !== 0) throw new Error(`${args[0]}: ${result.stderr}`);
    return result;
  }

  /** Runs a command as the operator of the fleet. */
  async ask(...args: string[]): Promise<CliResult> {
    const flags = (prefix: string, user: string): string[] =>
      this.#auth === 'nkey'
        ? [`--${prefix}-nkey`, this.#userFile(user)]
        : [`--${prefix}-user`, user, `--${prefix}-password-file`, this.#userFile(user)];
    // The command `cluster` uses only one account.
    const ops = args[0] === 'cluster' ? [] : flags('nats-ops', 'operator-ops');
    const users = [...flags('nats', 'operator'), ...ops];
    return await this.run(...args, '--nats', `nats://${this.natsTraffic.address}`, ...users);
  }

  /** Connects as a program of the fleet's operator does. */
  async connect(user: string): Promise<Bus> {
    const file = this.#userFile(user);
    return await connectBus({
      url: `nats://${this.natsTraffic.address}`,
      name: user,
      inboxPrefix: inboxPrefix(user),
      ...(this.#auth === 'nkey' ? { nkeyFile: file } : { user, passwordFile: file }),
    });
  }

  /** Returns the services whose last connection used the current credentials. */
  loggedIn(): string[] {
    const accounts = this.#accounts();
    const last = new Map(
      this.natsTraffic.recordings().flatMap((recording) => {
        if (!recording.up.includes('\r\n')) return [];
        const { name, pass, nkey } = splitLogin(recording).login;
        return [[name, pass ?? nkey ?? '']] as const;
      }),
    );
    return [...SERVICES, 'restorer-ops'].filter((name) => accounts.includes(`${last.get(name)}`)).toSorted();
  }

  /** Folders in which the servers and services keep their data, next to their secrets. */
  get folders(): string[] {
    const own = SERVICES.flatMap((name) => [this.#scratch.file(`state-${name}`), this.#scratch.file(`spool-${name}`)]);
    return [this.nats.storeDir, ...own.filter((folder) => existsSync(folder))];
  }

  /** Returns the revision. */
  async put(key: string): Promise<number> {
    const as = [`--user=root:${this.#root}`, '--dial-timeout=30s', '--command-timeout=30s'];
    const answer = await this.etcd.etcdctl('put', key, 'value', '-w', 'json', ...as);
    return (JSON.parse(answer) as { header: { revision: number } }).header.revision;
  }

  /**
   * Returns the revision up to which backups are stored. A full snapshot counts only with its manifest, and deltas only with a full
   * snapshot.
   */
  storedTo(): number {
    const keys = this.store.bucket(BUCKET).keys();
    const revisionsOf = (pattern: RegExp): number[] => keys.flatMap((key) => pattern.exec(key)?.[1] ?? []).map(Number);
    const fulls = revisionsOf(/\/full\/(\d+)-\d+\.db\.age\.json$/);
    return fulls.length === 0 ? 0 : Math.max(...fulls, ...revisionsOf(/\/delta\/\d+-(\d+)/));
  }

  /** The store accepts only a new key from now on; the returned function writes it to its file. */
  rotateStoreKey(): () => void {
    const secretAccessKey = this.secrets.invent('new key of the store');
    this.store.accounts = [{ accessKeyId: ACCESS_KEY, secretAccessKey }];
    return () => this.secrets.write(this.#scratch.file('s3', 'secretAccessKey'), secretAccessKey);
  }

  async rotateEtcdPasswords(): Promise<() => void> {
    const access = { endpoints: this.etcd.endpoints, auth: { username: 'root', password: this.#root } };
    const client = await openEtcd3(access);
    const reader = this.secrets.invent('new password of the reader');
    const root = this.secrets.invent('new password of root');
    await client.user('reader').setPassword(reader);
    await client.user('root').setPassword(root);
    client.close();
    this.#root = root;
    return () => {
      this.secrets.write(this.#scratch.file('reader'), reader);
      this.secrets.write(this.#scratch.file('root'), root);
    };
  }

  /** Follows deploy/nats/README.md: new secrets for all services, then a reload, at which the server closes their connections. */
  async rotateNatsUsers(): Promise<void> {
    const old = this.#accounts();
    await this.#makeUsers(...SERVICES, 'restorer-ops');
    const path = join(dirname(this.nats.storeDir), 'nats.conf');
    writeFileSync(
      path,
      readFileSync(path, 'utf8').replace(old, () => this.#accounts()),
    );
    process.kill(this.nats.pid, 'SIGHUP');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#started.disposeAsync();
  }
}
