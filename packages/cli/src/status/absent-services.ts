import { failureOf, isNotServed, natsAccessFailure, readConnectionFile } from '@etcd-ops/bus';
import type { EtcdOpsError } from '@etcd-ops/core';
import { readDaemonRecord } from '@etcd-ops/daemon';
import { isChanging, type AbsentServices } from '@etcd-ops/health';

interface AskedServices {
  isFleet: boolean;
  /** The state directory whose daemon was asked. */
  stateDir: string;
  /** The state directory in this host's settings, if it is another one. */
  ownStateDir?: string | undefined;
}

/** Finds out why `askServices` has failed with an error. `judgeAbsence` decides what that means for the backups. */
export async function findAbsentServices(
  error: EtcdOpsError,
  { isFleet, stateDir, ownStateDir = stateDir }: AskedServices,
): Promise<AbsentServices> {
  const accessProblem = natsAccessFailure(error);
  const failure = failureOf(error);
  if (isFleet) return accessProblem === undefined ? { state: 'fleet-silent' } : { state: accessProblem, failure };
  // This operating-system user may not access the daemon's state directory.
  if (error.facts['isForbidden'] !== undefined) return { state: 'forbidden', failure };
  const connection = await readConnectionFile(stateDir);
  // A one-off backup has a NATS server too, but accepts no requests.
  if (connection !== undefined && connection.once !== true) {
    // A frozen daemon stays subscribed, so its requests time out. A daemon that starts or stops has no subscription, or no server yet.
    // The error has a `path` if the daemon's state directory showed no running daemon, or the connection closed.
    const isClosed = isNotServed(error) || accessProblem === 'unreachable' || error.facts['path'] !== undefined;
    return { state: isClosed && (await isChanging(stateDir)) ? 'changing' : 'silent', pid: connection.daemonPid };
  }
  // No daemon accepts requests. Its record shows whether it is a standby, has exited, or never ran.
  if (readDaemonRecord(ownStateDir)?.isLiveStandby === true) return { state: 'standby' };
  return { state: readDaemonRecord(stateDir)?.hasEnded === true ? 'exited' : 'none' };
}
