import { describe, expect, test } from 'vitest';
import { judgeAnswers, summarizeAnswers, type Answer, type Evidence, type Report, type Sight } from './judge.ts';
import type { Moment } from './truth.ts';

// With the drill's delta interval, the warning is due after 73 s, and the limit is 249 s.
const STATUS: Sight = { name: 'it', lagMs: 10_000 };
const WORKSTATION: Sight = { ...STATUS, lacks: 'etcd' };
const WEBHOOK: Sight = { name: 'it', lagMs: 40_000, alerts: 'sent' };
const RULES: Sight = { ...WEBHOOK, alerts: 'scraped' };

const CRITICAL: Report = { id: 'current', level: 'critical', outcome: 'current', cluster: 'prod' };
const NO_QUORUM: Report = { ...CRITICAL, id: 'etcd', outcome: 'etcd' };
const DAMAGED: Report = { ...CRITICAL, id: 'restorable', outcome: 'restorable' };
const GAP: Report = { ...CRITICAL, id: 'intact', outcome: 'intact' };
const WARNING: Report = { id: 'not-stored', level: 'warning', cluster: 'prod' };
const UNKNOWN: Report = { ...CRITICAL, level: 'unknown' };
const ETCD_UNKNOWN: Report = { ...NO_QUORUM, level: 'unknown' };
const FAILED_TEST: Report = { id: 'etcd.endpoint', level: 'failure' };
const BLIND: Report = { id: 'exit-10', level: 'blind' };

/** Each story begins at this second of a round. The seconds in the tests count from then. */
const START = 200;
type Story = (second: number) => Partial<Moment>;

const IDLE = { ackedRevision: 1, storedRevision: 1 };
const healthy: Story = () => ({});
const lasting =
  (length: number, state: Partial<Moment>): Story =>
  (second) =>
    second >= 0 && second < length ? state : {};
const stalled = (length = Infinity, more: Partial<Moment> = {}): Story =>
  lasting(length, { storedRevision: START, ...more });
const restart = (length: number): Story => stalled(length, { hasWriter: false, isProcessDown: true });
const outage = (length = Infinity): Story =>
  stalled(length, { ackedRevision: START, ackedMs: START * 1_000, isMemberDown: true });
const idle =
  (story: Story): Story =>
  (second) => ({ ...story(second), ...IDLE });
const broken = (length: number): Story => lasting(length, { isChainBroken: true });

/** In a healthy round, etcd acknowledges a write each second, which is stored a second later. */
function momentsOf(story: Story): Moment[] {
  return Array.from({ length: 800 }, (_, second) => ({
    cluster: 'prod',
    atMs: second * 1_000,
    registeredMs: 0,
    ackedRevision: second + 1,
    ackedMs: second * 1_000,
    storedRevision: second,
    isChainBroken: false,
    hasCutFull: false,
    hasWriter: true,
    hasSender: true,
    isProcessDown: false,
    isMemberDown: false,
    refusesUploads: false,
    isClockWrong: false,
    ...story(second - START),
  }));
}

function answerAt(second: number, reports: Report[] = [], more: Partial<Answer> = {}): Answer {
  const fromMs = (START + second) * 1_000;
  return { observer: 'it', reports, fromMs, untilMs: fromMs + 500, ...more };
}

function evidenceOf(story: Story, answers: Answer[], more: Partial<Evidence> = {}): Evidence {
  return { observers: [STATUS], moments: momentsOf(story), answers, acts: [], duties: [], ...more };
}

/** Returns the findings for one answer, without their details. */
function judge(story: Story, second: number, reports: Report[], sight = STATUS): string {
  const findings = judgeAnswers(evidenceOf(story, [answerAt(second, reports)], { observers: [sight] }));
  return findings.map((finding) => finding.replace(/^it | \(.*/g, '')).join(', ');
}

describe('a critical report', () => {
  test.for<[string, Story, Report, number, number]>([
    ['writes that are not stored', stalled(), CRITICAL, 230, 240],
    ['a stopped daemon', restart(Infinity), CRITICAL, 230, 240],
    ['an idle cluster without a writer', idle(restart(Infinity)), CRITICAL, 170, 180],
    ['an idle cluster whose store refuses', idle(lasting(Infinity, { refusesUploads: true })), CRITICAL, 170, 180],
    ['an etcd that takes no writes', outage(), NO_QUORUM, 20, 25],
    ['a broken chain', broken(30), DAMAGED, -5, 0],
    ['a chain that was repaired', broken(30), DAMAGED, 105, 95],
    ['a damaged backup that was deleted', lasting(300, { hasCutFull: true }), DAMAGED, 400, 290],
    ['lost revisions', broken(30), GAP, -5, 500],
    ['backups that have caught up', stalled(260), CRITICAL, 335, 325],
  ])('about %s is false at one time, and true at another', ([, story, report, falseAt, trueAt]) => {
    expect(judge(story, falseAt, [report])).toBe(`gives a false critical for ${report.id}`);
    expect(judge(story, trueAt, [report])).toBe('');
  });

  test.for<[string, Story, Report]>([
    ['an idle cluster', idle(healthy), CRITICAL],
    ['a wrong clock', lasting(Infinity, { isClockWrong: true }), { id: 'full-old', level: 'critical' }],
    ['one member of three', lasting(Infinity, { isMemberDown: true }), NO_QUORUM],
    ['the wrong outcome', stalled(), NO_QUORUM],
    ['another cluster', stalled(270), { ...CRITICAL, cluster: 'other' }],
    [
      'a cluster that was registered anew',
      (at) => (at < 200 ? stalled()(at) : { registeredMs: 1, storedRevision: 0 }),
      CRITICAL,
    ],
  ])('about %s is false', ([, story, report]) => {
    expect(judge(story, 280, [report])).toBe(`gives a false critical for ${report.id}`);
  });

  test('is described with what was said, and with the truth', () => {
    const answers = [30, 40].map((at) => answerAt(at, [{ ...CRITICAL, message: 'Late.' }], { machine: 'm1' }));
    const acts = [{ name: 'reboot', fromMs: START * 1_000, untilMs: Infinity }];
    expect(judgeAnswers(evidenceOf(stalled(), answers, { acts }))).toEqual([
      'it gives a false critical for current (2 times; reboot; from 1970-01-01T00:03:50.000Z to 1970-01-01T00:04:00.000Z). ' +
        'It says on m1: Late. The truth: prod has revision 232 acknowledged and 200 stored, 31 s behind',
    ]);
  });
});

describe('an all-clear', () => {
  test.for<[string, Story, Sight, string, number, number]>([
    ['etcd is ahead', stalled(), STATUS, 'current', 80, 90],
    ['etcd is ahead, unseen by a workstation', stalled(), WORKSTATION, 'current', 185, 195],
    ['an idle cluster has no writer', idle(restart(Infinity)), STATUS, 'current', 185, 195],
    ['etcd takes no writes', outage(), STATUS, 'etcd', 80, 85],
  ])('becomes false while %s', ([, story, sight, outcome, trueAt, falseAt]) => {
    expect(judge(story, trueAt, [], sight)).toBe('');
    expect(judge(story, falseAt, [], sight)).toBe(`gives a false all-clear for ${outcome}`);
    expect(judge(story, falseAt, [WARNING], sight)).toBe('');
  });

  test('is given unless that very outcome is unknown', () => {
    expect(judge(stalled(), 100, [UNKNOWN])).toBe('');
    expect(judge(stalled(), 100, [ETCD_UNKNOWN])).toBe('gives a false all-clear for current');
  });

  test('is true for an idle cluster, and for backups that caught up during the answer', () => {
    expect(judge(idle(healthy), 500, [])).toBe('');
    expect(judgeAnswers(evidenceOf(stalled(100), [answerAt(95, [], { untilMs: 301_000 })]))).toEqual([]);
  });

  test('is not given by an answer about another cluster, or by a silent webhook', () => {
    expect(judgeAnswers(evidenceOf(stalled(), [answerAt(400, [], { cluster: 'other' })]))).toEqual([]);
    expect(judge(stalled(), 200, [], WEBHOOK)).toBe('');
  });
});

describe('a report below critical', () => {
  const wrongClock = lasting(Infinity, { isClockWrong: true });

  test.for([WARNING, UNKNOWN])('of the level $level may outlive its cause only by a renewal and the lag', (report) => {
    const stale = `reports ${report.level} ${report.id} without a cause`;
    expect([-5, 5, 75, 85].map((second) => judge(restart(10), second, [report]))).toEqual([stale, '', '', stale]);
  });

  test.for<[string, Report, Sight, Story, Story]>([
    ['a notification needs a restart that has lasted', WARNING, WEBHOOK, restart(70), restart(50)],
    ['an alert needs a restart that has lasted', WARNING, RULES, restart(70), restart(50)],
    ['a refused upload is sent at once', WARNING, WEBHOOK, lasting(5, { refusesUploads: true }), restart(5)],
    ['a restart fails no test of check', FAILED_TEST, STATUS, outage(10), restart(10)],
    ['a warning about clocks needs a wrong clock', { ...WARNING, id: 'clocks-differ' }, STATUS, wrongClock, healthy],
    ['a wrong clock explains nothing else', WARNING, STATUS, stalled(30), wrongClock],
    ['a fleet is invisible only without its services', BLIND, { ...STATUS, lacks: 'store' }, restart(10), stalled(30)],
  ])('%s', ([, report, sight, withCause, without]) => {
    expect(judge(withCause, 65, [report], sight)).toBe('');
    expect(judge(without, 65, [report], sight)).toBe(`reports ${report.level} ${report.id} without a cause`);
  });

  test('the step of a clock explains an unknown outcome, but a clock that stays wrong does not', () => {
    const stale = 'reports unknown current without a cause';
    expect([-5, 5, 100].map((second) => judge(wrongClock, second, [UNKNOWN]))).toEqual([stale, '', stale]);
  });

  test('a workstation need not know the state of etcd, but must see the backups', () => {
    expect(judge(healthy, 0, [ETCD_UNKNOWN], WORKSTATION)).toBe('');
    expect(judge(healthy, 0, [ETCD_UNKNOWN])).toBe('reports unknown etcd without a cause');
    expect(judge(healthy, 0, [UNKNOWN], WORKSTATION)).toBe('reports unknown current without a cause');
    expect(judge(restart(10), 5, [BLIND], WORKSTATION)).toBe('reports blind exit-10 without a cause');
  });
});

describe('the page', () => {
  test.for<[string, Story, Report, number]>([
    ['writes that are not stored', stalled(), CRITICAL, 309],
    ['an idle cluster without a writer', idle(restart(Infinity)), CRITICAL, 309],
    ['an etcd that takes no writes', outage(), NO_QUORUM, 85],
    ['a chain that is not repaired', broken(Infinity), DAMAGED, 120],
  ])('for %s is due a minute after the limit', ([, story, report, dueAt]) => {
    for (const sight of [STATUS, WEBHOOK, RULES]) {
      expect(judge(story, dueAt - 2, [WARNING], sight)).toBe('');
      expect(judge(story, dueAt + 2, [WARNING], sight)).toBe(`does not page for ${report.outcome}`);
      expect(judge(story, dueAt + 2, [report], sight)).toBe('');
    }
  });

  test('may name no outcome and no cluster, but not only another outcome', () => {
    expect(judge(stalled(), 320, [{ id: 'EtcdOpsAbsent', level: 'critical' }], RULES)).toBe('');
    expect(judge(stalled(Infinity, { isChainBroken: true }), 320, [DAMAGED])).toBe('does not page for current');
  });

  test('is not expected from a webhook without a sender, or for etcd from a workstation', () => {
    const dead = stalled(Infinity, { hasSender: false });
    expect(judge(dead, 335, [], WEBHOOK)).toBe('');
    expect(judge(dead, 325, [], RULES)).toBe('');
    expect(judge(dead, 335, [], RULES)).toBe('does not page for current');
    expect(judge(outage(), 100, [ETCD_UNKNOWN], WORKSTATION)).toBe('');
  });
});

describe('the warning after a real fault', () => {
  const duties = [{ observer: 'it', cluster: 'prod', fromMs: START * 1_000, untilMs: 260_000, limitMs: 20_000 }];
  const story = lasting(60, { refusesUploads: true, isClockWrong: true });
  const judgeAll = (answers: Answer[]): string[] => judgeAnswers(evidenceOf(story, answers, { duties }));

  test('is not due before its limit, after the repair, or for another cluster', () => {
    const answers = [answerAt(19), answerAt(20, [WARNING]), answerAt(25, [], { cluster: 'other' }), answerAt(61)];
    expect(judgeAll(answers)).toEqual([]);
    expect(summarizeAnswers(evidenceOf(story, answers, { duties }))[1]).toContain(
      'for prod, warns from 20 s (limit 20 s) and pages never',
    );
  });

  test.for<[string, Answer[]]>([
    ['too late', [answerAt(20), answerAt(30, [WARNING])]],
    ['only for a while', [answerAt(20, [WARNING]), answerAt(30)]],
    ['about a clock', [answerAt(20, [{ ...WARNING, id: 'clocks-differ' }])]],
    ['as unknown', [answerAt(20, [UNKNOWN])]],
  ])('is missed if it is given %s', ([, answers]) => {
    expect(judgeAll(answers)).toEqual([expect.stringContaining('it does not warn of the fault of prod')]);
  });

  test('may clear again if the daemon repairs the damage, but must not be late', () => {
    const brief = { duties: duties.map((duty) => ({ ...duty, isBrief: true })) };
    const judgeBrief = (...answers: Answer[]): string[] => judgeAnswers(evidenceOf(story, answers, brief));
    expect(judgeBrief(answerAt(10, [WARNING]), answerAt(20))).toEqual([]);
    expect(judgeBrief(answerAt(10), answerAt(20), answerAt(30, [WARNING]))).toEqual([
      expect.stringContaining('does not warn'),
    ]);
  });

  test('does not pass without an answer after the limit', () => {
    expect(judgeAll([answerAt(10, [WARNING])])).toEqual(['it gave no answer about prod after its limit of 20 s']);
  });
});

test('an observer must give a usable answer during each act', () => {
  const acts = [{ name: 'reboot', fromMs: 210_000, untilMs: 220_000 }];
  const judgeAll = (...answers: Answer[]): string[] => judgeAnswers(evidenceOf(healthy, answers, { acts }));
  expect(judgeAll(answerAt(15))).toEqual([]);
  expect(judgeAll(answerAt(5), answerAt(15, [], { failure: 'killed' }), answerAt(25))).toEqual([
    'it gave no usable answer (1 times): killed',
    'it gave no answer during reboot',
  ]);
});
