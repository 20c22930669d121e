export { encodeRow, type Pair, type Write } from './key-history.ts';
export { MemoryEtcd } from './memory-etcd.ts';
export { MemoryKeys } from './memory-keys.ts';
