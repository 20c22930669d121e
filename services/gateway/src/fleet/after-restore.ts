import { currentEtcd } from '@etcd-ops/health';
import { etcdFlags, planStart } from '@etcd-ops/actions/start-files';
import type { ClusterReport } from '@etcd-ops/bus';
import { isEtcdOpsError, parseInitialCluster } from '@etcd-ops/core';
import type { RestorePlan } from '@etcd-ops/http-api';

interface Restored {
  initialCluster: string;
  token: string;
  quotaBytes?: number | undefined;
  dataDirs: readonly { member: string; dataDir: string }[];
}

/** Returns what the user needs after a restore: the old members that still respond, and the etcd command that starts each new member. */
export function afterRestore(
  restored: Restored,
  { capture }: ClusterReport,
  nowMs: number,
): Pick<RestorePlan, 'starts' | 'answering'> {
  const members = currentEtcd(capture, nowMs)?.members ?? [];
  // A member has a version only if it has responded.
  const answering = members.filter(({ version }) => version !== undefined).map(({ name }) => name);
  return { ...(answering.length === 0 ? {} : { answering }), starts: startCommands(restored, capture) };
}

function startCommands(
  { token, quotaBytes, dataDirs, ...restored }: Restored,
  capture: ClusterReport['capture'],
): NonNullable<RestorePlan['starts']> {
  const initialCluster = parseInitialCluster(restored.initialCluster);
  const oldMembers = capture?.etcd?.members ?? [];
  // If a new member has the same peer URL as an old member, it also gets the old member's client URL.
  const clientUrls = initialCluster.flatMap(({ name, peerUrls }) => {
    const clientUrl = oldMembers.find(({ peerUrl }) => peerUrl === peerUrls[0])?.clientUrl;
    return clientUrl === undefined ? [] : [`${name}=${clientUrl}`];
  });
  const members = dataDirs.map(({ member, dataDir }) => ({
    spec: initialCluster.find(({ name }) => name === member)!,
    dataDir,
  }));
  const etcdVersion = oldMembers.find(({ version }) => version !== undefined)?.version ?? '3.5';
  const quota = quotaBytes === undefined ? [] : [`--quota-backend-bytes=${quotaBytes}`];
  try {
    // The old client URLs are used only if every new member has one.
    const options = clientUrls.length === initialCluster.length ? { clientUrls: clientUrls.join(',') } : {};
    return planStart({ initialCluster, token, members, etcdVersion }, options).map((start) => ({
      member: start.name,
      command: ['etcd', ...etcdFlags(start).map(([name, value]) => `--${name}=${value}`), ...quota],
    }));
  } catch (error) {
    // If several new members share a host, their client ports cannot be guessed. The commands that start etcd are then omitted.
    if (isEtcdOpsError(error, 'USAGE')) return [];
    throw error;
  }
}
