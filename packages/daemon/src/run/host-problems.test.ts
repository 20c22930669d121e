import { mkdirSync, rmdirSync } from 'node:fs';
import { clusterSpecSchema } from '@etcd-ops/bus';
import { clusterRecordKey, encodeClusterRecord, Identities, LocalStore } from '@etcd-ops/core';
import { ManualClock } from '@etcd-ops/core/testing';
import { repositoryLog, withFacts } from '@etcd-ops/alerting';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { FenceFiles, WriterPoll } from '@etcd-ops/writer';
import { HostProblems, NOTHING_SURVEYED } from './host-problems.ts';

const AT = '2026-11-20T06:00:00.000Z';

function createHost(path: string) {
  const [store, clock] = [new LocalStore(path), new ManualClock()];
  const cluster = clusterSpecSchema.parse({
    version: 1,
    name: 'prod',
    endpoints: ['a:2379'],
    store: { provider: 'Local', bucket: path },
  });
  const fenceFiles = new FenceFiles(path, cluster);
  const problems = new HostProblems({
    cluster,
    fenceFiles,
    clock,
    writers: new WriterPoll('prod', async () => store, clock),
  });
  return { problems, fenceFiles, cluster, store, clock };
}

test('a host reports its fence and a missing recipient by itself, and calls no heartbeat while it is fenced', async () => {
  await using dir = tempDir();
  const { problems, fenceFiles, cluster, store, clock } = createHost(dir.path);
  const observe = async (others = NOTHING_SURVEYED) => {
    const survey = await problems.addTo(async () => others, { isStandby: true });
    return { ...survey, found: survey.clusters.get('prod')!.found };
  };

  await fenceFiles.fence({ reason: 'diverged', host: 'cp1', at: AT });
  expect(await observe()).toMatchObject({
    isConfirmed: false,
    found: [{ id: 'not-captured', since: AT }],
  });
  const shared = repositoryLog(cluster, async () => store);
  await problems.unlessReporting(shared).write([]);
  expect(await shared.read()).toBeUndefined();

  await fenceFiles.release();
  expect((await observe()).wouldShow!({ cluster: 'prod', id: 'not-captured' })).toBe(true);
  clock.skip(600_000);
  expect((await observe()).found).toEqual([]);
  expect(problems.isReporting).toBe(false);

  const spec = { ...cluster, encryption: { recipients: (await Identities.generate()).recipients } };
  await store.put(
    clusterRecordKey('prod'),
    encodeClusterRecord({ version: 1, kind: 'cluster', cluster: 'prod', clusterId: '1', createdAt: AT, spec }),
  );
  clock.skip(60_000);
  // A host without keys inherits the recorded ones.
  expect((await observe()).found).toEqual([]);
  cluster.encrypt = false;
  clock.skip(600_000);
  expect((await observe()).found).toMatchObject([{ id: 'recipients-differ' }]);
  expect((await observe()).isConfirmed).toBe(true);

  // An unreadable fence file is no fence, so it hides no outage of etcd.
  mkdirSync(fenceFiles.fencePath);
  const outage = { id: 'etcd-unreachable', facts: {} } as const;
  expect(await observe(withFacts(NOTHING_SURVEYED, 'prod', { found: [outage] }))).toMatchObject({
    isConfirmed: false,
    found: [outage, { id: 'not-stored', facts: { failure: { code: 'FENCE_UNREADABLE' } } }],
  });
});

test('the shared alert log is not written while the fence file is unreadable or exists, even before a health check', async () => {
  await using dir = tempDir();
  const { problems, fenceFiles, cluster, store } = createHost(dir.path);
  const shared = repositoryLog(cluster, async () => store);
  mkdirSync(fenceFiles.fencePath);
  await expect(problems.unlessReporting(shared).write([])).rejects.toMatchObject({ code: 'FENCE_UNREADABLE' });
  rmdirSync(fenceFiles.fencePath);
  await fenceFiles.fence({ reason: 'diverged', host: 'cp1', at: AT });
  await problems.unlessReporting(shared).write([]);
  expect(await shared.read()).toBeUndefined();
  await fenceFiles.release();
  await problems.unlessReporting(shared).write([]);
  expect(await shared.read()).toEqual([]);
});
