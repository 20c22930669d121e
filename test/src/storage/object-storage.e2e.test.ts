import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  QUIET_VARIABLES,
  skipFor,
  missingServers,
  OssServer,
  S3Server,
  startEtcd,
  tempDir,
  type TempDir,
  type TestEtcd,
  eventually,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { registeredDaemons } from '@etcd-ops/daemon';
import { beforeSuite, connectTasks, Keys, WRAPPER, type CliResult, type StoredKey } from '../fixture/index.ts';

const BUCKET = 'bak-bucket';
const reason = missingServers();

/** A service with one bucket. */
interface Service {
  secret: string;
  /** A folder of credentials as in the Go etcd-ops: one file per value. */
  credentials: Record<string, string>;
  keys(): readonly string[];
  body(key: string): Buffer;
  unfinishedUploads(): number;
  /** Makes the current key invalid; call the returned function to restore it. */
  refuseKey(): () => void;
  close(): Promise<void>;
}

/** The commands in the README of the Go etcd-ops; `spelling`: its value for `--storage-provider`. */
const SERVICES = [
  {
    provider: 'S3',
    spelling: 's3',
    variable: 'AWS_APPLICATION_CREDENTIALS',
    flags: '--min-chunk-size 5MiB --max-parallel-chunk-uploads 2',
    start: startS3,
  },
  { provider: 'OSS', spelling: 'OSS', variable: 'ALICLOUD_APPLICATION_CREDENTIALS', flags: '', start: startOss },
];

async function startS3(): Promise<Service> {
  const secret = 'the/secret+of/this-test=of-S3';
  const account = { accessKeyId: 'AKIDOFTHETESTS', secretAccessKey: secret };
  const server = await S3Server.start({ accounts: [account], buckets: [BUCKET] });
  const bucket = server.bucket(BUCKET);
  return {
    secret,
    credentials: {
      accessKeyID: account.accessKeyId,
      secretAccessKey: secret,
      region: server.region,
      endpoint: server.endpoint,
    },
    keys: () => bucket.keys(),
    body: (key) => bucket.object(key)!.body,
    unfinishedUploads: () => bucket.uploads.size,
    refuseKey: () => {
      server.accounts = [{ ...account, secretAccessKey: 'another' }];
      return () => void (server.accounts = [account]);
    },
    close: async () => await server.close(),
  };
}

async function startOss(): Promise<Service> {
  const secret = 'the-secret-of-this-test-of-OSS';
  const account = { accessKeyId: 'LTAI0123456789', accessKeySecret: secret };
  const server = await OssServer.start({ accounts: [account], buckets: [BUCKET] });
  const bucket = server.bucket(BUCKET);
  return {
    secret,
    credentials: { accessKeyID: account.accessKeyId, accessKeySecret: secret, storageEndpoint: server.endpoint },
    keys: () => bucket.keys(),
    body: (key) => bucket.current(key)!.body,
    unfinishedUploads: () => bucket.uploads.size,
    refuseKey: () => {
      server.accounts = [{ ...account, accessKeySecret: 'another' }];
      return () => void (server.accounts = [account]);
    },
    close: async () => await server.close(),
  };
}

describe.each(SERVICES)('the commands of the older README, with $provider', skipFor(reason), (service) => {
  const { provider, variable } = service;
  const where = `--storage-provider ${provider} --bucket ${BUCKET} --cluster-name prod-etcd-bak`;
  let scratch: TempDir;
  let etcd: TestEtcd;
  let storage: Service;
  let snapshot: CliResult;
  let dump: StoredKey[];
  const told: string[] = [];

  beforeSuite(async (owned) => {
    scratch = owned.use(tempDir());
    etcd = owned.use(await startEtcd());
    storage = owned.adopt(await service.start(), (one) => one.close());
    mkdirSync(scratch.file('data'));
    for (const [name, text] of Object.entries(storage.credentials)) {
      writeFileSync(scratch.file('data', name), `${text}\n`);
    }
    mkdirSync(scratch.file('bin'));
    symlinkSync(WRAPPER, scratch.file('bin', 'etcd-ops'));

    const daemon = start(
      `./bin/etcd-ops snapshot --storage-provider ${service.spelling} --bucket ${BUCKET} --cluster-name prod-etcd-bak  --enable-compression true ${service.flags}`,
    );
    try {
      const listed = () => registeredDaemons({ XDG_STATE_HOME: scratch.file('state') });
      await eventually(() => listed().length > 0);
      const { stateDir } = listed()[0]!;
      await using tasks = await connectTasks({ stateDir }, 'prod-etcd-bak');
      await tasks.done('full');
      const keys = new Keys(etcd);
      for (let index = 0; index < 30; index++) await keys.put(`key-${index % 7}`, `value-${index}`);
      await tasks.store(await keys.revision());
      await keys.put('the-last', 'of-all');
      dump = await keys.list();
    } finally {
      daemon.child.kill('SIGTERM');
      snapshot = await daemon.result;
    }
  });

  /** Runs a command as typed into a shell, in its own directory, after `export ...=...` of the credentials folder. */
  function start(command: string): { child: ChildProcess; result: Promise<CliResult> } {
    const child = spawn('/bin/sh', ['-c', `export ${variable}=${scratch.file('data')}\nexec ${command}`], {
      cwd: scratch.path,
      stdio: ['ignore', 'pipe', 'pipe'],
      env: {
        ...process.env,
        ...QUIET_VARIABLES,
        ETCD_OPS_ENDPOINTS: etcd.endpoint,
        XDG_STATE_HOME: scratch.file('state'),
      },
    });
    let [stdout, stderr] = ['', ''];
    child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
    const result = once(child, 'close').then(([exitCode]) => {
      told.push(stdout, stderr);
      return { exitCode: exitCode as number | null, stdout, stderr };
    });
    return { child, result };
  }
  const run = async (command: string): Promise<CliResult> => await start(command).result;

  async function expectSameData(dataDir: string): Promise<void> {
    await using restored = await startEtcd({ dataDir: scratch.file(dataDir), name: 'default' });
    expect(await new Keys(restored).list()).toEqual(dump);
  }

  test('snapshot: fulls and deltas are in the bucket, compressed, only below the name of the cluster', () => {
    expect(snapshot.exitCode, snapshot.stderr).toBe(0);
    const keys = storage.keys();
    expect(keys.filter((key) => !key.startsWith('prod-etcd-bak/'))).toEqual([]);
    expect(keys.filter((key) => key.includes('/full/') && key.endsWith('.db.gz')).length).toBeGreaterThan(0);
    expect(keys.filter((key) => key.includes('/delta/')).length).toBeGreaterThan(0);
    expect(storage.unfinishedUploads()).toBe(0);
  });

  test('restore: includes the very last write', async () => {
    const { exitCode, stderr } = await run(`./bin/etcd-ops restore ${where}`);
    expect(exitCode, stderr).toBe(0);
    await expectSameData('default.etcd');
  });

  test('compact: creates one more full, which restores to the same state', async () => {
    const fulls = () => storage.keys().filter((key) => key.endsWith('.db.gz') || key.endsWith('.db'));
    const before = fulls();
    const { exitCode, stderr } = await run(`./bin/etcd-ops compact ${where} --enable-compression true`);
    expect(exitCode, stderr).toBe(0);
    expect(fulls()).toHaveLength(before.length + 1);
    const restored = await run(`./bin/etcd-ops restore ${where} --data-dir compacted.etcd`);
    expect(restored.exitCode, restored.stderr).toBe(0);
    await expectSameData('compacted.etcd');
  });

  test('a refused key is reported in three sentences', async () => {
    const allow = storage.refuseKey();
    const { exitCode, stderr } = await run(`./bin/etcd-ops list ${where}`);
    allow();
    expect(exitCode).toBe(9);
    expect(stderr).toMatch(
      /SignatureDoesNotMatch.*\n {2}why: .*\n {2}do: .*secret key does not match.*\n {2}\(STORE_CREDENTIALS, exit code 9\)/,
    );
  });

  test('no output, stored object or file of the daemon contains the secret', () => {
    const { secret } = storage;
    expect(told.filter((text) => text.includes(secret))).toEqual([]);
    expect(storage.keys().filter((key) => storage.body(key).includes(secret))).toEqual([]);
    const state = scratch.file('state');
    const files = readdirSync(state, { recursive: true, encoding: 'utf8' }).map((name) => join(state, name));
    const plain = files.filter((path) => statSync(path).isFile());
    expect(plain.length).toBeGreaterThan(0);
    expect(plain.filter((path) => readFileSync(path).includes(secret))).toEqual([]);
  });

  // The rest does not depend on the store: testing it once is enough.
  if (provider !== 'S3') return;

  test('ensure: a member without data gets the newest state, verified as it is restored', async () => {
    const member = '--name default --initial-cluster default=http://localhost:2380';
    const { exitCode, stderr } = await run(`./bin/etcd-ops ensure ${where} --data-dir ensured.etcd ${member} --yes`);
    expect(exitCode, stderr).toBe(0);
    await expectSameData('ensured.etcd');
  });

  test('a folder of the bucket is a separate repository', async () => {
    const list = await run(`./bin/etcd-ops list ${where} --store-folder elsewhere -o json`);
    expect(list.stdout + list.stderr).not.toContain('"restorable":[{');
    const restored = await run(`./bin/etcd-ops restore ${where} --store-folder elsewhere --data-dir none.etcd`);
    expect(restored.exitCode).toBe(6);
  });
});
