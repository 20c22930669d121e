import { join } from 'node:path';
import { describeError } from '@etcd-ops/core';
import { formatDuration, type LocalizedText } from '@etcd-ops/texts';
import { compareStates, readLiveState, type Comparison, type LiveState } from './live-state.ts';
import type { Narrator } from './narrator.ts';
import type { Operator } from './operator.ts';
import { DEMO_TOKEN, type RunningEtcd, type Stage } from './stage.ts';

export interface RestoreResult {
  title: LocalizedText;
  revision: number;
  restoreMs: number;
  keys: number;
  leases: number;
  endedLeases: number;
  hash: number;
  equal: boolean;
  differences: string[];
  dataDir: string;
}

/** Requests a restore over NATS, starts a real etcd from the result, compares it with the recorded live state, and tests a write. */
export async function restoreAndCompare(scene: {
  stage: Stage;
  narrator: Narrator;
  operator: Operator;
  title: LocalizedText;
  name: string;
  live: LiveState;
  /** The revision to restore. The default is the newest. */
  revision?: number;
}): Promise<RestoreResult> {
  const { stage, narrator, operator, live, title } = scene;
  const dataDir = join(stage.restored, scene.name);
  const begunAtMs = performance.now();
  await narrator.step({ en: `Restore ${title.en}`, zh: `恢复${title.zh}` }, () =>
    operator.restore({
      dataDir,
      initialCluster: stage.initialCluster,
      token: DEMO_TOKEN,
      ...(scene.revision === undefined ? {} : { revision: scene.revision }),
    }),
  );
  const restoreMs = Math.round(performance.now() - begunAtMs);
  const {
    restored,
    comparison,
    refusal: writeFailure,
  } = await narrator.step(
    {
      en: 'Start etcd from the restored data, compare its state, and write a key',
      zh: '用恢复出的数据启动 etcd，比较状态，并写入一个 key',
    },
    async () => {
      await using running = await stage.startElsewhere(dataDir);
      const compared = await readAndCompare(running, live);
      return { ...compared, refusal: await tryWrite(running) };
    },
  );
  const { endedLeases } = comparison;
  const differences = writeFailure === undefined ? comparison.differences : [...comparison.differences, writeFailure];
  const equal = comparison.equal && writeFailure === undefined;
  narrator.line({
    en: `    ${equal ? 'equal' : 'NOT EQUAL'}: revision ${restored.revision}, ${restored.keys.size} keys, ${restored.leases.size} leases, HashKV ${restored.hash}, ${writeFailure === undefined ? 'takes writes' : 'REFUSES WRITES'}, ready in ${formatDuration(restoreMs)}`,
    zh: `    ${equal ? '一致' : '不一致'}：revision ${restored.revision}，${restored.keys.size} 个 key，${restored.leases.size} 个租约，HashKV ${restored.hash}，${writeFailure === undefined ? '可以写入' : '拒绝写入'}，用时 ${formatDuration(restoreMs)}`,
  });
  return {
    title,
    revision: restored.revision,
    restoreMs,
    keys: restored.keys.size,
    leases: restored.leases.size,
    endedLeases,
    hash: restored.hash,
    equal,
    differences,
    dataDir,
  };
}

/** Checks that the restored cluster accepts a write. Returns what went wrong, if anything. */
async function tryWrite({ client }: RunningEtcd): Promise<string | undefined> {
  const [key, value] = [Buffer.from('/demo/first-write'), Buffer.from('after the restore')];
  try {
    await client.kv.put({ key, value });
    const { kvs } = await client.kv.range({ key });
    return kvs[0]?.value.equals(value) === true
      ? undefined
      : 'A test key was written to the restored cluster, but could not be read back.';
  } catch (error) {
    return `The restored cluster refused to write a test key: ${describeError(error)}`;
  }
}

async function readAndCompare(
  { client, member }: RunningEtcd,
  live: LiveState,
): Promise<{ restored: LiveState; comparison: Comparison }> {
  const { revision } = await member.linearizableRead();
  // The restored cluster cannot be read at the live revision, so report an empty state.
  if (revision < live.revision) {
    const restored = { revision, compactRevision: -1, hash: 0, keys: new Map(), leases: new Map() };
    return {
      restored,
      comparison: {
        equal: false,
        differences: [
          `The revision is ${live.revision} in the original cluster, but ${revision} in the restored cluster.`,
        ],
        endedLeases: 0,
      },
    };
  }
  // The live cluster may have been compacted after the full snapshot on which the restore is based. HashKV depends on the compaction, so
  // the restored cluster is compacted at the same revision before the comparison.
  const { compactRevision } = await member.hashKV(live.revision);
  if (compactRevision < live.compactRevision) await member.compact(live.compactRevision);
  const restored = await readLiveState(client, member, live.revision);
  return { restored, comparison: compareStates(live, restored) };
}
