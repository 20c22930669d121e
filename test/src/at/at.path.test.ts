import { existsSync } from 'node:fs';
import { findBinary, missingServers, skipFor } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { beforeSuite, knownHistory, runCli, startCli, type KnownHistory } from '../fixture/index.ts';

/** Stands in for kubectl: it reads the kubeconfig, asks for the paths in its arguments, and prints what it got. */
const CLIENT = `
import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { json } from 'node:stream/consumers';
const config = JSON.parse(readFileSync(process.env.KUBECONFIG, 'utf8'));
const { server, 'certificate-authority': caFile } = config.clusters[0].cluster;
const ask = (method, path, token = config.users[0].user.token) => new Promise((resolve, reject) => {
  const options = { method, ca: readFileSync(caFile), headers: { authorization: 'Bearer ' + token } };
  request(server + path, options, (response) => resolve(json(response))).on('error', reject).end();
});
const answers = await Promise.all(process.argv.slice(1).map((line) => ask(...line.split(' '))));
console.log(JSON.stringify({ context: config['current-context'], answers, env: process.env }));
process.exitCode = 7;`;

describe('etcd-ops at', skipFor(missingServers()), () => {
  let history: KnownHistory;
  beforeSuite(async () => (history = await knownHistory()));
  const at = (moment: readonly string[], program: readonly string[]): string[] => [
    'at',
    ...moment,
    ...history.repository.flags,
    '--',
    ...program,
  ];

  test('a program reads a deleted namespace, cannot write, and has no way to the running cluster', async () => {
    const shop = '/api/v1/namespaces/shop';
    const requests = [`GET ${shop}/configmaps`, `DELETE ${shop}`, `GET ${shop}/pods/web/log`];
    // The second of these tokens is as long as the right one.
    requests.push(`GET ${shop} wrong`, `GET ${shop} ${'w'.repeat(43)}`);
    const live = { KUBECONFIG: '/live', HELM_KUBETOKEN: 'live', KUBERNETES_SERVICE_HOST: 'live', ETCDCTL_USER: 'live' };
    const { exitCode, stdout, stderr } = await runCli(
      at(['--before-delete-namespace', 'shop'], [process.execPath, '--input-type=module', '-e', CLIENT, ...requests]),
      { env: live },
    );
    expect(exitCode, stderr).toBe(7);
    const { context, answers, env } = JSON.parse(stdout) as { context: string; answers: object[]; env: typeof live };
    expect(answers).toMatchObject([
      { kind: 'ConfigMapList', items: [{ data: { greeting: 'Welcome' } }] },
      { code: 403, message: expect.stringMatching(/undelete.*rollback/) as string },
      { code: 400, message: expect.stringContaining('etcd does not store logs') as string },
      { code: 401 },
      { code: 401 },
    ]);
    expect(context).toMatch(/^prod@\d{4}-.*Z$/);
    // One more revision deleted the jobs, before the namespace was marked.
    expect(stderr).toContain(`${context}, revision ${history.moments.beforeDeletions.revision + 1}.`);
    expect(Object.entries(live).filter(([name, value]) => env[name as keyof typeof live] === value)).toEqual([]);
    expect(existsSync(env.KUBECONFIG)).toBe(false);
  });

  test('etcdctl gets an etcd at that revision', async () => {
    const etcdctl = [findBinary('etcdctl', '3')!, '--dial-timeout=100s', '--command-timeout=100s'];
    const { stdout, stderr } = await runCli(
      at([String(history.moments.updated.revision)], [...etcdctl, 'get', '/config/colour']),
    );
    expect(stdout, stderr).toBe('/config/colour\ngreen\n');
    expect(stderr).toContain('Writes to this copy are discarded');
  });

  test.each(['undelete', 'rollback'])('%s refuses the etcd of the past', async (command) => {
    const { stdout } = await runCli(at(['latest'], [process.execPath, '-p', 'JSON.stringify(process.env)']));
    const own = Object.entries(JSON.parse(stdout) as Record<string, string>).filter(([name]) =>
      /^ETCD_?OPS_.*ENDPOINT/.test(name),
    );
    const words = [command, '--prefix', '/jobs/', '--revision', '5', '--yes', ...history.repository.flags];
    const { exitCode, stderr } = await runCli(words, { env: Object.fromEntries(own) });
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining('Type exit to leave this shell')]);
  });

  test('a signal reaches the program', async () => {
    await using command = startCli(at(['latest'], ['sh', '-c', 'echo running; exec sleep 600']));
    await command.printed(/^running$/m);
    expect(await command.stop('SIGTERM')).toMatchObject({ exitCode: 143 });
  });

  test('a flag that names another cluster is refused', async () => {
    const { exitCode, stderr } = await runCli(at(['latest'], ['kubectl', '--kubeconfig=/nonexistent', '-o', 'json']));
    expect([exitCode, stderr]).toEqual([2, expect.stringMatching(/^etcd-ops: --kubeconfig would connect/)]);
  });

  test('get prints a table only where no script reads its pairs', async () => {
    const get = ['get', 'cm', '-n', 'shop', '--revision', String(history.moments.created.revision)];
    expect((await history.repository.run(get)).stdout).toMatch(/^\/registry\/configmaps\/shop\/settings\n\{/);
    expect((await history.repository.run([...get, '-o', 'wide'])).stdout).toMatch(/^NAME +DATA +AGE\nsettings +1 /);
  });
});
