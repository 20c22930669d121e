import { copyFileSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, freePorts, missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { missingBrowser, openBrowser } from '../console/open-browser.ts';
import { enterUi } from '../console/start-ui.ts';
import { startCompanyNetwork } from '../fixture/company-network.ts';
import { AGE_KEY, beforeSuite, Keys, startS3Bucket, startWebhook } from '../fixture/index.ts';
import { missingServiceHost, startServiceHost } from './service-host.ts';

const PASSWORD = 'password-of-the-proxy';
const UNKNOWN_KEY = { kind: 'refuse', status: 403, code: 'InvalidAccessKeyId' } as const;

/** Starts a host whose stores and webhook are behind a corporate proxy. The proxy is set only in the environment variables of `shell`. */
async function startSite(owned: AsyncDisposableStack) {
  const scratch = owned.use(tempDir());
  const etcd = owned.use(await startEtcd());
  const [first, far] = [owned.use(await startS3Bucket()), owned.use(await startS3Bucket())];
  const webhook = owned.use(await startWebhook());
  const network = owned.use(await startCompanyNetwork(scratch.path));
  const host = owned.use(await startServiceHost(scratch.file('host')));
  copyFileSync(network.variables.SSL_CERT_FILE, join(host.home, 'company.pem'));
  const keys = new Keys(etcd);
  await keys.put('version', 'old');
  return {
    first,
    far,
    host,
    keys,
    hook: network.publish('hook', webhook.url),
    init: [
      ...['init', '--yes', '--endpoints', etcd.endpoint, '--role', 'host', '--bucket', 's3://backups'],
      ...['--store-endpoint', network.publish('s3', first.spec.endpoint), '--store-addressing', 'path'],
    ],
    offsite: [
      ...['--offsite-bucket', 's3://backups', '--offsite-addressing', 'path'],
      ...['--offsite-endpoint', network.publish('far', far.spec.endpoint)],
    ],
    shell: {
      ...first.variables,
      https_proxy: network.variables.HTTPS_PROXY.replace('//', `//ada:${PASSWORD}@`),
      no_proxy: 'a.invalid, b.invalid',
      NODE_EXTRA_CA_CERTS: 'company.pem',
    },
  };
}

const missing = missingServers() ?? missingServiceHost();

describe('the service that init sets up behind a proxy', skipFor(missing), () => {
  let site: Awaited<ReturnType<typeof startSite>>;
  beforeSuite(async (owned) => void (site = await startSite(owned)));

  const savedVariables = (): string => readFileSync(site.host.file('etc', 'snapshot.env'), 'utf8');
  async function succeed(line: string, env?: Record<string, string>): Promise<string> {
    const { exitCode, stdout, stderr } = await site.host.run(line.split(' '), env);
    expect(exitCode, `${line}: ${stdout}${stderr}`).toBe(0);
    return stdout + stderr;
  }

  test('is not set up with credentials that only the shell has', async () => {
    const { host, init, shell, first } = site;
    const { exitCode, stderr } = await host.run(
      [...init.slice(0, 6), '--bucket', '/var/lib/backups', ...site.offsite, '--plan'],
      { ...shell, AWS_SECRET_ACCESS_KEY: 'wrong' },
    );
    expect([exitCode, stderr]).toEqual([9, expect.stringContaining('--offsite-credentials-file')]);

    first.server.accounts.push({ accessKeyId: 'temporary', secretAccessKey: first.secret, sessionToken: 'token' });
    const refused = await host.run(init, { ...shell, AWS_ACCESS_KEY_ID: 'temporary', AWS_SESSION_TOKEN: 'token' });
    expect(refused.stderr).toMatch(/no credentials[^]*AWS_SESSION_TOKEN[^]*snapshot\.env/);
    expect(refused.exitCode).toBe(9);
    expect(first.bucket.keys()).toEqual([]);
  });

  test('gets the proxy, the CA and the keys of the shell, and no secret is shown', async () => {
    const { host, init, offsite, hook, shell, first } = site;
    const printed = await succeed([...init, ...offsite, '--notify-url', hook].join(' '), shell);
    expect(printed).toMatch(/environment +HTTPS_PROXY, NO_PROXY, NODE_EXTRA_CA_CERTS -> \/etc\/etcd-ops\/snapshot.env/);
    expect(printed).toContain('from the off-site copy was also restored');
    for (const secret of [PASSWORD, first.secret]) expect(printed).not.toContain(secret);
    expect(statSync(host.file('etc', 'snapshot.env')).mode & 0o077).toBe(0);
    expect(savedVariables()).toContain('NODE_EXTRA_CA_CERTS=/etc/etcd-ops/config.secrets/');
  }, 300_000);

  test('is found by each command without flags, in a shell without those variables', async () => {
    await site.keys.put('version', 'new');
    expect(await succeed('get version')).toContain('new');
    expect(JSON.parse((await site.host.run(['status', '-o', 'json'])).stdout)).toMatchObject({
      daemon: { running: true },
    });
    expect(await succeed('cluster list')).toContain('etcd');
    const lines = [
      ...['backup', 'check', 'list', 'info', 'history version', 'diff latest live', 'deleted', 'usage', 'members'],
      ...[
        'verify',
        'pin latest --name kept',
        'unpin kept',
        'gc plan',
        'merge',
        'compact',
        'copy',
        'notify test',
        'restore',
        'snapshot --once',
      ],
      ...['undelete version --revision 2 --plan', 'rollback version --revision 2 --plan', 'recover space --plan'],
    ];
    for (const line of lines) {
      const { exitCode, stderr } = await site.host.run(line.split(' '));
      // The exit code 3 says that the command has found nothing to do.
      expect.soft([0, 3], `${line}: ${stderr}`).toContain(exitCode);
    }
  }, 600_000);

  test('is shown by the console', skipFor(missingBrowser()), async () => {
    await using ui = await enterUi(site.host.start(['ui']));
    await using browser = await openBrowser();
    const page = await ui.open(browser, '');
    await page.getByText('All is well: etcd is running and backed up').waitFor();
    await expect.poll(() => page.getByRole('button', { name: 'Test a restore now' }).count()).toBe(1);
  });

  test('keeps its variables in later runs, unless their change is requested', async () => {
    const before = savedVariables();
    await succeed('init --yes');
    expect(savedVariables()).toBe(before);

    const personal = { HTTPS_PROXY: site.shell.https_proxy.replace('ada', 'bob') };
    expect(await succeed('init --yes --plan', personal)).toMatch(/NOT saved.*HTTPS_PROXY/);
    expect(await succeed('init --yes --plan --overwrite --keep-last 9', personal)).toMatch(/NOT saved.*HTTPS_PROXY/);
    await succeed('init --yes --overwrite --no-start-service', personal);
    expect(savedVariables().match(/^HTTPS_PROXY=.*/gm)).toEqual([`HTTPS_PROXY=${personal.HTTPS_PROXY}`]);
  }, 600_000);

  test('names the off-site flags when that store refuses its key', async () => {
    const { far, host } = site;
    far.server.faults.add({ times: Infinity, effect: UNKNOWN_KEY });
    const outputOf = async (line: string): Promise<string> => {
      const { stdout, stderr } = await host.run(line.split(' '));
      return stdout + stderr;
    };
    const expectOffsiteFlag = (output: string): void => {
      expect(output).toContain('--offsite-credentials-file');
      expect(output).not.toContain('--store-credentials');
    };
    for (const line of ['init --yes', 'backup', 'check', 'copy', 'list --destination offsite-copy']) {
      expectOffsiteFlag(await outputOf(line));
    }
    await eventually(async () => expectOffsiteFlag(await outputOf('status')), {
      timeoutMs: 400_000,
      intervalMs: 5_000,
    });
  }, 600_000);
});

test(
  'init shows progress, and stops at a lasting error that only the service has',
  { ...skipFor(missing), timeout: 300_000 },
  async () => {
    await using owned = new AsyncDisposableStack();
    const { host, init, shell } = await startSite(owned);
    writeFileSync(host.file('sandbox'), 'NODE_EXTRA_CA_CERTS=/dev/null\n');
    const { exitCode, stderr } = await host.run(init, shell);
    expect(stderr).toMatch(/\d+ s: the service is retrying after an error/);
    expect(stderr).toMatch(/cannot back up etcd: .*certificate is not trusted[^]*--store-cacert/);
    expect(stderr).not.toContain(PASSWORD);
    expect(exitCode).toBe(12);
  },
);

test.for([
  ['a passing', 1, 0],
  ['a lasting', Infinity, 12],
] as const)('init meets %s denial of the first snapshot', skipFor(missing), async ([, times, expected]) => {
  await using owned = new AsyncDisposableStack();
  const { host, init, shell, first } = await startSite(owned);
  first.server.faults.add({
    matches: ({ method, key = '' }) => method === 'PUT' && key.includes('/full/'),
    times,
    effect: { kind: 'refuse', status: 403, code: 'AccessDenied' },
  });
  const { exitCode, stderr } = await host.run(init, shell);
  expect(exitCode, stderr).toBe(expected);
  expect(first.server.faults.left).toBe(times - 1);
  expect(/cannot back up etcd: .*access denied/.test(stderr), stderr).toBe(expected !== 0);
});

test('init gives the service a path for --identity-command, and refuses hidden ones', skipFor(missing), async () => {
  await using owned = new AsyncDisposableStack();
  const { host, init, shell } = await startSite(owned);
  const script = `#!/bin/sh\necho ${AGE_KEY.identity}\n`;
  for (const folder of [host.file('opt'), host.home]) writeFileSync(join(folder, 'print-key'), script, { mode: 0o755 });
  const hidden = await host.run([...init, '--identity-command', './print-key'], shell);
  expect(hidden).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(`systemd hides ${host.home}/print-key`),
  });

  const flags = ['--identity-command', 'print-key', '--encryption-recipients', AGE_KEY.recipient, '--no-start-service'];
  const PATH = `${host.home}/bin:/opt/site:${process.env['PATH']}`;
  const { exitCode, stderr } = await host.run([...init, ...flags], { ...shell, PATH });
  expect(exitCode, stderr).toBe(0);
  expect(readFileSync(host.file('etc', 'config.yaml'), 'utf8')).toContain('identity-command: /opt/site/print-key');
});

test('init names an unrelated etcd whose TLS files it cannot read', skipFor(missing), async () => {
  await using owned = new AsyncDisposableStack();
  const { host } = await startSite(owned);
  // Only its command line counts, so this etcd listens nowhere.
  symlinkSync('/bin/sh', host.file('opt', 'etcd'));
  writeFileSync(join(host.home, 'idle.sh'), 'echo runs; while sleep 1; do :; done');
  const [port] = await freePorts(1);
  const flags = [`--listen-client-urls=https://127.0.0.1:${port}`, `--advertise-client-urls=https://127.0.0.1:${port}`];
  const files = ['trusted-ca', 'cert', 'key'].map((kind) => `--${kind}-file=/opt/missing/${kind}.pem`);
  await using etcd = host.startProgram(`exec /opt/site/etcd idle.sh ${[...flags, ...files].join(' ')}`);
  await etcd.printed('runs');
  const { stderr } = await host.run(['init', '--yes', '--bucket', '/var/lib/backups']);
  expect(stderr).toMatch(/\/opt\/missing[^]*runs on this machine \(process \d+\).*--role workstation/);
});
