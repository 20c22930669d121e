import { setTimeout as delay } from 'node:timers/promises';
import { monotonicMs } from '@etcd-ops/core';
import type { ReadVerdict } from '@etcd-ops/gateway';
import { worstLevel, type Language } from '@etcd-ops/texts';
import { readStatus, type StatusReading } from '../status/read-status.ts';
import { problemsByUrgency } from '../status/render-status.ts';
import type { StatusOptions } from '../status/status-flags.ts';
import { specsOfStateDir } from '../store/daemon-specs.ts';
import type { CapturedBy } from '../store/request-flush.ts';

/** How long all requests share one reading, because each reading lists the repository. */
const REUSE_MS = 2_000;
/** How long a request waits for a new reading, before it gets the previous one. An unreachable member delays a reading by seconds. */
const WAIT_MS = 2_000;
/** The age after which the previous reading is no longer served. */
const STALE_MS = 20_000;

type VerdictOptions = Omit<StatusOptions, 'verbose' | 'output'> & {
  capturedBy?: CapturedBy | undefined;
  destination?: string;
};

interface Reading {
  read: StatusReading;
  asOf: string;
  endedMs: number;
}

/**
 * Returns the function with which the console gets the verdict of `status`. Each reading asks this host's daemon anew, so the verdict
 * follows a failover. Returns undefined if the console shows a copy or a past state, which no daemon keeps up to date.
 */
export function verdictReader(options: VerdictOptions): ReadVerdict | undefined {
  if ((options.destination ?? options.storeAsOf) !== undefined) return undefined;
  const readers = { en: sharedReader(options, 'en'), zh: sharedReader(options, 'zh') };
  return async (name, language) => {
    const { read, asOf } = await readers[language]();
    const cluster = read.clusters.find(({ status }) => status.cluster === name);
    const problems = problemsByUrgency([...read.status.problems, ...(cluster?.status.problems ?? [])]);
    const writer = cluster?.status.repository?.writer;
    const verdict = worstLevel([cluster?.status.verdict ?? 'unknown', ...problems.map(({ severity }) => severity)]);
    return {
      asOf,
      verdict: verdict === 'good' ? 'well' : verdict,
      ...(cluster && { outcomes: cluster.status.outcomes }),
      problems,
      invariants: cluster?.status.invariants ?? {},
      ...(writer && { writer: { host: writer.host, renewedAt: writer.renewedAt } }),
    };
  };
}

/** Returns a cached reader of the status. Concurrent requests share one reading, and a slow reading falls back to the previous one. */
function sharedReader(options: VerdictOptions, language: Language): () => Promise<Reading> {
  let last: Reading | undefined;
  let pendingReading: Promise<Reading> | undefined;
  const readAnew = async (): Promise<Reading> => {
    const asOf = new Date().toISOString();
    const read = await readStatus(statusOptions(options), { language, tell: () => undefined });
    return (last = { read, asOf, endedMs: monotonicMs() });
  };
  return async () => {
    const previous = last;
    const ageMs = monotonicMs() - (previous?.endedMs ?? -Infinity);
    if (previous !== undefined && ageMs < REUSE_MS) return previous;
    pendingReading ??= readAnew().finally(() => (pendingReading = undefined));
    return await (previous === undefined || ageMs > STALE_MS
      ? pendingReading
      : Promise.race([pendingReading, delay(WAIT_MS, previous)]));
  };
}

/** Returns the options that `status` would have. `ui` is not given the state directory of a standby that it has found. */
function statusOptions({ capturedBy, ...options }: VerdictOptions): StatusOptions & { progress: 'none' } {
  const backsUpCluster = (candidate: string | undefined): boolean =>
    candidate !== undefined && specsOfStateDir(candidate).some(({ name }) => name === options.clusterName);
  const stateDir = options.stateDir ?? [capturedBy?.stateDir, options.daemonStateDir].find(backsUpCluster);
  return { ...options, ...(stateDir !== undefined && { stateDir }), verbose: false, output: 'table', progress: 'none' };
}
