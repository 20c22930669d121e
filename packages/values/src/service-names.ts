/** The six services, in the order of the data flow. */
export const SERVICES = ['scheduler', 'watcher', 'uploader', 'garbage-collector', 'restorer', 'maintainer'] as const;
export type ServiceName = (typeof SERVICES)[number];
/** What `etcd-ops service` starts: also the console, which no backup needs. */
export const PROCESSES = [...SERVICES, 'gateway'] as const;
