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
import { describeVerdict, type FleetFacts } from './fleet-verdict.ts';

/** Time limit for reading the status, because `nats req` waits only five seconds. Anything that takes longer is reported as unknown. */
const READ_MS_MAX = 4_000;
const LINES_MAX = 50;

/** Returns the overall health verdict for all these clusters, and one page of their one-line summaries. */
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
  const { verdict, lines } = describeVerdict(names, { clusters: [], ...fleet, services: services ?? {} }, clock.now());
  const first = names.filter((name) => name <= after).length;
  const next = first + limit < names.length ? names[first + limit - 1] : undefined;
  const shorter =
    short === true ? '' : `For a short summary, run \`${requestCommand('status', { cluster, short: true })}\`. `;
  const hint = `${shorter}To see the state of a restore, send the cluster name to the NATS subject etcdops.job. This works even if the nats command timed out while it waited for the restore.`;
  return { verdict, hint, lines: lines.slice(first, first + limit), ...(next !== undefined && { next }) };
}

/**
 * Reads all pages of the fleet's reports. The reports come from a cache, which would hide a repository that has just been lost. `confirm`
 * therefore checks the stores first: that of the named cluster, or with `true` those whose cache entries are oldest. Only the first page
 * asks for it, because the later pages use the same listing.
 */
async function readReports(readFleet: ReadFleet, cluster: string | undefined): Promise<FleetFacts> {
  let page = await readFleet({ confirm: cluster ?? true });
  const clusters = [...page.clusters];
  while (page.next !== undefined) {
    page = await readFleet({ after: page.next });
    clusters.push(...page.clusters);
  }
  return { ...page, clusters };
}
