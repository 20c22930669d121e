import { join } from 'node:path';
import {
  diffAnswerSchema,
  getAnswerSchema,
  historyAnswerSchema,
  readPages,
  rollbackAnswerSchema,
  undeleteAnswerSchema,
  usageAnswerSchema,
  type PageOptions,
} from '@etcd-ops/bus';
import { spawnGuarded } from '@etcd-ops/local-servers';
import { cpuSecondsOf, forgetPeak, memoryOf, until } from '../scale/process-facts.ts';
import { timedRun, type TimedRun } from '../timed-run.ts';
import { CLUSTER, type DeletedKeys } from './deleted-keys.ts';

const PROGRAM = join(import.meta.dirname, '..', '..', '..', 'bin', 'etcd-ops');
const WAIT_MS = 600_000;

const ANSWERS = {
  get: getAnswerSchema,
  history: historyAnswerSchema,
  diff: diffAnswerSchema,
  usage: usageAnswerSchema,
  undelete: undeleteAnswerSchema,
  rollback: rollbackAnswerSchema,
};

export type Cost = Omit<TimedRun, 'stdout'>;
export type Json = Record<string, unknown>;

/** Sends a request to the restorer, and reads all pages. The result has the length of each list, and the other fields. */
export type AskNats = (endpoint: keyof typeof ANSWERS, request: Json) => Promise<Json>;
/** Sends a request for a path below the cluster, and returns the last line of the response. With a body, it is a POST request. */
export type AskHttp = (path: string, body?: Json) => Promise<Json>;

function storeFlags({ bucket }: DeletedKeys): string[] {
  return ['--bucket', bucket, '--cluster-name', CLUSTER];
}

export async function runCommand(data: DeletedKeys, words: readonly string[]): Promise<TimedRun> {
  return await timedRun([PROGRAM, ...words, ...storeFlags(data)], { XDG_CACHE_HOME: data.newFolder() });
}

export async function throughNats(data: DeletedKeys, job: (ask: AskNats) => Promise<void>): Promise<Cost> {
  await using restorer = await data.startRestorer();
  const ask: AskNats = async (endpoint, request) => {
    const fields: Json = {};
    const answer: PageOptions<{ next?: string }>['answer'] = ANSWERS[endpoint];
    for await (const page of readPages(data.bus, endpoint, { cluster: CLUSTER, ...request }, { answer })) {
      for (const [name, value] of Object.entries(page)) {
        fields[name] = Array.isArray(value) ? Number(fields[name] ?? 0) + value.length : value;
      }
    }
    return fields;
  };
  const cost = await costOf(restorer.pids('restorer')[0]!, () => job(ask));
  await restorer.stop();
  return cost;
}

export async function throughHttp(data: DeletedKeys, job: (ask: AskHttp) => Promise<void>): Promise<Cost> {
  const words = ['ui', ...storeFlags(data), '--endpoints', data.endpoint, '--allow-writes'];
  await using stack = new AsyncDisposableStack();
  const ui = await spawnGuarded(PROGRAM, words, { env: { ...process.env, XDG_CACHE_HOME: data.newFolder() } });
  stack.defer(async () => await ui.stop(10_000));
  await until(() => ui.log().includes('?link='), { timeoutMs: WAIT_MS, message: () => ui.log() });
  const link = new URL(/http:\S+\?link=\S+/.exec(ui.log())![0]);
  const cookie = (await fetch(link, { redirect: 'manual' })).headers.get('set-cookie')!.split(';')[0]!;
  const ask: AskHttp = async (path, body) => {
    const headers = { cookie, ...(body && { 'content-type': 'application/json' }) };
    const init = { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) };
    const answer = await fetch(`${link.origin}/api/v1/clusters/${CLUSTER}/${path}`, init);
    const text = await answer.text();
    if (!answer.ok) throw new Error(`${path}: ${text}`);
    return JSON.parse(text.trim().split('\n').at(-1)!) as Json;
  };
  return await costOf(ui.pid, () => job(ask));
}

async function costOf(pid: number, work: () => Promise<void>): Promise<Cost> {
  forgetPeak(pid);
  const [beganMs, cpuSeconds] = [performance.now(), cpuSecondsOf(pid)];
  await work();
  const wallMs = performance.now() - beganMs;
  return { wallMs, cpuMs: (cpuSecondsOf(pid) - cpuSeconds) * 1_000, rssMb: memoryOf(pid).peakMb };
}
