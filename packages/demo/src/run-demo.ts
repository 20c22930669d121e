import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { EtcdOpsError, firstFailure, isEtcdOpsError } from '@etcd-ops/core';
import { findBinary, toolsDirectory } from '@etcd-ops/local-servers';
import { CaptureMeter } from './capture-meter.ts';
import { proveFork, type ForkResult } from './fork.ts';
import { Load } from './load.ts';
import { readLiveState, type LiveState } from './live-state.ts';
import { Narrator } from './narrator.ts';
import { Operator } from './operator.ts';
import { DEMO_CLUSTER, Stage, type RunningEtcd } from './stage.ts';
import { type DemoReport, describeReport, renderReport } from './report.ts';
import { restoreAndCompare, type RestoreResult } from './restored.ts';
import { formatBytes, formatCount, shellWord } from '@etcd-ops/texts';
import { readBackStore } from './read-back.ts';
import type { Daemon } from '@etcd-ops/daemon';

export interface DemoOptions {
  keep?: boolean;
  etcdVersion?: string;
  seed: number;
  output: 'table' | 'json';
  /** Called once, with the result as an object and as text. */
  onReport: (report: object, text: string) => void;
}

const REQUESTS_BEFORE = 1_200;
const REQUESTS_DURING_MAX = 1_000_000;
const REQUESTS_AFTER = 150;
const LAG_SAMPLE_PERIOD_MS = 100;
/** How long the demo writes to etcd while deltas are being uploaded. It does so twice: before and after it compacts the cluster. */
const STREAMING_MS = 3_500;

/** State of the live cluster, recorded before its loss. */
interface RecordedStates {
  beforeMistake: LiveState;
  newest: LiveState;
}

/**
 * Runs backup, loss and restore with a real etcd. Nothing is simulated for the services: they back up a real cluster, which is then
 * destroyed and restored, as in production.
 * @throws EtcdOpsError PROOF_FAILED when anything restored differs from the recorded state of the live cluster.
 */
export async function runDemo(options: DemoOptions): Promise<void> {
  const narrator = new Narrator(options.output === 'json' ? process.stderr : process.stdout);
  await using stage = await Stage.set({ etcdVersion: options.etcdVersion });
  const interrupt = listenForInterrupt();
  try {
    const daemon = await Promise.race([runSteps(stage, narrator, options), interrupt.happened]);
    if (options.keep !== true) return;
    // With --keep, everything keeps running until Ctrl-C, which is then a normal end.
    printExamples(stage, daemon, narrator);
    await Promise.race([daemon.ended, interrupt.happened.catch(() => undefined)]);
    narrator.chapter({
      en: 'The demo has stopped all its processes, and deleted its files.',
      zh: '所有进程均已停止，文件已删除。',
    });
  } catch (thrown) {
    const error = firstFailure(thrown);
    const isFailure = !isEtcdOpsError(error, 'CANCELLED');
    if (isFailure && options.keep === true) {
      const kept = stage.retain();
      narrator.line({ en: `    The files of the demo are kept in ${kept}`, zh: `    演示的文件保留在 ${kept}` });
    }
    const log = isFailure ? await stage.saveLog() : undefined;
    if (log !== undefined) {
      narrator.line({ en: `    The log of the etcd-ops services is in ${log}`, zh: `    各服务的日志：${log}` });
    }
    throw error;
  } finally {
    interrupt.forget();
  }
}

/** Rejects at Ctrl-C or SIGTERM, so that everything that runs is stopped and removed during cleanup. */
function listenForInterrupt(): { happened: Promise<never>; forget(): void } {
  const { promise: happened, reject } = Promise.withResolvers<never>();
  happened.catch(() => {});
  const onSignal = (signal: NodeJS.Signals): void =>
    reject(new EtcdOpsError('CANCELLED', { message: `The demo was stopped by the signal ${signal}` }));
  process.on('SIGINT', onSignal).on('SIGTERM', onSignal);
  return { happened, forget: () => void process.off('SIGINT', onSignal).off('SIGTERM', onSignal) };
}

/** Runs all steps. Resolves to the daemon that runs at the end. */
async function runSteps(stage: Stage, narrator: Narrator, options: DemoOptions): Promise<Daemon> {
  const live = await narrator.step(
    { en: 'Start a real etcd', zh: '启动一个真实的 etcd' },
    () => stage.startAtHome(),
    ({ etcd }) => `etcd ${etcd.version}`,
  );
  const load = new Load(live.client, options.seed);

  narrator.chapter({ en: 'Backup', zh: '备份' });
  const { daemon, meter, operator } = await backUpUnderLoad(stage, narrator, live, load);
  const recorded = await makeTheMistake(narrator, live, load);

  narrator.chapter({ en: 'Disaster', zh: '事故' });
  await loseTheCluster(narrator, stage, live, meter, recorded);
  await narrator.step(
    { en: 'Upload the remaining captured changes as a delta', zh: '将剩余的已捕获变更上传为一个增量备份' },
    // The lost cluster is timeline 1.
    () => operator.storeUpTo(1, recorded.newest.revision),
  );

  narrator.chapter({ en: 'Restore', zh: '恢复' });
  const results = [
    await restoreAndCompare({
      stage,
      narrator,
      operator,
      title: { en: 'the newest state', zh: '最新状态' },
      name: 'newest',
      live: recorded.newest,
    }),
    await restoreAndCompare({
      stage,
      narrator,
      operator,
      title: { en: 'the moment before the mistake', zh: '误删之前的状态' },
      name: 'before',
      live: recorded.beforeMistake,
      revision: recorded.beforeMistake.revision,
    }),
  ];

  narrator.chapter({ en: 'Clients keep writing', zh: '客户端继续写入' });
  const lag = meter.lag();
  meter.stop();
  await narrator.step({ en: 'Stop the services', zh: '停止各服务' }, () => daemon.stop());
  const { result: fork, daemon: restarted } = await proveFork({
    stage,
    narrator,
    // The second restore has the state from before the mistake.
    dataDir: results[1]!.dataDir,
    captured: recorded.newest.revision,
  });
  const store = await narrator.step(
    { en: 'Read back and verify every stored byte', zh: '读回并校验已保存的每个字节' },
    () => readBackStore(stage.backups),
    (facts) => {
      return {
        en: `${facts.fulls} full snapshots, ${facts.deltas} deltas, ${formatBytes(facts.bytes)}`,
        zh: `${facts.fulls} 个全量备份，${facts.deltas} 个增量备份，${formatBytes(facts.bytes)}`,
      };
    },
  );

  const report: DemoReport = {
    etcdVersion: live.etcd.version,
    seed: options.seed,
    load: load.totals,
    lag,
    store,
    restores: results,
    fork,
    equal: [...results, fork].every((result) => result.equal),
    totalMs: Math.round(narrator.elapsedMs),
  };
  options.onReport(describeReport(report), `\n${renderReport(report)}`);
  if (!report.equal) throw mismatchError([...results, fork]);
  return restarted;
}

async function backUpUnderLoad(
  stage: Stage,
  narrator: Narrator,
  live: RunningEtcd,
  load: Load,
): Promise<{ daemon: Daemon; meter: CaptureMeter; operator: Operator }> {
  await narrator.step(
    { en: 'Write data before any backup exists', zh: '在尚无备份时写入数据' },
    async () => {
      await load.foundation();
      await load.run({ requests: REQUESTS_BEFORE });
    },
    () => ({
      en: `${formatCount(load.totals.events)} events, ${formatBytes(load.totals.bytes)}`,
      zh: `${formatCount(load.totals.events)} 个事件，${formatBytes(load.totals.bytes)}`,
    }),
  );
  const background = new AbortController();
  const writing = load.run({ requests: REQUESTS_DURING_MAX, signal: background.signal });
  // The promise is awaited below. Until then, a rejection must not count as unhandled.
  writing.catch(() => {});
  try {
    const daemon = await narrator.step(
      {
        en: 'Start NATS and the six services while clients keep writing',
        zh: '客户端持续写入，同时启动 NATS 和六个服务',
      },
      () => stage.startDaemon(),
    );
    const meter = new CaptureMeter(daemon.bus, DEMO_CLUSTER);
    const operator = new Operator(daemon.bus, DEMO_CLUSTER);
    const sampling = setInterval(() => meter.sample(load.totals.revision), LAG_SAMPLE_PERIOD_MS);
    try {
      await narrator.step({ en: 'Upload a full snapshot and deltas', zh: '上传一个全量备份和若干增量备份' }, () =>
        streamFor(STREAMING_MS, load),
      );
      await narrator.step({ en: 'Compact the history of the cluster', zh: '压缩集群的历史' }, () =>
        load.compact(load.totals.revision - 500),
      );
      await narrator.step(
        { en: 'Take another full snapshot while writes continue', zh: '在持续写入时再做一次全量备份' },
        () => operator.takeFull(),
      );
      await narrator.step({ en: 'Upload more deltas', zh: '继续上传增量备份' }, () => streamFor(STREAMING_MS, load));
    } finally {
      clearInterval(sampling);
    }
    background.abort();
    await writing;
    await narrator.step(
      { en: 'Wait until all changes are captured', zh: '等待所有变更被捕获' },
      async () => {
        await meter.reached(load.totals.revision);
        // Wait until the watcher knows all lease TTLs. etcd's watch events do not contain TTLs, so the watcher has to query them while etcd
        // is still running.
        await operator.leasesKnown(load.totals.revision);
      },
      () => `revision ${formatCount(load.totals.revision)}`,
    );
    return { daemon, meter, operator };
  } finally {
    background.abort();
  }
}

/** Waits for the given time, and then fails if the load has sent no request meanwhile. */
async function streamFor(ms: number, load: Load): Promise<void> {
  const before = load.totals.requests;
  await new Promise((resolve) => setTimeout(resolve, ms));
  if (load.totals.requests === before) {
    throw new EtcdOpsError('ETCD_FAILED', { message: 'The load generator stopped sending requests' });
  }
}

async function makeTheMistake(narrator: Narrator, live: RunningEtcd, load: Load): Promise<RecordedStates> {
  const revision = load.totals.revision;
  const beforeMistake = await narrator.step(
    { en: 'Record the state of the running cluster', zh: '记录运行中集群的状态' },
    () => readLiveState(live.client, live.member, revision),
    (state) => ({
      en: `${formatCount(state.keys.size)} keys, ${state.leases.size} leases, HashKV ${state.hash}`,
      zh: `${formatCount(state.keys.size)} 个 key，${state.leases.size} 个租约，HashKV ${state.hash}`,
    }),
  );
  const mistake = await narrator.step(
    { en: 'Delete a prefix by mistake', zh: '误删一个前缀' },
    () => load.makeTheMistake(),
    ({ deleted }) => ({ en: `${deleted} keys deleted at once`, zh: `一次删除 ${deleted} 个 key` }),
  );
  // The recorded state must be the one directly before the deletion.
  if (mistake.revision !== revision + 1) {
    throw new EtcdOpsError('ETCD_FAILED', {
      message: `The cluster received unexpected writes: revision ${mistake.revision} follows ${revision}`,
    });
  }
  // Grant no new leases, because the demo does not wait again for the watcher to read their TTLs.
  await load.run({ requests: REQUESTS_AFTER, newLeases: false });
  const newest = await narrator.step(
    { en: 'Write more data, and record the state of the cluster again', zh: '继续写入数据，再次记录状态' },
    () => readLiveState(live.client, live.member, load.totals.revision),
    (state) => ({
      en: `${formatCount(state.keys.size)} keys, HashKV ${state.hash}`,
      zh: `${formatCount(state.keys.size)} 个 key，HashKV ${state.hash}`,
    }),
  );
  return { beforeMistake, newest };
}

async function loseTheCluster(
  narrator: Narrator,
  stage: Stage,
  live: RunningEtcd,
  meter: CaptureMeter,
  { newest }: RecordedStates,
): Promise<void> {
  await narrator.step({ en: 'Wait until the newest changes are captured', zh: '等待最新的变更被捕获' }, () =>
    meter.reached(newest.revision),
  );
  await narrator.step(
    { en: 'Kill etcd with SIGKILL, and delete its data', zh: '用 SIGKILL 终止 etcd 并删除其数据' },
    async () => {
      await live.etcd.kill();
      await rm(stage.home.dataDir, { recursive: true });
      live.client.close();
    },
  );
}

function mismatchError(results: readonly (RestoreResult | ForkResult)[]): EtcdOpsError {
  const differences = results.flatMap((result) =>
    result.differences.map((difference) => `The check of ${result.title.en} failed. ${difference}`),
  );
  return new EtcdOpsError('PROOF_FAILED', {
    message: `The restored state differs from that of the original cluster:\n  ${differences.join('\n  ')}`,
  });
}

/** Prints the example commands for --keep. They work in any directory, regardless of PATH. */
function printExamples(stage: Stage, daemon: Daemon, narrator: Narrator): void {
  const checkout = join(toolsDirectory(), '..', 'bin', 'etcd-ops');
  const etcdOps = existsSync(checkout) ? shellWord(checkout) : 'etcd-ops';
  const etcdctl = findBinary('etcdctl', stage.etcdVersion);
  const repository = `--bucket ${shellWord(stage.backups)} --cluster-name ${DEMO_CLUSTER}`;
  narrator.chapter({
    en: 'The demo keeps running until you press Ctrl-C. Stopping the demo also deletes its files. Try these commands in another terminal:',
    zh: '一切保持运行，按 Ctrl-C 停止演示并删除其文件。可在另一个终端中尝试：',
  });
  if (etcdctl !== undefined) {
    const endpoint = `http://127.0.0.1:${stage.home.clientPort}`;
    narrator.line(`  ${shellWord(etcdctl)} --endpoints ${endpoint} get --prefix --keys-only --limit 5 /registry`);
  }
  narrator.line(`  ${etcdOps} list ${repository}`);
  narrator.line(`  ${etcdOps} status ${repository} --state-dir ${shellWord(stage.stateDir)}`);
  narrator.line(`  ${etcdOps} restore ${repository} --data-dir ${shellWord(join(stage.root, 'mine.etcd'))}`);
  narrator.line(`  curl http://127.0.0.1:${daemon.httpPort}/metrics`);
  narrator.line(`  tail -f ${shellWord(stage.logFile)}`);
}
