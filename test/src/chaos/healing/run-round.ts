import { setTimeout as delay } from 'node:timers/promises';
import { listProofs, LocalStore, readInventory, restorableRanges } from '@etcd-ops/core';
import { eventually } from '@etcd-ops/test-kit';
import { bootRestored, Keys, runCli, untilRestorable } from '../../fixture/index.ts';
import { describeVerdict, Oracle } from '../oracle/oracle.ts';
import type { Round } from './draw-round.ts';
import { describeSamples, judgeAlerts, judgeSamples, sampleUntouched } from './isolation.ts';
import { MAIN_CLUSTER, MAIN_DELTA_PERIOD_MS, startSite, type Site, type SiteCluster } from './site.ts';
import { strike, supervise } from './strike.ts';

const HEALING_MS_MAX = 120_000;
/**
 * The startup timeout. The first full snapshots of many clusters take minutes on a busy machine, and the drill does not test their speed.
 */
const START_MS_MAX = 300_000;
const POLL_MS = 4_000;
/** Time for the services to take up the schedule of the round. */
const LEAD_MS = 10_000;

export interface Outcome {
  /** `person`: the NATS of a fleet had to be restarted, and `status` said so. */
  end: 'healed' | 'person' | 'failed';
  /** The time since the end of the last fault, or since the manual restart. */
  seconds: number;
  findings: string[];
  /** Processes that ended by themselves and were started again. */
  restarted: string[];
  /** The longest waits of the untouched clusters. */
  waits?: string;
  /** What the oracle has tested. */
  claims?: string;
  log: string;
}

/** What must be in the stores afterwards. */
interface Due {
  tickMs: number;
  revisions: ReadonlyMap<Keys, number>;
}

export async function runRound(round: Round): Promise<Outcome> {
  await using site = await startSite(round);
  try {
    return { ...(await playRound(round, site)), log: site.log() };
  } catch (error) {
    return {
      end: 'failed',
      seconds: 0,
      findings: [`the round broke off: ${String(error)}`],
      restarted: [],
      log: site.log(),
    };
  }
}

async function playRound(round: Round, site: Site): Promise<Omit<Outcome, 'log'>> {
  await using owned = new AsyncDisposableStack();
  const { clusters, nats } = site;
  const etcds = [...new Set(clusters.map(({ etcd }) => etcd.keys))];
  // Wait for each service's log line. A full snapshot would not show that all services are up, and polling the store would slow their
  // start.
  for (const command of site.processes.values()) await command.printed('service-started');
  for (const { store, name } of clusters) {
    await eventually(() => untilRestorable(store.objects, name, 1), { timeoutMs: START_MS_MAX });
  }
  const oracle = owned.use(await startOracle(site));
  let count = 0;
  const writer = setInterval(() => {
    for (const keys of etcds) keys.put(`key/${++count % 50}`, `${count} `.repeat(500)).catch(() => undefined);
  }, 300);
  owned.defer(() => clearInterval(writer));
  const beginMs = Math.ceil((Date.now() + site.configureMs + LEAD_MS) / 1_000) * 1_000;
  const tick = new Date(beginMs + round.tickSeconds * 1_000);
  await site.configure(`${tick.getUTCSeconds()} ${tick.getUTCMinutes()} ${tick.getUTCHours()} * * *`);
  await delay(Math.max(0, beginMs - Date.now()));
  const healed = new AbortController();
  owned.defer(() => healed.abort());
  const sampling = sampleUntouched(round, site, healed.signal);
  // Prevent an unhandled rejection, because the promise is awaited only at the end of the round.
  sampling.catch(() => undefined);
  await Promise.all(round.faults.map((fault) => strike(fault, site)));
  if (round.fallsQuiet) {
    clearInterval(writer);
    healed.abort();
  }

  const heads = etcds.map(async (keys) => [keys, await eventually(() => keys.revision())] as const);
  const due = { tickMs: tick.getTime(), revisions: new Map(await Promise.all(heads)) };
  let healing = await awaitHealing(site, due);
  const needsPerson =
    nats !== undefined &&
    round.faults.some(({ kind }) => kind === 'NATS disk full') &&
    healing.findings.some((finding) => finding.includes('restart nats-server'));
  if (needsPerson) {
    await nats.stop();
    await nats.start();
    healing = await awaitHealing(site, due);
  }
  healed.abort();
  const samples = await sampling;
  const findings = [...healing.findings, ...judgeSamples(samples, round), ...judgeAlerts(round, site)];
  if (healing.findings.length === 0) {
    for (const cluster of [clusters[0]!, clusters.at(-1)!]) findings.push(...(await compareRestore(cluster, due)));
  }
  oracle.noteStatus((await runCli(['status', ...site.flags, '--cluster-name', MAIN_CLUSTER])).stdout);
  const verdict = await oracle.verdict();
  findings.push(...verdict.findings);
  return {
    ...healing,
    claims: describeVerdict(verdict),
    waits: describeSamples(samples),
    findings,
    end: findings.length > 0 ? 'failed' : needsPerson ? 'person' : 'healed',
  };
}

/** Starts the oracle for the main cluster, which every fault affects. */
function startOracle({ clusters, webhook }: Site): Promise<Oracle> {
  const { name, etcd, store } = clusters[0]!;
  return Oracle.start({ cluster: name, keys: etcd.keys, s3: store, webhook, deltaPeriodMs: MAIN_DELTA_PERIOD_MS });
}

async function awaitHealing(site: Site, due: Due): Promise<Omit<Outcome, 'end' | 'log'>> {
  const restarted: string[] = [];
  const pending = new Set(site.clusters);
  for (const beginMs = Date.now(); ; await delay(POLL_MS)) {
    restarted.push(...(await supervise(site)));
    const ms = Date.now() - beginMs;
    const isLast = ms >= HEALING_MS_MAX - POLL_MS;
    const findings: string[] = [];
    // This process also serves both stores, so it reads as little as it can.
    for (const cluster of pending) {
      findings.push(...(await missingWork(cluster, site, due)));
      if (findings.length === 0) pending.delete(cluster);
      else if (!isLast) break;
    }
    // Run `status` only at this point, because starting a process takes CPU time from the services.
    if (findings.length === 0 || isLast) findings.push(...(await judgeStatus(site, due)));
    if (findings.length === 0 || isLast) return { findings, restarted, seconds: Math.round(ms / 1_000) };
  }
}

/** Reads the stores themselves, so that it depends on no record of the services. */
async function missingWork(cluster: SiteCluster, { copies }: Site, { tickMs, revisions }: Due): Promise<string[]> {
  const findings: string[] = [];
  const [store, revision] = [cluster.store.objects, revisions.get(cluster.etcd.keys)!];
  const stores = { store, ...(cluster.name === MAIN_CLUSTER && { copy: new LocalStore(copies) }) };
  for (const [name, one] of Object.entries(stores)) {
    const inventory = await readInventory(one, cluster.name);
    const ranges = restorableRanges(inventory);
    if (ranges.length !== 1 || ranges[0]!.to < revision) {
      findings.push(`the ${name} restores ${ranges.map(({ from, to }) => `${from}-${to}`).join(', ')} of ${revision}`);
    }
    const fulls = inventory.timelines.flatMap((timeline) => timeline.fulls);
    if (!fulls.some(({ createdAtMs }) => createdAtMs >= tickMs)) findings.push(`the ${name} lacks the daily full`);
  }
  const isProven = (await listProofs(store, cluster.name)).some(
    ({ proof, provedAtMs }) => proof === 'chain' && provedAtMs >= tickMs,
  );
  if (!isProven) findings.push('the daily proof is missing');
  return findings.map((finding) => `${cluster.name}: ${finding}`);
}

interface Status {
  problems?: object[];
  clusters?: { cluster: string; problems: object[]; last: { gc?: { finishedAt: string } } }[];
}

async function judgeStatus(site: Site, { tickMs }: Due): Promise<string[]> {
  const { stdout, stderr } = await runCli(['status', ...site.flags, '-o', 'json']);
  const { problems = [], clusters = [] } = JSON.parse(stdout || '{}') as Status;
  if (clusters.length < site.clusters.length) return [`status knows ${clusters.length} clusters: ${stdout}${stderr}`];
  const findings = [...problems, ...clusters.flatMap((one) => one.problems)].map(
    (problem) => `status has ${JSON.stringify(problem)}`,
  );
  const { last } = clusters.find(({ cluster }) => cluster === MAIN_CLUSTER)!;
  return Date.parse(last.gc?.finishedAt ?? '') >= tickMs ? findings : [...findings, 'retention has not run'];
}

async function compareRestore({ name, store, etcd: { keys } }: SiteCluster, { revisions }: Due): Promise<string[]> {
  const revision = revisions.get(keys)!;
  await using restored = await bootRestored([...store.flags, '--cluster-name', name, '--revision', String(revision)]);
  const [found, wanted] = [await new Keys(restored).hashKV(revision), await keys.hashKV(revision)];
  return found.hash === wanted.hash ? [] : [`${name}: the restore of revision ${revision} has another hash than etcd`];
}
