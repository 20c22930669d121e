export {
  eventually,
  findBinary,
  freePorts,
  initialClusterOf,
  missingBinary,
  planMembers,
  QUIET_SCHEDULE,
  runEtcdctl,
  runEtcdutl,
  spawnGuarded,
  startEtcd,
  tempDir,
  toolsDirectory,
  type EtcdMemberPlan,
  type GuardedProcess,
  type LocalEtcd as TestEtcd,
  type TempDir,
} from '@etcd-ops/local-servers';
export { QUIET_VARIABLES, quietVariablesFor } from './quiet-variables.ts';
export {
  COMMAND_VARIABLES,
  distinctEtcdVersions,
  etcdReleases,
  etcdVersions,
  findBuiltFile,
  findVersitygw,
  missingAzurite,
  missingFakeGcs,
  missingMinio,
  NIGHTLY_ONLY,
  SERVICE_NODE_FLAGS,
  serviceEnvironment,
  skipFor,
  startAzurite,
  startFakeGcs,
  startMinio,
  startVersitygw,
  type LocalMinio,
  type LocalS3Gateway,
  type MinioUser,
} from '@etcd-ops/test-servers';
export { missingServers } from './missing-servers.ts';
export { createAuthority, missingOpenssl, type Authority, type CertificateFiles } from './certificates.ts';
export { cutTail } from './cut-tail.ts';
export { EtcdStandIn } from './etcd-stand-in/etcd-stand-in.ts';
export { faultProxy, type FaultProxy } from './fault-proxy.ts';
export { faultyStore, type FaultyStore, type StoreFault } from './faulty-store.ts';
export { HARD_LOAD_FLAGS, hardLoad } from './hard-load.ts';
export { type HardLoadOperation } from './hard-load-operations.ts';
export { Random } from '@etcd-ops/core';
export { PATIENT, type TestNats } from './nats-process.ts';
export { NATS_VERSIONS, natsOrSkip, oldestAndNewestNats, startNats } from './start-nats.ts';
export { startNatsCluster, type TestNatsCluster } from './start-nats-cluster.ts';
export { createNatsOperator } from './nats-operator.ts';
export { noResponders } from './no-responders.ts';
export { WatchRows } from './watch-rows.ts';
export { AzureServer, FOREIGN_ANSWERS, GcsServer, OssServer, S3Server } from '@etcd-ops/test-servers';
export { ManualClock } from './manual-clock.ts';
export { programMain, serviceMain } from './program.ts';
