export { readClusterView, type MemberView } from './cluster-view.ts';
export { defragAndDisarm } from './defrag-and-disarm.ts';
export { defragCluster, type DefragReport, type DefragOptions } from './defrag.ts';
