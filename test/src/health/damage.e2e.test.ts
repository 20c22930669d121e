import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DescribedProblem } from '@etcd-ops/health';
import { notificationSchema } from '@etcd-ops/bus';
import type { Fleet } from '@etcd-ops/http-api';
import { eventually, missingServers, skipFor } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { startUi } from '../console/start-ui.ts';
import { startBackedUpEtcd, startWebhook } from '../fixture/index.ts';

const WAIT = { timeoutMs: 90_000 };

test('status, the webhook and the console say what damage leaves restorable', skipFor(missingServers()), async () => {
  await using webhook = await startWebhook();
  await using cluster = await startBackedUpEtcd({ flags: ['--notify-url', webhook.url, '--notify-interval', '1s'] });
  const { keys, repository, store, runTask } = cluster;
  for (const value of ['1', '2']) {
    await keys.put('a', value);
    await store();
    await runTask('full');
  }
  const path = join(repository.bucket, (await repository.fulls())[1]!.key);
  writeFileSync(path, readFileSync(path).fill('flip', 9_000, 9_004));
  const message = expect.stringMatching(
    /^The full snapshot of .* is damaged; every point in time can still be restored\.$/,
  ) as string;

  expect((await repository.run(['verify'])).exitCode).toBe(4);
  const { stdout, exitCode } = await repository.run(['status', '-o', 'json']);
  const status = JSON.parse(stdout) as { clusters: { problems: DescribedProblem[] }[] };
  expect(status.clusters[0]!.problems).toMatchObject([{ id: 'proof-failed', severity: 'critical', message }]);
  expect(exitCode).toBe(8);

  await runTask('verify', { depth: 'read', scope: { kind: 'all' } });
  const sent = () => webhook.calls.flatMap(({ body }) => notificationSchema.parse(JSON.parse(body)).happenings);
  await eventually(() => expect(sent()).toMatchObject([{ what: 'proof', problem: { message } }]), WAIT);

  await using ui = await startUi('--state-dir', repository.stateDir);
  await eventually(
    async () => expect((await ui.ask<Fleet>('fleet')).clusters[0]!.problems).toMatchObject([{ message }]),
    WAIT,
  );
});
