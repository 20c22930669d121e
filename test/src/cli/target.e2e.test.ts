import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { COMMANDS, runProgram } from '@etcd-ops/cli';
import {
  skipFor,
  freePorts,
  missingServers,
  startEtcd,
  startNats,
  tempDir,
  type TempDir,
  type TestEtcd,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import {
  beforeSuite,
  runCli,
  runCliOk,
  startCli,
  startDaemon,
  type CliOptions,
  type CliResult,
  type Daemon,
  type RunningCli,
  defaultStateDir,
} from '../fixture/index.ts';

const PASSWORD = 'Marked-7f3a';

describe('beside a daemon of a cluster with users', skipFor(missingServers()), () => {
  let scratch: TempDir;
  let etcd: TestEtcd;
  let daemon: Daemon;
  let stateDir: string;
  let repository: string[];

  /** In an empty folder, as the user of the daemon. */
  const run = (args: readonly string[], options: CliOptions = {}): Promise<CliResult> =>
    runCli(args, {
      cwd: scratch.file('empty'),
      ...options,
      env: { XDG_STATE_HOME: scratch.file('state'), ...options.env },
    });
  /** As another user, who knows no daemon. */
  const alone = (env: Record<string, string> = {}): CliOptions => ({ env: { XDG_STATE_HOME: '/dev/null', ...env } });
  const etcdctl = (...args: string[]): Promise<unknown> => etcd.etcdctl('--user', `root:${PASSWORD}`, ...args);

  beforeSuite(async (owned) => {
    scratch = owned.use(tempDir());
    mkdirSync(scratch.file('empty'));
    etcd = owned.use(await startEtcd());
    await etcd.etcdctl('user', 'add', `root:${PASSWORD}`);
    await etcd.etcdctl('auth', 'enable');
    await etcdctl('put', '/a', 'one');
    repository = ['--bucket', scratch.file('bak'), '--cluster-name', 'prod'];
    const reach = ['--endpoints', etcd.endpoint, '--user', `root:${PASSWORD}`];
    const env = { XDG_STATE_HOME: scratch.file('state') };
    stateDir = defaultStateDir({ storageProvider: 'Local', bucket: scratch.file('bak'), clusterName: 'prod' }, env);
    daemon = owned.use(await startDaemon([...repository, ...reach], { stateDir, cwd: scratch.file('empty'), env }));
  });

  test("in a container of a fleet, NATS is asked and not the image's state directory", async () => {
    const [port] = await freePorts(1);
    const env = { ETCD_OPS_STATE_DIR: scratch.file('empty'), ETCD_OPS_NATS_URL: `nats://127.0.0.1:${port}` };
    const { stderr } = await run(['get', '/a', '--cluster-name', 'prod'], alone(env));
    expect(stderr).toContain('ETCD_OPS_NATS_URL');
    expect(stderr).toContain(`127.0.0.1:${port}`);
  });

  test('commands find its store, its endpoints and its user', async () => {
    for (const line of ['list', 'status', 'members list', 'get /a --live', 'list --cluster-name prod']) {
      const { exitCode, stderr } = await run([...line.split(' '), '--verbose']);
      expect(exitCode, stderr).toBe(0);
      expect(stderr).toContain('etcd-ops: Cluster prod, known from the daemon of ');
    }
    const asked = await run(['get', '/a', '--state-dir', stateDir], alone());
    expect(asked.stdout, asked.stderr).toBe('/a\none\n');
  });

  test('backups that were copied to ./default.bak come first, and the command says so', async () => {
    // The daemon may rename a temporary file meanwhile.
    const filter = (path: string): boolean => !path.includes('/.etcd-ops-tmp-');
    cpSync(scratch.file('bak', 'prod'), scratch.file('old', 'default.bak', 'prod'), { recursive: true, filter });
    const { exitCode, stderr } = await run(['list', '--cluster-name', 'prod'], { cwd: scratch.file('old') });
    expect(exitCode).toBe(0);
    expect(stderr).toMatch(/Using the backups in .*default\.bak, not those of prod/);
  });

  test('a stray backup of its etcd in ./default.bak does not hide it', async () => {
    const cwd = scratch.file('stray');
    mkdirSync(cwd);
    await run(['snapshot', '--once', '--endpoints', etcd.endpoint, '--user', `root:${PASSWORD}`], { cwd });
    const { exitCode, stderr } = await run(['restore', '--plan'], { cwd });
    expect(exitCode).toBe(0);
    expect(stderr).toMatch(/Not used: .*default\.bak.*\n.*Cluster prod/);
  });

  test('the running cluster is read with a password from each source', async () => {
    const [endpoints, user] = [etcd.endpoint, `root:${PASSWORD}`];
    writeFileSync(scratch.file('settings.yaml'), JSON.stringify({ endpoints, user }));
    for (const [args, env] of [
      [['--endpoints', endpoints, '--user', user], {}],
      [[], { ETCD_OPS_ENDPOINTS: endpoints, ETCD_OPS_USER: user }],
      [['--endpoints', endpoints], { ETCDCTL_USER: 'root', ETCDCTL_PASSWORD: PASSWORD }],
      [['--config', scratch.file('settings.yaml')], {}],
    ] as const) {
      const { stdout, stderr } = await run(['get', '/a', '--live', ...args], alone(env));
      expect(stdout, stderr).toBe('/a\none\n');
    }
  });

  test('undelete names its target first, and writes as the user that is typed', async () => {
    await etcdctl('put', '/b', 'two');
    await etcdctl('del', '/b');
    await daemon.tasks.store(4);
    const { exitCode, stderr } = await run(['undelete', '/b', '--user', `root:${PASSWORD}`, '--yes']);
    expect(exitCode, stderr).toBe(0);
    expect(stderr.split('\n')[0]).toBe(`etcd-ops: Target: etcd at ${etcd.endpoint} (cluster prod)`);
    expect(JSON.stringify(await etcdctl('get', '/b'))).toContain('two');
  });

  const LINES: Readonly<Record<string, string>> = {
    backup: '--output json',
    check: '--no-probe',
    cluster: 'add --check',
    diff: 'latest live',
    get: '/a --live',
    history: '/a --live',
    init: '--plan',
    members: 'remove none --plan',
    mirror: 'compare --from-cluster',
    recover: 'space --plan',
    rollback: '/a --revision 2 --plan',
    snapshot: '--once',
    ui: '--port 0',
    undelete: '/a --revision 2 --plan',
    v2: 'migrate none',
    verify: '--against-cluster',
  };

  test.each(COMMANDS.filter(({ flags }) => 'etcdUsername' in flags))(
    'etcd-ops $name shows neither a right nor a wrong password',
    async ({ name, flags }) => {
      for (const user of [`root:${PASSWORD}`, `root:${PASSWORD}-wrong`]) {
        const args = [name, ...LINES[name]!.split(' '), '--endpoints', etcd.endpoint, '--user', user];
        if ('toEndpoints' in flags) args.push('--to-endpoints', etcd.endpoint, '--to-etcd-username', user);
        if (name === 'snapshot') args.push('--bucket', scratch.file('once'));
        else if ('bucket' in flags) args.push(...repository);
        const onStarted = (command: RunningCli): void => {
          command.child.stdout.on(
            'data',
            () => name === 'ui' && /\n +http:/.test(command.output()) && command.child.kill('SIGKILL'),
          );
        };
        const { stdout, stderr } = await run(args, { ...alone(), onStarted });
        expect(stderr).not.toMatch(/There is no flag|cannot be read/);
        expect(stdout + stderr).not.toContain(PASSWORD);
      }
    },
  );
});

test('status finds a daemon that was given a NATS', skipFor(missingServers()), async () => {
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  await using nats = await startNats();
  const options = { cwd: scratch.path, env: { XDG_STATE_HOME: scratch.file('state') } };

  const args = ['snapshot', '--bucket', scratch.file('bak'), '--endpoints', etcd.endpoint, '--nats', nats.url];
  await using daemon = startCli(args, options);
  await daemon.printed('full-stored');
  await runCliOk(['status'], options);
  const second = ['--cluster-name', 'second', '--bucket', scratch.file('bak'), '--endpoints', etcd.endpoint];
  const added = await runCli(['cluster', 'add', '--nats', nats.url, ...second], options);
  expect(added.exitCode, added.stderr).toBe(0);
  await daemon.printed(/"cluster":"second".*full-stored|full-stored.*"cluster":"second"/);
  expect((await runCliOk(['status'], options)).stdout).toMatch(/^second\b/m);
});

test.each(COMMANDS)('etcd-ops $name shows no password of a call that it refuses', async ({ name }) => {
  const user = `root:${PASSWORD}`;
  const calls = [
    [name, '--user', user, '--etcd-username', 'other'],
    [name, `--password=${PASSWORD}`, '--etcd-password', 'other', '-ojson'],
    [name, '--endpoints', `https://${user}@a:1`, '--bucket', `s3://${user}@b`, `nats://${user}@n`],
    [`--user=${user}`, name],
    [`--user=${user}`, `--password=${PASSWORD}`, `${name}s`],
  ];
  for (const args of calls) {
    let shown = '';
    const output = { write: (text: string) => (shown += text) };
    // The unknown flag makes sure that no command starts.
    expect(await runProgram([...args, '--unknown'], { environment: {}, stdout: output, stderr: output })).toBe(2);
    expect(shown, args.join(' ')).not.toContain(PASSWORD);
  }
});
