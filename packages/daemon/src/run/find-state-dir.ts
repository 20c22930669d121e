import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { encodeClusterName, isForbidden } from '@etcd-ops/core';
import { processEnvironment } from '@etcd-ops/service-kit';
import { readDaemonRecord } from './daemon-register.ts';
import { orUndefined } from './or-undefined.ts';
import {
  formerStateDir,
  MOVE_NOTE,
  readNote,
  serviceStateRoot,
  stateDirName,
  userStateRoot,
  type Environment,
  type RepositoryName,
} from './state-directory.ts';
import { stateDirsOfUser } from './state-links.ts';
import { isOfOtherHost } from './state-owner.ts';

interface StateSearch {
  /** The directory of the systemd service, to find the state directory of that service instead of this user's. */
  serviceState?: string;
  environment?: Environment;
}

/**
 * Returns the state directory of the daemon on this host that backs up a repository, whichever user runs it, and whether or not it has
 * moved its directory yet. Without such a daemon, it returns this user's default. It changes nothing.
 * @param repository `daemonStateDir` is the daemon's state directory in the configuration file.
 */
export function findStateDir(
  repository: RepositoryName & { daemonStateDir?: string | undefined },
  { serviceState, environment = processEnvironment() }: StateSearch = {},
): string {
  const saved = repository.storageProvider === 'Local' ? repository.daemonStateDir : undefined;
  if (saved !== undefined && isUsed(saved)) return beforeMove(saved);
  const name = stateDirName(repository, environment);
  const own = saved ?? join(serviceState ?? userStateRoot(environment), name);
  const former = formerStateDir(repository, serviceState);
  const others = saved === undefined && serviceState === undefined ? ofOtherUsers(repository, name, environment) : [];
  const isFormerRelevant = !existsSync(own) || !isOfOtherHost(former);
  const usual = [beforeMove(own), ...(isFormerRelevant ? [former] : [])];
  const recorded = [...usual, ...others.map(beforeMove)].flatMap((path) => {
    const record = readDaemonRecord(path);
    const startedMs = orUndefined(() => statSync(join(path, 'daemon.json')).mtimeMs) ?? 0;
    return record === undefined ? [] : [{ path, startedMs, isRunning: record.isRunning }];
  });
  return (
    recorded.find(({ isRunning }) => isRunning)?.path ??
    recorded.toSorted((left, right) => right.startedMs - left.startedMs)[0]?.path ??
    // A directory that this user may not open is returned too, so that the command can say whose it is.
    others.find((path) => isForbidden(join(path, 'nats.json'))) ??
    usual.find(isUsed) ??
    usual.find((path) => existsSync(path)) ??
    own
  );
}

function isUsed(stateDir: string): boolean {
  return ['nats', 'daemon.json'].some((name) => existsSync(join(stateDir, name)));
}

/** Returns the previous directory for as long as a move from it is unfinished. */
function beforeMove(stateDir: string): string {
  const source = readNote(stateDir, MOVE_NOTE);
  return source !== undefined && existsSync(source) ? source : stateDir;
}

/**
 * Returns the state directories of the service and of the users whom this command can trust, because a restore includes their backlog.
 * These users are root, the caller, and the owner of a local repository or else of the working directory.
 */
function ofOtherUsers(repository: RepositoryName, name: string, environment: Environment): string[] {
  const { storageProvider, bucket, clusterName } = repository;
  const owned = storageProvider === 'Local' ? join(bucket, encodeClusterName(clusterName)) : '.';
  const uids = [process.getuid?.(), Number(environment['SUDO_UID'] || 0), orUndefined(() => statSync(owned).uid), 0];
  const ofService = join(serviceStateRoot(environment), name);
  return [
    ...(existsSync(ofService) ? [ofService] : []),
    ...[...new Set(uids)].flatMap((uid) => (uid === undefined ? [] : stateDirsOfUser(uid, name, environment))),
  ];
}
