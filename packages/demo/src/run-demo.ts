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
  /** Called once, with the result and its text for people. */
  onReport: (report: object, text: string) => void;
}

const REQUESTS_BEFORE = 1_200;
const REQUESTS_DURING_MAX = 1_000_000;
const REQUESTS_AFTER = 150;
const LAG_SAMPLE_PERIOD_MS = 100;
/** The first deltas are cut, the cluster is compacted, and more deltas follow within this time. */
const STREAMING_MS = 3_500;

/** State of the live cluster, recorded before its loss. */
interface RecordedStates {
  beforeMistake: LiveState;
  newest: LiveState;
}

/**
 * Runs backup, loss and restore with a real etcd. Nothing is simulated for the services: they see a cluster, its loss and its return, as in
 * production.
 * @throws EtcdOpsError PROOF_FAILED when anything restored differs from the recorded state of the live cluster.
 */
export async function runDemo(options: DemoOptions): Promise<void> {
  const narrator = new Narrator(options.output === 'json' ? process.stderr : process.stdout);
  await using stage = await Stage.set({ etcdVersion: options.etcdVersion });
  const interrupt = interruption();
  try {
    const daemon = await Promise.race([runSteps(stage, narrator, options), interrupt.happened]);
    if (options.keep !== true) return;
    printExamples(stage, daemon, narrator);
    await Promise.race([daemon.ended, interrupt.happened.catch(() => undefined)]);
    narrator.chapter({ en: 'Everything is stopped and removed.', zh: '所有进程均已停止，文件已删除。' });
  } catch (thrown) {
    const error = firstFailure(thrown);
    const isFailure = !isEtcdOpsError(error, 'CANCELLED');
    if (isFailure && options.keep === true) {
      const kept = stage.retain();
      narrator.line({ en: `    the files of the demo stay in ${kept}`, zh: `    演示的文件保留在 ${kept}` });
    }
    const log = isFailure ? await stage.saveLog() : undefined;
    if (log !== undefined) narrator.line({ en: `    the log of the services: ${log}`, zh: `    各服务的日志：${log}` });
    throw error;
  } finally {
    interrupt.forget();
  }
}

/** Rejects at Ctrl-C or SIGTERM, so that everything that runs is stopped and removed during cleanup. */
function interruption(): { happened: Promise<never>; forget(): void } {
  const { promise: happened, reject } = Promise.withResolvers<never>();
  happened.catch(() => {});
  const onSignal = (signal: NodeJS.Signals): void =>
    reject(new EtcdOpsError('CANCELLED', { message: `The demo was ended by ${signal}` }));
  process.on('SIGINT', onSignal).on('SIGTERM', onSignal);
  return { happened, forget: () => void process.off('SIGINT', onSignal).off('SIGTERM', onSignal) };
}

/** Runs all steps. Resolves to the daemon that runs at the end. */
async function runSteps(stage: Stage, narrator: Narrator, options: DemoOptions): Promise<Daemon> {
  const live = await narrator.step(
    { en: 'A real etcd starts', zh: '启动一个真实的 etcd' },
    () => stage.startAtHome(),
    ({ etcd }) => `etcd ${etcd.version}`,
  );
  const load = new Load(live.client, options.seed);

  narrator.chapter({ en: 'Capture', zh: '备份' });
  const { daemon, meter, operator } = await capture(stage, narrator, live, load);
  const testimony = await makeTheMistake(narrator, live, load);

  narrator.chapter({ en: 'Loss', zh: '事故' });
  await loseTheCluster(narrator, stage, live, meter, testimony);
  await narrator.step({ en: 'The captured events become a last delta', zh: '已捕获的事件写成最后一个增量备份' }, () =>
    operator.storeUpTo(1, testimony.newest.revision),
  );

  narrator.chapter({ en: 'Restore', zh: '恢复' });
  const results = [
    await restoreAndCompare({
      stage,
      narrator,
      operator,
      title: { en: 'the newest state', zh: '最新状态' },
      name: 'newest',
      live: testimony.newest,
    }),
    await restoreAndCompare({
      stage,
      narrator,
      operator,
      title: { en: 'the moment before the mistake', zh: '误删之前的状态' },
      name: 'before',
      live: testimony.beforeMistake,
      revision: testimony.beforeMistake.revision,
    }),
  ];

  narrator.chapter({ en: 'Clients keep writing', zh: '客户端继续写入' });
  const lag = meter.lag();
  meter.stop();
  await narrator.step({ en: 'The services are stopped', zh: '停止各服务' }, () => daemon.stop());
  const { result: fork, daemon: restarted } = await proveFork({
    stage,
    narrator,
    dataDir: results[1]!.dataDir,
    captured: testimony.newest.revision,
  });
  const store = await narrator.step(
    { en: 'Every stored byte is read back and checked', zh: '读回并校验已保存的每个字节' },
    () => readBackStore(stage.backups),
    (facts) => {
      return {
        en: `${facts.fulls} fulls, ${facts.deltas} deltas, ${formatBytes(facts.bytes)}`,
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
  if (!report.equal) throw unequal([...results, fork]);
  return restarted;
}

async function capture(
  stage: Stage,
  narrator: Narrator,
  live: RunningEtcd,
  load: Load,
): Promise<{ daemon: Daemon; meter: CaptureMeter; operator: Operator }> {
  await narrator.step(
    { en: 'Clients write before any backup exists', zh: '尚无备份时，客户端已在写入' },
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
  // Awaited below; a failure before that must not count as unhandled.
  writing.catch(() => {});
  try {
    const daemon = await narrator.step(
      {
        en: 'NATS and the six services start while clients keep writing',
        zh: '客户端持续写入，同时启动 NATS 和六个服务',
      },
      () => stage.startDaemon(),
    );
    const meter = new CaptureMeter(daemon.bus, DEMO_CLUSTER);
    const operator = new Operator(daemon.bus, DEMO_CLUSTER);
    const sampling = setInterval(() => meter.sample(load.totals.revision), LAG_SAMPLE_PERIOD_MS);
    try {
      await narrator.step(
        { en: 'A full snapshot and deltas are stored meanwhile', zh: '其间保存一个全量备份和若干增量备份' },
        () => streamFor(STREAMING_MS, load),
      );
      await narrator.step({ en: 'The cluster compacts its history', zh: '集群压缩其历史' }, () =>
        load.compact(load.totals.revision - 500),
      );
      await narrator.step({ en: 'Another full, while events keep coming', zh: '事件不断，再做一次全量备份' }, () =>
        operator.takeFull(),
      );
      await narrator.step({ en: 'More deltas follow', zh: '继续保存增量备份' }, () => streamFor(STREAMING_MS, load));
    } finally {
      clearInterval(sampling);
    }
    background.abort();
    await writing;
    await narrator.step(
      { en: 'The capture has caught up', zh: '备份已追上集群' },
      async () => {
        await meter.reached(load.totals.revision);
        // No event contains the TTLs: the watcher queries them, which is impossible once the etcd is gone.
        await operator.leasesKnown(load.totals.revision);
      },
      () => `revision ${formatCount(load.totals.revision)}`,
    );
    return { daemon, meter, operator };
  } finally {
    background.abort();
  }
}

/** Keeps the load running for the given time; fails at once when the load has failed. */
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
    { en: 'The state of the running cluster is read', zh: '读取运行中集群的状态' },
    () => readLiveState(live.client, live.member, revision),
    (state) => ({
      en: `${formatCount(state.keys.size)} keys, ${state.leases.size} leases, HashKV ${state.hash}`,
      zh: `${formatCount(state.keys.size)} 个 key，${state.leases.size} 个租约，HashKV ${state.hash}`,
    }),
  );
  const mistake = await narrator.step(
    { en: 'A prefix is deleted by mistake', zh: '误删一个前缀' },
    () => load.makeTheMistake(),
    ({ deleted }) => ({ en: `${deleted} keys deleted at once`, zh: `一次删除 ${deleted} 个 key` }),
  );
  if (mistake.revision !== revision + 1) {
    throw new EtcdOpsError('ETCD_FAILED', {
      message: `The cluster was not quiet: revision ${mistake.revision} follows ${revision}`,
    });
  }
  await load.run({ requests: REQUESTS_AFTER, newLeases: false });
  const newest = await narrator.step(
    { en: 'Clients keep writing for a moment; the state is read again', zh: '客户端继续写入片刻，再次读取状态' },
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
  await narrator.step({ en: 'The last events reach the stream', zh: '最后的事件进入事件流' }, () =>
    meter.reached(newest.revision),
  );
  await narrator.step(
    { en: 'etcd is killed with SIGKILL and its data removed', zh: '用 SIGKILL 终止 etcd 并删除其数据' },
    async () => {
      await live.etcd.kill();
      await rm(stage.home.dataDir, { recursive: true });
      live.client.close();
    },
  );
}

function unequal(results: readonly (RestoreResult | ForkResult)[]): EtcdOpsError {
  const differences = results.flatMap((result) =>
    result.differences.map((difference) => `${result.title.en}: ${difference}`),
  );
  return new EtcdOpsError('PROOF_FAILED', {
    message: `The restored state differs from that of the original cluster:\n  ${differences.join('\n  ')}`,
  });
}

/** With --keep: prints commands that work in any directory, regardless of PATH. */
function printExamples(stage: Stage, daemon: Daemon, narrator: Narrator): void {
  const checkout = join(toolsDirectory(), '..', 'bin', 'etcd-ops');
  const etcdOps = existsSync(checkout) ? shellWord(checkout) : 'etcd-ops';
  const etcdctl = findBinary('etcdctl', stage.etcdVersion);
  const repository = `--bucket ${shellWord(stage.backups)} --cluster-name ${DEMO_CLUSTER}`;
  narrator.chapter({
    en: 'Everything runs until Ctrl-C, which also removes it. Try, in another terminal:',
    zh: '一切保持运行，按 Ctrl-C 停止并清理。可在另一个终端中尝试：',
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
