/**
 * Measures what an idle fleet costs, with this checkout and then with another one:
 *
 *     node bench/src/idle-bench.ts --beside ../etcd-ops-0.2 [--clusters 1000] [--seconds 30]
 *
 * The fleet is that of scale.ts. Its clusters get their first full once. Then one `up` of each version takes it over in turn, with the
 * same NATS and store. Several would still be handing clusters to each other during the measurement. Needs Linux.
 */
import { resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { SERVICE_NODE_FLAGS } from '@etcd-ops/local-servers';
import { describeWindow, measureFor } from './scale/measure.ts';
import { sum, until } from './scale/process-facts.ts';
import { ScaleStage } from './scale/stage.ts';

const { values } = parseArgs({
  options: {
    beside: { type: 'string' },
    clusters: { type: 'string', default: '1000' },
    seconds: { type: 'string', default: '30' },
  },
});
if (values.beside === undefined) throw new Error('Name another checkout with --beside');

const WAIT = { timeoutMs: 300_000, message: () => 'The fleet did not start' };
const LOOK_MS = 2_000;

const clusters = Number(values.clusters);
const { signal } = new AbortController();
const options = { clusters, real: 0, replicas: 1, counts: { up: 1 }, nodeFlags: SERVICE_NODE_FLAGS, signal };
// The other version writes the first state, which every later one must read.
await using stage = await ScaleStage.open({ ...options, checkout: resolve(values.beside) });
const { services, standIn, s3 } = stage;
const begunMs = performance.now();

/** Waits until all clusters are watched, and the store is left alone. */
async function becomeCalm(): Promise<void> {
  await until(async () => (await standIn.ask({})).watched >= clusters, WAIT);
  const requests = async (): Promise<number> => sum(Object.values((await s3.ask({})).requests));
  await until(async () => {
    const before = await requests();
    await delay(LOOK_MS);
    return (await requests()) - before <= clusters / 100;
  }, WAIT);
}

async function measure(name: string, checkout: string | undefined): Promise<{ cores: number; mb: number }> {
  await services.restart(checkout);
  await becomeCalm();
  console.log(`${name}, after ${((performance.now() - begunMs) / 1_000).toFixed(0)} s:`);
  const window = await measureFor(stage, Number(values.seconds));
  console.log(describeWindow(window, clusters).join('\n'));
  const [from, to] = [window.from, window.to].map((one) => sum(one.services.map(({ cpuSeconds }) => cpuSeconds)));
  return { cores: (to! - from!) / window.seconds, mb: sum(window.to.services.map(({ rssMb }) => rssMb)) };
}

await stage.register();
await until(async () => (await s3.ask({ suffix: '.db.json' })).found >= clusters, WAIT);
const old = await measure(values.beside, resolve(values.beside));
const own = await measure('this checkout', undefined);
console.log(`ratio of CPU ${(own.cores / old.cores).toFixed(2)}, of memory ${(own.mb / old.mb).toFixed(2)}`);
