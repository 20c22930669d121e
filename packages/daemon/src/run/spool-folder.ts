import { access, constants, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { describeError, makeDirectories } from '@etcd-ops/core';
import type { Logger } from '@etcd-ops/service-kit';

/**
 * The spool directory that the container image sets for the services of a fleet. A daemon's container often has no volume mounted at this
 * path.
 */
const OF_IMAGE = '/spool';

/**
 * Returns the spool directory, where a daemon or a one-off backup keeps snapshots until they are uploaded. An unusable ETCD_OPS_SPOOL_DIR
 * causes a warning instead of an error, so that the backups go on.
 */
export async function chooseSpoolFolder(
  stateDir: string,
  { ETCD_OPS_SPOOL_DIR: named = '' }: Readonly<Record<string, string | undefined>>,
  logger: Pick<Logger, 'warn'>,
): Promise<string> {
  const usual = join(stateDir, 'spool');
  try {
    if (named === '' || (named === OF_IMAGE && (await stat(named)).dev === (await stat('/')).dev)) return usual;
    await makeDirectories(named, 0o700);
    await access(named, constants.W_OK);
    return resolve(named);
  } catch (error) {
    logger.warn('spool-dir-unusable', { reason: describeError(error), spoolDir: usual });
    return usual;
  }
}
