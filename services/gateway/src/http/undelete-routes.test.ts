import { EtcdOpsError } from '@etcd-ops/core';
import type { Problem } from '@etcd-ops/http-api';
import type { Reads } from '@etcd-ops/actions/browse';
import { expect, test } from 'vitest';
import type { KubeTarget } from '../undo/kube-target.ts';
import { createGateway } from './gateway.ts';

const HOST = { host: '127.0.0.1' };
const SELECT = { select: { prefix: '' }, overwrite: false };

/** Sends a request to a console that reaches no running cluster, as that of a fleet. */
async function ask(reads: Partial<Reads>, path: string, payload: object, kubeTarget?: KubeTarget): Promise<Problem> {
  await using gateway = await createGateway({
    version: '0.0.0',
    kubeTarget,
    onFault: () => undefined,
    reads: { [Symbol.asyncDispose]: async () => undefined, ...reads } as unknown as Reads,
    describeFailure: (_language, { message, remedy }) => ({ message, why: message, remedy }),
  });
  const { headers } = await gateway.app.inject({ url: gateway.newLink(), headers: HOST });
  const cookie = String(headers['set-cookie']).split(';')[0]!;
  const url = `/api/v1/clusters/prod/moments/5@1${path}`;
  return (await gateway.app.inject({ method: 'POST', url, payload, headers: { ...HOST, cookie } })).json<Problem>();
}

test('tells what to do when the keys are too large for a plan', async () => {
  const plan = async (): Promise<never> => {
    throw new EtcdOpsError('LIMIT_EXCEEDED', { message: 'too much' });
  };
  const problem = await ask({ planAgainstBackup: plan }, '/plan', { ...SELECT, now: '9@1' });
  expect(problem).toMatchObject({ status: 422, code: 'PLAN_TOO_LARGE' });
  expect(problem.remedy).toContain('longer prefix. Alternatively, run `etcd-ops undelete`');
});

test('names the memory limit that the restorer needs for a plan', async () => {
  const plan = async (): Promise<never> => {
    throw new EtcdOpsError('LIMIT_EXCEEDED', {
      message: 'too much',
      facts: { excess: 'keys', parts: 3, limitMib: 1024 },
    });
  };
  const problem = await ask({ planAgainstBackup: plan }, '/plan', { ...SELECT, now: '9@1' });
  expect(problem).toMatchObject({ status: 422, code: 'PLAN_TOO_LARGE' });
  expect(problem.remedy).toMatch(/SERVICE_MEMORY=1024m.* into 3 or more parts/);
});

test('a request with too many values is refused before it is validated', async () => {
  const problem = await ask({}, '/plan', { ...SELECT, select: { keys: new Array(400_000).fill(0) } });
  expect(problem).toMatchObject({ status: 400, title: 'The request has more than 20000 values' });
});

test('tells to try again while plans of others take the memory', async () => {
  const plan = async (): Promise<never> => {
    throw new EtcdOpsError('PLANS_BUSY', { message: 'others' });
  };
  const problem = await ask({ planAgainstBackup: plan }, '/plan', { ...SELECT, now: '9@1' });
  expect(problem).toMatchObject({ status: 503, code: 'PLANS_BUSY' });
  expect(problem.remedy).toContain('Try again in a minute');
});

test('a fleet plans against its newest backup, and names the command that undeletes keys', async () => {
  const asked: unknown[] = [];
  const plan = async (...[, request]: Parameters<Reads['planAgainstBackup']>): Promise<never> => {
    asked.push(request);
    throw new EtcdOpsError('USAGE', { message: { en: 'the test ends here', zh: '测试到此结束' } });
  };
  expect(await ask({ planAgainstBackup: plan }, '/plan', SELECT)).toMatchObject({
    code: 'USAGE',
    title: 'the test ends here',
  });
  expect(asked).toEqual([SELECT]);
  const problem = await ask({}, '/return', { ...SELECT, plan: '0'.repeat(64) });
  expect(problem).toMatchObject({ status: 404, code: 'CLUSTER_NOT_REACHED' });
  expect(problem.remedy).toContain('`etcd-ops undelete`');
});

test.for([
  ['prod', 'own', 'PLAN_OUTDATED'],
  ['staging', 'own', 'WRITES_OFF'],
  ['prod', 'other', 'CLUSTER_NOT_REACHED'],
])('an API server for the backups of %s is asked for as %s: %s', async ([allowed, kubeTarget, code]) => {
  const target = { api: { context: 'own' }, flags: [], mayWrite: (cluster: string) => cluster === allowed };
  const withBackups: Reads['withBackups'] = (_momentRef, _body, use) => use({ backups: undefined as never, flags: [] });
  const requestBody = { ...SELECT, kubeTarget, plan: '0'.repeat(64) };
  expect(await ask({ withBackups }, '/return', requestBody, target as unknown as KubeTarget)).toMatchObject({ code });
});
