import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { describeError } from '@etcd-ops/core';
import { eventually } from '@etcd-ops/test-kit';
import { hasFault, struckBy, type Round } from './draw-round.ts';
import { readAll, servingCluster } from './etcd-gateway.ts';
import type { FirstData } from './first-data.ts';
import { judgeMistake } from './judge-mistake.ts';
import { Operator, type Report } from './operator.ts';
import { Site } from './site.ts';
import { hasFirstPairs, settledTruth, type Truth } from './truth.ts';
import { contradictions } from './verdict.ts';
import { Writes, type Write } from './writes.ts';

/** The maximum number of inspections. Two faults need at most four repairs, and the remaining inspections allow for waiting. */
const INSPECTIONS_MAX = 10;
/** A command may fail in order to name the next step, but not again and again. */
const FAILURES_MAX = 4;
/** If the advice changes nothing, the drill asks once more, because members take a few seconds to notice a fault. */
const IDLE_INSPECTIONS_MAX = 2;
const IDLE_MS = 6_000;

export interface RoundResult {
  /** `person` means that the last message asks for a decision that only an operator can make. */
  end: 'healthy' | 'person' | 'failed';
  /** Broken rules. */
  findings: string[];
  steps: string[];
  transcript: string[];
}

/** Builds a cluster, injects the faults, lets the operator follow the advice, and checks every verdict and the final state. */
export async function runRound(round: Round, data: FirstData): Promise<RoundResult> {
  await using site = await Site.plan(round);
  await using writes = new Writes(site.hosts);
  const operator = new Operator(site);
  const findings: string[] = [];
  let end: RoundResult['end'] = 'failed';
  try {
    await site.start(data);
    await eventually(() => writes.next());
    const hasBackup = needsBackup(round) && (await operator.backUp());
    if (needsBackup(round) && !hasBackup && struckBy(round, 'damaged', 'behind').length * 2 < round.size) {
      findings.push('the first backup failed');
    }
    const backedUp = hasBackup ? writes.acknowledged.length : 0;
    await eventually(() => writes.next());
    await site.strike();
    const beforeFaults = writes.acknowledged.length;
    await judgeMistake(site, operator, findings);
    writes.start();
    end = await followAdvice(site, operator, findings);
    await writes[Symbol.asyncDispose]();
    if (end === 'healthy') await requireHealthy(site, writes);
    // Data that was only on wiped disks may be lost. Data that was only on a damaged disk may be lost only if the operator was warned.
    const isToldOfLoss = operator.transcript.some((text) => text.includes('exist only in'));
    const isAllWiped =
      struckBy(round, 'wiped', ...(isToldOfLoss ? (['damaged', 'behind'] as const) : [])).length === round.size;
    const owed = writes.acknowledged.filter((_, index) => !isAllWiped || index < backedUp || index >= beforeFaults);
    findings.push(...(await lostData(site, owed)), ...(await secondCluster(site, writes.acknowledged)));
  } catch (error) {
    findings.push(describeError(error));
  }
  return {
    end: findings.length === 0 ? end : 'failed',
    findings,
    steps: operator.steps,
    transcript: operator.transcript,
  };
}

/** Returns whether the round needs a backup in advance. In other rounds, the repairs take their own, and a second would double the work. */
function needsBackup(round: Round): boolean {
  const struck = round.faults.flatMap(({ members }) => members);
  return struck.length * 2 > round.size || hasFault(round, 'damaged', 'behind', 'alarm');
}

async function followAdvice(site: Site, operator: Operator, findings: string[]): Promise<'healthy' | 'person'> {
  for (let inspections = 0, idle = 0; inspections < INSPECTIONS_MAX; inspections++) {
    const { report, truth } = await inspectAndJudge(site, operator, findings);
    const advice = 'verdict' in report ? report.verdict.advice[0] : undefined;
    if ('verdict' in report && advice === undefined) return 'healthy';
    const isDone = 'failure' in report ? await operator.followFailure(report.failure) : await operator.follow(advice!);
    if (operator.failures > FAILURES_MAX) throw new Error('the advice runs in a circle');
    if (isDone) continue;
    const sound = truth.members.filter(({ isSound }) => isSound === true);
    if (advice?.manual?.id === 'choose-data' && sound.length * 2 <= truth.members.length) return 'person';
    if (++idle === IDLE_INSPECTIONS_MAX) {
      throw new Error(`the advice leads nowhere: ${advice?.problem ?? 'no verdict'}`);
    }
    await delay(IDLE_MS);
  }
  throw new Error(`the advice has not ended after ${INSPECTIONS_MAX} steps`);
}

/** Checks a verdict against the real state. It counts as wrong only if it is repeated, because an election can happen during the check. */
async function inspectAndJudge(
  site: Site,
  operator: Operator,
  findings: string[],
): Promise<{ report: Report; truth: Truth }> {
  let before: string[] | undefined;
  for (;;) {
    const truth = await settledTruth(site);
    const report = await operator.inspect();
    const wrong = 'verdict' in report ? contradictions(report.verdict, truth) : [];
    if (before !== undefined) findings.push(...wrong.filter((one) => before!.includes(one)));
    if (wrong.length === 0 || before !== undefined) return { report, truth };
    operator.steps.push(`asked again (${wrong.join('; ')})`);
    before = wrong;
  }
}

/** @throws Error unless all members vote, take writes, and hold equal keys at one revision. */
async function requireHealthy(site: Site, writes: Writes): Promise<void> {
  const { members, alarms } = await settledTruth(site);
  const voting = members.filter(({ isVoter, isConnected }) => isVoter && isConnected).length;
  if (voting < site.hosts.length) throw new Error(`no advice is left, but only ${voting} members vote`);
  if (alarms.length > 0) throw new Error(`no advice is left, but the alarm ${alarms[0]} is raised`);
  await eventually(() => writes.next());
  const areEqual = async (): Promise<boolean> => {
    const [first, ...others] = await Promise.all(site.hosts.map(({ directUrl }) => readAll(directUrl)));
    return others.every((other) => isDeepStrictEqual(other, first));
  };
  await eventually(areEqual, { timeoutMs: 20_000, intervalMs: 300 }).catch(() => {
    throw new Error('no advice is left, but the members hold different data');
  });
}

async function lostData(site: Site, owed: readonly Write[]): Promise<string[]> {
  const { hasQuorum, alarms, members } = await settledTruth(site);
  if (!hasQuorum || alarms.includes('CORRUPT')) return [];
  const { round } = site;
  // Where only damaged members were left to ask, nothing shows that they are damaged.
  const hidden = struckBy(round, 'killed', 'wiped', 'frozen', 'unreachable', 'damaged', 'behind');
  const found: string[] = [];
  for (const { host } of members.filter(({ isConnected, isVoter }) => isConnected && isVoter)) {
    await eventually(async () => (await servingCluster(host.directUrl)) !== undefined);
    const { pairs } = await readAll(host.directUrl);
    const lost = owed.filter(({ key }) => !pairs.has(key));
    if (lost.length > 0) found.push(`${host.name} lacks ${lost.length} acknowledged writes, first ${lost[0]!.key}`);
    const isCopy = !host.hasFirstDisk && !hasFirstPairs(pairs);
    if (isCopy && (hidden.length < round.size || struckBy(round, 'damaged', 'behind').length === 0)) {
      found.push(`${host.name} was given damaged data`);
    }
  }
  return found;
}

/** Lets the hosts that hung or were cut off return, and looks for two clusters: at once, or one that took writes again after another. */
async function secondCluster(site: Site, acknowledged: readonly Write[]): Promise<string[]> {
  const turns = acknowledged.map(({ clusterId }) => clusterId).filter((id, index, all) => id !== all[index - 1]);
  if (new Set(turns).size < turns.length) return ['two clusters took writes in turns'];
  for (const host of site.hosts) await site.reconnect(host);
  const awake = site.hosts.filter(({ isAwake }) => isAwake);
  const serving = await Promise.all(awake.map(({ directUrl }) => servingCluster(directUrl, 5_000)));
  return new Set(serving.filter((id) => id !== undefined)).size > 1 ? ['two clusters serve at once'] : [];
}
