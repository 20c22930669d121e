import { readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { decodeClusterName, EtcdOpsError, isKeyPart, nearestName } from '@etcd-ops/core';
import { visibleShellWord } from '@etcd-ops/texts';
import { isRepository } from '@etcd-ops/texts/parse';
import type { CallOptions } from '../options/call.ts';

const NAMES_SHOWN_MAX = 8;

/** Explains why a local folder has no backup of the cluster: the folder is missing, or its repositories have other names. */
export function explainByFolder(error: EtcdOpsError, target: CallOptions): EtcdOpsError {
  const { storageProvider, bucket, clusterName } = target;
  if (error.code !== 'NO_BACKUP' || storageProvider !== 'Local') return error;
  if (bucket === undefined || clusterName === undefined) return error;
  // The cluster has a repository, and the message already describes its problem.
  if (error.facts['timeline'] !== undefined || Number(error.facts['incomplete'] ?? 0) > 0) return error;
  const namesOrReason = repositoriesIn(resolve(bucket));
  if (typeof namesOrReason === 'string') {
    return new EtcdOpsError('NO_BACKUP', {
      message: error.message,
      cause: new Error(namesOrReason),
      facts: { ...error.facts, folder: bucket },
      remedy: {
        en: 'Set --bucket to the folder that `etcd-ops snapshot` writes to.',
        zh: '请用 --bucket 指定 `etcd-ops snapshot` 写入的目录。',
      },
    });
  }
  // The folder exists, but its name cannot be part of an object key.
  if (namesOrReason.includes(clusterName) && !isKeyPart(clusterName)) {
    const [from, to] = [clusterName, clusterName.replaceAll(/[^\w.=-]+/g, '-')].map((name) => join(bucket, name));
    return new EtcdOpsError('NO_BACKUP', {
      message: error.message,
      cause: new Error(
        `The name of the folder ${from} has characters that are not allowed in object keys. The folder was copied or renamed by hand.`,
      ),
      facts: { ...error.facts, folder: bucket },
      remedy: {
        en: `Rename the folder, and use the new name as --cluster-name: mv ${visibleShellWord(from!)} ${visibleShellWord(to!)}.`,
        zh: `该目录名含有对象名中不允许的字符。请改用简单的名称，并以它作为 --cluster-name：mv ${visibleShellWord(from!)} ${visibleShellWord(to!)}。`,
      },
    });
  }
  // The cluster's repository exists, so the name is correct.
  if (namesOrReason.includes(clusterName)) return error;
  // The folder has no repository of this name, so list the names that it has.
  const nearest = nearestName(clusterName, namesOrReason);
  const names =
    namesOrReason.length > NAMES_SHOWN_MAX
      ? `${namesOrReason.slice(0, NAMES_SHOWN_MAX).join(', ')} and ${namesOrReason.length - NAMES_SHOWN_MAX} more`
      : namesOrReason.join(', ');
  return new EtcdOpsError('NO_BACKUP', {
    message: error.message,
    cause: new Error(
      namesOrReason.length === 0
        ? `There is no repository in ${resolve(bucket)}.`
        : `${resolve(bucket)} contains the repositories of ${names}.`,
    ),
    facts: { ...error.facts, folder: bucket, names, nearest, remedyZh: undefined },
    remedy: `${nearest === undefined ? '' : `Did you mean --cluster-name ${nearest}? `}Check --bucket and --cluster-name; if no backup has been taken yet, start \`etcd-ops snapshot\`.`,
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
