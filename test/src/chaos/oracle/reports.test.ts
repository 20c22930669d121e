import { describe, expect, test } from 'vitest';
import { countAnswers, judgeReports, type Answer, type Duty, type Evidence, type Report } from './reports.ts';

const LATE: Report = { id: 'not-stored', isCritical: true, cluster: 'prod', message: 'Late.' };
const DUTY: Duty = { observer: 'status', cluster: 'prod', ids: ['not-stored'], faultMs: 100_000, limitMs: 60_000 };

function answerAt(second: number, more: Partial<Answer> = {}): Answer {
  const fromMs = second * 1_000;
  return { observer: 'status', machine: 'm1', kind: 'known', reports: [], fromMs, untilMs: fromMs + 1_000, ...more };
}

function evidenceOf(more: Partial<Evidence>): Evidence {
  return { lagsMs: { status: 10_000 }, answers: [], truths: [], acts: [], duties: [], ...more };
}

describe('a critical report', () => {
  const truth = { ids: ['not-stored'], cluster: 'prod', machine: 'm1', fromMs: 100_000, untilMs: 120_000 };
  const judge = (answer: Answer): string[] => judgeReports(evidenceOf({ answers: [answer], truths: [truth] }));

  test.for([99, 110, 130])('is accepted at second %i, while it is true or within the lag', (second) => {
    expect(judge(answerAt(second, { reports: [LATE] }))).toEqual([]);
  });

  test.for<[string, Answer]>([
    ['before the problem', answerAt(98, { reports: [LATE] })],
    ['after the lag', answerAt(131, { reports: [LATE] })],
    ['of another problem', answerAt(110, { reports: [{ ...LATE, id: 'no-daemon' }] })],
    ['of another cluster', answerAt(110, { reports: [{ ...LATE, cluster: 'idle' }] })],
    ['on another machine', answerAt(110, { reports: [LATE], machine: 'm2' })],
  ])('is false %s', ([, answer]) => {
    expect(judge(answer)).toEqual([expect.stringMatching(/^status falsely reports \S+ \(1 times; .*\): Late\.$/)]);
  });

  test('differs from a warning, which is always accepted', () => {
    expect(judge(answerAt(10, { reports: [{ ...LATE, isCritical: false }] }))).toEqual([]);
  });
});

describe('an observer', () => {
  const acts = [{ name: 'reboot', fromMs: 10_000, untilMs: 20_000 }];
  const judge = (...answers: Answer[]): string[] => judgeReports(evidenceOf({ answers, acts }));
  const unknown = answerAt(15, { kind: 'unknown', reason: 'no daemon' });

  test('may say during an act that it does not know, but not always', () => {
    expect(judge(answerAt(5), unknown)).toEqual([]);
    expect(judge(unknown)).toEqual(['status never knew anything: no daemon']);
  });

  test('does not pass if it was asked only before and after an act', () => {
    expect(judge(answerAt(5), answerAt(15, { observer: 'check' }), answerAt(25))).toEqual([
      'status gave no answer during reboot',
    ]);
  });

  test('does not pass if its probe could not run', () => {
    expect(judge(answerAt(15, { kind: 'failed', reason: 'killed' }))).toEqual([
      'status could not be asked (1 times): killed',
      'status gave no answer during reboot',
    ]);
  });
});

describe('a real fault', () => {
  const truths = [{ ids: ['not-stored', 'gap'], fromMs: 100_000, untilMs: Infinity }];
  const judge = (answers: Answer[], duty = DUTY): string[] =>
    judgeReports(evidenceOf({ answers: [answerAt(0), ...answers], truths, duties: [duty] }));

  test('need not be reported before the limit, or in an answer about another cluster', () => {
    const answers = [answerAt(159), answerAt(160, { reports: [LATE] }), answerAt(165, { cluster: 'idle' })];
    expect(judge(answers)).toEqual([]);
    expect(countAnswers(evidenceOf({ answers, duties: [DUTY], acts: [{ name: 'a', ...truths[0]! }] }))).toEqual([
      'status: 3 known, 0 unknown, 0 failed; per act 3; reports prod from 60 s on (limit 60 s)',
    ]);
  });

  test.for<[string, Answer[]]>([
    ['too late', [answerAt(160), answerAt(170, { reports: [LATE] })]],
    ['only for a while', [answerAt(160, { reports: [LATE] }), answerAt(170)]],
    ['for another cluster', [answerAt(160, { reports: [{ ...LATE, cluster: 'idle' }] })]],
    ['as another problem', [answerAt(160, { reports: [{ ...LATE, id: 'gap' }] })]],
    ['as unknown', [answerAt(160, { kind: 'unknown' })]],
  ])('is missed if it is reported %s', ([, answers]) => {
    expect(judge(answers)).toEqual([expect.stringContaining('status misses the fault of prod')]);
  });

  test('may be unknown to an observer that has lost its source', () => {
    expect(judge([answerAt(160, { kind: 'unknown' })], { ...DUTY, mayNotKnow: true })).toEqual([]);
  });

  test('does not pass without an answer after the limit', () => {
    expect(judge([answerAt(150, { reports: [LATE] })])).toEqual([
      'status gave no answer about prod after its limit of 60 s',
    ]);
  });
});
