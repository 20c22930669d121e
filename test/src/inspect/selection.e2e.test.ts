import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { missingServers, skipFor, type TempDir, type TestEtcd } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { beforeSuite, runCli, startBackedUpEtcd, type CliResult } from '../fixture/index.ts';

function object(kind: string, name: string, labels: object = {}, more: object = {}): string {
  return JSON.stringify({ apiVersion: 'v1', kind, metadata: { name, uid: `${kind}-${name}`, labels }, ...more });
}

function definition(plural: string, kind: string, names: object): [string, string] {
  const spec = { group: 'example.com', names: { plural, kind, ...names } };
  const name = `${plural}.example.com`;
  return [
    `apiextensions.k8s.io/customresourcedefinitions/${name}`,
    object('CustomResourceDefinition', name, {}, { spec }),
  ];
}

const STORED: readonly [string, string][] = [
  ['namespaces/shop', object('Namespace', 'shop')],
  ['namespaces/blog', object('Namespace', 'blog')],
  ['deployments/shop/web', object('Deployment', 'web', { app: 'web' })],
  ['deployments/shop/api', object('Deployment', 'api', { app: 'api' })],
  ['deployments/blog/web', object('Deployment', 'web', { app: 'web' })],
  ['services/specs/shop/api', object('Service', 'api', { app: 'api' })],
  ['configmaps/shop/web', object('ConfigMap', 'web', { app: 'web' })],
  ['secrets/blog/sealed', 'k8s:enc:aescbc:v1:key:0123456789abcdef'],
  definition('ovens', 'Oven', { shortNames: ['ov'], categories: ['all'] }),
  ['example.com/ovens/shop/big', object('Oven', 'big')],
  definition('mice', 'Mouse', { shortNames: ['ms'] }),
  ['example.com/mice/shop/gone', object('Mouse', 'gone')],
];

describe('selecting keys and objects', skipFor(missingServers()), () => {
  let scratch: TempDir;
  let etcd: TestEtcd;
  let storeFlags: readonly string[];
  let fleet: string[];

  const run = (line: string, where = storeFlags): Promise<CliResult> => runCli([...line.split(' '), ...where]);
  async function keysOf(line: string, where = storeFlags): Promise<string[]> {
    const { exitCode, stdout, stderr } = await run(line, where);
    expect(exitCode, stderr).toBe(0);
    return [...new Set(stdout.match(/(?<=\/registry\/)[^\s"]+/g))].toSorted();
  }

  beforeSuite(async (owned) => {
    const cluster = owned.use(await startBackedUpEtcd({ prepare: (keys) => keys.put('/app/limits', 'one') }));
    const { keys, repository, store } = cluster;
    ({ scratch, etcd } = cluster);
    storeFlags = repository.flags;
    for (const [key, value] of STORED) await keys.put(`/registry/${key}`, value);
    await keys.delete('/registry/example.com/mice/shop/gone');
    await keys.delete('/registry/apiextensions.k8s.io/customresourcedefinitions/mice.example.com');
    await keys.delete('/registry/configmaps/shop/web');
    await store();
    const { url, token } = JSON.parse(readFileSync(join(repository.stateDir, 'nats.json'), 'utf8')) as Record<
      string,
      string
    >;
    writeFileSync(scratch.file('token'), token!);
    fleet = ['--nats', url!, '--nats-token-file', scratch.file('token')];
  });

  const [web, api, service, oven] = [
    'deployments/shop/web',
    'deployments/shop/api',
    'services/specs/shop/api',
    'example.com/ovens/shop/big',
  ];

  test.each([
    ['get deploy web -n shop --rev 0', [web]],
    ['get deploy/web svc/api -nshop', [web, service]],
    ['get --kind Deployment.v1.apps,ov -n shop', [api, web, oven]],
    ['get all -n shop', [api, web, oven, service]],
    ['get deploy -A -l app=web', ['deployments/blog/web', web]],
    ['get ns shop', ['namespaces/shop']],
    ['history ms -A', ['example.com/mice/shop/gone']],
    ['diff 2 latest /registry/deployments/shop/ --prefix', [api, web]],
    ['diff 2 deploy,svc -n shop -l app!=web', [api, service]],
    ['usage /registry/deployments/ --depth 3', ['deployments/blog/', 'deployments/shop/']],
  ])('%s', async (line, keys) => {
    expect(await keysOf(line)).toEqual(keys);
  });

  test('restorers read the same words, and the only cluster of a fleet needs no name', async () => {
    expect(await keysOf('get ov,deploy -n shop -l app!=api', fleet)).toEqual([web, oven]);
    expect(await keysOf('diff 2 latest ov -A', fleet)).toEqual([oven]);
    expect((await run('get deploymnt -A', fleet)).stderr).toContain('Did you mean deployment?');
    expect(await run('get /app/limit', fleet)).toMatchObject({
      exitCode: 0,
      stdout: '',
      stderr: expect.stringContaining('was not found') as string,
    });
    expect((await run('list --verbose', fleet)).stderr).toContain('Cluster prod, known from the fleet');
  });

  test.each([
    ['diff 2 latest --kind deploymnt', 'Did you mean deployment?'],
    ['get secrets -A -l app=web', 'The labels of encrypted objects cannot be read'],
  ])('%s is refused', async (line, says) => {
    const { exitCode, stdout, stderr } = await run(line);
    expect({ exitCode, stdout }, stderr).toEqual({ exitCode: 2, stdout: '' });
    expect(stderr).toContain(says);
  });

  test.each([
    ['diff 2 latest deploy/wbe -n shop', /No key differs/, 'Did you mean deployments/web -n shop?'],
    ['get deploy api -n blog', /^$/, 'Did you mean deployments/api -n shop?'],
    ['history cm -n shpo', /^The backups contain no changes/, 'Did you mean -n shop?'],
    ['get /app/limist', /^$/, 'Did you mean /app/limits?'],
    ['get /registry/', /^$/, 'Did you mean --prefix /registry/?'],
    ['get --namespace never -o json', /"items": ?\[\s*\]/, 'The namespace never was not found'],
    ['history /never -o json', /^\{.*\[\s*\]\s*\}\s*$/s, 'The key "/never" was not found'],
    ['usage -n never -o json', /^\{/, 'The namespace never was not found'],
  ])('%s gives the empty answer with a hint', async (line, answer, hint) => {
    const { exitCode, stdout, stderr } = await run(line);
    expect(exitCode, stderr).toBe(0);
    expect(stdout).toMatch(answer);
    expect(stderr).toContain(hint);
  });

  test('what once existed is no typing error', async () => {
    expect(await run('get cm web -n shop')).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining('No such object') as string,
    });
    expect(await run('diff latest latest /app/limits')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining('No key differs') as string,
    });
  });

  test('undelete takes the same words', async () => {
    const where = [...storeFlags, '-e', etcd.endpoint, '--plan', '--accept', 'api-version', '-o', 'json'];
    const returned = async (line: string): Promise<string[]> => {
      const { stdout, stderr } = await run(`undelete ${line}`, where);
      expect(stdout, stderr).not.toBe('');
      const { returns, leftOut } = JSON.parse(stdout) as Record<'returns' | 'leftOut', { key: string }[]>;
      expect(leftOut, line).toEqual([]);
      return returns.map(({ key }) => key);
    };
    for (const line of ['cm web -n shop', 'configmap/web', '-l app=web -n shop']) {
      expect(await returned(line), line).toEqual(['/registry/configmaps/shop/web']);
    }
    // Its definition is gone, too, so it is selected but cannot return alone.
    expect((await run('undelete ms/gone -n shop', where)).stdout).toContain('/registry/example.com/mice/shop/gone');
    expect((await run('undelete cm wbe -n shop', where)).stderr).toContain('Did you mean configmaps/web -n shop?');
  });
});
