import { describeChosen, forecastRestore, planClusterRestore } from '@etcd-ops/actions/restore';
import { storeOf, type PlanAnswer, type PlanRequest } from '@etcd-ops/bus';
import { type Identities, readInventory, sendWarnings, refuseOccupied } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { checkedTask, specOf } from './accept-request.ts';
import { settleRequest } from './restore-request.ts';
import type { RestorerSettings } from './settings.ts';

/** What the same request to `etcdops.restore` would do. Refuses what that would refuse. */
export async function planOfRequest(
  request: PlanRequest,
  context: ServiceContext,
  settings: Pick<RestorerSettings, 'restoreRoots' | 'restorePool'>,
  { identities, signal }: { identities: Identities | undefined; signal: AbortSignal },
): Promise<PlanAnswer> {
  const spec = specOf(context, request.cluster);
  let members: readonly { dataDir: string }[] = [];
  if (request.dataDir !== undefined || request.dataDirs !== undefined) {
    const { pool, dataDirs } = await checkedTask(request, context, settings);
    // The directories of another pool are on another host. Only those below the roots may be looked into.
    if (pool === 'any') members = dataDirs;
    for (const { dataDir } of members) await refuseOccupied(dataDir);
  }
  const { to, options } = settleRequest(request);
  const store = await context.openStore(storeOf(spec, request.destination));
  const inventory = await readInventory(store, spec.name, { signal });
  const backups = { kind: 'repository', store, inventory, identities } as const;
  await using planned = await planClusterRestore({ to, ...options }, { backups, signal, nowMs: context.clock.now() });
  const forecast = await forecastRestore(planned, { members, signal });
  const { plan } = forecast;
  const { cluster, timeline, revision, full, cutFull, deltas, bytesToFetch, expectedDbBytes, warnings } = plan;
  return {
    cluster,
    timeline,
    revision,
    full: full.key,
    cutFull,
    deltas: deltas.map(({ key }) => key),
    bytesToFetch,
    expectedDbBytes,
    ...describeChosen({ ...forecast, latestObservedMs: plan.latestObservedMs }),
    ...sendWarnings(warnings),
  };
}
