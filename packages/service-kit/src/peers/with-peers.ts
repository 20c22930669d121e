import { instances, type ClusterSpec } from '@etcd-ops/bus';
import { clusterRecordKey, responseTimeout } from '@etcd-ops/core';
import { orCancelled } from '../or-cancelled.ts';
import type { ServiceContext } from '../service-context.ts';
import type { Service } from '../service.ts';
import { Peers } from './peers.ts';

/** The resources for which a service needs files, such as certificates and credentials, on its machine. */
export interface LocalNeeds {
  service: string;
  /** The etcd user that the service uses. */
  etcd?: 'auth' | 'maintenanceAuth';
  /** The stores that the service uses. `first` means only the primary store, and `all` includes the copy destinations. */
  stores?: 'first' | 'all';
  encrypts?: true;
  /**
   * An additional check of a file or other resource that the service needs on this machine. It returns false if the resource is missing on
   * purpose, and throws if it is missing by mistake.
   */
  check?: (spec: ClusterSpec) => Promise<unknown>;
}

const CHECK_TIMEOUT_MS = 20_000;

/** Creates a service. If other machines may run the same service, its context gets `peers`, which divides the work between them. */
export function withPeers(
  context: ServiceContext,
  needs: LocalNeeds,
  create: (context: ServiceContext) => Service,
): Service {
  const { machine, bus, clusters, clock, logger } = context;
  if (machine === undefined) return create(context);
  const ended = new AbortController();
  const peers = new Peers({
    service: needs.service,
    encrypts: needs.encrypts,
    machine,
    records: instances(bus),
    specs: () => clusters.all(),
    check: (spec) => tryNeeds(context, needs, spec, AbortSignal.any([ended.signal, responseTimeout(CHECK_TIMEOUT_MS)])),
    clock,
    logger,
  });
  const service = create({ ...context, peers });
  return {
    name: service.name,
    health: () => service.health(),
    async run(signal) {
      const working = service.run(signal).finally(() => ended.abort());
      await Promise.all([working, peers.run(AbortSignal.any([signal, ended.signal]))]);
    },
  };
}

function tryNeeds(
  context: ServiceContext,
  needs: LocalNeeds,
  spec: ClusterSpec,
  signal: AbortSignal,
): Promise<unknown>[] {
  const storeOwners = [...(needs.stores ? [spec] : []), ...(needs.stores === 'all' ? (spec.destinations ?? []) : [])];
  return [
    ...(needs.etcd ? [context.etcd.tryAccess(spec, needs.etcd, signal)] : []),
    ...storeOwners.map(async ({ store }) => await (await context.openStore(store)).stat(clusterRecordKey(spec.name))),
    ...(needs.check ? [needs.check(spec)] : []),
  ].map((attempt) => orCancelled<unknown>(attempt, signal));
}
