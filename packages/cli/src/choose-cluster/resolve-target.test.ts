import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { openStore as openAnyStore } from '@etcd-ops/core';
import { tempDir, type TempDir } from '@etcd-ops/test-kit';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { readCommandLine } from '../command-line/command-line.ts';
import { COMMANDS } from '../commands/command-list.ts';
import { findCommand } from '../commands/find-command.ts';
import { variableName } from '../options/define-command.ts';
import type { Options } from '../store/locations.ts';
import { resolveTarget } from './resolve-target.ts';

let dir: TempDir;
beforeEach(() => void (dir = tempDir()));
afterEach(async () => {
  vi.unstubAllEnvs();
  await dir.remove();
});

function write(path: string, text = ''): string {
  mkdirSync(dirname(dir.file(path)), { recursive: true });
  writeFileSync(dir.file(path), text);
  return dir.file(path);
}

interface Resolved {
  options: Options;
  told: string[];
  password: string | undefined;
}

/** Does all that precedes the command itself. */
async function resolved(line: string | string[], environment: Record<string, string> = {}): Promise<Resolved> {
  const [name, ...args] = typeof line === 'string' ? line.split(' ') : line;
  const command = await findCommand(name!);
  const read = await readCommandLine(command, args, environment);
  if (read.kind === 'help') throw new Error('help was asked for');
  const told: string[] = [];
  const service = { settings: dir.file('etc'), state: dir.file('state') };
  // A folder stands for each remote bucket.
  const openStore = ({ storageProvider, bucket, storeFolder = '' }: Options) =>
    openAnyStore({
      provider: 'Local',
      bucket: storageProvider === 'Local' ? String(bucket) : dir.file('remote', String(bucket), String(storeFolder)),
    });
  const host = { environment, service, openStore, isTerminal: true, tell: ({ en }: { en: string }) => told.push(en) };
  await using target = await resolveTarget(read, host);
  const file = target.options.etcdPasswordFile;
  return { options: target.options, told, password: file === undefined ? undefined : readFileSync(file, 'utf8') };
}

const REACH_ETCD = [
  'backup',
  ...['snapshot', 'check', 'verify --against-cluster', 'get k --live', 'history k --live', 'diff 1 live', 'undelete k'],
  ...[
    'members',
    'members remove m1',
    'rollback k',
    'recover space',
    'v2 migrate d',
    'ui',
    'mirror --from-cluster --to-endpoints b:1',
  ],
];
const READ_BACKUPS = [
  'backup',
  ...[
    'list',
    'info',
    'at 1h',
    'get k',
    'history k',
    'diff 1',
    'usage',
    'deleted',
    'undelete k',
    'rollback k',
    'restore',
    'status',
    'check',
    'verify',
    'ui',
  ],
  ...[
    'compact',
    'merge',
    'copy',
    'export',
    'gc plan',
    'pin 1',
    'unpin a',
    'protect',
    'recover space',
    'mirror --to-endpoints b:1',
    'mirror promote --time 1h --to-endpoints b:1',
    'mirror promote before-upgrade --to-endpoints b:1',
  ],
];

/** Returns, for each source of settings, the arguments and environment variables that pass the same settings through that source. */
function sourcesOf(settings: Record<string, string>): Record<string, [string[], Record<string, string>]> {
  const entries = Object.entries(settings);
  const file = write('settings.yaml', entries.map(([name, value]) => `${name}: ${JSON.stringify(value)}\n`).join(''));
  return {
    flag: [entries.flatMap(([name, value]) => [`--${name}`, value]), {}],
    variable: [[], Object.fromEntries(entries.map(([name, value]) => [variableName(name), value]))],
    file: [['--config', file], {}],
  };
}

test('every command with flags for etcd or a repository says what it uses, and is in the tables below', () => {
  const listed = (lines: string[]): string[] => lines.map((line) => line.split(' ')[0]!);
  const having = (flag: string): string[] => COMMANDS.filter(({ flags }) => flag in flags).map(({ name }) => name);
  const declaring = COMMANDS.filter(({ uses }) => uses !== undefined).map(({ name }) => name);
  expect(declaring).toEqual(expect.arrayContaining([...having('endpoints'), ...having('bucket')]));
  expect([...listed(REACH_ETCD), 'cluster', 'init', 'status']).toEqual(expect.arrayContaining(having('endpoints')));
  const withOwnLocation = ['snapshot', 'import', 'ensure', 'cluster', 'fleet', 'init', 'members'];
  expect([...listed(READ_BACKUPS), ...withOwnLocation]).toEqual(expect.arrayContaining(having('bucket')));
});

test.each(REACH_ETCD)('etcd-ops %s reaches the same cluster by each source of settings', async (line) => {
  const settings = { endpoints: 'https://a:1', cacert: '/ca', cert: '/c', key: '/k', user: 'root:pw' };
  const ofEtcdctl = Object.entries(settings).map(([name, value]) => [`ETCDCTL_${name.toUpperCase()}`, value] as const);
  const sources = { ...sourcesOf(settings), etcdctl: [[], Object.fromEntries(ofEtcdctl)] as const };
  for (const [source, [args, environment]] of Object.entries(sources)) {
    const { options, password, told } = await resolved([...line.split(' '), ...args], {
      ...environment,
      ETCD_OPS_BUCKET: dir.file('bak'),
    });
    const expected = { endpoints: ['https://a:1'], cacert: '/ca', cert: '/c', key: '/k', etcdUsername: 'root' };
    expect(options, source).toMatchObject(expected);
    expect(password, source).toBe('pw');
    expect(existsSync(options['etcdPasswordFile'] as string), 'the password ends with the call').toBe(false);
    expect(JSON.stringify([options, told])).not.toContain(':pw');
  }
});

test.each([...READ_BACKUPS, 'snapshot', 'import', 'ensure'])(
  'etcd-ops %s takes its repository from each source',
  async (line) => {
    for (const [source, [args, environment]] of Object.entries(
      sourcesOf({ bucket: 's3://b/f', 'cluster-name': 'prod' }),
    )) {
      const { options } = await resolved([...line.split(' '), ...args], environment);
      expect(options, source).toMatchObject({
        storageProvider: 'S3',
        bucket: 'b',
        storeFolder: 'f',
        clusterName: 'prod',
      });
    }
  },
);

describe('on a host with the installed service', () => {
  const install = (): void => {
    write(
      'etc/snapshot.env',
      '; old\nETCD_OPS_ENDPOINTS="https://a:1"\nETCD_OPS_CACERT=ca.crt\nETCD_OPS_CLUSTER_NAME=prod\n',
    );
    write('state/backups/prod/t00000001/full');
  };
  const fleet = (...names: string[]): string =>
    write(
      'etc/clusters.yaml',
      JSON.stringify({
        clusters: names.map((name) => ({ name, endpoints: [`${name}:1`], store: { provider: 'Local', bucket: '/b' } })),
      }),
    );

  test.each(READ_BACKUPS)('etcd-ops %s needs no flag for the backups', async (line) => {
    install();
    const { options, told } = await resolved(line);
    expect(options).toMatchObject({ bucket: dir.file('state/backups'), clusterName: 'prod' });
    expect(told).toEqual([expect.stringMatching(/^Cluster prod$|^Target: .*\bprod\b/)]);
    const { told: verbose } = await resolved(`${line} --verbose`);
    expect(verbose[0]).toMatch(/^Cluster prod, known from .*snapshot\.env: etcd at https:\/\/a:1, backups in /);
  });

  test.each(REACH_ETCD.filter((line) => !/^(?:snapshot|ui)/.test(line)))(
    'etcd-ops %s needs none for etcd',
    async (line) => {
      install();
      expect((await resolved(line)).options).toMatchObject({
        endpoints: ['https://a:1'],
        cacert: dir.file('state/ca.crt'),
      });
    },
  );

  test('what creates backups, or runs before etcd starts, does not take whichever cluster is there', async () => {
    install();
    for (const line of ['snapshot', 'import', 'ensure']) {
      expect((await resolved(line)).options).toMatchObject({ bucket: 'default.bak', clusterName: 'etcd.bak' });
    }
    expect((await resolved('ensure --cluster-name prod')).options['bucket']).toBe(dir.file('state/backups'));
  });

  test('its certificates go to no other cluster, and its endpoints to no other repository', async () => {
    install();
    expect((await resolved('undelete k --endpoints b:1')).options).not.toHaveProperty('cacert');
    expect((await resolved('get k --live', { ETCDCTL_ENDPOINTS: 'b:1' })).options).not.toHaveProperty('cacert');
    expect((await resolved('undelete k --bucket copy --cluster-name prod')).options).not.toHaveProperty('endpoints');
  });

  test('its backups are not paired with another etcd, and the console reads them while it is stopped', async () => {
    install();
    for (const line of ['ui', 'recover space', 'check']) {
      expect((await resolved(`${line} --endpoints b:1`)).options['bucket'], line).toBe('default.bak');
    }
    expect((await resolved('ui')).options).not.toHaveProperty('stateDir');
  });

  test('the safety backup of a change goes to its repository, however the endpoint is named', async () => {
    install();
    const own = { bucket: dir.file('state/backups'), clusterName: 'prod' };
    expect((await resolved('members promote m2 -e a:1')).options).toMatchObject(own);
    expect((await resolved('members promote m2', { ETCDCTL_ENDPOINTS: 'a:1' })).options).toMatchObject(own);
    expect((await resolved('members promote m2 -e b:1')).options['bucket']).toBe('default.bak');
  });

  test('the credentials of a remote store come from its file', async () => {
    write('etc/snapshot.env', 'ETCD_OPS_BUCKET=s3://backups/etcd\nAWS_PROFILE=backups\nNODE_OPTIONS=--inspect\n');
    vi.stubEnv('AWS_PROFILE', undefined);
    expect((await resolved('list')).options).toMatchObject({ storageProvider: 'S3', bucket: 'backups' });
    expect(process.env['AWS_PROFILE']).toBe('backups');
    expect(process.env['NODE_OPTIONS']).not.toBe('--inspect');
  });

  test('one of several clusters must be named', async () => {
    write('etc/snapshot.env', '# The service has never run.\n');
    fleet('prod', 'test');
    await expect(resolved('undelete k')).rejects.toThrow(
      'It is unclear which cluster you mean. Known clusters: prod (/b), test (/b)',
    );
    await expect(resolved('members remove m1')).rejects.toThrow('It is unclear which cluster you mean. Known clusters');
    await expect(resolved('members --cluster-name prd')).rejects.toThrow('did you mean prod?');
    expect((await resolved('undelete k --cluster-name test')).options).toMatchObject({
      bucket: '/b',
      endpoints: ['test:1'],
    });
    expect((await resolved('status')).options['stateDir']).toBe(dir.file('state/up'));
  });

  test('a cluster is not the only one while a source cannot be read', async () => {
    install();
    write('etc/clusters.yaml', 'clusters: [');
    await expect(resolved('undelete k')).rejects.toThrow('It is unclear which cluster you mean. Known clusters');
  });
});

test.each([
  ['get k --endpoints a:1 --cacert c', '--endpoints, --cacert have no effect: without --live, only backups are read'],
  ['diff 1 2 -e a:1', '-e has no effect: without live'],
  ['usage --from-file f --bucket b', '--bucket has no effect: the command reads a file'],
  ['undelete k --nats n --cluster-name c --endpoints a:1', '--endpoints has no effect: with --nats'],
  ['verify --endpoints a:1', 'without --against-cluster'],
])('etcd-ops %s says which flags have no effect', async (line, note) => {
  expect((await resolved(line)).told[0]).toContain(note);
});

test('variables that serve other commands are not called idle', async () => {
  expect((await resolved('get k', { ETCD_OPS_ENDPOINTS: 'a:1' })).told).toEqual([]);
});

test.each([
  ['undelete k -e a:1', 'etcd at a:1'],
  ['undelete k --nats nats://u:pw@n --cluster-name c', 'the cluster c of the fleet at nats://n'],
  ['members remove m1 -e a:1', 'etcd at a:1'],
  ['recover space --bucket /b', 'the cluster etcd.bak, whose backups are in /b'],
  ['restore --data-dir /d', '/d'],
  ['restore --files-to /f', '/f'],
  ['ensure --data-dir /d', '/d'],
  ['gc apply --bucket s3://b/f', 'the backups of etcd.bak in s3://b/f'],
  ['snapshot --once --bucket /b', 'the backups of etcd.bak in /b'],
  ['copy --to-bucket oss://c', 'oss://c'],
  ['export --to-dir /e', '/e'],
  ['mirror --to-endpoints b:1', 'etcd at b:1'],
  ['cluster remove --state-dir /s', 'the daemon of /s'],
])('etcd-ops %s names its target', async (line, target) => {
  expect((await resolved(line)).told).toEqual([`Target: ${target}`]);
});

test.each(['undelete k --plan', 'restore --plan', 'gc plan', 'members list', 'restore -o json'])(
  'etcd-ops %s names none',
  async (line) => expect((await resolved(line)).told).toEqual([]),
);

describe('with only a remote bucket', () => {
  beforeEach(() => {
    write('remote/b/prod/t00000001/full');
    write('remote/b/photos/2026/cat');
  });

  test.each(READ_BACKUPS)('etcd-ops %s needs no name for its only cluster', async (line) => {
    expect((await resolved(`${line} --bucket s3://b`)).options['clusterName']).toBe('prod');
  });

  test('the folder of the cluster may be named instead', async () => {
    const { options } = await resolved('restore --bucket s3://b/prod');
    expect(options).toMatchObject({ bucket: 'b', storeFolder: undefined, clusterName: 'prod' });
  });

  test('several clusters are listed, unless one has the default name', async () => {
    write('remote/b/test/t00000001/full');
    expect((await resolved('list --bucket s3://b')).told).toEqual([
      expect.stringContaining('of prod, test. Select one'),
    ]);
    write('remote/b/etcd.bak/t00000001/full');
    expect(await resolved('list --bucket s3://b')).toMatchObject({ options: { clusterName: 'etcd.bak' }, told: [] });
  });

  test('the safety backup of another etcd does not go to that cluster', async () => {
    expect((await resolved('recover space --bucket s3://b -e other:1')).options['clusterName']).toBe('etcd.bak');
  });
});

test.for([
  ...['restore', 'ensure', 'get k', 'diff 1', 'history k', 'at 1h', 'usage', 'pin 1', 'protect', 'gc plan --before 1'],
  ...['recover quorum', 'undelete k', 'rollback k', 'ui'].map((line) => `${line} --endpoints 127.0.0.1:1`),
  'mirror promote --to-endpoints 127.0.0.1:1',
  'gc plan',
  'list',
])('%s looks for the daemon in which changes may wait, if it reads a state', async (line) => {
  write('backups/prod/cluster.json', '{}');
  const { options } = await resolved([...line.split(' '), '--bucket', dir.file('backups'), '--cluster-name', 'prod']);
  expect('capturedBy' in options).toBe(line !== 'gc plan' && line !== 'list');
});
