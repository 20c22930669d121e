import { strict as assert } from 'node:assert';
import { findBinary } from '@etcd-ops/local-servers';
import { timedRun } from '../timed-run.ts';
import { keyOf, PREFIX, type DeletedKeys } from './deleted-keys.ts';
import {
  runCommand,
  throughHttp,
  throughNats,
  type AskHttp,
  type AskNats,
  type Cost,
  type Json,
} from './interfaces.ts';

/** A plain tool that does similar work. It reads the history of the running etcd, because it cannot read backups. */
interface Peer {
  name: string;
  /** Returns the duration in milliseconds. */
  run: (data: DeletedKeys) => Promise<number>;
}

export interface Job {
  name: string;
  through: 'command line' | 'NATS' | 'HTTP';
  /** Runs the job, and checks its result. */
  run: (data: DeletedKeys) => Promise<Cost>;
  peer?: Peer | undefined;
  writes?: boolean;
}

interface Ways {
  /** Returns the words of the command, and checks its output. */
  command?: [words: (data: DeletedKeys) => string[], check: (stdout: string, count: number) => boolean];
  nats?: (ask: AskNats, data: DeletedKeys) => Promise<boolean>;
  http?: (ask: AskHttp, data: DeletedKeys) => Promise<boolean>;
}

function jobsOf(name: string, peer: Peer | undefined, { command, nats, http }: Ways): Job[] {
  const check = (isRight: boolean): void => assert(isRight, `${name} has a wrong result`);
  const jobs: Job[] = [];
  if (command !== undefined) {
    const run = async (data: DeletedKeys): Promise<Cost> => {
      const { stdout, ...cost } = await runCommand(data, command[0](data));
      check(command[1](stdout, data.count));
      return cost;
    };
    jobs.push({ name, peer, through: 'command line', run });
  }
  if (nats !== undefined) {
    jobs.push({
      name,
      peer,
      through: 'NATS',
      run: (data) => throughNats(data, async (ask) => check(await nats(ask, data))),
    });
  }
  if (http !== undefined) {
    jobs.push({
      name,
      peer,
      through: 'HTTP',
      run: (data) => throughHttp(data, async (ask) => check(await http(ask, data))),
    });
  }
  return jobs;
}

/** Runs a shell script in which `get REVISION [FLAGS]` prints the keys with etcdctl. */
function etcdctlPeer(name: string, script: string): Peer {
  const get = 'get() { "$ETCDCTL" --endpoints "$ENDPOINT" --command-timeout 10m get --prefix "$PREFIX" --rev "$@"; }';
  const run = async ({ endpoint, before, after }: DeletedKeys): Promise<number> => {
    const env = {
      ETCDCTL: findBinary('etcdctl', '3.5')!,
      ENDPOINT: endpoint,
      PREFIX,
      BEFORE: `${before}`,
      AFTER: `${after}`,
    };
    return (await timedRun(['bash', '-c', `set -o pipefail; ${get}; ${script}`], env)).wallMs;
  };
  return { name, run };
}

const GET = etcdctlPeer('`etcdctl get`', 'get "$BEFORE" | wc -c');
const NAMES = etcdctlPeer('`etcdctl get --keys-only`', 'get "$BEFORE" --keys-only | wc -c');
const DIFF = etcdctlPeer('`diff` of two `etcdctl get`', '{ diff <(get "$BEFORE") <(get "$AFTER") || :; } | wc -c');
const PUTS: Peer = { name: 'unthrottled transactions', run: async ({ fillMs }) => fillMs };

const SELECT = { select: { prefix: PREFIX } };
const NODE = Buffer.from(PREFIX).toString('base64url');
const selected = (command: string, ...words: (string | number)[]): string[] => [
  command,
  ...words.map(String),
  '--prefix',
  PREFIX,
];
const live = ({ endpoint }: DeletedKeys): string[] => ['--endpoints', endpoint];
const names = (times: number) => (stdout: string, count: number) => stdout.split(PREFIX).length - 1 >= times * count;
const says = (stdout: string, count: number): boolean => stdout.includes(count.toLocaleString('en'));
const firstItem = (page: Json): Json => (page['items'] as Json[])[0]!;

/** Opens a point in time as the console does, and returns its path. */
async function opened(ask: AskHttp, revision: number): Promise<string> {
  const path = `moments/${revision}@1/`;
  while ((await ask(path))['state'] !== 'open');
  return path;
}

async function writeOverNats(
  ask: AskNats,
  endpoint: 'undelete' | 'rollback',
  request: Json,
  count: number,
): Promise<boolean> {
  const { plan } = await ask(endpoint, request);
  return (await ask(endpoint, { ...request, write: plan }))['verified'] === count;
}

async function writeOverHttp(ask: AskHttp, paths: [plan: string, write: string], count: number): Promise<boolean> {
  const { plan } = await ask(paths[0], SELECT);
  return (await ask(paths[1], { ...SELECT, plan }))['written'] === count;
}

const READS = [
  ...jobsOf('undelete, plan', GET, {
    command: [(data) => [...selected('undelete', '--plan'), ...live(data)], says],
    nats: async (ask, { count }) => (await ask('undelete', { prefix: PREFIX }))['returns'] === count,
    http: async (ask, { before, count }) =>
      (await ask(`${await opened(ask, before)}plan`, SELECT))['returns'] === count,
  }),
  ...jobsOf('rollback, plan', GET, {
    command: [(data) => [...selected('rollback', '--plan', '--revision', data.before), ...live(data)], says],
    nats: async (ask, { before, count }) =>
      (await ask('rollback', { prefix: PREFIX, revision: before }))['changes'] === count,
    http: async (ask, { before, count }) =>
      ((await ask(`${await opened(ask, before)}rollback-plan`, SELECT))['counts'] as Json)['create'] === count,
  }),
  ...jobsOf('diff', DIFF, {
    command: [({ before, after }) => selected('diff', before, after), names(1)],
    nats: async (ask, { before, after, count }) =>
      (await ask('diff', { prefix: PREFIX, from: `${before}`, to: `${after}` }))['changes'] === count,
    http: async (ask, { before, after, count }) => {
      await opened(ask, after);
      return firstItem(await ask(`${await opened(ask, before)}tree?since=${after}@1`))['gone'] === count;
    },
  }),
  ...jobsOf('history', undefined, {
    command: [() => selected('history'), names(2)],
    nats: async (ask, { count }) => (await ask('history', { prefix: PREFIX }))['history'] === 2 * count,
  }),
  ...jobsOf('history of one key', undefined, {
    http: async (ask) => ((await ask(`history?key=${keyOf(0)}`))['versions'] as Json[]).length === 2,
  }),
  ...jobsOf('Keys', NAMES, {
    command: [({ before }) => selected('get', '--keys-only', '--revision', before), names(1)],
    nats: async (ask, { before, count }) =>
      (await ask('get', { prefix: PREFIX, keysOnly: true, revision: before }))['kvs'] === count,
    http: async (ask, { before, count }) => {
      const path = await opened(ask, before);
      await ask(`${path}tree?node=${NODE}`);
      return firstItem(await ask(`${path}tree`))['keys'] === count;
    },
  }),
  ...jobsOf('Usage', GET, {
    command: [({ before }) => ['usage', '--revision', `${before}`], says],
    nats: async (ask, { before, count }) =>
      ((await ask('usage', { revision: before }))['total'] as Json)['keys'] === count,
    http: async (ask, { before, count }) =>
      ((await ask(`${await opened(ask, before)}usage?node=${NODE}`))['total'] as Json)['keys'] === count,
  }),
];

const UNDELETES = jobsOf('undelete, plan and write', PUTS, {
  command: [(data) => [...selected('undelete', '--yes', '--revision', data.before), ...live(data)], says],
  nats: (ask, { before, count }) => writeOverNats(ask, 'undelete', { prefix: PREFIX, revision: before }, count),
  http: async (ask, { before, count }) => {
    const path = await opened(ask, before);
    return await writeOverHttp(ask, [`${path}plan`, `${path}return`], count);
  },
});

const ROLLBACKS = jobsOf('rollback, plan and write', PUTS, {
  command: [(data) => [...selected('rollback', '--yes', '--revision', data.after), ...live(data)], says],
  nats: (ask, { after, count }) => writeOverNats(ask, 'rollback', { prefix: PREFIX, revision: after }, count),
  http: async (ask, { after, count }) => {
    const path = await opened(ask, after);
    return await writeOverHttp(ask, [`${path}rollback-plan`, `${path}rollback`], count);
  },
});

/** The writes come last, because they lengthen the history. Each undelete creates the keys, and each rollback deletes them again. */
export const JOBS: readonly Job[] = [
  ...READS,
  ...UNDELETES.flatMap((undelete, index) => [undelete, ROLLBACKS[index]!]).map((job) => ({
    ...job,
    writes: true,
    run: async (data: DeletedKeys) => {
      await data.awaitBackups();
      return await job.run(data);
    },
  })),
];
