import { setTimeout as delay } from 'node:timers/promises';
import type { Random } from '@etcd-ops/core';
import { eventually } from '@etcd-ops/test-kit';
import { expectHealthy } from '../../../observe/expect-healthy.ts';
import { describeVerdict } from '../../oracle/oracle.ts';
import { countAnswers, judgeReports, type Duty, type Truth } from '../../oracle/reports.ts';
import { hasHeartbeat, listAlerts, SILENCE_MS, type Outcome } from '../run-round.ts';
import { WAIT } from './host-stage.ts';
import { MARGIN_MS } from './limits.ts';
import type { Act, Fault, Stage } from './stage.ts';
import { PAUSE_MS, Survey } from './survey.ts';

/** Matches the problem of a large clock step. No act corrects the clock, so this problem is expected until the round ends. */
const LARGE_STEP = /the clock is off by -?(?:[6-9]\d|\d{3}) s/;
/** A fault lasts for minutes, so a slower pace is enough to meet the margin of its limits. */
const FAULT_PAUSE_MS = 10_000;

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
  const stage = await layout.start(owned);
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
  const [findings, duties, ofFault]: [string[], Duty[], Truth[]] = [[], [], []];
  const survey = owned.use(new Survey(stage.observers, () => [...stage.truths(), ...ofFault], note));
  try {
    await eventually(() => survey.isReady, WAIT);
    for (const name of names) {
      const fault = layout.faults[name];
      if (fault === undefined) await delay(Math.max(0, stage.actsFromMs - Date.now()));
      note(`${name} begins`);
      await survey.during(name, fault === undefined ? PAUSE_MS.act : FAULT_PAUSE_MS, async () => {
        if (fault === undefined) {
          note(`${name}: ${(await layout.acts[name]!(stage, random)) ?? 'done'}`);
          // What an act has set off, such as the start of a daemon, still belongs to it.
          await delay(random.integer(15, 30) * 1_000);
          return;
        }
        ofFault.push({ ids: fault.ids });
        await fault.strike(stage);
        duties.push(...dutiesOf(fault));
        const timeoutMs = Math.max(...duties.map(({ limitMs }) => limitMs)) + WAIT.timeoutMs;
        await eventually(() => survey.hasHeard(duties), { ...WAIT, timeoutMs });
      });
      await askStatus();
    }
    if (duties.length === 0) {
      await delay(watchMs);
      await askStatus();
      const isSkewed = transcript.some((line) => LARGE_STEP.test(line));
      findings.push(...findPages(stage, isSkewed));
      // After a clock was set back, `future-dates` is true until the clock has caught up, which may take longer than a round.
      await expectHealthy({ ...stage.views(), justified: ['future-dates', ...(isSkewed ? ['clocks-differ'] : [])] });
      if (!hasHeartbeat(stage, Date.now() - SILENCE_MS)) findings.push('the heartbeat has stopped');
    }
  } catch (error) {
    findings.push(`the round broke off: ${String(error)}`);
  }
  const record = await survey.end();
  const evidence = { ...record, truths: [...(stage.pastTruths ?? []), ...record.truths], duties };
  const end = hasHeartbeat(stage, Date.now() - SILENCE_MS) ? 'protected' : 'alarmed';
  const logs = await stage.end();
  const verdict = await stage.oracle.verdict();
  findings.push(...judgeReports(evidence), ...verdict.findings);
  const sent = `sent: ${listAlerts(stage).join(', ') || 'nothing'}`;
  return {
    end: findings.length > 0 ? 'failed' : end,
    summary: [`${describeVerdict(verdict)}; ${sent}`, ...countAnswers(evidence)].join('\n'),
    findings,
    transcript: [...transcript, ...logs],
  };
}

function dutiesOf<On>({ ids, clusters, limitsMs, mayNotKnow = [] }: Fault<On>): Duty[] {
  const faultMs = Date.now();
  return Object.entries(limitsMs).flatMap(([observer, limitMs]) =>
    clusters.map((cluster) => {
      return {
        observer,
        cluster,
        ids,
        faultMs,
        limitMs: limitMs + MARGIN_MS,
        mayNotKnow: mayNotKnow.includes(observer),
      };
    }),
  );
}

/** After harmless acts, not even a warning may be sent. A retired cluster was really down, so only the oracle's rules apply to it. */
function findPages(stage: Stage, isSkewed: boolean): string[] {
  const alerts = listAlerts(stage, (cluster) => cluster?.startsWith('old-') !== true).filter(
    (alert) => !isSkewed || !alert.startsWith('clocks-differ'),
  );
  return alerts.length === 0 ? [] : [`harmless acts have paged somebody: ${alerts.join(', ')}`];
}
