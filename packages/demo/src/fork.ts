import { join } from 'node:path';
import {
  BoltFile,
  hashKV,
  LocalStore,
  planRestore,
  readInventory,
  readUntil,
  restore,
  parseInitialCluster,
} from '@etcd-ops/core';
import type { Daemon } from '@etcd-ops/daemon';
import type { LocalizedText } from '@etcd-ops/texts';
import { CaptureMeter } from './capture-meter.ts';
import type { Narrator } from './narrator.ts';
import { Operator } from './operator.ts';
import { DEMO_CLUSTER, DEMO_TOKEN, type RunningEtcd, type Stage } from './stage.ts';

/**
 * How far the replacement cluster's revision is advanced beyond the lost cluster's last captured revision. The replacement then looks like
 * a continuation of the lost cluster, so only comparing the changes can reveal the diverged history.
 */
const REVISIONS_BEYOND = 60;
const FORK_TIMEOUT_MS = 25_000;
const POLL_PAUSE_MS = 100;

export interface ForkResult {
  title: LocalizedText;
  timelines: number[];
  revision: number;
  equal: boolean;
  differences: string[];
}

/**
 * Shows that a diverged history is detected. The lost cluster is replaced by a cluster that was restored to an earlier state and has
 * received new writes. The replacement has the same IDs, and a higher revision than the last captured revision. So a watch that simply
 * continued from the next revision would silently join two histories.
 *
 * The services restart with only their stored state. They must detect the divergence, and leave the existing timeline unchanged. They must
 * then begin a second timeline, from which the newest state can be restored.
 */
export async function proveFork(scene: {
  stage: Stage;
  narrator: Narrator;
  /** A data directory with the state from before the accidental deletion. */
  dataDir: string;
  /** Last captured revision of the lost cluster. */
  captured: number;
}): Promise<{ result: ForkResult; daemon: Daemon }> {
  const { stage, narrator, dataDir, captured } = scene;
  const objectsBefore = await listBackupFiles(stage, 1);
  const head = await narrator.step(
    {
      en: 'Write to the restored etcd until its revision is past the newest backup',
      zh: '向恢复出的 etcd 写入，直到其 revision 超过最新的备份',
    },
    () => writeBeyond(stage, dataDir, captured),
  );
  const replacement = await narrator.step(
    { en: 'Replace the lost cluster with the restored etcd', zh: '用恢复出的 etcd 替换丢失的集群' },
    () => stage.startAtHome(dataDir),
  );
  const daemon = await narrator.step({ en: 'Restart the services', zh: '再次启动各服务' }, () => stage.startDaemon());
  const meter = new CaptureMeter(daemon.bus, DEMO_CLUSTER);
  const timelines = await narrator.step(
    { en: 'Wait for the services to detect the diverged history', zh: '等待各服务发现历史分叉' },
    () => awaitSecondTimeline(stage, meter, captured),
    (numbers) =>
      numbers.includes(2) ? { en: 'timeline 2 begins', zh: '时间线 2 开始' } : { en: 'NOT DETECTED', zh: '未能发现' },
  );
  meter.stop();
  const differences: string[] = [];
  if (!timelines.includes(2)) {
    differences.push(
      `The history of the replacement cluster differs from the backups, which end at revision ${captured}. etcd-ops did not detect this, and did not start a second backup history (timeline).`,
    );
  }
  const objectsAfter = await listBackupFiles(stage, 1);
  if (objectsBefore.join() !== objectsAfter.join()) {
    differences.push('The backup files of the lost cluster were changed after the cluster was replaced.');
  }
  if (differences.length === 0) {
    const operator = new Operator(daemon.bus, DEMO_CLUSTER);
    differences.push(
      ...(await narrator.step(
        { en: 'Restore the newest backup of the replacement cluster', zh: '恢复替换后集群的最新备份' },
        () => compareHead(stage, operator, replacement, head),
      )),
    );
  }
  const result = {
    title: { en: 'the returned cluster', zh: '重新上线的集群' },
    timelines,
    revision: head,
    equal: differences.length === 0,
    differences,
  };
  return { result, daemon };
}

/** Writes to a temporary etcd on `dataDir` until its revision is past `captured`, and returns that revision. */
async function writeBeyond(stage: Stage, dataDir: string, captured: number): Promise<number> {
  await using running = await stage.startElsewhere(dataDir);
  let revision = 0;
  while (revision < captured + REVISIONS_BEYOND) {
    const answers = await Promise.all(
      Array.from({ length: 20 }, (_, index) =>
        running.client.kv.put({
          key: Buffer.from(`/another-history/${index}`),
          value: Buffer.from(String(revision)),
        }),
      ),
    );
    revision = Math.max(revision, ...answers.map((answer) => Number(answer.header.revision)));
  }
  return revision;
}

/** Waits until timeline 2 has a full snapshot, or capture has wrongly continued timeline 1. Returns the timelines with a snapshot. */
async function awaitSecondTimeline(stage: Stage, meter: CaptureMeter, captured: number): Promise<number[]> {
  const store = new LocalStore(stage.backups);
  const read = async (): Promise<number[]> => {
    const inventory = await readInventory(store, DEMO_CLUSTER);
    return inventory.timelines.filter(({ fulls }) => fulls.length > 0).map(({ timeline }) => timeline);
  };
  // A capture past the last captured revision without a new timeline means that the services have joined the two histories.
  const isDecided = (withFulls: number[]) =>
    withFulls.includes(2) || (!meter.timelines.has(2) && meter.capturedRevision > captured);
  return await readUntil(read, isDecided, { everyMs: POLL_PAUSE_MS, timeoutMs: FORK_TIMEOUT_MS });
}

/** Restores the newest backup, and compares its hash at the revision `head` with that of the replacement. Returns the differences. */
async function compareHead(
  stage: Stage,
  operator: Operator,
  replacement: RunningEtcd,
  head: number,
): Promise<string[]> {
  await operator.storeUpTo(2, head);
  const store = new LocalStore(stage.backups);
  const plan = planRestore(await readInventory(store, DEMO_CLUSTER), { kind: 'latest' });
  const dataDir = join(stage.restored, 'returned');
  await restore({
    store,
    plan,
    dataDirs: [{ member: stage.home.name, dataDir }],
    initialCluster: parseInitialCluster(stage.initialCluster),
    token: DEMO_TOKEN,
    keepHistory: { kind: 'all' },
  });
  const live = await replacement.member.hashKV(head);
  using file = BoltFile.open(join(dataDir, 'member', 'snap', 'db'));
  const restored = await hashKV(file, { revision: head, compactRevision: live.compactRevision });
  return restored.hash === live.hash
    ? []
    : [
        `The hash (HashKV) at revision ${head} is ${live.hash} in the running cluster, but ${restored.hash} in the restored database file.`,
      ];
}

async function listBackupFiles(stage: Stage, timeline: number): Promise<string[]> {
  const inventory = await readInventory(new LocalStore(stage.backups), DEMO_CLUSTER);
  const found = inventory.timelines.find((candidate) => candidate.timeline === timeline);
  return [...(found?.fulls ?? []), ...(found?.deltas ?? [])].map(({ key, bytes }) => `${key}:${bytes}`);
}
