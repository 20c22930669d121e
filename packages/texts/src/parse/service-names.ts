/** The six services, in the order of the data flow. */
export const SERVICES = ['scheduler', 'watcher', 'uploader', 'garbage-collector', 'restorer', 'maintainer'] as const;
export type ServiceName = (typeof SERVICES)[number];
/** What `etcd-ops service` starts: also the console, and for Kubernetes the operator and the Jobs of its restores. */
export const PROCESSES = [...SERVICES, 'gateway', 'operator', 'volume-job'] as const;
