import { writeFileSync } from 'node:fs';
import { judgeCluster } from '@etcd-ops/health';
import { askFleetPage } from '@etcd-ops/bus';
import {
  clusterRecordKey,
  encodeClusterRecord,
  encodeManifest,
  openStore,
  planRestore,
  readClusterRecord,
  readInventory,
  type RestorePlan,
} from '@etcd-ops/core';
import { eventually, missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { AGE_KEY, Keys, runCli, runCliOk, startDaemon, startS3Bucket } from '../fixture/index.ts';

const WAIT = { timeoutMs: 90_000 };
const RECORD = clusterRecordKey('prod');

/** The objects that are deleted, and the loss that is reported. */
const DELETIONS: [string, (plan: RestorePlan, all: string[]) => string[], string][] = [
  ['the manifest of the only full', ({ full }) => [`${full.key}.json`], 'fulls'],
  ['the newest delta', ({ deltas }) => [deltas.at(-1)!.key], 'chain'],
  ['an earlier delta', ({ deltas }) => [deltas[0]!.key], 'chain'],
  ['cluster.json', () => [RECORD], 'records'],
  ['timeline.json', () => ['prod/t00000001/timeline.json'], 'records'],
  ['everything', (_, all) => all, 'fulls'],
];

test(
  'a cluster is well only while the bucket restores it, and each loss is repaired',
  skipFor(missingServers()),
  async () => {
    await using scratch = tempDir();
    await using etcd = await startEtcd();
    await using s3 = await startS3Bucket();
    const [keys, store, stateDir] = [new Keys(etcd), await openStore(s3.spec), scratch.file('state')];
    const repository = [...s3.flags, '--cluster-name', 'prod'];
    const flags = ['--state-dir', stateDir, '--endpoints', etcd.endpoint, '--encryption-recipients', AGE_KEY.recipient];
    await using daemon = await startDaemon([...repository, ...flags], { stateDir });
    const newest = async () => planRestore(await readInventory(store, 'prod'), { kind: 'latest' });
    const record = async () => (await readClusterRecord(store, 'prod'))!;
    const untilWell = () =>
      eventually(async () => {
        const {
          clusters: [report],
        } = await askFleetPage(daemon.tasks.bus, { after: undefined, confirm: true });
        const { invariants, problems, isProtected } = judgeCluster({ report }, { nowMs: Date.now() });
        expect(isProtected && invariants.records === 'yes', JSON.stringify([invariants, problems])).toBe(true);
        return problems;
      }, WAIT);
    await store.put(RECORD, encodeClusterRecord({ ...(await record()), hostSecrets: 'c2VhbGVk' }));
    expect(await untilWell()).toEqual([]);

    for (const [name, choose, what] of DELETIONS) {
      for (const key of ['first', 'second']) await daemon.tasks.store(await keys.put(key, name));
      await untilWell();
      const deletedAt = new Date().toISOString();
      await store.delete(choose(await newest(), [...s3.bucket.keys()]));
      const problems = await untilWell();
      expect((await newest()).revision, name).toBe(await keys.revision());
      expect((await record()).hostSecrets, name).toBe('c2VhbGVk');
      expect(s3.bucket.keys(), name).toContain('prod/t00000001/timeline.json');
      expect(
        problems.filter(({ since = '' }) => since >= deletedAt),
        name,
      ).toMatchObject([{ id: 'backups-lost', facts: { what } }]);
    }
    writeFileSync(scratch.file('key'), AGE_KEY.identity);
    expect((await runCliOk(['get', 'second', ...repository, '--identity-file', scratch.file('key')])).stdout).toContain(
      'everything',
    );

    // Without the daemon's report, only the rows distinguish this etcd from another with the same id and revision.
    const history = async (): Promise<unknown> => {
      const elsewhere = ['--state-dir', scratch.file('other'), '--endpoints', etcd.endpoint, '-o', 'json'];
      const { stdout } = await runCli(['check', ...repository, ...elsewhere]);
      return (JSON.parse(stdout) as { invariants: { history: string } }).invariants.history;
    };
    expect(await history()).toBe('yes');
    const { full } = await newest();
    const lastRevisionDigest = full.manifest.lastRevisionDigest!.replace(/.{8}$/, '00000000');
    await store.put(`${full.key}.json`, encodeManifest({ ...full.manifest, lastRevisionDigest }));
    expect(await history()).toBe('no');

    // In this case, the new full snapshot is stored before the bucket is read, so the restorer service never sees the bucket empty.
    await daemon.stop();
    await store.delete([...s3.bucket.keys()]);
    await runCliOk(['snapshot', '--once', ...repository, ...flags]);
    await using restarted = await startDaemon([...repository, ...flags], { stateDir });
    await eventually(async () => {
      await askFleetPage(restarted.tasks.bus, { after: undefined, confirm: true });
      expect((await record()).losses).toMatchObject([{ what: 'fulls' }]);
    }, WAIT);
  },
);
