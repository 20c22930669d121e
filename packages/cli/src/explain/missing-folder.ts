import { readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { SelectionError } from '@etcd-ops/actions/selection';
import { UsageError, visibleShellWord } from '@etcd-ops/texts';
import {
  cleanUpFailures,
  decodeClusterName,
  EtcdOpsError,
  firstFailure,
  isEtcdOpsError,
  isKeyPart,
  nearestName,
  noteCleanUps,
} from '@etcd-ops/core';
import { isRepository } from '@etcd-ops/texts/parse';
import { withRecoveryKey } from '../failure/outdated-key.ts';

const NAMES_SHOWN_MAX = 8;

/**
 * Adds details that only the command line has, because it knows the given flags. For example, the core reports that it found no backup, but
 * not that the folder is missing, or that another repository there has a similar name.
 */
export function explainFailure(thrown: unknown, options: Readonly<Record<string, unknown>>): unknown {
  const error = firstFailure(thrown);
  if (error instanceof SelectionError) return new UsageError([error.said]);
  if (isEtcdOpsError(error, 'IDENTITY_MISSING')) return withRecoveryKey(error, options);
  const { bucket, clusterName, storageProvider } = options;
  const isLocal = typeof storageProvider === 'string' && storageProvider.toLowerCase() === 'local';
  if (!isEtcdOpsError(error, 'NO_BACKUP') || !isLocal) return error;
  if (typeof bucket !== 'string' || typeof clusterName !== 'string') return error;
  return noBackup(error, { bucket, clusterName });
}

/** An explanation is a new error, which must still name what failed in the clean-up after the thrown one. */
export function keepCleanUps(thrown: unknown, explained: unknown): unknown {
  return noteCleanUps(explained, cleanUpFailures(thrown));
}

function noBackup(error: EtcdOpsError, { bucket, clusterName }: { bucket: string; clusterName: string }): EtcdOpsError {
  // The cluster has a repository, and the message already describes its problem.
  if (error.facts['timeline'] !== undefined || Number(error.facts['incomplete'] ?? 0) > 0) return error;
  const found = repositoriesIn(resolve(bucket));
  if (typeof found === 'string') {
    return new EtcdOpsError('NO_BACKUP', {
      message: error.message,
      cause: new Error(found),
      facts: { ...error.facts, folder: bucket },
      remedy: {
        en: 'Name the folder that `etcd-ops snapshot` writes to with --bucket.',
        zh: '请用 --bucket 指定 `etcd-ops snapshot` 写入的目录。',
      },
    });
  }
  if (found.includes(clusterName) && !isKeyPart(clusterName)) {
    const [from, to] = [clusterName, clusterName.replaceAll(/[^\w.=-]+/g, '-')].map((name) => join(bucket, name));
    return new EtcdOpsError('NO_BACKUP', {
      message: error.message,
      cause: new Error(
        `The name of the folder ${from} has characters that are not allowed in object keys: it was copied or renamed by hand.`,
      ),
      facts: { ...error.facts, folder: bucket },
      remedy: {
        en: `Give it a plain name, and use that as --cluster-name: mv ${visibleShellWord(from!)} ${visibleShellWord(to!)}.`,
        zh: `该目录名含有对象名中不允许的字符。请改用简单的名称，并以它作为 --cluster-name：mv ${visibleShellWord(from!)} ${visibleShellWord(to!)}。`,
      },
    });
  }
  // Its repository is there, so the name is not the mistake.
  if (found.includes(clusterName)) return error;
  const nearest = nearestName(clusterName, found);
  const names =
    found.length > NAMES_SHOWN_MAX
      ? `${found.slice(0, NAMES_SHOWN_MAX).join(', ')} and ${found.length - NAMES_SHOWN_MAX} more`
      : found.join(', ');
  return new EtcdOpsError('NO_BACKUP', {
    message: error.message,
    cause: new Error(
      found.length === 0
        ? `There is no repository in ${resolve(bucket)}.`
        : `${resolve(bucket)} contains the repositories of ${names}.`,
    ),
    facts: { ...error.facts, folder: bucket, names, nearest, remedyZh: undefined },
    remedy: `${nearest === undefined ? '' : `Did you mean --cluster-name ${nearest}? `}Check --bucket and --cluster-name; start \`etcd-ops snapshot\` if it never ran.`,
  });
}

/** Returns the names of clusters, or one sentence that explains why there are none. */
function repositoriesIn(folder: string): string[] | string {
  try {
    if (!statSync(folder).isDirectory()) return `${folder} is not a folder.`;
    return readdirSync(folder)
      .filter((name) => isRepository(join(folder, name)))
      .map((name) => decodeClusterName(name) ?? name)
      .toSorted();
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : undefined;
    return code === 'ENOENT' || code === 'ENOTDIR'
      ? `The folder ${folder} does not exist.`
      : `The folder ${folder} cannot be read.`;
  }
}
