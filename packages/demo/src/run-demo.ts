import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import { findBinary, toolsDirectory } from '@etcd-ops/local-servers';
import { CaptureMeter } from './capture-meter.ts';
import { proveFork, type ForkResult } from './fork.ts';
import { Load } from './load.ts';
import { readLiveState, type LiveState } from './live-state.ts';
import { Narrator } from './narrator.ts';
import { Operator } from './operator.ts';
import { DEMO_CLUSTER, Stage, type RunningEtcd } from './stage.ts';
import { renderReport, type DemoReport } from './report.ts';
import { restoreAndCompare, type RestoreResult } from './restored.ts';
import { formatBytes, formatCount } from '@etcd-ops/messages';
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
interface Testimony {
  beforeMistake: LiveState;
  newest: LiveState;
  deleted: number;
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
    const daemon = await Promise.race([tell(stage, narrator, options), interrupt.happened]);
    if (options.keep !== true) return;
    printExamples(stage, daemon, narrator);
    await Promise.race([daemon.ended, interrupt.happened.catch(() => undefined)]);
    narrator.chapter('Everything is stopped and removed.');
  } catch (error) {
    const isFailure = !isEtcdOpsError(error, 'CANCELLED');
    if (isFailure && options.keep === true) narrator.line(`    the files of the demo stay in ${stage.retain()}`);
    const log = isFailure ? await stage.saveLog() : undefined;
    if (log !== undefined) narrator.line(`    the log of the services: ${log}`);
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
async function tell(stage: Stage, narrator: Narrator, options: DemoOptions): Promise<Daemon> {
  const live = await narrator.step(
    'A real etcd starts',
    () => stage.startAtHome(),
    ({ etcd }) => `etcd ${etcd.version}`,
  );
  const load = new Load(live.client, options.seed);

  narrator.chapter('Capture');
  const { daemon, meter, operator } = await capture(stage, narrator, live, load);
  const testimony = await makeTheMistake(narrator, live, load);

  narrator.chapter('Loss');
  await loseTheCluster(narrator, stage, live, meter, testimony);
  await narrator.step('The captured events become a last delta', () =>
    operator.flushDeltas(1, testimony.newest.revision),
  );

  narrator.chapter('Restore');
  const results = [
    await restoreAndCompare({
      stage,
      narrator,
      operator,
      title: 'the newest state',
      name: 'newest',
      live: testimony.newest,
    }),
    await restoreAndCompare({
      stage,
      narrator,
      operator,
      title: 'the moment before the mistake',
      name: 'before',
      live: testimony.beforeMistake,
      revision: testimony.beforeMistake.revision,
    }),
  ];

  narrator.chapter('Clients keep writing');
  const lag = meter.lag();
  meter.stop();
  await narrator.step('The services are stopped', () => daemon.stop());
  const { result: fork, daemon: restarted } = await proveFork({
    stage,
    narrator,
    dataDir: results[1]!.dataDir,
    captured: testimony.newest.revision,
  });
  const store = await narrator.step(
    'Every stored byte is read back and checked',
    () => readBackStore(stage.backups),
    (facts) => {
      return `${facts.fulls} fulls, ${facts.deltas} deltas, ${formatBytes(facts.bytes)}`;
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
  options.onReport(report, `\n${renderReport(report)}`);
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
    'Clients write before any backup exists',
    async () => {
      await load.foundation();
      await load.run({ requests: REQUESTS_BEFORE });
    },
    () => `${formatCount(load.totals.events)} events, ${formatBytes(load.totals.bytes)}`,
  );
  const background = new AbortController();
  const writing = load.run({ requests: REQUESTS_DURING_MAX, signal: background.signal });
  // Awaited below; a failure before that must not count as unhandled.
  writing.catch(() => {});
  try {
    const daemon = await narrator.step('NATS and the six services start while clients keep writing', () =>
      stage.startDaemon(),
    );
    const meter = new CaptureMeter(daemon.bus, DEMO_CLUSTER);
    const operator = new Operator(daemon.bus, DEMO_CLUSTER);
    const sampling = setInterval(() => meter.sample(load.totals.revision), LAG_SAMPLE_PERIOD_MS);
    try {
      await narrator.step('A full snapshot and deltas are stored meanwhile', () => streamFor(STREAMING_MS, load));
      await narrator.step('The cluster compacts its history', () => load.compact(load.totals.revision - 500));
      await narrator.step('Another full, while events keep coming', () => operator.takeFull());
      await narrator.step('More deltas follow', () => streamFor(STREAMING_MS, load));
    } finally {
      clearInterval(sampling);
    }
    background.abort();
    await writing;
    await narrator.step(
      'The capture has caught up',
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

async function makeTheMistake(narrator: Narrator, live: RunningEtcd, load: Load): Promise<Testimony> {
  const revision = load.totals.revision;
  const beforeMistake = await narrator.step(
    'The state of the running cluster is read',
    () => readLiveState(live.client, live.member, revision),
    (state) => `${formatCount(state.keys.size)} keys, ${state.leases.size} leases, HashKV ${state.hash}`,
  );
  const mistake = await narrator.step(
    'A prefix is deleted by mistake',
    () => load.makeTheMistake(),
    ({ deleted }) => `${deleted} keys deleted at once`,
  );
  if (mistake.revision !== revision + 1) {
    throw new EtcdOpsError('ETCD_FAILED', {
      message: `The cluster was not quiet: revision ${mistake.revision} follows ${revision}`,
    });
  }
  await load.run({ requests: REQUESTS_AFTER, newLeases: false });
  const newest = await narrator.step(
    'Clients keep writing for a moment; the state is read again',
    () => readLiveState(live.client, live.member, load.totals.revision),
    (state) => `${formatCount(state.keys.size)} keys, HashKV ${state.hash}`,
  );
  return { beforeMistake, newest, deleted: mistake.deleted };
}

async function loseTheCluster(
  narrator: Narrator,
  stage: Stage,
  live: RunningEtcd,
  meter: CaptureMeter,
  { newest }: Testimony,
): Promise<void> {
  await narrator.step('The last events reach the stream', () => meter.reached(newest.revision));
  await narrator.step('etcd is killed with SIGKILL and its data removed', async () => {
    await live.etcd.kill();
    await rm(stage.home.dataDir, { recursive: true });
    live.client.close();
  });
}

function unequal(results: readonly (RestoreResult | ForkResult)[]): EtcdOpsError {
  const differences = results.flatMap((result) =>
    result.differences.map((difference) => `${result.title}: ${difference}`),
  );
  return new EtcdOpsError('PROOF_FAILED', {
    message: `The restored state differs from that of the original cluster:\n  ${differences.join('\n  ')}`,
  });
}

/** With --keep: prints commands that work in any directory, regardless of PATH. */
function printExamples(stage: Stage, daemon: Daemon, narrator: Narrator): void {
  const checkout = join(toolsDirectory(), '..', 'bin', 'etcd-ops');
  const etcdOps = existsSync(checkout) ? checkout : 'etcd-ops';
  const etcdctl = findBinary('etcdctl', stage.etcdVersion);
  const repository = `--bucket ${stage.backups} --cluster-name ${DEMO_CLUSTER}`;
  narrator.chapter('Everything runs until Ctrl-C, which also removes it. Try, in another terminal:');
  if (etcdctl !== undefined) {
    const endpoint = `http://127.0.0.1:${stage.home.clientPort}`;
    narrator.line(`  ${etcdctl} --endpoints ${endpoint} get --prefix --keys-only --limit 5 /registry`);
  }
  narrator.line(`  ${etcdOps} list ${repository}`);
  narrator.line(`  ${etcdOps} status ${repository} --state-dir ${stage.stateDir}`);
  narrator.line(`  ${etcdOps} restore ${repository} --data-dir ${join(stage.root, 'mine.etcd')}`);
  narrator.line(`  curl http://127.0.0.1:${daemon.httpPort}/metrics`);
  narrator.line(`  tail -f ${stage.logFile}`);
}
