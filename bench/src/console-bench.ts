/**
 * Measures the console of a fleet: memory of the gateway with many readers, and the time to the complete list of clusters.
 *
 *     bin/bench console [--clusters 1000] [--readers 50] [--seconds 15] [--runs 5] [--live]
 *
 * Runs `bin/etcd-ops service gateway` as users do, with a restorer and NATS. Each reader sends the requests of an open page: the list of
 * clusters every 5 s, and the keys at a point in time. `--live` runs `etcd-ops ui` instead, and each reader also follows the changes of a
 * running etcd. The benchmark also opens the list in new browsers, both before and while the readers run.
 *
 * To profile the gateway, set ETCD_OPS_BENCH_NODE_OPTIONS, for example to `--cpu-prof --cpu-prof-dir=/tmp/prof`.
 */
import { writeFile } from 'node:fs/promises';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { connectBus, ensureConsoleTopology, ensureTopology } from '@etcd-ops/bus';
import { BusUsers, FleetLines, hashPassword } from '@etcd-ops/gateway';
import { freePorts, spawnGuarded, startEtcd, tempDir, type GuardedProcess } from '@etcd-ops/local-servers';
import { openBrowser } from '@etcd-ops/test';
import { makeData } from './engine-data.ts';
import { PageReader, type Timing } from './console/page-reader.ts';
import { describeLoads, describeTimes } from './console/page-load.ts';
import { RecordedFleet } from './console/recorded-fleet.ts';
import { ScaleNats } from './scale/nats.ts';
import { cpuSecondsOf, forgetPeak, memoryOf, until } from './scale/process-facts.ts';
import { median } from './timed-run.ts';

const { values } = parseArgs({
  options: {
    clusters: { type: 'string', default: '1000' },
    readers: { type: 'string', default: '50' },
    /** The duration of each run, and of the measurement without readers. */
    seconds: { type: 'string', default: '15' },
    runs: { type: 'string', default: '5' },
    live: { type: 'boolean', default: false },
  },
});
const PROGRAM = join(import.meta.dirname, '..', '..', 'bin', 'etcd-ops');
const PASSWORD = 'a password of the bench';
const READY_MS_MAX = 120_000;
const SHAPE = { name: 'console', fullRows: 30_000, valueBytes: 1_000, keys: 10_000 };
const NO_DELTAS = { deltas: 0, deltaRows: 0, deltaValueBytes: 0 };
const WRITE_PAUSE_MS = 50;
/** A pause that outlasts the 2 s for which the restorer service caches a listing. */
const LISTING_PAUSE_MS = 2_200;

const stop = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => stop.abort());

await using opened = new AsyncDisposableStack();
const dir = opened.use(tempDir('etcd-ops-console-'));
const nats = opened.use(await ScaleNats.start(1));
const [url] = nats.urls as [string];
const bus = opened.adopt(
  await connectBus({ url, name: 'bench', requestTimeoutMs: 30_000 }),
  async (one) => await one.close(),
);
await ensureTopology(bus);
await ensureConsoleTopology(bus);
const data = await makeData(dir.path, { ...SHAPE, ...NO_DELTAS });
const { cluster, bucket } = data;
opened.use(await RecordedFleet.record(bus, { real: cluster, bucket, clusters: Number(values.clusters) }));
const users = Array.from({ length: Number(values.readers) }, (_, index) => `reader-${index}`);
await addUsers();

const [consolePort, gatewayPort, restorerPort] = (await freePorts(3)) as [number, number, number];
const address = `http://127.0.0.1:${consolePort}`;
await writeFile(dir.file('access.yaml'), `listen: 127.0.0.1:${consolePort}\n`);
const { process: restorer } = opened.use(
  await start('restorer', ['service', 'restorer'], { ETCD_OPS_HTTP_PORT: String(restorerPort) }),
);
// Wait for the restorer service, because `ui` exits immediately if no restorer responds.
await untilAnswered(`http://127.0.0.1:${restorerPort}/readyz`, restorer);
const { process: gateway } = opened.use(await startGateway());
await untilAnswered(`${address}/api/v1/session`, gateway);
console.log(
  `${new Date().toISOString()}: ${values.clusters} clusters, ${values.readers} readers${values.live ? ' that also follow changes' : ''}`,
);
console.log(`  started        | ${memory()}`);
const idle = cpuMeter();
await delay(Number(values.seconds) * 1_000, undefined, { signal: stop.signal });
console.log(`  without reader | ${memory()}; ${idle()}`);

const readers = users.map(
  (user) =>
    new PageReader({ address, user, password: PASSWORD, cluster, moment: `${data.revision}@1`, signal: stop.signal }),
);
for (const reader of readers) await reader.signIn();
await readers[0]!.openMoment();
console.log(`  signed in      | ${memory()}`);
await measurePage('list, alone');
await measureListing();
const busy = cpuMeter();
const reading = Promise.all(readers.map(async (reader) => await reader.read()));
const following = values.live ? Promise.all(readers.map(async (reader) => await reader.follow())) : undefined;
await measurePeaks();
console.log(`  while read     | ${memory()}; ${busy()}; load ${loadavg()[0]!.toFixed(1)}`);
for (const line of describeTimings(readers.flatMap(({ timings }) => timings))) console.log(line);
if (values.live) console.log(`  events sent    | ${readers.reduce((sum, { events }) => sum + events, 0)}`);
await measurePage('list, beside');
console.log(`  after          | ${memory()}`);
stop.abort();
await Promise.all([reading, following]);
const endedMs = performance.now();
await gateway.stop(10_000);
const { code, signal } = await gateway.exited;
console.log(`  ended          | after ${((performance.now() - endedMs) / 1_000).toFixed(1)} s with ${code ?? signal}`);
if (code !== 0) throw new Error(`The gateway did not exit cleanly: ${gateway.log()}`);

async function addUsers(): Promise<void> {
  const password = await hashPassword(PASSWORD, { ln: 4, r: 8, p: 1 });
  const passwordChangedAt = new Date(0).toISOString();
  const known = new BusUsers(bus);
  for (const user of users) await known.save(user, { password, passwordChangedAt, grants: [{ role: 'reader' }] });
}

async function startGateway(): Promise<Started> {
  const profiling = process.env['ETCD_OPS_BENCH_NODE_OPTIONS'];
  const own = {
    ...(profiling === undefined ? {} : { NODE_OPTIONS: profiling }),
    ETCD_OPS_HTTP_PORT: String(gatewayPort),
    ETCD_OPS_GATEWAY_ACCESS_FILE: dir.file('access.yaml'),
  };
  if (!values.live) return await start('gateway', ['service', 'gateway'], own);
  const etcd = opened.use(await startEtcd());
  void writeSteadily(async (value) => void (await etcd.etcdctl('put', `config/${value % 20}`, 'x'.repeat(200))));
  const reached = ['--endpoints', etcd.endpoint, '--cluster-name', cluster, '--nats', url];
  return await start('ui', ['ui', '--access-file', dir.file('access.yaml'), ...reached], own);
}

async function writeSteadily(write: (value: number) => Promise<void>): Promise<void> {
  for (let value = 0; !stop.signal.aborted; value++) {
    await write(value).catch(() => undefined);
    await delay(WRITE_PAUSE_MS, undefined, { signal: stop.signal }).catch(() => undefined);
  }
}

interface Started extends AsyncDisposable {
  process: GuardedProcess;
}

async function start(name: string, args: readonly string[], environment: Record<string, string>): Promise<Started> {
  const child = await spawnGuarded(PROGRAM, args, {
    env: {
      ...process.env,
      ETCD_OPS_NATS_URL: url,
      ETCD_OPS_HTTP_HOST: '127.0.0.1',
      ...environment,
      ETCD_OPS_STATE_DIR: dir.file(`${name}-state`),
      ETCD_OPS_SPOOL_DIR: dir.file(`${name}-spool`),
    },
  });
  return { process: child, [Symbol.asyncDispose]: async () => await child.stop(10_000) };
}

async function untilAnswered(pageUrl: string, child: GuardedProcess): Promise<void> {
  const isUp = async (): Promise<boolean> =>
    await fetch(pageUrl).then(
      ({ ok }) => ok,
      () => false,
    );
  await until(isUp, { timeoutMs: READY_MS_MAX, message: () => child.log(), signal: stop.signal });
}

function memory(): string {
  const { rssMb, pssMb, peakMb } = memoryOf(gateway.pid);
  return `RSS ${rssMb.toFixed(0)} MB, PSS ${pssMb.toFixed(0)} MB, peak ${peakMb.toFixed(0)} MB`;
}

/** Measures the CPU time of the gateway and of the restorer from now on. */
function cpuMeter(): () => string {
  const cpuNow = (): number[] => [gateway, restorer].map(({ pid }) => cpuSecondsOf(pid));
  const [beganMs, before] = [performance.now(), cpuNow()];
  return () => {
    const seconds = (performance.now() - beganMs) / 1_000;
    const [own = 0, other = 0] = cpuNow().map((cpu, index) => (cpu - before[index]!) / seconds);
    return `${own.toFixed(2)} cores, the restorer ${other.toFixed(2)}`;
  };
}

function describeTimings(timings: readonly Timing[]): string[] {
  return (['fleet', 'tree', 'value', 'timeline'] as const).map((what) => {
    const ofKind = timings.filter((timing) => timing.what === what);
    const all = ofKind.map(({ ms }) => ms).toSorted((left, right) => left - right);
    const late = all[Math.floor(all.length * 0.95)] ?? NaN;
    const size = median(ofKind.map(({ bytes }) => bytes)) / 1_000;
    return `  ${what.padEnd(14)} | median ${median(all).toFixed(0)} ms, p95 ${late.toFixed(0)} ms, ${size.toFixed(0)} kB, ${all.length} times`;
  });
}

/** Opens the list of clusters in new browsers, and waits for its rows. */
async function measurePage(what: string): Promise<void> {
  await using browser = await openBrowser();
  const list = { url: address, cookie: readers[0]!.cookie, usable: '.board-row' };
  console.log(`  ${what.padEnd(14)} | ${await describeLoads(browser, list, Number(values.runs))}`);
}

/** Measures reading all cluster states from NATS. The first reader of `ui` after a pause has to wait for this. */
async function measureListing(): Promise<void> {
  const times: number[] = [];
  for (let run = 0; run < Number(values.runs); run++) {
    await delay(LISTING_PAUSE_MS, undefined, { signal: stop.signal });
    const beganMs = performance.now();
    await new FleetLines(bus).read();
    times.push(performance.now() - beganMs);
  }
  console.log(`  states anew    | ${describeTimes(times)}`);
}

/** Measures the peak of the gateway's memory in several periods, one after the other. */
async function measurePeaks(): Promise<void> {
  const peaks: number[] = [];
  for (let run = 0; run < Number(values.runs); run++) {
    forgetPeak(gateway.pid);
    await Promise.race([reading, delay(Number(values.seconds) * 1_000, undefined, { signal: stop.signal })]);
    peaks.push(memoryOf(gateway.pid).peakMb);
  }
  console.log(
    `  peak RSS       | median ${median(peaks).toFixed(0)} MB (${peaks.map((mb) => mb.toFixed(0)).join(' ')})`,
  );
}
