/**
 * Measures a fleet of many clusters on one machine: start, steady state, traffic, and the loss of one watcher of three.
 *
 *     bin/bench scale [--clusters 1000] [--real 3] [--minutes 2] [--traffic-seconds 45] [--replicas 3]
 *         [--together 3] [--watchers 3] [--uploaders 1]
 *
 * Runs three `up` with all services in each, as docs/SCALING.md advises for one machine; with `--together 0`, each service is a separate
 * process, as in docker-compose.yml. All are scraped every 15 s. NATS keeps its store in files, and the object store is an S3 server that
 * counts requests. One process simulates most clusters, and a few are real etcds. The run fails if a change is not captured, or if a
 * service does not exit cleanly.
 */
import { cpus, loadavg } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { SERVICE_NODE_FLAGS } from '@etcd-ops/test-kit';
import { interruption } from './scale/conditions.ts';
import { describeWindow, measureFor, sample } from './scale/measure.ts';
import { sum, until } from './scale/process-facts.ts';
import { RealWrites } from './scale/real-writes.ts';
import type { ServiceCounts } from './scale/service-group.ts';
import { ScaleStage } from './scale/stage.ts';
import { killOneInTheCalm, killOneWatcher, notCaptured, type Takeover } from './scale/takeover.ts';

const { values } = parseArgs({
  options: {
    clusters: { type: 'string', default: '1000' },
    real: { type: 'string', default: '3' },
    minutes: { type: 'string', default: '2' },
    'traffic-seconds': { type: 'string', default: '45' },
    /** Number of NATS servers, and of replicas of each stream. */
    replicas: { type: 'string', default: '1' },
    /** Number of processes with all services in each; 0: separate processes for each service, with the next two options as counts. */
    together: { type: 'string', default: '3' },
    watchers: { type: 'string', default: '3' },
    uploaders: { type: 'string', default: '1' },
    /** Flags of the services; default as in bin/etcd-ops. */
    'node-flags': { type: 'string', default: SERVICE_NODE_FLAGS.join(' ') },
  },
});

/** The timeouts until all clusters are watched, and then until all have their first full snapshot. */
const START_MS_MAX = 5 * 60_000;
const FULLS_MS_MAX = 3 * 60_000;
/** Maximum duration of the first collections after that. */
const CALM_MS_MAX = 150_000;
const IDLE_POLL_MS = 5_000;
const SETTLE_MS = 15_000;
/** A new watcher has its share when no other has more than this many times as many clusters. */
const SPREAD_SHARE = 1.5;
const SPREAD_MS_MAX = 60_000;
const CAPTURED_MS_MAX = 30_000;

await run(interruption());

async function run(signal: AbortSignal): Promise<void> {
  const nodeFlags = values['node-flags'].split(' ').filter((flag) => flag !== '');
  const [clusters, real, replicas] = [Number(values.clusters), Number(values.real), Number(values.replicas)];
  const counts = serviceCounts();
  await using stage = await ScaleStage.open({ clusters, real, replicas, counts, nodeFlags, signal });
  const { services, standIn, s3, nats } = stage;
  console.log(
    `${new Date().toISOString()}: ${clusters} clusters of the stand-in, ${real} real ones; NATS ${nats.version} x ${replicas}; ` +
      `${cpus().length} cores, node ${process.version} ${nodeFlags.join(' ')}, load average ${loadavg()[0]!.toFixed(1)}`,
  );
  await delay(3_000, undefined, { signal });
  const empty = services.readings();
  console.log(
    `without clusters: rss ${sum(empty.map(({ rssMb }) => rssMb)).toFixed(0)} MB, pss ${sum(empty.map(({ pssMb }) => pssMb)).toFixed(0)} MB`,
  );
  await start(stage);
  await becomeCalm(stage);
  const seconds = Number(values.minutes) * 60;
  if (seconds > 0) {
    console.log(`idle, ${seconds} s, load average ${loadavg()[0]!.toFixed(1)}:`);
    console.log(describeWindow(await measureFor(stage, seconds), stage.clusters).join('\n'));
  }
  await loseOneInTheCalm(stage);
  const trafficSeconds = Number(values['traffic-seconds']);
  if (trafficSeconds > 0) {
    await standIn.ask({ writesPerSecond: clusters });
    await delay(Math.min(SETTLE_MS, trafficSeconds * 1_000), undefined, { signal });
    console.log(`one write a second to each cluster of the stand-in, ${trafficSeconds} s:`);
    console.log(describeWindow(await measureFor(stage, trafficSeconds), stage.clusters).join('\n'));
  }
  await standIn.ask({ writesPerSecond: clusters });
  const { clusters: orphans, capturedMs, lost, window, revisions } = await loseOneWatcher(stage);
  const at = (share: number): string =>
    ((capturedMs[Math.min(capturedMs.length - 1, Math.floor(capturedMs.length * share))] ?? NaN) / 1_000).toFixed(1);
  console.log(
    `one watcher killed, it captured ${orphans} clusters: captured again after p50 ${at(0.5)} s, p99 ${at(0.99)} s, ` +
      `the last after ${at(1)} s; never: ${lost.length === 0 ? 'none' : lost.join(', ')}`,
  );
  console.log(describeWindow(window, stage.clusters).join('\n'));
  const missing = await notCaptured(stage, revisions, CAPTURED_MS_MAX);
  console.log(
    `clusters whose last revision was not captured ${CAPTURED_MS_MAX / 1_000} s after the last write: ${missing.length === 0 ? 'none' : missing.join(', ')}`,
  );
  const unhappy = await services.stop();
  console.log(`ended by SIGTERM: ${unhappy.length === 0 ? 'all well' : unhappy.join(', ')}`);
  const { refused } = await s3.ask({});
  console.log(`store requests refused: ${JSON.stringify(refused)}`);
  for (const [said, times] of await services.complaints()) console.log(`${times} times: ${said}`);
  if ([...lost, ...missing, ...unhappy].length > 0) process.exitCode = 1;
}

function serviceCounts(): ServiceCounts {
  const together = Number(values.together);
  if (together > 0) return { up: together };
  const [watcher, uploader] = [Number(values.watchers), Number(values.uploaders)];
  return { scheduler: 1, watcher, uploader, 'garbage-collector': 1, restorer: 1, maintainer: 1 };
}

/** A new watcher replaces the lost one; otherwise the fleet would be one short in the following measurements. */
async function loseOneInTheCalm(stage: ScaleStage): Promise<void> {
  const { services, signal } = stage;
  const { pid, clusters, halfMs, nearlyAllMs, allMs } = await killOneInTheCalm(stage);
  const at = (ms: number | undefined): string => (ms === undefined ? 'not in time' : `${(ms / 1_000).toFixed(1)} s`);
  console.log(
    `one watcher killed in the calm, it watched ${clusters} stand-ins: half are watched again after ${at(halfMs)}, ` +
      `99 of 100 after ${at(nearlyAllMs)}, all after ${at(allMs)}`,
  );
  await services.startAgain(pid);
  const isSpread = async (): Promise<boolean> => {
    const counts = (await services.owned()).map((one) => one.clusters.length);
    return counts.at(-1)! * SPREAD_SHARE >= counts[0]!;
  };
  await until(isSpread, { timeoutMs: SPREAD_MS_MAX, message: () => '', signal }).catch(() => signal.throwIfAborted());
}

/** The real etcds are written to as well, because the owner of an idle etcd is not visible in its stream. */
async function loseOneWatcher(stage: ScaleStage): Promise<Takeover & { revisions: readonly number[] }> {
  await using writes = new RealWrites(stage.etcds);
  return { ...(await killOneWatcher(stage)), revisions: writes.revisions };
}

async function start(stage: ScaleStage): Promise<void> {
  const { standIn, s3, services, clusters, signal } = stage;
  services.forgetPeaks();
  const before = await sample(stage);
  const begun = performance.now();
  const since = (): string => `${((performance.now() - begun) / 1_000).toFixed(1)} s`;
  await stage.register();
  console.log(`registered after ${since()}`);
  const standIns = clusters - stage.etcds.length;
  await until(async () => (await standIn.ask({})).watched >= standIns, {
    timeoutMs: START_MS_MAX,
    message: () => 'not all clusters are watched',
    signal,
  });
  console.log(`all are watched after ${since()}`);
  let found = 0;
  const haveAll = async (): Promise<boolean> => (found = (await s3.ask({ suffix: '.db.json' })).found) >= clusters;
  // Ignore a timeout. On a slow or busy machine, the measurement continues with the full snapshots that exist so far.
  await until(haveAll, { timeoutMs: FULLS_MS_MAX, message: () => 'no', signal }).catch(() => signal.throwIfAborted());
  console.log(`${found} of ${clusters} have their first full after ${since()}`);
  const after = await sample(stage);
  console.log('since the registration:');
  console.log(
    describeWindow({ from: before, to: after, seconds: (performance.now() - begun) / 1_000 }, clusters).join('\n'),
  );
}

/** Waits for the first garbage collections, and the other one-time work that follows the first full snapshot, to finish. */
async function becomeCalm({ s3, clusters, signal }: ScaleStage): Promise<void> {
  const begun = performance.now();
  const requests = async (): Promise<number> => sum(Object.values((await s3.ask({})).requests));
  for (let before = await requests(), calm = 0; calm < 2 && performance.now() - begun < CALM_MS_MAX;) {
    await delay(IDLE_POLL_MS, undefined, { signal });
    const now = await requests();
    calm = now - before <= clusters / 100 ? calm + 1 : 0;
    before = now;
  }
  console.log(`the store is left alone ${((performance.now() - begun) / 1_000).toFixed(0)} s later`);
}
