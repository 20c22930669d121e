import { execFile } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import {
  clusterKey,
  clusterSpecs,
  clusterSpecSchema,
  connectBus,
  doneSubject,
  ensureTopology,
  HISTORY_STREAM,
  inboxPrefix,
  renderAccounts,
  type Bus,
} from '@etcd-ops/bus';
import { createRestorerService, restorerSettings } from '@etcd-ops/restorer';
import { createLogger, createMetrics, createServiceContext, runServices } from '@etcd-ops/service-kit';
import {
  distinctEtcdVersions,
  eventually,
  findBinary,
  missingBinary,
  programMain,
  startEtcd,
  startNats,
  tempDir,
} from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';

const MAIN = programMain();
const execute = promisify(execFile);
const passwordOf = (role: string): string => `password-of-${role}`;

/** Larger than a message of NATS, and than two of them in base64. */
const LARGE = Buffer.alloc(1_400_000, 'large value ').toString('base64');

/** Stands in for `kubectl get namespaces`. */
const LIST_NAMESPACES = `const { clusters: [{ cluster }], users: [{ user }] } = JSON.parse(fs.readFileSync(process.env.KUBECONFIG));
const options = { ca: fs.readFileSync(cluster['certificate-authority']), headers: { authorization: 'Bearer ' + user.token } };
https.get(cluster.server + '/api/v1/namespaces', options, (response) => response.pipe(process.stdout));`;

test('restorers print what the command reads itself, for users with the right to read', async (ctx) => {
  const version = distinctEtcdVersions().at(-1);
  if (version === undefined) return ctx.skip(missingBinary('etcd'));
  if (findBinary('nats-server') === undefined) return ctx.skip(missingBinary('nats-server'));
  await using dir = tempDir();
  await using etcd = await startEtcd({ version });
  const put = async (key: string, value: string): Promise<void> => {
    const body = JSON.stringify({ key: Buffer.from(key).toString('base64'), value });
    expect((await fetch(`${etcd.endpoint}/v3/kv/put`, { method: 'POST', body })).ok).toBe(true);
  };
  const cli = async (...args: string[]): Promise<string> => {
    const options = { encoding: 'latin1' as const, maxBuffer: 2 ** 27, cwd: dir.path };
    return (await execute(process.execPath, [MAIN, ...args], options)).stdout;
  };
  const repository = ['--bucket', dir.file('store'), '--cluster-name', 'prod'];
  await put('/app/large', LARGE);
  for (const name of ['kept', 'changed', 'deleted']) await etcd.etcdctl('put', `/app/${name}`, 'old');
  await put('/registry/example.com/widgets/shop/one', Buffer.from([0, 255, 10]).toString('base64'));
  await etcd.etcdctl('put', '/registry/namespaces/default', '{"apiVersion":"v1","kind":"Namespace"}');
  await cli('snapshot', '--once', '--endpoints', etcd.endpoint, ...repository);
  await etcd.etcdctl('put', '/app/changed', 'new');
  await etcd.etcdctl('del', '/app/deleted');
  await cli('snapshot', '--once', '--endpoints', etcd.endpoint, ...repository);

  await using nats = await startNats({
    config: renderAccounts({ credentialOf: ({ name }) => ({ password: JSON.stringify(passwordOf(name)) }) }),
    access: { user: 'operator', pass: passwordOf('operator') },
  });
  await using stack = new AsyncDisposableStack();
  const connectAs = async (user: string): Promise<Bus> => {
    const access = { url: nats.url, user, pass: passwordOf(user), inboxPrefix: inboxPrefix(user) };
    return stack.use(await connectBus({ ...access, name: user }));
  };
  const core = await connectAs('operator');
  await ensureTopology(core, { part: 'core' });
  const ops = await connectAs('operator-ops');
  await ensureTopology(ops, { part: 'ops' });
  const store = { provider: 'Local', bucket: dir.file('store') };
  const spec = clusterSpecSchema.parse({ version: 1, name: 'prod', endpoints: [etcd.endpoint], store });
  await clusterSpecs(core).create(clusterKey('prod'), spec);
  const logger = createLogger({ level: 'silent', name: 'test' });
  const context = stack.use(
    await createServiceContext({
      bus: await connectAs('restorer'),
      ops: await connectAs('restorer-ops'),
      logger,
      metrics: createMetrics('test'),
      stateDir: dir.file('state'),
      spoolDir: dir.file('spool'),
    }),
  );
  const writers = dir.file('writers');
  await mkdir(join(writers, 'prod'), { recursive: true });
  await writeFile(join(writers, 'prod', 'endpoints'), `${etcd.endpoint}\n`);
  const stop = new AbortController();
  const restorer = createRestorerService(context, restorerSettings.parse({ undeleteAuthDir: writers }));
  const running = runServices([restorer], { logger, signal: stop.signal, drainTimeoutMs: 20_000 });
  stack.defer(async () => {
    stop.abort();
    await running;
  });
  await eventually(() => restorer.health().ready);

  const access = async (user: string): Promise<string[]> => {
    await writeFile(dir.file(user), passwordOf(user), { mode: 0o600 });
    const named = ['--nats-ops-user', user, '--nats-ops-password-file', dir.file(user)];
    return ['--nats', nats.url, ...named, '--cluster-name', 'prod'];
  };
  const reader = await access('reader-ops');
  const lines = [
    ['get', '--prefix', '/', '-w', 'json'],
    [
      'get',
      '--prefix',
      '/app/',
      '--before-delete',
      '/app/deleted',
      '--keys-only',
      '--order',
      'DESCEND',
      '--limit',
      '2',
    ],
    ['get', '--namespace', 'shop', '--count-only'],
    ['history', '--prefix', '/', '--diff', '-o', 'json'],
    ['diff', '5', 'latest', '--values', '-o', 'json'],
    ['usage', '--depth', '1', '--since', '5', '-o', 'json'],
  ];
  for (const line of lines) {
    const cache = line[0] === 'history' ? [] : ['--cache-dir', dir.file('cache')];
    const own = await cli(...line, ...repository, ...cache);
    expect(own.length).toBeGreaterThan(1);
    expect(await cli(...line, ...reader), line.join(' ')).toBe(own);
  }
  const listed = await cli('at', ...reader, '--', process.execPath, '-e', LIST_NAMESPACES);
  expect(JSON.parse(listed)).toMatchObject({ items: [{ kind: 'Namespace', metadata: { resourceVersion: '7' } }] });
  const observer = await access('observer-ops');
  await expect(cli('get', '/app/kept', ...observer)).rejects.toThrow(
    /rejected the credentials, or the NATS user is missing a permission/,
  );
  await expect(cli('get', '/app/kept', ...reader, '--revision', '999')).rejects.toThrow(/999/);

  const before = await etcd.etcdctl('get', '/app/', '--prefix');
  await etcd.etcdctl('del', '/app/', '--prefix');
  const back = ['undelete', '--prefix', '/app/', '--revision', '9', '--yes', '-o', 'json'];
  await expect(cli(...back, ...reader)).rejects.toThrow(
    /rejected the credentials, or the NATS user is missing a permission/,
  );
  const operator = await access('operator-ops');
  expect(JSON.parse(await cli(...back, '--plan', ...operator))).toMatchObject({ returns: [{}, {}, {}], present: 0 });
  expect(JSON.parse(await cli(...back, ...operator))).toMatchObject({ written: 3, changedMeanwhile: [] });
  expect(await etcd.etcdctl('get', '/app/', '--prefix')).toBe(before);
  const subject = { last_by_subj: doneSubject('undelete', 'prod') };
  const line = await (await ops.jsm()).streams.getMessage(HISTORY_STREAM, subject);
  expect(line.json()).toMatchObject({
    kind: 'undelete',
    ok: true,
    summary: { prefix: '/app/', revision: 9, written: 3 },
  });
});
