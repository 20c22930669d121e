import {
  requestCommand,
  runningServices,
  type ClusterSpec,
  type StatusAnswer,
  type StatusRequest,
} from '@etcd-ops/bus';
import { stretched, withTimeout } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import type { ReadFleet } from '../console/console-api.ts';
import { readable } from '../readable.ts';
import { judgeFleet, type FleetFacts } from './fleet-verdict.ts';

/** What takes longer stays unknown, because `nats req` waits five seconds. */
const READ_MS_MAX = 4_000;
const LINES_MAX = 50;

/** Returns the verdict on all these clusters, and a page of their lines. */
export async function readShortStatus(
  specs: readonly ClusterSpec[],
  { cluster, limit = LINES_MAX, after = '', short }: StatusRequest,
  { bus, clock }: ServiceContext,
  readFleet: ReadFleet,
): Promise<Required<Pick<StatusAnswer, 'verdict' | 'lines' | 'hint'>> & Pick<StatusAnswer, 'next'>> {
  const [fleet, services] = await Promise.all([
    withTimeout(
      readReports(readFleet, cluster).catch(() => undefined),
      stretched(READ_MS_MAX),
    ),
    withTimeout(readable(runningServices(bus)), stretched(READ_MS_MAX)),
  ]);
  const names = specs.map(({ name }) => name).toSorted();
  const { verdict, lines } = judgeFleet(names, { clusters: [], ...fleet, services: services ?? {} }, clock.now());
  const first = names.filter((name) => name <= after).length;
  const next = first + limit < names.length ? names[first + limit - 1] : undefined;
  const shorter = short === true ? '' : `\`${requestCommand('status', { cluster, short: true })}\` is the short form. `;
  const hint = `${shorter}etcdops.job finds a restore by the name of its cluster, also after nats has stopped waiting.`;
  return { verdict, hint, lines: lines.slice(first, first + limit), ...(next !== undefined && { next }) };
}

async function readReports(readFleet: ReadFleet, cluster: string | undefined): Promise<FleetFacts> {
  let page = await readFleet({ confirm: cluster ?? true });
  const clusters = [...page.clusters];
  while (page.next !== undefined) {
    page = await readFleet({ after: page.next });
    clusters.push(...page.clusters);
  }
  return { ...page, clusters };
}
