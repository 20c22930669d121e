export {
  askVersion,
  distinctEtcdVersions,
  etcdVersions,
  findBinaries,
  findBinary,
  missingBinary,
  MissingBinaryError,
  toolsDirectory,
  type Binary,
} from './binaries.ts';
export { runEtcdctl, runEtcdutl } from './etcdctl.ts';
export { type EtcdMemberPlan } from './etcd-member.ts';
export { eventually } from './eventually.ts';
export { freePorts } from './free-port.ts';
export { spawnGuarded, type GuardedProcess } from './guarded-process.ts';
export { SERVICE_NODE_FLAGS, serviceEnvironment } from './service-runtime.ts';
export { missingAzurite, startAzurite, type LocalAzurite } from './start-azurite.ts';
export { missingFakeGcs, startFakeGcs, type LocalFakeGcs } from './start-fake-gcs.ts';
export { initialClusterOf, planMembers, startEtcd, type LocalEtcd } from './start-etcd.ts';
export { missingMinio, startMinio, type LocalMinio, type MinioUser } from './start-minio.ts';
export { findVersitygw, startVersitygw, type LocalS3Gateway } from './start-versitygw.ts';
export { tempDir, type TempDir } from './temp-dir.ts';
export { QUIET_SCHEDULE, QUIET_VARIABLES, quietVariablesFor } from './quiet-schedule.ts';
export { skipFor } from './skip-for.ts';
export { findBuiltFile } from './start-emulator.ts';
