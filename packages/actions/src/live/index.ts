export { LiveCluster, type OwnBackups } from './live-cluster.ts';
export { openLivePages, type LiveHandlers, type WatchedChanges } from './live-pages.ts';
export { LiveRefusal } from './live-refusal.ts';
export { LiveSource } from './live-source.ts';
export type { ChangesEvent, Live } from './live.ts';
