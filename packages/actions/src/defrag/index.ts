export { readClusterView, type MemberView } from './cluster-view.ts';
export { NOSPACE_RECLAIM_BYTES_MIN, reclaimableBytes } from './defrag-plan.ts';
export { defragCluster, type DefragReport, type DefragOptions } from './defrag.ts';
