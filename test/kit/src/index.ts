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
export { missingServers } from './missing-servers.ts';
export { createAuthority, type Authority, type CertificateFiles } from './certificates.ts';
export { cutTail } from './cut-tail.ts';
export { faultProxy, type FaultProxy } from './fault-proxy.ts';
export { PATIENT, type TestNats } from './nats-process.ts';
export { NATS_VERSIONS, natsOrSkip, oldestAndNewestNats, startNats } from './start-nats.ts';
export { natsClusterOrSkip, startNatsCluster, type TestNatsCluster } from './start-nats-cluster.ts';
export { createNatsOperator } from './nats-operator.ts';
export { noResponders } from './no-responders.ts';
export { programMain, serviceMain } from './program.ts';
export { AzureServer } from './imitations/azure-server.ts';
export { FOREIGN_ANSWERS } from './imitations/foreign-answers.ts';
export { GcsServer } from './imitations/gcs-server.ts';
export { type OssAccount } from './imitations/oss-access.ts';
export { ossCrc64 } from './imitations/oss-crc64.ts';
export { type OssFault } from './imitations/oss-faults.ts';
export { OssServer } from './imitations/oss-server.ts';
export { type S3Account } from './imitations/s3-access.ts';
export { S3Server, type S3ServerOptions } from './imitations/s3-server.ts';
export { type ServerFaultEffect } from './imitations/server-faults.ts';
export { SERVICE_NODE_FLAGS, serviceEnvironment } from './service-runtime.ts';
export { missingAzurite, startAzurite, type LocalAzurite } from './start-azurite.ts';
export { missingFakeGcs, startFakeGcs, type LocalFakeGcs } from './start-fake-gcs.ts';
export { missingMinio, startMinio, type LocalMinio, type MinioUser } from './start-minio.ts';
export { findVersitygw, startVersitygw, type LocalS3Gateway } from './start-versitygw.ts';
export { useRealTimeouts } from './real-timeouts.ts';
export { skipFor } from './skip-for.ts';
export { findBuiltFile } from './start-emulator.ts';
export { withoutRoot } from './without-root.ts';
export { distinctEtcdVersions, etcdReleases, etcdVersions, NIGHTLY_ONLY } from './server-versions.ts';
export { COMMAND_VARIABLES, NO_METADATA_VARIABLES } from './isolation.ts';
export { missingHostedStore, startHostedStore } from './hosted-stores/start-hosted-store.ts';
export { isRunning, missingTerminal, openTerminal } from './open-terminal.ts';
