export { checkRestoredCluster } from './check-restored-cluster.ts';
export { findEtcds } from './installed-etcd.ts';
export { rehearseRecovery } from './rehearse-recovery.ts';
export { makeThrowawayCertificate } from './throwaway-certificate.ts';
