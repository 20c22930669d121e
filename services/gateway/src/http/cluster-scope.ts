import type { FastifyRequest } from 'fastify';
import { ANY_CLUSTER } from '../access/session.ts';
import type { FleetReports } from '../fleet/fleet-lines.ts';
import { languageOf } from './problems.ts';
import { accessOf } from './route-access.ts';

/** The clusters that the response to one request may name. */
export interface ClusterScope {
  has: (cluster: string) => boolean;
  /** Returns the reports of a fleet without anything about other clusters. */
  narrow: (reports: FleetReports) => FleetReports;
}

const HIDDEN_FILE = { en: 'The clusters file', zh: '集群配置文件' };
const HIDDEN_REASON = {
  en: 'only users with access to all clusters can see the reason',
  zh: '只有可访问全部集群的用户才能查看原因',
};

/** Returns the clusters that a response may name, according to the declaration of its route and the user's roles. */
export function clusterScope(
  request: Pick<FastifyRequest, 'routeOptions' | 'session' | 'params' | 'headers'>,
): ClusterScope {
  const { needs = 'nothing', clusters = 'none' } = accessOf(request);
  const { cluster: own } = (request.params ?? {}) as { cluster?: string };
  const has = (cluster: string): boolean =>
    (clusters === 'permitted' || (clusters === 'own' && cluster === own)) &&
    request.session.can(needs === 'nothing' ? 'see' : needs, cluster);
  const narrow = ({ clusters: all, lastApply, ...installation }: FleetReports): FleetReports => {
    const narrowed = { ...installation, clusters: all.filter(({ cluster }) => has(cluster)), lastApply };
    if (lastApply === undefined || has(ANY_CLUSTER)) return narrowed;
    // The error of `apply` and its file may name any cluster. The labels of a forgotten cluster are unknown.
    const { version, at, failure } = lastApply;
    const file = HIDDEN_FILE[languageOf(request.headers['accept-language'])];
    return { ...narrowed, lastApply: { version, at, ...(failure && { failure: { file, message: HIDDEN_REASON } }) } };
  };
  return { has, narrow };
}
