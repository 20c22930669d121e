export { LiveCluster } from './live-cluster.ts';
export { openLivePages, type LiveHandlers, type WatchedChanges } from './live-pages.ts';
export { LiveChangeError } from './live-refusal.ts';
export { LiveSource } from './live-source.ts';
export type { ChangesEvent, Live, OwnBackups, UndoAccess } from './live.ts';
