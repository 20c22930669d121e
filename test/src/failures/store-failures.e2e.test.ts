import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { FOREIGN_ANSWERS, freePorts, OssServer, S3Server, tempDir, type TempDir } from '@etcd-ops/test-kit';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { expectFailure, runCli, type CliResult, type ExpectedFailure } from '../fixture/index.ts';

const keyId = 'AKOFTHETESTS';
const secret = 'the-secret-of-these-tests';

/** A failure between the command and an object store, and the expected message. */
interface Row extends ExpectedFailure {
  what: string;
  only?: 'OSS' | 'S3';
  args?: readonly string[];
  /** Files of the credentials folder; undefined removes one. */
  files?: Record<string, string | undefined>;
  /** Changes the server. */
  change?: (world: World) => void;
}

interface World {
  server: OssServer | S3Server;
  setClockAheadMs(ms: number): void;
  setSecret(secret: string): void;
  deny(): void;
}

const ROWS: readonly Row[] = [
  {
    what: 'no such bucket',
    args: ['--bucket', 'no-such-bucket'],
    code: 'STORE_NO_BUCKET',
    exitCode: 9,
    says: /no-such-bucket.*the bucket does not exist/,
    remedy: /--bucket/,
  },
  {
    what: 'a region that is not that of the bucket',
    // S3 names the right region, which is then used.
    only: 'OSS',
    args: ['--store-region', 'eu-west-9'],
    code: 'STORE_NO_BUCKET',
    exitCode: 9,
    remedy: /--store-region/,
  },
  {
    what: 'an unknown access key',
    files: { accessKeyID: 'AKOFNOBODY' },
    code: 'STORE_CREDENTIALS',
    exitCode: 9,
    says: /credentials are not accepted \(InvalidAccessKeyId\)/,
  },
  {
    what: 'a secret that does not fit the key',
    change: (world) => world.setSecret('another'),
    code: 'STORE_CREDENTIALS',
    exitCode: 9,
    says: /SignatureDoesNotMatch/,
    remedy: /secret key does not match/,
  },
  {
    what: 'a key without the right',
    change: (world) => world.deny(),
    code: 'STORE_DENIED',
    exitCode: 9,
    says: /access denied/,
    remedy: /operations\/storage\.md/,
  },
  {
    what: 'a clock that is wrong',
    // The S3 SDK uses the server's clock instead.
    only: 'OSS',
    change: (world) => world.setClockAheadMs(3_600_000),
    code: 'STORE_CLOCK_SKEW',
    exitCode: 9,
    remedy: /NTP/,
  },
  {
    what: 'a server that does not speak TLS',
    // Without a scheme, as many write it, https is meant.
    args: ['--store-endpoint', 'ADDRESS'],
    code: 'STORE_TLS',
    exitCode: 9,
    says: /uses plain HTTP/,
    remedy: /http:\/\/host:port/,
  },
  {
    what: 'a folder of credentials that is not there',
    args: ['--store-credentials-dir', '/nonexistent/credentials'],
    code: 'STORE_CREDENTIALS',
    exitCode: 9,
    says: /\/nonexistent\/credentials.*ENOENT/,
  },
  {
    what: 'a folder of credentials without the key',
    files: { accessKeyID: undefined },
    code: 'STORE_CREDENTIALS',
    exitCode: 9,
    says: /accessKeyID is missing/,
    remedy: /accessKeyID/,
  },
  {
    what: 'an endpoint that is none',
    args: ['--store-endpoint', 'ftp://ADDRESS/path'],
    code: 'CONFIG_INVALID',
    exitCode: 2,
    says: /--store-endpoint/,
  },
  {
    what: 'a bucket without backups',
    code: 'NO_BACKUP',
    exitCode: 6,
    remedy: /bucket/,
  },
];

describe.each(['OSS', 'S3'] as const)('%s', (provider) => {
  let scratch: TempDir;
  let world: World;
  beforeEach(async () => {
    scratch = tempDir();
    world = provider === 'OSS' ? await ossWorld() : await s3World();
  });
  afterEach(async () => {
    await world.server.close();
    await scratch.remove();
  });

  function writeCredentials(more: Record<string, string | undefined> = {}): string {
    const ofProvider =
      provider === 'OSS' ? { accessKeySecret: secret } : { secretAccessKey: secret, region: 'us-east-1' };
    const directory = scratch.file('credentials');
    mkdirSync(directory);
    for (const [name, text] of Object.entries({ accessKeyID: keyId, ...ofProvider, ...more })) {
      if (text !== undefined) writeFileSync(`${directory}/${name}`, `${text}\n`);
    }
    return directory;
  }

  /** `restore` reads the store like every command, and must leave no files after a failure. */
  async function restore(
    credentials: string,
    args: readonly string[],
    command: readonly string[] = ['restore'],
  ): Promise<CliResult> {
    const address = world.server.endpoint.replace('http://', '');
    const common = ['--storage-provider', provider, '--bucket', 'backups', '--cluster-name', 'prod'];
    const where = ['--store-endpoint', world.server.endpoint, '--store-credentials-dir', credentials];
    // Of repeated flags, the last one counts.
    const given = [...common, ...withoutRepeated(where, args), ...args.map((arg) => arg.replace('ADDRESS', address))];
    return await runCli([...command, ...given, '--data-dir', scratch.file('restored')], { cwd: scratch.path });
  }

  const rows = ROWS.filter(({ only = provider }) => only === provider);
  test.for(rows)('$what: $code, exit code $exitCode', async (row) => {
    row.change?.(world);
    const result = await restore(writeCredentials(row.files), row.args ?? []);
    expectFailure(result, row);
    expect(`${result.stdout}${result.stderr}`).not.toContain(secret);
    expect(readdirSync(scratch.path)).toEqual(['credentials']);
  });

  test('neither a sign-in page nor the list of all buckets counts as an empty store for a new cluster', async () => {
    const ensure = ['ensure', '--yes', '--allow-new'];
    const credentials = writeCredentials();
    for (const name of ['a sign-in page', 'the list of all buckets']) {
      const answer = FOREIGN_ANSWERS[name]!;
      world.server.faults.add({ times: 3, effect: { kind: 'foreign-answer', answer } });
      expectFailure(await restore(credentials, [], ensure), {
        code: 'STORE_FAILED',
        exitCode: 9,
        says: /the response did not come from an object store/,
        remedy: /--store-endpoint including its port/,
      });
    }
    expect(await restore(credentials, [], ensure)).toMatchObject({ exitCode: 0 });
  });

  test('an unreachable store: STORE_UNREACHABLE, exit code 9, after several attempts', async () => {
    const [port] = await freePorts(1);
    const result = await restore(writeCredentials(), ['--store-endpoint', `http://127.0.0.1:${port}`]);
    expectFailure(result, {
      code: 'STORE_UNREACHABLE',
      exitCode: 9,
      says: new RegExp(`127\\.0\\.0\\.1:${port}.*ECONNREFUSED`),
      remedy: /--store-endpoint/,
    });
  });
});

test('the token of a temporary key is not shown, even with debug output of all libraries', async () => {
  await using scratch = tempDir();
  const securityToken = 'the-token-of-these-tests';
  const account = { accessKeyId: keyId, accessKeySecret: secret, securityToken };
  await using server = await OssServer.start({ accounts: [account], buckets: ['backups'] });
  const files = { accessKeyID: keyId, accessKeySecret: secret, securityToken, storageEndpoint: server.endpoint };
  for (const [name, text] of Object.entries(files)) writeFileSync(scratch.file(name), text);
  const where = ['--storage-provider', 'OSS', '--bucket', 'backups', '--cluster-name', 'prod'];
  const env = { DEBUG: '*', NODE_DEBUG: '', ALICLOUD_APPLICATION_CREDENTIALS: scratch.path };
  const { stdout, stderr } = await runCli(['restore', ...where, '--data-dir', scratch.file('restored')], { env });
  expect(stderr).toContain('NO_BACKUP');
  expect(server.seen.map(({ status }) => status)).toContain(200);
  for (const hidden of [securityToken, secret]) expect(`${stdout}${stderr}`).not.toContain(hidden);
});

test('a profile uses its own endpoint, not that of the default profile', async () => {
  await using scratch = tempDir();
  const account = { accessKeyId: keyId, secretAccessKey: secret };
  await using server = await S3Server.start({ accounts: [account], buckets: ['backups'] });
  await using other = await S3Server.start({ accounts: [account], buckets: ['backups'] });
  const keys = `aws_access_key_id = ${keyId}\naws_secret_access_key = ${secret}\n`;
  writeFileSync(scratch.file('credentials'), `[default]\n${keys}[store]\n${keys}`);
  const config = `[default]\nendpoint_url = ${other.endpoint}\n[profile store]\nendpoint_url = ${server.endpoint}\n`;
  writeFileSync(scratch.file('config'), config);
  const env = { AWS_CONFIG_FILE: scratch.file('config'), AWS_SHARED_CREDENTIALS_FILE: scratch.file('credentials') };
  const where = [
    '--storage-provider',
    'S3',
    '--bucket',
    'backups',
    '--cluster-name',
    'prod',
    '--store-profile',
    'store',
  ];
  const { stderr } = await runCli(['restore', ...where, '--data-dir', scratch.file('restored')], { env });
  expect(stderr).toContain('NO_BACKUP');
  expect([server.seen.length > 0, other.seen.length]).toEqual([true, 0]);
});

function withoutRepeated(defaults: readonly string[], args: readonly string[]): string[] {
  const kept: string[] = [];
  for (let at = 0; at < defaults.length; at += 2) {
    if (!args.includes(defaults[at]!)) kept.push(defaults[at]!, defaults[at + 1]!);
  }
  return kept;
}

async function ossWorld(): Promise<World> {
  let aheadMs = 0;
  const account = { accessKeyId: keyId, accessKeySecret: secret };
  const clock = (): number => Date.now() + aheadMs;
  const server = await OssServer.start({ accounts: [account], buckets: ['backups'], clock });
  return {
    server,
    setClockAheadMs: (ms) => (aheadMs = ms),
    setSecret: (accessKeySecret) => (server.accounts = [{ ...account, accessKeySecret }]),
    deny: () => (server.accounts = [{ ...account, denied: ['*'] }]),
  };
}

async function s3World(): Promise<World> {
  let aheadMs = 0;
  const account = { accessKeyId: keyId, secretAccessKey: secret };
  const clock = (): number => Date.now() + aheadMs;
  const server = await S3Server.start({ accounts: [account], buckets: ['backups'], clock });
  return {
    server,
    setClockAheadMs: (ms) => (aheadMs = ms),
    setSecret: (secretAccessKey) => (server.accounts = [{ ...account, secretAccessKey }]),
    deny: () => (server.accounts = [{ ...account, denied: ['*'] }]),
  };
}
