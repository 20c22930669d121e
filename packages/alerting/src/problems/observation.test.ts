import type { ClusterReport } from '@etcd-ops/bus';
import { judgeProblem } from '@etcd-ops/health';
import { expect, test } from 'vitest';
import { soundReport, surveyOf } from '../testing/surveys.ts';
import { SurveyJudge } from './observation.ts';
import { noDaemonSurvey, type Survey } from './survey.ts';

const at = '2026-11-20T06:00:00Z';
const well = soundReport(Date.parse(at));
const { etcd, ...started } = well.capture!;
const { repository: _reading, ...unread } = well;
const IDS = ['member-down', 'backup-fails', 'gap'];

const observe = (reports: ClusterReport[]) =>
  new SurveyJudge().judge(surveyOf(reports), { nowMs: Date.parse(at), monotonicMs: 0 });

test.each<[string, ClusterReport[], string[], boolean]>([
  ['all is known', [well], IDS, true],
  ['the repository is not read yet', [unread], ['member-down', 'backup-fails'], false],
  ['the members are not asked yet', [{ ...well, capture: started }], ['backup-fails'], true],
  ['the capture only begins', [{ ...well, capture: { at, watching: false } }], [], true],
  [
    'etcd is frozen behind an open watch',
    [{ ...well, capture: { ...started, etcd: { ...etcd!, silentSince: at } } }],
    [],
    false,
  ],
  ['a delta fails', [{ ...well, failures: [{ of: 'delta', at, code: 'STORE_FAILED', message: 'No' }] }], IDS, true],
  ['the cluster was removed', [{ ...well, cluster: 'other' }], IDS, true],
  ['no cluster is known', [], [], false],
])('which problems can end, and whether the heartbeat is called, when %s', (_, lines, ending, isCurrent) => {
  const observation = observe(lines);
  expect(IDS.filter((id) => observation.wouldShow({ cluster: 'prod', id }))).toEqual(ending);
  expect(observation.isCurrent).toBe(isCurrent);
});

test('a failure is shared only if it is of a store that another cluster uses', () => {
  const buckets = Object.entries({ a: 's3://eu', b: 's3://eu', c: 's3://us' });
  const clusters = buckets.map(([cluster, bucket]) => ({ ...well, cluster, store: { bucket } }));
  const { isShared } = observe(clusters);
  const fails = (cluster: string, code: string) =>
    isShared!({
      cluster,
      problem: judgeProblem({ id: 'backup-fails', facts: { failure: { of: 'full', code, message: 'No' } } }, 0),
    });
  expect([fails('a', 'STORE_DENIED'), fails('c', 'STORE_DENIED'), fails('a', 'ETCD_DENIED')]).toEqual([
    true,
    false,
    false,
  ]);
});

test.for(['webhook', 'heartbeat'])(
  'a refused %s is one finding of the fleet, and stops no calls of its own',
  (channel) => {
    const undelivered = [{ channel, since: at, reason: 'It answers 410' }];
    const clusters = ['a', 'b'].map((cluster) => ({ ...well, cluster, undelivered }));
    const { findings, isCurrent } = observe(clusters);
    expect(findings.map(({ cluster, problem }) => [cluster, problem.id])).toEqual([[undefined, 'alerts-undelivered']]);
    expect(isCurrent).toBe(channel === 'heartbeat');
  },
);

/** Judges a survey every five seconds, and returns the first second at which a problem is critical. */
function pagesAfter(surveyAt: (nowMs: number, second: number) => Survey, stepMs = 0): number | undefined {
  const judge = new SurveyJudge();
  for (let second = 0; second < 900; second += 5) {
    const nowMs = Date.parse(at) + second * 1_000 + (second >= 100 ? stepMs : 0);
    const { findings } = judge.judge(surveyAt(nowMs, second), { nowMs, monotonicMs: second * 1_000 });
    if (findings.some(({ problem }) => problem.severity === 'critical')) return second;
  }
  return undefined;
}

test.for([0, 600_000])('a backlog pages at the limit, also if the clock is stepped by %i ms', (stepMs) => {
  const behind = (nowMs: number): Survey => {
    const capture = { ...soundReport(nowMs).capture!, revision: 6, headRevision: 6 };
    return surveyOf([{ ...well, capture }]);
  };
  expect(pagesAfter((nowMs, second) => (second === 0 ? surveyOf([well]) : behind(nowMs)), stepMs)).toBe(270);
});

test('a process that cannot judge its clusters pages at the limit, and not for shorter interruptions', () => {
  const blind = noDaemonSurvey(new Error('NATS is away'));
  expect(pagesAfter(() => blind)).toBe(275);
  expect(pagesAfter((nowMs, second) => (second % 250 === 0 ? surveyOf([soundReport(nowMs)]) : blind))).toBeUndefined();
});
