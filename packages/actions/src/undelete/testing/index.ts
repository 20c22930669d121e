export { MemoryEtcd } from '@etcd-ops/etcd-client/testing';
export type { Objects } from './memory-objects.ts';
export { outcomeOf } from './outcome-of.ts';
export { serveApi } from './serve-api.ts';
export { WAYS, World, type RunOptions, type Way } from './world.ts';
