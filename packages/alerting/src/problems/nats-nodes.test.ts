import type { FleetAnswer } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { AlertTracker, isDueToFire } from './alert-tracker.ts';
import { SurveyJudge } from './observation.ts';
import { withInstallation } from './survey.ts';

function observe(degradedNodes: FleetAnswer['degradedNodes']) {
  const survey = withInstallation({ clusters: new Map(), problems: [], extent: 'complete' }, { degradedNodes });
  return new SurveyJudge().judge(survey, { nowMs: 0, monotonicMs: 0 });
}

/** Returns the alerts that fire while these nodes are down one after the other. */
function alertsOf(nodes: string[], downMs: number): string[] {
  const [tracker, fired] = [new AlertTracker(), new Set<string>()];
  for (let nowMs = 0; nowMs < nodes.length * downMs; nowMs += 5_000) {
    const down = { node: nodes[Math.floor(nowMs / downMs)]!, isDown: true, forMs: nowMs % downMs };
    tracker.note(observe([down]), [], nowMs);
    for (const { key } of tracker.present().filter(isDueToFire)) fired.add(key);
  }
  return [...fired];
}

test('a node that stays down is sent, and a slow rolling restart is not', () => {
  expect(alertsOf(['n3'], 160_000)).toEqual(['/nats-degraded/n3']);
  expect(alertsOf(['n1', 'n2', 'n3'], 140_000)).toEqual([]);
});

test('only nodes that are known to be current resolve the alert', () => {
  const resolves = [undefined, [{ node: 'n3', isDown: true, forMs: 0 }], []].map((nodes) =>
    observe(nodes).wouldShow({ id: 'nats-degraded' }),
  );
  expect(resolves).toEqual([false, false, true]);
});
