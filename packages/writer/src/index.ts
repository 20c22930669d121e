export { DivergenceCheck } from './evidence/divergence-check.ts';
export { ORIGINAL_BOOT_MS, isPossibleOriginal } from './evidence/possible-original.ts';
export { compareStoredEnd, type StoredEnd } from './evidence/stored-end.ts';
export { type Situation, nextRole, type Role } from './failover/daemon-roles.ts';
export { Handover, type HandoverHost, type Lack } from './failover/handover.ts';
export { LastWriterCheck } from './failover/last-writer.ts';
export { RivalWatch } from './failover/rival-watch.ts';
export { TakeoverCheck, type TakeoverOptions } from './failover/takeover-check.ts';
export { WriterPoll } from './failover/writer-poll.ts';
export { withFences, reviewCluster } from './fence-file/daemon-fences.ts';
export { FenceFiles } from './fence-file/fence-files.ts';
export { followFence } from './fence-record/follow-fence.ts';
export {
  ClusterClaim,
  type ClusterClaimOptions,
  type ObservedCluster,
  type RecordContent,
} from './lease/cluster-claim.ts';
export { RepositoryClaim, type WriterFacts } from './lease/repository-claim.ts';
export { guardFull, refusalOfForeignCluster } from './lease/repository-guard.ts';
export { writerFacts } from './lease/writer-facts.ts';
