import { setTimeout as delay } from 'node:timers/promises';
import { sum } from './process-facts.ts';
import type { NatsReport } from './nats.ts';
import type { S3Report } from './s3.ts';
import type { ServiceReading } from './service-group.ts';
import type { StandInReport } from './stand-in.ts';
import type { ScaleStage } from './stage.ts';

/** All measurements that were taken at one time. */
interface Sample {
  atMs: number;
  services: ServiceReading[];
  nats: NatsReport;
  s3: S3Report;
  standIn: StandInReport;
  /** The CPU time of the processes that simulate the etcds and the store. That time is not available to the services. */
  standInCpuSeconds: number;
  s3CpuSeconds: number;
}

/** The measurements at the start and the end of a period. */
export interface Window {
  seconds: number;
  from: Sample;
  to: Sample;
}

export interface SampledWindow extends Window {
  /** The mean RSS of all services. A single reading depends on when their heaps were last collected. */
  meanRssMb: number;
}

export async function sample({ services, nats, s3, standIn }: ScaleStage): Promise<Sample> {
  return {
    atMs: performance.now(),
    services: services.readings(),
    nats: await nats.report(),
    s3: await s3.ask({}),
    standIn: await standIn.ask({}),
    standInCpuSeconds: standIn.cpuSeconds,
    s3CpuSeconds: s3.cpuSeconds,
  };
}

/** Same as in deploy/prometheus. */
const SCRAPE_PERIOD_MS = 15_000;
const MEMORY_PERIOD_MS = 2_000;

/** Measures a period, during which all services are scraped. */
export async function measureFor(stage: ScaleStage, seconds: number): Promise<SampledWindow> {
  stage.services.forgetPeaks();
  const from = await sample(stage);
  const endMs = from.atMs + seconds * 1_000;
  const rssOf = (services: ServiceReading[]): number => sum(services.map(({ rssMb }) => rssMb));
  const rss = [rssOf(from.services)];
  using _ = setInterval(() => rss.push(rssOf(stage.services.readings())), MEMORY_PERIOD_MS);
  for (let leftMs = endMs - performance.now(); leftMs > 0; leftMs = endMs - performance.now()) {
    await delay(Math.min(SCRAPE_PERIOD_MS, leftMs), undefined, { signal: stage.signal });
    if (performance.now() < endMs) await stage.services.scrape();
  }
  const to = await sample(stage);
  return { seconds: (to.atMs - from.atMs) / 1_000, from, to, meanRssMb: sum(rss) / rss.length };
}

/** Returns the mean cores and memory of the services and their NATS together. */
export function costOf({ from, to, seconds, meanRssMb }: SampledWindow): { cpu: number; mb: number } {
  const [before, after] = [from, to].map(({ services, nats }) =>
    sum([...services, nats].map(({ cpuSeconds }) => cpuSeconds)),
  );
  return { cpu: (after! - before!) / seconds, mb: meanRssMb + to.nats.rssMb };
}

/** Describes a period in a few lines, without numbers of no interest. */
export function describeWindow({ seconds, from, to }: Window, clusters: number): string[] {
  const lines: string[] = [];
  const cpu = (reading: ServiceReading): number => {
    const before = from.services.find(({ pid }) => pid === reading.pid);
    return before === undefined ? 0 : (reading.cpuSeconds - before.cpuSeconds) / seconds;
  };
  for (const reading of to.services) {
    lines.push(
      `  ${reading.name.padEnd(18)} cpu ${cores(cpu(reading))} | rss ${mb(reading.rssMb)} | pss ${mb(reading.pssMb)} | peak ${mb(reading.peakMb)}`,
    );
  }
  const { services } = to;
  lines.push(
    `  ${'all services'.padEnd(18)} cpu ${cores(sum(services.map(cpu)))} | rss ${mb(sum(services.map(({ rssMb }) => rssMb)))}` +
      ` | pss ${mb(sum(services.map(({ pssMb }) => pssMb)))} | peak ${mb(sum(services.map(({ peakMb }) => peakMb)))}`,
    `  ${'nats-server'.padEnd(18)} cpu ${cores((to.nats.cpuSeconds - from.nats.cpuSeconds) / seconds)} | rss ${mb(to.nats.rssMb)}` +
      ` | ${to.nats.streams} streams, ${to.nats.consumers} consumers, ${to.nats.openFiles} open files, ${mb(to.nats.storedBytes / 2 ** 20)} stored`,
  );
  const beside = (field: 'standInCpuSeconds' | 's3CpuSeconds'): string => cores((to[field] - from[field]) / seconds);
  lines.push(
    `  beside them: the stand-in for etcd ${beside('standInCpuSeconds')}, the store ${beside('s3CpuSeconds')}`,
  );
  const rate = (field: 'messagesIn' | 'messagesOut' | 'apiCalls' | 'bytesIn' | 'bytesOut'): string =>
    ((to.nats[field] - from.nats[field]) / seconds).toFixed(0);
  lines.push(
    `  NATS: ${rate('messagesIn')} messages/s in, ${rate('messagesOut')} out, ${rate('apiCalls')} JetStream API calls/s,` +
      ` ${rate('bytesIn')} bytes/s in, ${rate('bytesOut')} out`,
    `  etcd calls per cluster and minute: ${perCluster(from.standIn.calls, to.standIn.calls, seconds, clusters)}; connections ${to.standIn.connections}`,
    `  store requests per cluster and minute: ${perCluster(from.s3.requests, to.s3.requests, seconds, clusters)}; objects ${to.s3.objects}`,
  );
  return lines;
}

function perCluster(
  from: Record<string, number>,
  to: Record<string, number>,
  seconds: number,
  clusters: number,
): string {
  const rates = Object.entries(to)
    .map(([name, count]) => ({ name, count: count - (from[name] ?? 0) }))
    .filter(({ count }) => count > 0)
    .toSorted((left, right) => right.count - left.count)
    .map(({ name, count }) => `${name} ${((count * 60) / seconds / clusters).toFixed(3)}`);
  return rates.length === 0 ? 'none' : rates.join(', ');
}

function cores(share: number): string {
  return `${share.toFixed(3)} cores`;
}

export function mb(value: number): string {
  return `${value.toFixed(0).padStart(4)} MB`;
}
