/**
 * Measures how a fleet catches up on too little CPU, after a cold start and after an outage of its store:
 *
 *     bin/bench starved [--clusters 1000] [--cores 0.5] [--outage-seconds 60] [--idle-seconds 0]
 *
 * One `up` process has a CPU quota, but NATS, the store and the simulated etcds do not. Each cluster changes before the start, and again
 * during the outage. The run fails if a log line or an alert blames etcd, or the store before its outage. Needs root.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { positionKey, positions } from '@etcd-ops/bus';
import { SERVICE_NODE_FLAGS } from '@etcd-ops/test-kit';
import { startAlertReceiver } from './scale/alert-receiver.ts';
import { describeMachine, interruption } from './scale/conditions.ts';
import { CpuGroups } from './scale/cpu-groups.ts';
import { costOf, describeWindow, measureFor } from './scale/measure.ts';
import { ScaleStage, standInName } from './scale/stage.ts';

const { values } = parseArgs({
  options: {
    clusters: { type: 'string', default: '1000' },
    cores: { type: 'string', default: '0.5' },
    /** 0 ends the run after the cold start. */
    'outage-seconds': { type: 'string', default: '60' },
    /** Afterwards the quota is lifted, and the idle fleet is measured for this long. Its longest period is 300 s. */
    'idle-seconds': { type: 'string', default: '0' },
  },
});
const CATCH_UP_SECONDS_MAX = 900;
/** Each poll reads the position of every cluster from NATS, so a large fleet is polled less often. */
const POLL_MS = Math.max(1_000, 10 * Number(values.clusters));
const BLAMES_ETCD = /ETCD_(?:TIMEOUT|UNREACHABLE)|No etcd endpoint responds|watch broke/;
const BLAMES_STORE = /STORE_|store.* (?:not answer|not respond|not be reached|unreachable)/i;

const [clusters, outageSeconds] = [Number(values.clusters), Number(values['outage-seconds'])];
const signal = interruption();
using groups = new CpuGroups();
await using alerts = await startAlertReceiver();
await using stage = await ScaleStage.open({
  clusters,
  real: 0,
  replicas: 1,
  counts: { up: 1 },
  nodeFlags: SERVICE_NODE_FLAGS,
  webhook: alerts.url,
  signal,
});
const { standIn, services, s3, bus } = stage;
let warnedBefore = new Map<string, number>();

/** Writes about three changes to each cluster. */
async function writeFor(seconds: number): Promise<void> {
  await standIn.ask({ writesPerSecond: (3 * clusters) / seconds });
  await delay(seconds * 1_000, undefined, { signal });
  await standIn.ask({ writesPerSecond: 0 });
}

async function awaitCatchUp(): Promise<void> {
  const begunMs = performance.now();
  const behind = new Map((await standIn.ask({})).revisions.map((revision, index) => [standInName(index), revision]));
  while (behind.size > 0) {
    await delay(POLL_MS, undefined, { signal });
    for (const [name, revision] of behind) {
      if ((await positions(bus).get(positionKey(name)))?.value.revision === revision) behind.delete(name);
    }
    const seconds = Math.round((performance.now() - begunMs) / 1_000);
    const [{ watched }, [up]] = [await standIn.ask({}), services.readings()];
    if (up === undefined) throw new Error('The daemon has ended');
    const used = `${up.cpuSeconds.toFixed(0)} s of CPU, peak ${up.peakMb.toFixed(0)} MB`;
    console.log(`  after ${seconds} s: ${watched} watched, ${clusters - behind.size} stored; ${used}`);
    if (seconds > CATCH_UP_SECONDS_MAX) throw new Error('The fleet does not catch up');
  }
}

async function report(wrong: readonly RegExp[]): Promise<void> {
  const warned = await services.complaints();
  const lines = [...warned].flatMap(([text, count]) => {
    const added = count - (warnedBefore.get(text) ?? 0);
    return added === 0 ? [] : [`warned ${added} times: ${text}`];
  });
  warnedBefore = warned;
  for (const [id, sent] of Map.groupBy(alerts.take(), (alert) => alert.id)) {
    lines.push(`alerted ${sent.length} times: ${id}: ${sent[0]!.text.replaceAll('\n', ' ')}`);
  }
  if (lines.length === 0) console.log('  no warning and no alert');
  for (const line of lines) {
    const isWrong = wrong.some((pattern) => pattern.test(line));
    console.log(`  ${isWrong ? 'WRONG: ' : ''}${line}`);
    if (isWrong) process.exitCode = 1;
  }
}

async function catchUpAndReport(wrong: readonly RegExp[]): Promise<void> {
  try {
    await awaitCatchUp();
  } finally {
    await report(wrong);
  }
}

await stage.register({ isBackedUp: true, stopsServices: true });
await writeFor(3);
console.log(`cold start of ${clusters} clusters on ${values.cores} cores`);
await services.restart();
groups.limit(services.pids('up')[0]!, Number(values.cores));
await catchUpAndReport([BLAMES_ETCD, BLAMES_STORE]);
if (outageSeconds > 0) {
  await s3.ask({ isDown: true });
  await writeFor(outageSeconds);
  await s3.ask({ isDown: false });
  console.log(`the store is back after ${outageSeconds} s`);
  await catchUpAndReport([BLAMES_ETCD]);
}
if (Number(values['idle-seconds']) > 0) {
  groups.limit(services.pids('up')[0]!, undefined);
  const window = await measureFor(stage, Number(values['idle-seconds']));
  const { cpu, mb } = costOf(window);
  console.log(
    [`idle for ${values['idle-seconds']} s, without a quota`, ...describeWindow(window, clusters)].join('\n'),
  );
  console.log(`  with NATS: ${cpu.toFixed(2)} cores and ${mb.toFixed(0)} MB on average`);
  await report([BLAMES_ETCD]);
}
console.log(describeMachine());
