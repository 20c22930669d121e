/** The six services, in the order of the data flow. */
export const SERVICES = ['scheduler', 'watcher', 'uploader', 'garbage-collector', 'restorer', 'maintainer'] as const;
export type ServiceName = (typeof SERVICES)[number];
/** The processes that `etcd-ops service` can start: the six services, the console, the Kubernetes operator and its restore Jobs. */
export const PROCESSES = [...SERVICES, 'gateway', 'operator', 'volume-job'] as const;
