import { mkdirSync, writeFileSync } from 'node:fs';
import { callApi, connectBus, jobAnswerSchema, restoreAnswerSchema, statusAnswerSchema } from '@etcd-ops/bus';
import {
  eventually,
  missingServers,
  PATIENT,
  QUIET_SCHEDULE,
  skipFor,
  startEtcd,
  startNats,
  tempDir,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { Keys, NEVER_MS, Repository, runCliOk, startCli, Tasks } from '../fixture/index.ts';

const SERVICES = ['scheduler', 'watcher', 'uploader', 'garbage-collector', 'maintainer', 'restorer'];

describe('the six services as processes', skipFor(missingServers()), () => {
  test('back a cluster up, maintain it, and restore it on a request over NATS', async () => {
    await using scratch = tempDir();
    await using nats = await startNats();
    await using etcd = await startEtcd();
    const keys = new Keys(etcd);
    await keys.put('/in/the', 'full');
    const repository = new Repository(scratch.file('backups'));
    const cluster = {
      name: repository.cluster,
      endpoints: etcd.endpoints,
      store: { provider: 'Local', bucket: repository.bucket },
      snapshots: { deltaPeriodMs: NEVER_MS, schedule: QUIET_SCHEDULE },
      proof: { schedule: QUIET_SCHEDULE },
      retention: { gcPeriodMs: NEVER_MS },
    };
    writeFileSync(scratch.file('fleet.json'), JSON.stringify({ clusters: [cluster] }));
    await runCliOk(['apply', '--config', scratch.file('fleet.json'), '--nats', nats.url]);

    mkdirSync(scratch.file('restored'));
    await using owned = new AsyncDisposableStack();
    const services = SERVICES.map((name) => {
      const env = {
        ETCD_OPS_NATS_URL: nats.url,
        ETCD_OPS_HTTP_HOST: '127.0.0.1',
        ETCD_OPS_SCHEDULER_JITTER_MS_MAX: '0',
        ...(name === 'restorer' && { ETCD_OPS_RESTORE_ROOTS: scratch.file('restored') }),
        ETCD_OPS_STATE_DIR: scratch.file(`state-${name}`),
        ETCD_OPS_SPOOL_DIR: scratch.file(`spool-${name}`),
      };
      return owned.use(startCli(['service', name], { env }));
    });
    await using bus = await connectBus({ url: nats.url, name: 'test', ...PATIENT });
    const tasks = new Tasks(bus, repository.cluster);
    await tasks.done('full');
    await tasks.captured(await keys.revision());

    await keys.put('/in/a', 'delta', { lease: await keys.grantLease(3_600) });
    await keys.delete('/in/the');
    const wanted = await keys.moment();
    await tasks.store(await keys.put('/after/the', 'wanted revision'));
    await tasks.runTask('gc');
    await tasks.runTask('defrag');

    await eventually(() => callApi(bus, 'status', {}, { answer: statusAnswerSchema }));
    const dataDir = scratch.file('restored', 'm1');
    const initialCluster = 'm1=http://127.0.0.1:2380';
    const request = { cluster: repository.cluster, revision: wanted.revision, bump: false, dataDir, initialCluster };
    const { id } = await callApi(bus, 'restore', request, { answer: restoreAnswerSchema });
    const job = await eventually(async () => {
      const answer = await callApi(bus, 'job', { id }, { answer: jobAnswerSchema });
      return ['done', 'failed'].includes(answer.state) && answer;
    });
    expect(job).toMatchObject({ state: 'done' });
    await using restored = await startEtcd({ dataDir });
    expect(await new Keys(restored).moment()).toEqual(wanted);

    const revision = await keys.put('/only/in', 'NATS');
    await tasks.captured(revision);
    const newest = { cluster: repository.cluster, allMembers: true, wait: true };
    const reply = await callApi(bus, 'restore', newest, { answer: restoreAnswerSchema, timeoutMs: 60_000 });
    expect(reply).toMatchObject({
      state: 'done',
      summary: { revision, warnings: [expect.stringContaining('is running')] },
    });

    const ends = await Promise.all(services.map((service) => service.stop()));
    expect(ends.map(({ exitCode }) => exitCode)).toEqual(SERVICES.map(() => 0));
  });
});
