import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { promisify } from 'node:util';
import type {
  LiveState,
  RestorePlan,
  RollbackSummary,
  SnapshotPlan,
  SnapshotState,
  Timeline,
  UndeleteSummary,
} from '@etcd-ops/http-api';
import {
  COMMAND_VARIABLES,
  createAuthority,
  eventually,
  findBinary,
  freePorts,
  missingServers,
  QUIET_SCHEDULE,
  skipFor,
  startEtcd,
  tempDir,
  type TempDir,
  type TestEtcd,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { beforeSuite, Keys, startCli, WRAPPER } from '../fixture/index.ts';
import { offeredRepair, runCopied } from './offered-commands.ts';
import { startWithUi, type RunningUi } from './start-ui.ts';

const WAIT = { timeoutMs: 120_000 };

describe('the console of a daemon', skipFor(missingServers()), () => {
  let scratch: TempDir;
  let secured: TestEtcd;
  let plain: TestEtcd;
  let daemon: RunningUi;
  let up: string[];
  /** The point in time at which `secured` has its key. */
  let at = '';

  beforeSuite(async (owned) => {
    scratch = owned.use(tempDir());
    const authority = createAuthority(scratch.path, 'etcd');
    secured = owned.use(await startEtcd({ tls: { ...authority.issue('server'), clientCertAuth: true } }));
    plain = owned.use(await startEtcd());
    await secured.etcdctl('put', 'app/limit', '100');
    await secured.etcdctl('user', 'add', 'root:geheim');
    await secured.etcdctl('user', 'grant-role', 'root', 'root');
    await secured.etcdctl('auth', 'enable');
    writeFileSync(scratch.file('password'), 'geheim\n', { mode: 0o600 });
    const { caFile, certFile, keyFile } = authority.issue('backup');
    const clusters = [
      {
        name: 'secured',
        endpoints: [secured.endpoint],
        tls: { caFile, certFile, keyFile },
        auth: { username: 'root', passwordFile: scratch.file('password') },
      },
      { name: 'plain', endpoints: [plain.endpoint] },
    ];
    writeFileSync(
      scratch.file('clusters.yaml'),
      JSON.stringify({
        defaults: {
          store: { provider: 'Local', bucket: scratch.file('store') },
          snapshots: { schedule: QUIET_SCHEDULE },
          proof: { schedule: QUIET_SCHEDULE },
        },
        clusters,
      }),
    );
    mkdirSync(scratch.file('restored'));
    up = [
      'up',
      '--config',
      scratch.file('clusters.yaml'),
      '--state-dir',
      scratch.file('state'),
      '--restore-root',
      scratch.file('restored'),
    ];
    daemon = await startWithUi(...up, '--ui', '--write-clusters', 'secured');
    // A test replaces it.
    owned.defer(() => daemon[Symbol.asyncDispose]());
    await eventually(async () => {
      const { revision, timeline } = (await daemon.ask<Timeline>('clusters/secured/timeline')).newest!;
      at = `${revision}@${timeline}`;
    }, WAIT);
  });

  /** Runs an offered command as an operator does on a host where no daemon is registered. */
  const runOffered = async ([name, ...words]: readonly string[], ...more: string[]): Promise<void> => {
    expect(name).toBe('etcd-ops');
    const env = { ...process.env, ...COMMAND_VARIABLES, XDG_STATE_HOME: scratch.file('elsewhere') };
    await promisify(execFile)(WRAPPER, [...words, ...more], { cwd: scratch.file('restored'), env });
  };

  test('reaches every cluster as the daemon does, writes only where allowed, and offers an undelete and a rollback that work', async () => {
    expect(await daemon.ask<LiveState>('clusters/plain/live')).toMatchObject({ state: 'live', canWrite: false });
    const removal = { changes: [{ key: 'app/limit', expect: 2 }] };
    expect(await daemon.ask('clusters/plain/live/writes', removal)).toMatchObject({ code: 'WRITES_OFF' });
    expect(await daemon.ask('clusters/secured/live/writes', removal)).toMatchObject({ outcome: 'done' });

    const plan = async (more: object): Promise<string[]> =>
      (
        await daemon.ask<UndeleteSummary>(`clusters/secured/moments/${at}/plan`, {
          select: { prefix: 'app/' },
          ...more,
        })
      ).command;
    const command = await plan({});
    expect((await plan({ now: at })).toSorted()).toEqual(command.toSorted());
    expect(command).toEqual(expect.arrayContaining([scratch.file('store'), secured.endpoint]));
    expect(command.join(' ')).not.toContain('geheim');
    await runOffered(command, '--yes');
    expect(await daemon.ask('clusters/secured/live/value?key=app/limit')).toMatchObject({ value: { text: '100' } });

    const added = { changes: [{ key: 'app/added', expect: 0, put: { text: 'later' } }] };
    expect(await daemon.ask('clusters/secured/live/writes', added)).toMatchObject({ outcome: 'done' });
    const select = { prefix: 'app/' };
    const rollback = await daemon.ask<RollbackSummary>(`clusters/secured/moments/${at}/rollback-plan`, { select });
    await runOffered(rollback.command, '--yes');
    expect(await daemon.ask('clusters/secured/live/value?key=app/added')).not.toHaveProperty('value');
  });

  test('a separate console admits the users of its file, and goes on after a restart of the daemon', async () => {
    const [port] = await freePorts(1);
    writeFileSync(scratch.file('access.yaml'), `listen: 127.0.0.1:${port}\n`);
    const adding = promisify(execFile)(WRAPPER, ['ui-user', 'add', 'ada', '--role', 'admin', '--all-clusters'], {
      cwd: scratch.path,
    });
    adding.child.stdin?.end('correct horse battery\n');
    await adding;
    await using _ui = startCli([
      'ui',
      '--state-dir',
      scratch.file('state'),
      '--access-file',
      scratch.file('access.yaml'),
    ]);
    const api = `http://127.0.0.1:${port}/api/v1`;
    await eventually(() => fetch(`${api}/session`), WAIT);
    const body = JSON.stringify({ user: 'ada', password: 'correct horse battery' });
    const signedIn = await fetch(`${api}/session`, {
      method: 'POST',
      body,
      headers: { 'content-type': 'application/json' },
    });
    expect(signedIn.status).toBe(200);
    const headers = { cookie: signedIn.headers.get('set-cookie')!.split(';')[0]! };
    const ask = async (path: string): Promise<unknown> => await (await fetch(`${api}/${path}`, { headers })).json();
    // Its flags do not say that other people may see running clusters.
    expect(await ask('clusters/secured/live')).toMatchObject({ state: 'none' });

    daemon.command.child.kill('SIGTERM');
    expect(await daemon.command.result).toMatchObject({ exitCode: 0 });
    daemon = await startWithUi(...up, '--ui');
    await eventually(async () => expect(await ask('clusters/secured/timeline')).toHaveProperty('newest'), WAIT);
    expect(await ask('audit')).toMatchObject({
      isStored: true,
      actions: [{ user: 'ada', action: 'POST /api/v1/session' }],
    });
  }, 300_000);

  test('gives a snapshot file, and commands for restores that work; the plan refuses a directory in use', async () => {
    const moment = `clusters/secured/moments/${at}`;
    let state: SnapshotState | undefined;
    await eventually(
      async () => (state = await daemon.ask<SnapshotState>(`${moment}/snapshot?watched=false`)).state === 'ready',
      WAIT,
    );
    const file = Buffer.from(await (await daemon.send(`${moment}/snapshot/file?watched=false`)).arrayBuffer());
    expect(state).toMatchObject({ sha256: createHash('sha256').update(file).digest('hex') });
    await runOffered((await daemon.ask<SnapshotPlan>(`${moment}/snapshot-plan?watched=false`)).command);
    expect(existsSync(scratch.file(`restored/secured-${parseInt(at)}.db`))).toBe(true);

    const requestBody = {
      isWatched: false,
      members: [{ name: 'm1', peerUrl: plain.peerUrls[0], dataDir: scratch.file('restored/m1') }],
    };
    let plan: RestorePlan | undefined;
    // The watcher first asks the members some seconds after its start.
    await eventually(
      async () =>
        (plan = await daemon.ask<RestorePlan>('clusters/plain/restore-plan', requestBody)).answering?.length === 1,
      WAIT,
    );
    const asFile = await daemon.ask<RestorePlan>('clusters/plain/restore-plan', { ...requestBody, asFile: true });
    await runOffered(asFile.command);
    expect(existsSync(scratch.file(`restored/plain-${asFile.revision}.db`))).toBe(true);
    await runOffered(plan!.command);
    expect(await daemon.ask('clusters/plain/restore-plan', requestBody)).toMatchObject({
      status: expect.any(Number),
      title: expect.stringContaining('restored/m1'),
    });

    // A repair takes a backup first, so it needs the store as well.
    const [peerPort] = await freePorts(1);
    const learner = { peerURLs: [`http://127.0.0.1:${peerPort}`], isLearner: true };
    await eventually(() => new Keys(plain).call('cluster/member/add', learner), WAIT);
    const repair = await offeredRepair(daemon.ask, 'plain');
    expect(repair).toContain(`--cluster-name plain --bucket ${scratch.file('store')} --endpoints ${plain.endpoint}`);
    expect(JSON.parse(await runCopied(`${repair} --plan -o json`, scratch))).toMatchObject({
      steps: expect.arrayContaining(['promote']),
    });

    // The restored member takes the place of the old one.
    await plain.stop();
    const [, ...flags] = plan!.starts![0]!.command;
    expect(flags).toContain(`--listen-client-urls=${plain.endpoint}`);
    const etcd = execFile(findBinary('etcd', plain.version)!, flags, { maxBuffer: Infinity });
    const ended = new Promise((resolve) => etcd.on('close', resolve));
    try {
      await eventually(() => new Keys(plain).put('runs', 'again'), WAIT);
    } finally {
      etcd.kill('SIGKILL');
      await ended;
    }
  }, 300_000);
});
