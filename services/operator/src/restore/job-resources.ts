import { bytesOfQuantity, type Container } from './stateful-set.ts';

const MIB = 2 ** 20;
const USUAL_MEMORY_BYTES = 1_024 * MIB;

/**
 * Returns the default resources of a Job that restores a database of `databaseBytes`. To drop history, the Job keeps all live keys in
 * memory. Those keys need less memory than the size of the database, and less than etcd itself needs. etcd's own memory limit is therefore
 * used as an upper bound. That limit is also known to satisfy the namespace's LimitRange.
 */
export function jobResources(etcd: Pick<Container, 'resources'>, databaseBytes = 0) {
  const bytes = Math.min(databaseBytes, bytesOfQuantity(etcd.resources?.limits?.memory) ?? Infinity);
  const memory = bytes > USUAL_MEMORY_BYTES ? `${Math.floor(bytes / MIB)}Mi` : '1Gi';
  return { requests: { cpu: '100m', memory: '128Mi' }, limits: { cpu: '2', memory } };
}
