import { pidNamespaceId, readStoreInfoAt, type FullManifest, type WriterRecord } from '@etcd-ops/core';
import { TestRepository } from '@etcd-ops/core/testing';
import { EtcdMember } from '@etcd-ops/etcd-client';
import { missingServers, skipFor, startEtcd, tempDir, type TestEtcd } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { InitContext } from './init-context.ts';
import { requireContinuation } from './require-continuation.ts';
import { SettingsDraft } from './settings-draft.ts';

interface Scene {
  /** Fields of the newest snapshot's manifest, with which it seems to come from another etcd. */
  manifest?: Partial<FullManifest>;
  /** What happens to etcd between the snapshot and `init`. */
  since?: ('put' | 'compact')[];
  /** The snapshot is taken at a revision that only deletes, and that a compaction removes. */
  endsInDeletion?: boolean;
  /** The snapshot is taken after `init` has first read etcd's revision. */
  isBackedUpDuringInit?: boolean;
  writer?: Partial<WriterRecord>;
  /** While `init` waits, the daemon reports etcd's revision plus this number. */
  reportsAhead?: number;
  /** How the settings that this machine already has differ from the new ones. */
  earlier?: Record<string, string>;
  replaceCluster?: boolean;
  /** How long `init` waits, in seconds. The test's clock advances in steps of 30 s. */
  waits?: number;
}

const OTHER_ID = { clusterId: 'abc' };
const OLDER_LOG = { raftIndex: 1_000_000 };
const COMPACTED: Scene = { since: ['put', 'compact'] };
const HOST = { standby: 'true' };
const STOPPED = { state: 'ended' } as const;
const ELSEWHERE = { ...STOPPED, process: { place: 'another-boot 1', pid: 1, start: '1' } };

describe('init for existing backups', skipFor(missingServers()), () => {
  let etcd: TestEtcd;
  beforeAll(async () => void (etcd = await startEtcd()));
  afterAll(() => etcd[Symbol.asyncDispose]());

  test.for<[string, Scene, string]>([
    ['an idle etcd', {}, 'passes'],
    ['a busy etcd', { since: ['put'] }, 'passes'],
    ['an idle, compacted etcd', { since: ['compact'], endsInDeletion: true }, 'passes'],
    ['a compacted etcd whose daemon runs', { ...COMPACTED, writer: {}, reportsAhead: 0, waits: 30 }, 'passes'],
    ['a compacted etcd whose daemon is lost', { ...COMPACTED, writer: {}, waits: 90 }, 'may not continue'],
    [
      'a compacted etcd whose daemon has stopped',
      { ...COMPACTED, writer: { ...STOPPED, graceMs: 120_000 }, waits: 0 },
      'may not continue',
    ],
    ['a compacted etcd without a daemon', COMPACTED, 'can no longer be compared'],
    ['a compacted etcd behind that of the daemon', { ...COMPACTED, writer: {}, reportsAhead: 1 }, 'no longer be'],
    ['a compacted etcd ahead of that of the daemon', { ...COMPACTED, writer: {}, reportsAhead: -1 }, 'no longer be'],
    ['another cluster', { manifest: OTHER_ID }, 'different cluster ID'],
    ['another cluster beside the original', { manifest: OTHER_ID, writer: OTHER_ID, waits: 0 }, 'does not continue'],
    [
      'a new timeline without a backup',
      { manifest: OTHER_ID, writer: { timeline: 2 }, waits: 180 },
      'does not continue',
    ],
    ['a restored copy beside the original', { manifest: OLDER_LOG, writer: {}, waits: 30 }, 'was restored'],
    ['a host of a cluster on other machines', { writer: { ...ELSEWHERE, endpoints: ['etcd.invalid:1'] } }, 'passes'],
    [
      'a clone that is set up',
      { manifest: { lastRevisionDigest: '0'.repeat(64) }, earlier: HOST, writer: {}, reportsAhead: 0 },
      'still runs',
    ],
    ['other changes', { manifest: { lastRevisionDigest: '0'.repeat(64) } }, 'last backed-up changes'],
    ['a restored copy with the same ID', { manifest: OLDER_LOG }, 'was restored'],
    ['a restored etcd that is being backed up', { manifest: OLDER_LOG, isBackedUpDuringInit: true }, 'passes'],
    ['a copy of a single member', { writer: ELSEWHERE }, 'on another machine'],
    [
      'a renamed container',
      { writer: { ...STOPPED, process: { ...ELSEWHERE.process, place: pidNamespaceId() } } },
      'passes',
    ],
    ['a replacement', { manifest: OTHER_ID, replaceCluster: true }, 'passes'],
    [
      'a replacement of a running cluster',
      { manifest: OLDER_LOG, replaceCluster: true, writer: {}, reportsAhead: 0 },
      'still runs',
    ],
    ['a host that is set up', { manifest: OTHER_ID, earlier: HOST }, 'passes'],
    ['a standby of a restored etcd', { manifest: OLDER_LOG, earlier: HOST, writer: {}, reportsAhead: 0 }, 'passes'],
    [
      'a host that changes to a copy',
      { manifest: OLDER_LOG, earlier: { ...HOST, endpoints: 'etcd.invalid:1' }, writer: {}, reportsAhead: 0 },
      'still runs',
    ],
    ['a workstation that becomes a host', { manifest: OTHER_ID, earlier: {} }, 'different cluster ID'],
    ['a host of a drill', { manifest: OTHER_ID, earlier: { ...HOST, clusterName: 'drill' } }, 'different cluster ID'],
    ['a host of another store', { manifest: OLDER_LOG, earlier: { ...HOST, bucket: '/drill' } }, 'was restored'],
    ['a host that moves to an older copy', { ...COMPACTED, earlier: { ...HOST, bucket: '/old' } }, 'passes'],
  ])('%s', async ([, scene, expected], { signal }) => {
    await using scratch = tempDir();
    using member = new EtcdMember(etcd.endpoint, { endpoints: etcd.endpoints });
    const repository = new TestRepository(scratch.file('backups'));
    const put = () => etcd.etcdctl('put', 'key', 'value');
    await put();
    const beforeBackup = await member.linearizableRead();
    await (scene.endsInDeletion ? etcd.etcdctl('del', 'key') : put());
    await etcd.etcdctl('snapshot', 'save', scratch.file('db'));
    const clusterId = beforeBackup.clusterId.toString(16);
    const raftIndex = Number(readStoreInfoAt(scratch.file('db')).consistentIndex);
    await repository.addFull(scratch.file('db'), { manifest: { clusterId, raftIndex, ...scene.manifest } });
    for (const step of scene.since ?? []) {
      if (step === 'put') await put();
      else await etcd.etcdctl('compact', '--physical', String((await member.linearizableRead()).revision));
    }
    const seen = scene.isBackedUpDuringInit ? beforeBackup : await member.linearizableRead();

    const daemon = { host: 'production', endpoints: [etcd.endpoint], clusterId, ttlMs: 180_000, ...scene.writer };
    const process = { place: `${pidNamespaceId().split(' ')[0]} other-namespace`, pid: 1, start: '1' };
    if (scene.writer !== undefined) await repository.addWriter({ process, ...daemon });
    let waitedMs = 0;
    const sleep = async (ms: number): Promise<void> => {
      waitedMs += Math.max(ms, 30_000);
      if (scene.reportsAhead === undefined) return;
      await repository.addWriter({ process, ...daemon, headRevision: seen.revision + scene.reportsAhead });
    };
    const settings = { bucket: scratch.file('backups'), clusterName: 'test', endpoints: etcd.endpoint };
    const earlier = Object.entries(scene.earlier === undefined ? {} : { ...settings, ...scene.earlier });
    const earlierTexts = new Map(earlier.map(([key, text]) => [key, [text]]));
    const draft = new SettingsDraft(scratch.file('config.yaml'), earlierTexts, scratch.path);
    for (const [key, text] of Object.entries(settings)) draft.set(key, text);
    const context = { draft, given: { output: 'json', replaceCluster: scene.replaceCluster }, signal } as InitContext;
    const startMs = Date.now();
    const clock = { now: () => startMs + waitedMs, sleep };
    const outcome = await requireContinuation(context, repository.store, { name: 'test', etcd: seen }, clock).then(
      () => 'passes',
      String,
    );
    expect(outcome).toContain(expected);
    if (scene.waits !== undefined) expect(waitedMs / 1_000).toBe(scene.waits);
  });
});
