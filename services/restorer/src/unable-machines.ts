import { instances, instancesPrefix, type Bus, type Instance, type UnableMachine } from '@etcd-ops/bus';
import { readable } from './readable.ts';

export async function readInstances(bus: Bus): Promise<Instance[]> {
  return ((await readable(instances(bus).few(instancesPrefix()))) ?? []).map(({ value }) => value);
}

/**
 * Returns the machines that cannot work on this cluster, provided that at least one other machine can. The cluster's status lists the
 * returned machines. If no machine can work on the cluster, the status shows a failed task instead.
 */
export function unableMachinesOf(cluster: string, all: readonly Instance[]): { unableMachines?: UnableMachine[] } {
  const found = all
    .filter(({ service }) => all.some((other) => other.service === service && other.able.includes(cluster)))
    .flatMap(({ machine, service, unable }) =>
      unable.filter((one) => one.cluster === cluster).map((one) => ({ ...one, machine, service })),
    )
    .toSorted((left, right) => Date.parse(left.since) - Date.parse(right.since));
  const unableMachines = [...Map.groupBy(found, ({ machine }) => machine)].map(([host, ofHost]) => {
    const { since, failure } = ofHost[0]!;
    return {
      host,
      services: [...new Set(ofHost.map(({ service }) => service))].toSorted(),
      since,
      ...(failure && { failure }),
    };
  });
  return unableMachines.length === 0 ? {} : { unableMachines };
}
