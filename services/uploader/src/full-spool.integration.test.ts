import { attemptKey, attempts, dispatchTask } from '@etcd-ops/bus';
import type { EtcdCluster } from '@etcd-ops/etcd-client';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { eventually, startEtcd } from '@etcd-ops/test-kit';
import { expect, it } from 'vitest';
import { fullBackoffMs } from './full-pause.ts';
import { uploaderSettings } from './settings.ts';
import { fullTask } from './testing/run-full.ts';
import { need, UploaderFixture } from './testing/uploader-fixture.ts';

it('a full without space in the spool is reported, and taken once there is space', async (ctx) => {
  need(ctx, 'etcd');
  need(ctx, 'nats-server');
  await using source = await startEtcd();
  await source.etcdctl('put', 'a', '1');
  await using fixture = await UploaderFixture.open(source.endpoints, { snapshots: { deltaPeriodMs: 0 } });
  let isVast = true;
  const etcd = withDatabaseBytes(fixture.context.etcd, (bytes) => (isVast ? 2 ** 52 : bytes));
  const settings = { spoolBytesMax: Number.MAX_SAFE_INTEGER, taskAttemptsMax: 100, spoolFullBackoffMs: 50 };
  await using _uploader = await fixture.startUploader(settings, { etcd });
  const task = fullTask();
  await dispatchTask(fixture.bus, task);
  const failure = await eventually(
    async () => (await attempts(fixture.bus).get(attemptKey(task)))?.value.failure ?? false,
  );
  expect(failure).toMatchObject({
    code: 'SPOOL_FULL',
    message: expect.stringMatching(
      /^There is not enough space in .*\/spool: this operation needs at least 4504 TB but may use only [\d.]+ [MGT]B, because/,
    ),
  });
  isVast = false;
  await eventually(async () => (await fixture.keys()).some((key) => key.endsWith('.db.json')));
});

it('with a set pause, retries wait minutes for free disk space', () => {
  const settings = uploaderSettings.parse({ spoolFullBackoffMs: 60_000 });
  const waitedMs = (code: string): number => {
    const pauses = Array.from({ length: settings.taskAttemptsMax - 1 }, (_, index) => index + 1);
    return pauses.reduce((sum, attempt) => sum + fullBackoffMs(attempt, code, settings), 0);
  };
  // A quarter of an hour, with a jitter of one fifth.
  expect(waitedMs('SPOOL_FULL')).toBeGreaterThanOrEqual(12 * 60_000);
  expect(waitedMs('SPOOL_FULL')).toBeLessThanOrEqual(18 * 60_000);
  expect(waitedMs('ETCD_TIMEOUT')).toBeLessThan(20_000);
});

/** Makes etcd report a different database size, because a test must not fill a real disk. */
function withDatabaseBytes(etcd: ServiceContext['etcd'], sizeOf: (bytes: number) => number): ServiceContext['etcd'] {
  const disguised = (cluster: EtcdCluster): EtcdCluster =>
    new Proxy(cluster, {
      get(target, name) {
        if (name !== 'chooseForSnapshot') {
          const value: unknown = Reflect.get(target, name, target);
          return typeof value === 'function' ? (value.bind(target) as unknown) : value;
        }
        return async (...options: Parameters<EtcdCluster['chooseForSnapshot']>) => {
          const chosen = await target.chooseForSnapshot(...options);
          return { ...chosen, status: { ...chosen.status, dbBytes: sizeOf(chosen.status.dbBytes) } };
        };
      },
    });
  return new Proxy(etcd, {
    get(target, name) {
      // This method reads a private field, which a proxy does not have. The others must call the `borrow` below.
      if (name === 'fallbackEndpoints') return target.fallbackEndpoints.bind(target);
      if (name !== 'borrow') return Reflect.get(target, name, target) as unknown;
      return async (...wanted: Parameters<typeof target.borrow>) => {
        const loan = await target.borrow(...wanted);
        return { cluster: disguised(loan.cluster), [Symbol.asyncDispose]: () => loan[Symbol.asyncDispose]() };
      };
    },
  });
}
