export { bootRestore } from './boot-restore.ts';
export { checkRestoredCluster } from './check-restored-cluster.ts';
export { pointedAtEtcd } from './etcd-variables.ts';
export { findEtcds, WAYS_TO_ETCD } from './installed-etcd.ts';
export { rehearseRecovery } from './rehearse-recovery.ts';
export { makeThrowawayCertificate, writeCertificate } from './throwaway-certificate.ts';
