import { hostname } from 'node:os';
import { readFingerprints, type HealthFacts, type HealthProblem } from '@etcd-ops/actions/health';
import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { FenceFiles, readFenceProblems, readHostFilesProblems } from '@etcd-ops/daemon';

/** Returns the problems of a host whose daemon stands by or is down, given the settings of that daemon. */
export async function findHostProblems(
  own: ClusterSpec | undefined,
  backups: HealthFacts['backups'],
  stateDir: string,
): Promise<HealthProblem[]> {
  if (own === undefined) return [];
  const fenced = await readFenceProblems(new FenceFiles(stateDir, own));
  if (fenced.length > 0 || backups === undefined || backups instanceof EtcdOpsError) return fenced;
  const configured = await readFingerprints(own);
  const inUse = backups.recipients ?? backups.chain?.recipients.at(-1) ?? [];
  const lacksOne = configured !== undefined && inUse.some((recipient) => !configured.includes(recipient));
  const ofFiles = await readHostFilesProblems(stateDir);
  return lacksOne ? [{ id: 'recipients-differ', facts: { host: hostname() } }, ...ofFiles] : ofFiles;
}
