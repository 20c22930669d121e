import type { CheckRequest } from '@etcd-ops/actions/check';
import { readDaemonRecord, readStateProblems } from '@etcd-ops/daemon';
import { judgeDisk, readHostDisk, type HealthProblem } from '@etcd-ops/health';
import { databaseBytes, describeEtcd } from '@etcd-ops/health/members';
import { findEditedFile, findHostProblems, findStandbyProblems } from '../status/host-problems.ts';
import { specsOfStateDir } from '../store/daemon-specs.ts';

/** Returns the problems that this host shows about its own daemon, as `status` lists them. */
export async function findProblemsHere(
  { report, members, backups, lease }: Parameters<CheckRequest['findHostProblems']>[0],
  { cluster, stateDir, ownStateDir }: { cluster: string; stateDir: string; ownStateDir: string },
): Promise<HealthProblem[]> {
  const own = specsOfStateDir(stateDir).find(({ name }) => name === cluster);
  const disk = own && (await readHostDisk(stateDir, readDaemonRecord(stateDir)?.reserveBytes));
  const isBackedUpElsewhere = report === undefined && lease.state === 'held';
  return [
    ...judgeDisk(disk, databaseBytes(members && describeEtcd(members))),
    ...(own === undefined ? [] : await readStateProblems(stateDir)),
    ...(report === undefined ? await findHostProblems(own, backups, stateDir) : []),
    ...(isBackedUpElsewhere ? findStandbyProblems({ cluster, backups }, ownStateDir) : []),
    ...(report !== undefined || isBackedUpElsewhere ? await findEditedFile(ownStateDir, cluster) : []),
  ];
}
