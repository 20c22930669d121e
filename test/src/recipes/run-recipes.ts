import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, findBinary, OssServer, S3Server, startEtcd } from '@etcd-ops/test-kit';
import { Keys, Repository, untilServing } from '../fixture/index.ts';
import type { DocumentedCommand, Outcome } from './documented-commands.ts';
import { writeCertificates } from './write-certificates.ts';

/** Runs inside world.sh: creates what the documentation assumes, runs its commands, and prints the result of each. */
const [repository, commands] = [process.argv[2]!, JSON.parse(process.argv[3]!) as DocumentedCommand[]];
const LOCAL_ETCD = 'http://127.0.0.1:2379';
const home = '/home/node';
const work = join(home, 'work');
const KEY = '/registry/configmaps/default/app';
/** The revision and the time used in the pages. */
const [REVISION, TIME] = [184_467, Date.parse('2026-11-20T05:59:00Z')];
const environment: NodeJS.ProcessEnv = {
  HOME: home,
  PATH: [process.env['PATH'], join(findBinary('age-keygen') ?? '/age', '..')].join(':'),
  ETCD_OPS_DELTA_SNAPSHOT_PERIOD: '1s',
  ETCD_OPS_TEST_TIMEOUT_FACTOR: process.env['ETCD_OPS_TEST_TIMEOUT_FACTOR'],
  AWS_APPLICATION_CREDENTIALS: '/etc/etcd-ops/s3',
};

async function shell(text: string, exports: readonly string[] = []): Promise<Outcome> {
  const child = spawn('bash', ['-c', [...exports, text].join('\n')], { cwd: work, env: environment });
  let errors = '';
  child.stderr.setEncoding('utf8').on('data', (part: string) => (errors = (errors + part).slice(-2_000)));
  child.stdout.resume();
  const [exitCode] = (await once(child, 'close')) as [number | null];
  return { command: text, exitCode, errors };
}

async function works(text: string): Promise<void> {
  const { exitCode, errors } = await shell(text);
  if (exitCode !== 0) throw new Error(`${text}: ${exitCode}\n${errors}`);
}

async function prepareStores(): Promise<void> {
  const secret = { accessKeyId: 'key', secretAccessKey: 'secret', accessKeySecret: 'secret' };
  const s3 = await S3Server.start({ accounts: [secret], buckets: ['etcd-backups', 'off-site'] });
  const oss = await OssServer.start({ accounts: [secret], buckets: ['bak-bucket'] });
  environment['AWS_ENDPOINT_URL'] = s3.endpoint;
  const folder = (path: string, files: Record<string, string>): void => {
    mkdirSync(path, { recursive: true });
    for (const [name, text] of Object.entries(files)) writeFileSync(join(path, name), text, { mode: 0o600 });
  };
  folder('/etc/etcd-ops/s3', { accessKeyID: 'key', secretAccessKey: 'secret', region: 'us-east-1' });
  folder('/data', { accessKeyID: 'key', accessKeySecret: 'secret', storageEndpoint: oss.endpoint });
}

/** Creates a cluster with a history of that length, and a backup from that time. */
async function prepareCluster(): Promise<void> {
  const base = join(home, 'base.db');
  {
    await using etcd = await startEtcd();
    await etcd.etcdctl('put', KEY, 'first');
    await etcd.etcdctl('put', '/config/limits', '100');
    await etcd.etcdctl('snapshot', 'save', base);
  }
  const dated = join(home, `snapshot-${TIME / 1000}`);
  copyFileSync(base, dated);
  await works(`bin/etcd-ops import --from-files ${dated} --bucket /var/backups/etcd --cluster-name prod`);
  await works(
    `bin/etcd-ops restore --from-file ${base} --bump-revision ${REVISION - 20} --mark-compacted --data-dir /var/lib/source`,
  );
  writeCertificates(work);
  const urls = 'https://10.0.0.1:2379,http://127.0.0.1:2379';
  const tls = ['--cert-file=client.crt', '--key-file=client.key', '--trusted-ca-file=ca.crt', '--client-cert-auth'];
  const flags = ['--data-dir=/var/lib/source', `--listen-client-urls=${urls}`, `--advertise-client-urls=${urls}`];
  spawn(findBinary('etcd')!, [...flags, ...tls], { cwd: work, stdio: 'ignore' });
  await untilServing([LOCAL_ETCD]);
}

async function prepareFleet(): Promise<void> {
  spawn(findBinary('nats-server')!, ['-js', '-p', '4222', '-sd', join(home, 'nats')], { stdio: 'ignore' });
  const cluster = {
    name: 'other',
    endpoints: ['http://127.0.0.1:2379'],
    store: { provider: 'Local', bucket: '/var/backups/fleet' },
  };
  writeFileSync(join(work, 'clusters.yaml'), JSON.stringify({ clusters: [cluster] }));
}

/** A command that runs until it is stopped. */
class Daemon {
  readonly #child: ChildProcess;
  readonly #command: string;
  #log = '';

  constructor({ text, exports }: DocumentedCommand) {
    this.#command = text;
    this.#child = spawn('bash', ['-c', [...exports, `exec ${text}`].join('\n')], { cwd: work, env: environment });
    this.#child.stderr!.setEncoding('utf8').on('data', (part: string) => (this.#log += part));
    this.#child.stdout!.resume();
  }

  /** Waits until the daemon has stored a full snapshot, or has resumed from an existing one. */
  async atWork(): Promise<void> {
    const isAtWork = (): boolean => /full-stored|capture-resumed/.test(this.#log) && this.#log.includes('Backing up');
    await eventually(() => isAtWork() || this.#child.exitCode !== null, { timeoutMs: 120_000 });
  }

  async stop(): Promise<Outcome> {
    const ended = this.#child.exitCode === null ? once(this.#child, 'close') : undefined;
    this.#child.kill('SIGTERM');
    await ended;
    return { command: this.#command, exitCode: this.#child.exitCode, errors: this.#log.slice(-2_000) };
  }
}

async function write(): Promise<number> {
  const keys = new Keys({ endpoint: LOCAL_ETCD });
  await keys.put(KEY, 'last');
  for (let index = 0; index < 30; index++) await keys.put(`key ${index}`, 'value');
  const [namespace, configMap] = ['/registry/namespaces/shop', '/registry/configmaps/shop/web'];
  await keys.put(namespace, '{"kind":"Namespace","apiVersion":"v1","metadata":{"name":"shop"}}');
  await keys.put(configMap, '{"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"web","namespace":"shop"}}');
  await keys.delete(configMap);
  await keys.delete(namespace);
  return await keys.delete(KEY);
}

mkdirSync(work, { recursive: true });
symlinkSync(join(repository, 'bin'), join(work, 'bin'));
await prepareStores();
await prepareCluster();
await prepareFleet();
const outcomes: Outcome[] = [];
let daemon: Daemon | undefined;
let isWritten = false;
for (const command of commands) {
  const { text, exports } = command;
  if (/^bin\/etcd-ops (?:snapshot|up) /.test(text)) {
    if (daemon !== undefined) outcomes.push(await daemon.stop());
    daemon = new Daemon(command);
    await daemon.atWork();
    if (isWritten) continue;
    isWritten = true;
    await new Repository('/var/backups/etcd').reaches(await write());
    continue;
  }
  // Each restore is independent, and needs a directory that does not exist yet.
  if (/ (?:restore|ensure) /.test(text)) {
    const directories = ['/var/lib/etcd-restored', '/var/lib/etcd', join(work, 'default.etcd')];
    for (const path of directories) rmSync(path, { recursive: true, force: true });
  }
  if (text.includes('~/default.bkp') && text.includes(' restore ')) {
    await works(
      'bin/etcd-ops export --layout gardener --newest --bucket /var/backups/etcd --cluster-name prod --to-dir ~/default.bkp --to-cluster-name etcd-main',
    );
  }
  outcomes.push(await shell(text, exports));
}
if (daemon !== undefined) outcomes.push(await daemon.stop());
process.stdout.write(JSON.stringify(outcomes));
process.exit(0);
