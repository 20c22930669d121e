import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { EtcdOpsError } from '@etcd-ops/core';
import { systemPath } from '../settings/service-folders.ts';
import type { InitContext } from './init-context.ts';

/**
 * A file that exists only in the etcd-ops image. In other containers, `init` only warns about temporary paths, because those containers may
 * be long-lived machines such as kind nodes.
 */
const IMAGE_MARKER = '/usr/local/bin/etcd-ops-ready';
const CONTAINER_MARKERS = [IMAGE_MARKER, '/.dockerenv', '/run/.containerenv'];
/** Matches temporary volumes: `docker run --rm` removes an anonymous volume, and an emptyDir is deleted with its pod. */
const EPHEMERAL_VOLUME = /\/[0-9a-f]{64}\/_data(?:\/|$)|\/kubernetes\.io~empty-dir\//;

const SUGGESTED_FLAGS = '--config /keys/config.yaml --recovery-key-file /keys/recovery-key.txt';

/**
 * When `init` runs in a container, checks whether keys or local backups would be written to paths that are deleted with the container. The
 * function throws if two conditions hold: the container uses the etcd-ops image, and a new recovery key or the backups would be lost as
 * soon as `init` exits. In all other cases it only warns.
 */
export function refuseEphemeralPaths(
  { draft, environment, warnings }: Pick<InitContext, 'draft' | 'environment' | 'warnings'>,
  { newRecoveryKey, localBucket }: { newRecoveryKey: string | undefined; localBucket: string | undefined },
): void {
  const marker = CONTAINER_MARKERS.find((path) => existsSync(systemPath(path, environment)));
  const mountList = systemPath('/proc/self/mountinfo', environment);
  if (marker === undefined || !existsSync(mountList)) {
    return;
  }
  const mounts = parseMounts(readFileSync(mountList, 'utf8'), marker === IMAGE_MARKER);
  const daemonKeyPath = draft.secretPath('identityFile');
  const lost = [newRecoveryKey, draft.secrets.has(daemonKeyPath) ? daemonKeyPath : undefined, localBucket]
    .filter((path) => path !== undefined)
    // The last matching mount is the most deeply nested one, and so the one that contains the path.
    .filter((path) => mounts.findLast(({ point }) => existingPart(path).startsWith(point))?.isEphemeral === true);
  if (lost.length === 0) {
    return;
  }
  const message = {
    en: `${lost.join(' and ')} would be lost with this container`,
    zh: `${lost.join(' 与 ')} 会随本容器一起丢失`,
  };
  const remedy = {
    en: `Keep keys and backups in host directories or named volumes. For the keys, mount a volume at /keys and add ${SUGGESTED_FLAGS}`,
    zh: `请把密钥和备份放在主机目录或具名卷中。对于密钥，可挂载到 /keys 并加上 ${SUGGESTED_FLAGS}`,
  };
  // Losing only the daemon's key is not fatal, because the recovery key also decrypts the backups.
  const isFatal = newRecoveryKey !== undefined && lost.some((path) => path !== daemonKeyPath);
  if (marker === IMAGE_MARKER && isFatal && isContainerMainProcess(environment)) {
    throw new EtcdOpsError('USAGE', { message, remedy });
  }
  warnings.push({ en: `${message.en}. ${remedy.en}`, zh: `${message.zh}。${remedy.zh}` });
}

/**
 * Returns whether the container exits when this command ends. If the command runs through `docker exec` or within a script, the container
 * keeps running, and the user can still copy the keys out of it.
 */
function isContainerMainProcess(environment: InitContext['environment']): boolean {
  const path = systemPath('/proc/1/cmdline', environment);
  // `includes('init', 1)` looks for the word `init` among the arguments of process 1, after the program's name.
  return process.pid === 1 || !existsSync(path) || readFileSync(path, 'utf8').split('\0').includes('init', 1);
}

/**
 * Parses Linux's mountinfo file, and sorts the mounts so that the most deeply nested come last. Each line has the form `id parent device
 * root point options... - type ...`. Spaces in paths are escaped in octal.
 */
function parseMounts(text: string, isImage: boolean): { point: string; isEphemeral: boolean }[] {
  const mounts = [...text.matchAll(/^\S+ \S+ \S+ (\S+) (\S+) .*? - (\S+)/gm)].map(([, root, point, type]) => ({
    point: join(point!, '/').replaceAll(/\\([0-7]{3})/g, (_, code: string) =>
      String.fromCodePoint(Number.parseInt(code, 8)),
    ),
    // A directory that is mounted from the host's tmpfs has a root other than `/`, and outlives the container.
    isEphemeral:
      point === '/'
        ? isImage || type === 'overlay'
        : (type === 'tmpfs' && root === '/') || EPHEMERAL_VOLUME.test(root!),
  }));
  return mounts.toSorted((left, right) => left.point.length - right.point.length);
}

/** Returns the part of a path that exists, with symbolic links resolved and a trailing slash. */
function existingPart(path: string): string {
  return existsSync(path) ? join(realpathSync(path), '/') : existingPart(dirname(resolve(path)));
}
