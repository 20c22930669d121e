import { randomUUID } from 'node:crypto';
import { doneSubject, HISTORY_STREAM, jobKey, jobs, lastDone, lastDoneKey, type TaskResult } from '@etcd-ops/bus';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { missingServers, skipFor } from '@etcd-ops/test-kit';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { isAccepted, readJob } from './read-job.ts';
import { CLUSTER, RestorerFixture } from './testing/restorer-fixture.ts';

const failure = { code: 'REVISION_NOT_RESTORABLE', message: 'Revision 9999 is not in the backups' };

describe('the end of a job', skipFor(missingServers()), () => {
  let fixture: RestorerFixture;
  let context: ServiceContext;
  let id: string;
  const read = () => readJob(id, context, { of: () => undefined });

  const writeHistory = async (ok: boolean): Promise<void> => {
    const at = new Date().toISOString();
    const task = { version: 1, taskId: id, kind: 'restore', cluster: CLUSTER, worker: 'host-b/7' } as const;
    const times = { startedAt: at, finishedAt: at };
    const result: TaskResult = { ...task, ...times, attempt: 1, ok, summary: {}, ...(!ok && { failure }) };
    await fixture.bus.js.publish(doneSubject('restore', CLUSTER), JSON.stringify(result));
  };
  const writeLastDone = (ok: boolean) =>
    lastDone(fixture.bus).put(lastDoneKey('restore', CLUSTER), {
      version: 1,
      taskId: id,
      finishedAt: new Date().toISOString(),
      ok,
      summary: ok ? {} : { failure },
    });
  /** Holds back each request of the restorer that contains `part` until `action` has ended. */
  const beforeRequests = (part: string, action: (subject: string) => Promise<unknown>): void => {
    const { nc } = context.ops;
    const [publish, request] = [nc.publish.bind(nc), nc.request.bind(nc)];
    vi.spyOn(nc, 'request').mockImplementation(async (subject, data, options) => {
      if (`${subject} ${Buffer.from(data ?? '').toString()}`.includes(part)) await action(subject);
      return await request(subject, data, options);
    });
    vi.spyOn(nc, 'publish').mockImplementation((subject, ...rest) => {
      if (subject.includes(part)) void action(subject).then(() => publish(subject, ...rest));
      else publish(subject, ...rest);
    });
  };
  /** Deletes the consumers of the next searches of the history before they are read, as the loss of a NATS node does. */
  const interruptSearches = (count: number): void =>
    beforeRequests(`MSG.NEXT.${HISTORY_STREAM}`, async (subject) => {
      if (count-- > 0) await (await fixture.bus.jsm()).consumers.delete(HISTORY_STREAM, subject.split('.').at(-1)!);
    });

  beforeAll(async () => {
    fixture = await RestorerFixture.openWithoutRestorer();
    context = await fixture.createContext('restorer');
  });
  beforeEach(async () => {
    id = randomUUID();
    const acceptedAt = new Date().toISOString();
    const job = { version: 1, id, kind: 'restore', cluster: CLUSTER, pool: 'any', acceptedAt } as const;
    await jobs(fixture.bus).put(jobKey(id), job);
  });
  afterEach(() => void vi.restoreAllMocks());
  afterAll(() => fixture[Symbol.asyncDispose]());

  test.for([
    { ok: true, expected: { state: 'done', host: 'host-b', attempts: 0 } },
    { ok: false, expected: { state: 'failed', host: 'host-b', attempts: 1, failure } },
  ])('is complete if the task is $expected.state right after the search of the history', async ({ ok, expected }) => {
    beforeRequests(lastDoneKey('restore', CLUSTER), async () => {
      vi.restoreAllMocks();
      await writeHistory(ok);
      await writeLastDone(ok);
    });
    expect(await read()).toMatchObject(expected);
  });

  test('has the cause of a failure that is not in the history', async () => {
    await writeLastDone(false);
    expect(await read()).toMatchObject({ state: 'failed', failure });
  });

  test('is found after two interrupted searches of the history', async () => {
    await writeHistory(true);
    interruptSearches(2);
    expect(await read()).toMatchObject({ state: 'done' });
  });

  test('is not reported as missing while the history cannot be read', async ({ signal }) => {
    await writeHistory(true);
    interruptSearches(Infinity);
    await expect(read()).rejects.toMatchObject({ code: 'BUS_UNREACHABLE', retriable: true });
    await expect(isAccepted({ id }, context, signal)).rejects.toMatchObject({ code: 'BUS_UNREACHABLE' });
  });

  test('is unknown if the task has left no record', async () => {
    expect(await read()).toMatchObject({ state: 'unknown' });
  });
});
