import { verdictOfCheck } from '@etcd-ops/actions/check';
import { NotificationLog, ProblemMonitor, SurveyJudge, surveyServices, type Survey } from '@etcd-ops/alerting';
import { apiSubject, connectBus, type FleetAnswer } from '@etcd-ops/bus';
import { toListed, withOutdated, LEVEL_NAMES } from '@etcd-ops/console/cluster';
import { describeClusters, describeDetails, describeInstallation } from '@etcd-ops/gateway';
import { findFleetProblems, judgeCluster, judgeFleet, type Health } from '@etcd-ops/health';
import { backupStatus } from '@etcd-ops/operator';
import { describeVerdict } from '@etcd-ops/restorer';
import { createLogger, createMetrics, systemClock } from '@etcd-ops/service-kit';
import { missingServers, skipFor, startNats } from '@etcd-ops/test-kit';
import { HEALTH_LEVELS, OUTCOME_IDS, type HealthLevel } from '@etcd-ops/texts';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { runCli } from '../fixture/index.ts';
import { clusterFaults, FLEET_FAULTS, repliesOf } from './generated-fleet.ts';

const CLUSTERS = 80;
const WORDING = { describe: () => ({ message: '', why: '', remedy: '' }), language: 'en', flags: [] } as const;
const HEALTHY = { good: 'True', unknown: 'Unknown', warning: 'False', critical: 'False' };

type Shown = Pick<Health, 'verdict' | 'outcomes'> & { problems: readonly { id: string; severity: string }[] };

const severities = (problems: Shown['problems']): string[] => problems.map(({ id, severity }) => `${id} ${severity}`);
const outline = ({ verdict, outcomes, problems }: Shown) => ({ verdict, outcomes, problems: severities(problems) });
const stateOf = (level: HealthLevel): string => (level === 'good' ? 'well' : level);

test.for(FLEET_FAULTS)(
  'all surfaces agree on generated clusters, with the fleet fault %s',
  skipFor(missingServers()),
  async (fault) => {
    const faults = fc.sample(clusterFaults, { seed: FLEET_FAULTS.indexOf(fault), numRuns: CLUSTERS });
    await using nats = await startNats();
    await using bus = await connectBus({ url: nats.url, name: 'test' });
    for (const endpoint of ['status', 'fleet'] as const) {
      bus.nc.subscribe(apiSubject(endpoint), {
        callback: (_, request) => void request.respond(JSON.stringify(repliesOf(fault, faults, Date.now())[endpoint])),
      });
    }
    await bus.nc.flush();
    const command = await runCli(['status', '--nats', nats.url, '-o', 'json']);
    const status = JSON.parse(command.stdout) as { verdict: HealthLevel; clusters: Shown[] };
    const survey = await surveyServices(bus);
    const nowMs = Date.now();
    const { findings } = new SurveyJudge().judge(survey, { nowMs, monotonicMs: 0 });
    const metrics = await scrape(survey);
    const { fleet } = repliesOf(fault, faults, nowMs);
    const reports = { ...fleet, atMs: nowMs };
    const rows = await describeClusters(reports, WORDING);
    const fleetProblems = findFleetProblems(fleet);
    const healths = fleet.clusters.map((report) => judgeCluster({ report, fleetProblems }, { nowMs }));

    for (const [index, report] of fleet.clusters.entries()) {
      const [{ cluster }, health] = [report, healths[index]!];
      const { outcomes } = health;
      // A surface that shows one cluster also counts the problems of the services.
      const { verdict } = judgeFleet(fleetProblems, [health], { nowMs });
      const row = rows.find(({ name }) => name === cluster)!;
      const details = describeDetails(report, { ...reports, running: [], wording: WORDING });
      const sent = findings.filter((one) => one.cluster === cluster).map(({ problem }) => problem);
      const gauge = (id: string) =>
        new RegExp(`etcdops_outcome{cluster="${cluster}",outcome="${id}".*} (\\d)`).exec(metrics)?.[1];
      const surfaces = {
        status: outline(status.clusters[index]!),
        check: verdictOfCheck(health, fleetProblems, [], { nowMs }),
        list: { ...outline(row), level: toListed(row, false).level },
        page: withOutdated({ verdict: details.verdict, outcomes: details.cluster.outcomes }, []),
        reply: describeVerdict([cluster], fleet, nowMs).verdict,
        operator: healthyOf(fleet, index, nowMs),
        metrics: Object.fromEntries(OUTCOME_IDS.map((id) => [id, HEALTH_LEVELS[Number(gauge(id))]])),
        notifications: severities(sent),
      };
      expect(surfaces, JSON.stringify(faults[index])).toMatchObject({
        status: outline(health),
        check: { verdict, outcomes },
        list: { ...outline(health), level: LEVEL_NAMES[health.verdict] },
        page: { verdict, outcomes },
        reply: { state: stateOf(verdict), outcomes },
        operator: HEALTHY[health.verdict],
        metrics: outcomes,
        notifications: severities(health.problems),
      });
    }
    const names = fleet.clusters.map(({ cluster }) => cluster);
    expect([status.verdict, describeInstallation(reports, rows, WORDING).verdict, command.exitCode]).toEqual([
      'critical',
      'critical',
      8,
    ]);
    expect(describeVerdict(names, fleet, nowMs).verdict.state).toBe('critical');
    // The sample must reach every level. Without an uploader, no cluster is better than a warning.
    expect(new Set(healths.map(({ verdict }) => verdict))).toEqual(
      new Set(HEALTH_LEVELS.slice(fault === 'uploader' ? 2 : 0)),
    );
  },
);

async function scrape(survey: Survey): Promise<string> {
  const metrics = createMetrics('test');
  new ProblemMonitor({
    settings: undefined,
    survey: () => Promise.resolve(survey),
    term: () => 1,
    notificationLog: new NotificationLog({}),
    reach: { flags: () => [] },
    logger: createLogger({ level: 'error', name: 'test' }),
    clock: systemClock,
  }).addTo(metrics);
  return await metrics.text();
}

/** Returns the status of the condition Healthy, for an EtcdBackup whose spec is in effect. */
function healthyOf(fleet: FleetAnswer, index: number, nowMs: number): string | undefined {
  const backup = { metadata: { namespace: 'shop', name: 'etcd' }, spec: { etcd: {} } } as Parameters<
    typeof backupStatus
  >[0];
  const facts = {
    accepted: { status: 'True', reason: 'Registered', message: '' },
    line: fleet.clusters[index],
    serviceProblems: findFleetProblems(fleet),
    listed: { range: { timeline: 1, from: 1, to: 500 }, isCurrent: true },
    operatorNamespace: 'etcd-ops',
  } as const;
  return backupStatus(backup, facts, nowMs).conditions?.find(({ type }) => type === 'Healthy')?.status;
}
