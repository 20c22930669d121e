import { setTimeout as delay } from 'node:timers/promises';
import { Semaphore, type Random } from '@etcd-ops/core';
import { eventually } from '@etcd-ops/test-kit';
import { expectHealthy } from '../../../observe/expect-healthy.ts';
import { describeVerdict } from '../../oracle/oracle.ts';
import { hasHeartbeat, listAlerts, SILENCE_MS, type Outcome } from '../run-round.ts';
import { WAIT } from './host-stage.ts';
import { judgeAnswers, summarizeAnswers, type Duty } from './judge.ts';
import { DEFAULT_LIMIT_MS, LAG_MS, MARGIN_MS, RENEWAL_MS } from './limits.ts';
import type { Act, Fault, Stage } from './stage.ts';
import { PAUSE_MS, Survey } from './survey.ts';
import { mustBeCritical } from './truth.ts';

/** A fault lasts for minutes, so a slower pace is enough to meet the margin of its limits. */
const FAULT_PAUSE_MS = 10_000;
/** After a repair, the observers are asked until no warning may remain. */
const CLEARING_MS = RENEWAL_MS + LAG_MS.webhook + 2 * PAUSE_MS.rest;
/** Rounds are set up one after another, because many servers that start together miss their time limits. */
const SETUP = new Semaphore(1);

export interface Layout<On extends Stage> {
  start: (owned: AsyncDisposableStack) => Promise<On>;
  acts: Readonly<Record<string, Act<On>>>;
  faults: Readonly<Record<string, Fault<On>>>;
}

export interface Round {
  /** Harmless acts. The last may be a fault. */
  names: readonly string[];
  random: Random;
  /** How long the observers are still asked after the last harmless act. */
  watchMs: number;
  /** Gets each line of the transcript at once. */
  onLine: (line: string) => void;
}

/** Plays acts while all observers are asked, and lets the oracle judge the answers. */
export async function playRound<On extends Stage>(layout: Layout<On>, round: Round): Promise<Outcome> {
  const { names, random, watchMs, onLine } = round;
  await using owned = new AsyncDisposableStack();
  const stage = await SETUP.run(() => layout.start(owned));
  const transcript: string[] = [];
  const note = (text: string): void => {
    transcript.push(`${new Date().toISOString()} ${text.trim()}`);
    onLine(transcript.at(-1)!);
  };
  const askStatus = async (): Promise<boolean> => {
    const text = await stage.askStatus();
    note(`status: ${text}`);
    return stage.oracle.noteStatus(text);
  };
  await eventually(() => hasHeartbeat(stage, Date.now() - SILENCE_MS), WAIT);
  const [findings, duties]: [string[], Duty[]] = [[], []];
  const survey = owned.use(new Survey(stage.observers, () => stage.moments(), note));
  try {
    await eventually(() => survey.isReady, WAIT);
    for (const name of names) {
      const fault = layout.faults[name];
      if (fault === undefined) await delay(Math.max(0, stage.actsFromMs - Date.now()));
      note(`${name} begins`);
      await survey.during(name, fault === undefined ? PAUSE_MS.act : FAULT_PAUSE_MS, async () => {
        if (fault !== undefined) return void duties.push(...(await playFault(fault, stage, survey)));
        note(`${name}: ${(await layout.acts[name]!(stage, random)) ?? 'done'}`);
        // What an act has set off, such as the start of a daemon, still belongs to it.
        await delay(random.integer(15, 30) * 1_000);
      });
      await askStatus();
    }
    const fault = layout.faults[names.at(-1)!];
    if (fault?.repair !== undefined) {
      note('the repair begins');
      await fault.repair(stage);
    }
    if (fault === undefined || fault.repair !== undefined) {
      await delay(fault === undefined ? watchMs : CLEARING_MS);
      await askStatus();
      // No act corrects a clock.
      const justified = stage.moments().some(({ isClockWrong }) => isClockWrong)
        ? ['future-dates', 'clocks-differ']
        : [];
      if (fault === undefined) await expectHealthy({ ...stage.views(), justified });
      if (!hasHeartbeat(stage, Date.now() - SILENCE_MS)) findings.push('the heartbeat has stopped');
    }
  } catch (error) {
    findings.push(`the round broke off: ${String(error)}`);
  }
  const evidence = { ...(await survey.end()), duties };
  const end = hasHeartbeat(stage, Date.now() - SILENCE_MS) ? 'protected' : 'alarmed';
  const logs = await stage.end();
  const verdict = await stage.oracle.verdict();
  findings.push(...judgeAnswers(evidence), ...verdict.findings);
  const sent = `sent: ${listAlerts(stage).join(', ') || 'nothing'}`;
  return {
    end: findings.length > 0 ? 'failed' : end,
    summary: [`${describeVerdict(verdict)}; ${sent}`, ...summarizeAnswers(evidence)].join('\n'),
    findings,
    transcript: [...transcript, ...logs],
  };
}

/** Causes a fault, and waits until each observer has been asked after its warning and its page were due. */
async function playFault<On>(fault: Fault<On>, stage: On, survey: Survey): Promise<Duty[]> {
  const { clusters, warnsMs, isRepairedByDaemon: isBrief } = fault;
  await fault.strike(stage);
  const fromMs = Date.now();
  if (isBrief !== true) {
    const isPageDue = (): boolean =>
      clusters.every((cluster) => mustBeCritical(survey.truthOf(cluster), DEFAULT_LIMIT_MS).length > 0);
    await eventually(isPageDue, { intervalMs: 2_000, timeoutMs: DEFAULT_LIMIT_MS + WAIT.timeoutMs });
  }
  // The oracle also looks at the moments just before an answer.
  const dueMs = Math.max(Date.now() + 2_000, fromMs + Math.max(...Object.values(warnsMs)) + MARGIN_MS);
  await delay(dueMs - Date.now());
  await eventually(() => survey.hasHeard(clusters, dueMs), WAIT);
  const untilMs = Date.now();
  return Object.entries(warnsMs).flatMap(([observer, warnMs]) =>
    clusters.map((cluster) => ({ observer, cluster, fromMs, untilMs, limitMs: warnMs + MARGIN_MS, isBrief })),
  );
}
