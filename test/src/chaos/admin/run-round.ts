import { setTimeout as delay } from 'node:timers/promises';
import type { Random } from '@etcd-ops/core';
import { eventually } from '@etcd-ops/test-kit';
import { describeVerdict, STATED_LAG_MS } from '../oracle/oracle.ts';
import { ACTS, type ActName } from './acts.ts';
import { eventsOf } from './harmless/observers.ts';
import { copyFolder } from './host.ts';
import { startSite, type Site } from './site.ts';

const STATUS_PAUSE_MS = 100_000;
/** How long a round watches. Backups that stop silently contradict a heartbeat only after the stated lag, so this adds two heartbeats. */
export const WATCH_MS = STATED_LAG_MS + 60_000;
/** The heartbeat counts as stopped after this time. It is normally sent every 30 s. */
export const SILENCE_MS = 90_000;

export interface Outcome {
  /** `protected`: the heartbeat is called at the end. `alarmed`: it has stopped, and `status` agrees. */
  end: 'protected' | 'alarmed' | 'failed';
  summary: string;
  findings: string[];
  transcript: string[];
}

export async function runRound(acts: readonly ActName[], random: Random): Promise<Outcome> {
  await using owned = new AsyncDisposableStack();
  const site = await startSite(owned);
  const transcript: string[] = [];
  const note = (text: string): void => void transcript.push(`${new Date().toISOString()} ${text.trim()}`);
  const findings: string[] = [];
  try {
    await install(site);
    const isWell = await playActs(acts, site, random, note);
    if (isWell && !hasHeartbeat(site, Date.now() - SILENCE_MS)) {
      findings.push('status is well, but the heartbeat has stopped');
    }
    // Check the clone's role directly. Another alarm may suppress the clone's heartbeat, so the oracle would have nothing to check.
    if (/writes nothing to the repository|daemon +on clone/.test(transcript.at(-1)!)) {
      findings.push('a clone has displaced production');
    }
  } catch (error) {
    findings.push(`the round broke off: ${String(error)}`);
  }
  const end = hasHeartbeat(site, Date.now() - SILENCE_MS) ? 'protected' : 'alarmed';
  const hosts = [site.host, ...site.clones];
  await Promise.all(hosts.map((host) => host.stopDaemon('SIGKILL')));
  const verdict = await site.oracle.verdict();
  findings.push(...verdict.findings);
  return {
    end: findings.length > 0 ? 'failed' : end,
    summary: `${describeVerdict(verdict)}; sent: ${listAlerts(site).join(', ') || 'nothing'}`,
    findings,
    transcript: [...transcript, ...hosts.map((host) => host.log())],
  };
}

/** Sets up the production host, and takes an image of its disk. Fails if etcd-ops never sends a heartbeat. */
async function install(site: Site): Promise<void> {
  const { host, image, safe } = site;
  const awaitHeartbeat = (sinceMs: number) => eventually(() => hasHeartbeat(site, sinceMs), { timeoutMs: WATCH_MS });
  const { exitCode, stderr } = await site.init();
  if (exitCode !== 0) throw new Error(`init has ended with ${exitCode}:\n${stderr}`);
  host.startDaemon();
  await awaitHeartbeat(Date.now());
  await host.whileDown(() => copyFolder(host.disk, image.disk));
  image.recoveryKey = safe.recoveryKey;
  await awaitHeartbeat(Date.now());
}

/** Runs the actions, and returns whether the last `status` reports healthy backups. */
async function playActs(
  acts: readonly ActName[],
  site: Site,
  random: Random,
  note: (text: string) => void,
): Promise<boolean> {
  const askStatus = async (): Promise<boolean> => {
    const { stdout, stderr } = await site.host.run(['status']);
    note(`status: ${stdout || stderr}`);
    return site.oracle.noteStatus(stdout);
  };
  for (const name of acts) {
    await delay(random.integer(5, 30) * 1_000);
    note(`${name}: ${(await ACTS[name](site, random)) ?? 'done'}`);
    await askStatus();
  }
  let isWell = false;
  for (const endMs = Date.now() + WATCH_MS; Date.now() < endMs; isWell = await askStatus()) {
    await delay(Math.min(STATUS_PAUSE_MS, endMs - Date.now()));
  }
  return isWell;
}

export function hasHeartbeat({ webhook }: Pick<Site, 'webhook'>, sinceMs: number): boolean {
  return webhook.calls.some(({ path, atMs }) => path === '/heartbeat' && atMs >= sinceMs);
}

export function listAlerts({ webhook }: Pick<Site, 'webhook'>): string[] {
  return eventsOf(webhook.calls).map(({ what, problem }) =>
    problem === undefined ? what : `${problem.id} ${problem.state === 'open' ? problem.severity : problem.state}`,
  );
}
