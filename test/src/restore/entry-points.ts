import { randomUUID } from 'node:crypto';
import { gunzipSync } from 'node:zlib';
import type { TestEtcd } from '@etcd-ops/test-kit';
import { runCli, type BackedUpEtcd, type Daemon } from '../fixture/index.ts';

/** The key that every situation writes last. */
export const KEY = '/setting';

export interface Site extends Pick<BackedUpEtcd, 'scratch' | 'repository'> {
  etcd: TestEtcd;
  daemon: Daemon;
  /** The target of the mirrors. */
  standby: TestEtcd;
}

/** The requested point in time. If no field is set, it means the newest state. */
export type Asked = { time?: string; snapshot?: string };

export interface EntryPoint {
  name: string;
  /** The ways of selecting a point in time that this entry point does not support. */
  lacks?: (keyof Asked | 'latest')[];
  /** Finds the chosen revision in the output. By default, it is the first field of that name. */
  revision?: RegExp;
  /** Returns all that the user gets to see. */
  ask: (site: Site, asked: Asked) => Promise<string>;
}

const flagsOf = (asked: Asked): string[] => Object.entries(asked).flatMap(([name, value]) => [`--${name}`, value]);
const wordOf = ({ time, snapshot }: Asked): string => time ?? snapshot ?? 'latest';
const newDirectory = ({ scratch }: Site): string => scratch.file(randomUUID());

function command(wordsOf: (asked: Asked, site: Site) => string[]): EntryPoint['ask'] {
  return async (site, asked) => {
    const { stdout, stderr } = await runCli([...wordsOf(asked, site), ...site.repository.flags, '-o', 'json']);
    return stdout + stderr;
  };
}

function request(subject: string, fieldsOf: (asked: Asked, site: Site) => object): EntryPoint['ask'] {
  return async (site, asked) => {
    const body = JSON.stringify({ cluster: site.repository.cluster, ...fieldsOf(asked, site) });
    const text = (await site.daemon.tasks.bus.nc.request(`etcdops.${subject}`, body, { timeout: 120_000 })).string();
    const { parts } = JSON.parse(text) as { parts?: { json: string }[] };
    return parts === undefined ? text : gunzipSync(Buffer.from(parts[0]!.json, 'base64')).toString();
  };
}

function mirrorFlags({ standby }: Site, name: string): string[] {
  return ['--from-repository', '--to-endpoints', standby.endpoint, '--mirror-name', name, '--log-level', 'error'];
}

const copyTo = (site: Site, name: string) => [
  'mirror',
  ...mirrorFlags(site, name),
  '--prefix',
  '/',
  '--to-prefix',
  `${name}/`,
  '--other-cluster',
];
const LATER_SIDE = /"to":\s*\{\s*"revision":\s*(\d+)/;
const LAST_ENTRY = /.*"revision":\s*(\d+),[^{}]*"key"/s;

export const ENTRY_POINTS: readonly EntryPoint[] = [
  { name: 'restore', ask: command((asked, site) => ['restore', '--data-dir', newDirectory(site), ...flagsOf(asked)]) },
  {
    name: 'ensure',
    lacks: ['time'],
    ask: command((asked, site) => [
      'ensure',
      '--allow-other-cluster',
      '--data-dir',
      newDirectory(site),
      ...flagsOf(asked),
    ]),
  },
  { name: 'get', ask: command((asked) => ['get', KEY, ...flagsOf(asked)]) },
  { name: 'usage', ask: command((asked) => ['usage', ...flagsOf(asked)]) },
  { name: 'diff', revision: LATER_SIDE, ask: command((asked) => ['diff', '2@1', wordOf(asked)]) },
  { name: 'history', revision: LAST_ENTRY, ask: command((asked) => ['history', KEY, ...flagsOf(asked)]) },
  { name: 'pin', ask: command((asked) => ['pin', wordOf(asked), '--reason', 'a test']) },
  { name: 'gc', ask: command((asked) => ['gc', 'plan', '--before', wordOf(asked)]) },
  ...['undelete', 'rollback'].map((name): EntryPoint => ({
    name,
    lacks: ['latest'],
    ask: command((asked, { etcd }) => [name, KEY, '--plan', '--endpoints', etcd.endpoint, ...flagsOf(asked)]),
  })),
  { name: 'mirror', ask: command((asked, site) => [...copyTo(site, 'copy'), ...flagsOf(asked)]) },
  {
    name: 'mirror promote',
    ask: async (site, asked) => {
      await command(() => [...copyTo(site, 'promoted'), '--snapshot', 'beginning'])(site, asked);
      const moment = asked.time === undefined ? [wordOf(asked)] : flagsOf(asked);
      return await command(() => ['mirror', 'promote', ...moment, ...mirrorFlags(site, 'promoted')])(site, asked);
    },
  },
  { name: 'etcdops.plan', ask: request('plan', (asked) => asked) },
  {
    name: 'etcdops.restore',
    ask: request('restore', (asked, site) => ({ ...asked, dataDir: newDirectory(site), wait: true })),
  },
  { name: 'etcdops.get', ask: request('get', (asked) => ({ ...asked, key: KEY })) },
  {
    name: 'etcdops.diff',
    revision: LATER_SIDE,
    ask: request('diff', (asked) => ({ from: '2@1', to: wordOf(asked), prefix: '/' })),
  },
  {
    name: 'etcdops.history',
    lacks: ['snapshot'],
    revision: LAST_ENTRY,
    ask: request('history', (asked) => ({ ...asked, key: KEY })),
  },
  { name: 'etcdops.pin', lacks: ['time', 'snapshot'], ask: request('pin', () => ({ reason: 'a test' })) },
  {
    name: 'console',
    ask: request('view', ({ time, snapshot }) => ({ view: 'findMoment', query: { time, pin: snapshot } })),
  },
];
