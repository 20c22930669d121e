export { CHECK_LEVELS, fail, ok, skip, type CheckFinding, type CheckLevel } from './check-finding.ts';
export { describeLoss, describeLossZh, remedyOfLoss, remedyOfLossZh } from './describe-loss.ts';
export { readEtcdFacts, type FoundEtcd } from './etcd-facts.ts';
export { judgeBackups, unknownBackups } from './judge-backups.ts';
export { judgeEtcd } from './judge-etcd.ts';
export { judgeStore } from './judge-store.ts';
export { judgeChanges, judgeProtection } from './judge-versions.ts';
export { readStoreFacts } from './store-facts.ts';
