import { bytesOfQuantity, type Container } from './stateful-set.ts';

const MIB = 2 ** 20;
const USUAL_MEMORY_BYTES = 1_024 * MIB;

/**
 * Returns the default resources of a Job that restores a database of `databaseBytes`. The Job keeps all current keys in memory in order to
 * drop old revisions. That needs less memory than the database size, and less than etcd itself uses. The Job's memory is therefore capped
 * at the memory limit of the etcd container. The namespace's LimitRange is known to allow that limit.
 */
export function jobResources(etcd: Pick<Container, 'resources'>, databaseBytes = 0) {
  const bytes = Math.min(databaseBytes, bytesOfQuantity(etcd.resources?.limits?.memory) ?? Infinity);
  const memory = bytes > USUAL_MEMORY_BYTES ? `${Math.floor(bytes / MIB)}Mi` : '1Gi';
  return { requests: { cpu: '100m', memory: '128Mi' }, limits: { cpu: '2', memory } };
}
