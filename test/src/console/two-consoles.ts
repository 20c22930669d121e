import { mkdirSync, writeFileSync } from 'node:fs';
import { LiveCluster } from '@etcd-ops/actions/live';
import { snapshotDownloads } from '@etcd-ops/actions/restore';
import { clusterKey, clusterSpecs, ensureConsoleTopology, recordAction, recordApply } from '@etcd-ops/bus';
import { openMoment, readInventory } from '@etcd-ops/core';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import {
  accessConfigSchema,
  createGateway,
  FileUsers,
  FleetLines,
  hashPassword,
  LocalReads,
  RemoteReads,
  RepositorySource,
  type AuditLine,
  type Gateway,
  type GatewayOptions,
  type Grant,
} from '@etcd-ops/gateway';
import { createRestorerService, restorerSettings } from '@etcd-ops/restorer';
import { ServiceFixture } from '@etcd-ops/service-kit/testing';
import { eventually, startEtcd } from '@etcd-ops/test-kit';
import { Keys } from '../fixture/index.ts';
import { CLUSTER, putFull } from '../restore/recorded-history.ts';

/** How a console reaches the backups and the running cluster. */
export const WAYS = ['directly', 'through restorers'] as const;
export type Way = (typeof WAYS)[number];
/** The same etcd, for which the direct console has no credential that writes. */
export const READ_ONLY = 'read-only';
/** A second cluster of the fleet, with other labels. The last `apply` has failed because of it. */
export const HIDDEN = 'hidden-payments';

export type TwoConsoles = { keys: Keys } & Record<
  Way,
  { gateway: Gateway; cookies: ReadonlyMap<string, string>; audit: AuditLine[] }
>;
type Reach = Pick<GatewayOptions, 'reads' | 'live' | 'fleet'>;

/**
 * Starts an etcd with these revisions, numbered from 2, and stores one full snapshot. Then starts one console for each of `WAYS`, and signs
 * all users in to both. The cluster has the labels env=prod and team=shop.
 */
export async function startTwoConsoles(
  owned: AsyncDisposableStack,
  { users, revisions }: { users: readonly { name: string; grants: Grant[] }[]; revisions: [string, string][][] },
): Promise<TwoConsoles> {
  const etcd = owned.use(await startEtcd());
  const fleet = owned.use(await ServiceFixture.start({ spec: { name: CLUSTER, endpoints: etcd.endpoints } }));
  const keys = new Keys(etcd);
  for (const values of revisions) await keys.putAll(values);
  await etcd.etcdctl('snapshot', 'save', fleet.dir.file('full'));
  await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
  await putFull(fleet.store, fleet.dir.file('full'), { etcdVersion: etcd.version, clusterId: cluster.clusterId });

  const known = new FileUsers(fleet.dir.file('users.json'));
  const password = await hashPassword('password', { ln: 4, r: 8, p: 1 });
  for (const { name, grants } of users) {
    await known.save(name, { password, passwordChangedAt: '2026-01-01T00:00:00Z', grants });
  }
  await addHiddenCluster(fleet);
  const open = async (reach: Reach) => {
    const audit: AuditLine[] = [];
    const gateway = owned.use(
      await createGateway({
        ...reach,
        version: '0.0.0',
        signIn: { config: accessConfigSchema.parse({}), users: known, labelsOf },
        audit: (line) => audit.push(line),
        describeFailure: (_language, { message, remedy }) => ({ message, why: message, remedy }),
        onFault: console.error,
      }),
    );
    const cookies = new Map<string, string>();
    for (const { name: user } of users) {
      const payload = { user, password: 'password' };
      const { headers } = await gateway.app.inject({ method: 'POST', url: '/api/v1/session', payload });
      cookies.set(user, String(headers['set-cookie']).split(';')[0]!);
    }
    return { gateway, cookies, audit };
  };
  return {
    keys,
    directly: await open(await reachDirectly(fleet, owned)),
    'through restorers': await open(await reachThroughRestorer(fleet, owned)),
  };
}

function labelsOf(cluster: string): Record<string, string> {
  return [CLUSTER, READ_ONLY].includes(cluster) ? { env: 'prod', team: 'shop' } : {};
}

async function addHiddenCluster({ bus, spec }: ServiceFixture): Promise<void> {
  await clusterSpecs(bus).put(clusterKey(HIDDEN), { ...spec, name: HIDDEN });
  const message = `${HIDDEN} has no store`;
  await recordApply(bus, { file: `${HIDDEN}.yaml`, message: { en: message, zh: message } });
  await ensureConsoleTopology(bus);
  const time = new Date().toISOString();
  await recordAction(bus, { version: 1, time, cluster: HIDDEN, action: 'GET /', outcome: 'ok', address: '::1' });
}

async function reachDirectly({ store, dir, spec }: ServiceFixture, owned: AsyncDisposableStack): Promise<Reach> {
  const repository = { store, inventory: await readInventory(store, CLUSTER), identities: undefined };
  const cache = { directory: dir.file('cache'), bytesMax: 1e9, ageMsMax: 3_600_000 };
  const source = new RepositorySource({
    ...repository,
    snapshotWriter: snapshotDownloads,
    name: CLUSTER,
    isTranslated: false,
    flags: [],
    readInventory: async () => repository.inventory,
  });
  const first = owned.use(await openMoment({ ...repository, cache, restoreTo: { kind: 'revision', revision: 2 } }));
  const backups = {
    open: () => ({ open: async () => first, repository: async () => ({ ...repository, isImitated: true }) }),
    flags: () => [],
  };
  const access = { endpoints: spec.endpoints };
  const live = new Map([
    [CLUSTER, await LiveCluster.open({ read: access, write: access }, [], backups)],
    [READ_ONLY, await LiveCluster.open({ read: access }, [], backups)],
  ]);
  return { reads: new LocalReads([source], cache), live };
}

async function reachThroughRestorer(fleet: ServiceFixture, owned: AsyncDisposableStack): Promise<Reach> {
  const { bus, dir, spec } = fleet;
  mkdirSync(dir.file('credentials', CLUSTER), { recursive: true });
  writeFileSync(dir.file('credentials', CLUSTER, 'endpoints'), spec.endpoints.join(','));
  const settings = restorerSettings.parse({ undeleteAuthDir: dir.file('credentials'), readConcurrencyMax: 32 });
  owned.use(await fleet.run(createRestorerService(await fleet.createContext('restorer'), settings)));
  const lines = new FleetLines(bus);
  await eventually(() => lines.read());
  const reads = new RemoteReads({ bus, lines, location: 'nats', flags: [] });
  return { reads, fleet: { bus, writer: bus, lines, flags: [] } };
}
