import type { EtcdFacts } from '@etcd-ops/bus';
import type { KubernetesApi } from '@etcd-ops/kubernetes/api';
import type { PlannedMember, TaskPlan } from '../resources/task-plan.ts';
import { corePath, type Pod, type Service, type StatefulSet } from './stateful-set.ts';

/** Matches `[<pod>.]<service>.<namespace>`: the part of a host name before `.svc`, or a short name that relies on search domains. */
const SERVICE_HOST = /^(?:([^.]+)\.)?([^.]+)\.([^.]+)$/;
/** Matches loopback addresses. They identify no cluster, because any single-member etcd may use one in its peer URL. */
const LOOPBACK = /^(?:localhost|127\.0\.0\.1|\[::1\]|0\.0\.0\.0)$/;

/** The StatefulSet of a restore, with the pods that it has now. */
export interface Target {
  api: Pick<KubernetesApi, 'get'>;
  set: StatefulSet;
  members: readonly PlannedMember[];
  pods: readonly Pod[];
}

/**
 * Decides whether a StatefulSet runs the etcd of an EtcdBackup. This works even while etcd is down. The pods are compared with the
 * EtcdBackup's endpoints, and with the peer URLs that the watcher service most recently reported.
 */
export async function judgeTarget(
  target: Target,
  endpoints: readonly string[],
  reported: EtcdFacts['members'],
): Promise<NonNullable<TaskPlan['target']>> {
  // Both `endpointsMatch` and `peersMatch` are undefined if they cannot be determined.
  const endpointsMatch = await leadTo(target, endpoints);
  if (endpointsMatch === false) return 'OtherCluster';
  const reportedPeerHosts = reported
    .flatMap(({ peerUrl }) => peerUrl ?? [])
    .map(hostOf)
    .filter((host) => !LOOPBACK.test(host));
  const memberHosts = [
    ...target.members.flatMap(({ peerUrls }) => peerUrls.map(hostOf)),
    ...target.pods.map(({ status }) => status?.podIP),
  ];
  const peersMatch =
    reportedPeerHosts.length === 0 ? undefined : reportedPeerHosts.some((host) => memberHosts.includes(host));
  if (endpointsMatch === undefined) {
    return peersMatch === undefined ? 'Unknown' : peersMatch ? 'SameCluster' : 'OtherCluster';
  }
  // The endpoints match, but one Service may select the pods of two StatefulSets. So other peers and other names make the result uncertain.
  const namesMatch = reported.some(({ name }) => target.members.some((one) => one.name === name || one.pod === name));
  return peersMatch === false && !namesMatch ? 'Unknown' : 'SameCluster';
}

/** Returns true if an endpoint points to a member, false if all endpoints point elsewhere, and undefined if that is unknown. */
export async function leadTo(target: Target, endpoints: readonly string[]): Promise<boolean | undefined> {
  const answers = await Promise.all(endpoints.map((endpoint) => hostPointsToMember(target, hostOf(endpoint))));
  if (answers.includes(true)) return true;
  return answers.includes(undefined) ? undefined : false;
}

async function hostPointsToMember({ api, set, members, pods }: Target, host: string): Promise<boolean | undefined> {
  if (pods.some(({ status }) => status?.podIP === host.replaceAll(/[[\]]/g, ''))) return true;
  const [beforeSvc = '', afterSvc] = host.split(/\.svc(?:\.|$)/);
  const [, pod, service, namespace] = SERVICE_HOST.exec(beforeSvc) ?? [];
  // `afterSvc` is set only for a name with `.svc`. Any other name may be an external host instead of a Service in another namespace.
  if (namespace !== set.metadata.namespace) {
    return afterSvc === undefined || namespace === undefined ? undefined : false;
  }
  if (pod !== undefined) return members.some((member) => member.pod === pod);
  const { selector } = (await api.get<Service>(`${corePath(namespace, 'services')}/${service}`))?.spec ?? {};
  // A Service without a selector has manually managed endpoints, which may point anywhere.
  if (selector === undefined) return undefined;
  const selects = (labels: Record<string, string> | undefined): boolean =>
    Object.entries(selector).every(([key, value]) => labels?.[key] === value);
  const expectedPodLabels = members.map((one) => ({
    ...set.spec.template.metadata?.labels,
    'statefulset.kubernetes.io/pod-name': one.pod,
  }));
  return [...expectedPodLabels, ...pods.map(({ metadata }) => metadata.labels)].some(selects);
}

function hostOf(url: string): string {
  return URL.parse(url)?.hostname ?? url;
}
