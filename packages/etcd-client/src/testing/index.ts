export { encodeRow, type Pair, type Write } from './key-history.ts';
export { MemoryEtcd } from './memory-etcd.ts';
export { MemoryKeys } from './memory-keys.ts';
export { EtcdStandIn } from './etcd-stand-in/etcd-stand-in.ts';
export { HARD_LOAD_FLAGS, hardLoad } from './hard-load.ts';
export { type HardLoadOperation } from './hard-load-operations.ts';
export { WatchRows } from './watch-rows.ts';
export { serveMemberPages } from './member-pages.ts';
