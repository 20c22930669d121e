export {
  askVersion,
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
export { endWithThisProcess, spawnGuarded, type GuardedProcess } from './guarded-process.ts';
export { ServerStartError } from './server-start-error.ts';
export { initialClusterOf, planMembers, startEtcd, type LocalEtcd } from './start-etcd.ts';
export { tempDir, type TempDir } from './temp-dir.ts';
export { QUIET_SCHEDULE } from './quiet-schedule.ts';
