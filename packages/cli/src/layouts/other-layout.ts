import {
  EtcdOpsError,
  isEtcdOpsError,
  readForeignRepository,
  type ErrorCode,
  type ForeignLayout,
  type ForeignRepository,
  type ObjectStore,
} from '@etcd-ops/core';
import { formatTime, fullsAndDeltas, restoreCommandWords, shellLine, type LocalizedText } from '@etcd-ops/texts';
import { failureTexts } from '@etcd-ops/texts/failures';
import { flagWords } from '../options/flag-words.ts';
import { repositoryFlags, type RepositoryOptions } from '../options/repository-options.ts';

/**
 * The name of the tool that writes each foreign layout. A layout is the way in which a backup tool names and formats its objects in a
 * bucket.
 */
export const LAYOUT_NAMES: Record<ForeignLayout, LocalizedText> = {
  seed: { en: 'the Go etcd-ops', zh: 'Go 版 etcd-ops' },
  gardener: { en: 'gardener etcd-backup-restore', zh: 'gardener etcd-backup-restore' },
};
const MISSING_BACKUP_CODES: readonly ErrorCode[] = ['NO_BACKUP', 'TIME_NOT_RESTORABLE', 'REVISION_NOT_RESTORABLE'];

/** Backups that another tool wrote for a cluster. They are in a folder with the cluster's name, which is not encoded. */
export interface OtherLayout {
  layout: ForeignLayout;
  fulls: number;
  deltas: number;
  fromTime: string;
  toTime: string;
  /** The command that restores the newest of these backups. */
  command: string;
}

/** Finds the backups of another tool for this cluster; undefined when there are none. */
export async function findForeign(
  store: ObjectStore,
  folder: string,
  signal: AbortSignal | undefined,
): Promise<ForeignRepository | undefined> {
  try {
    return await readForeignRepository(store, folder, { signal });
  } catch (error) {
    // This cluster name is not a valid folder name without encoding, so other tools cannot have backups under it.
    if (isEtcdOpsError(error, 'STORE_KEY_INVALID')) return undefined;
    throw error;
  }
}

export function describeOther(options: RepositoryOptions, { layout, objects }: ForeignRepository): OtherLayout {
  const times = objects.map(({ createdSeconds }) => createdSeconds * 1000);
  const fulls = objects.filter(({ kind }) => kind === 'full').length;
  const words = restoreCommandWords(['--layout', layout, ...flagWords(options, repositoryFlags)], {});
  return {
    layout,
    fulls,
    deltas: objects.length - fulls,
    fromTime: new Date(Math.min(...times)).toISOString(),
    toTime: new Date(Math.max(...times)).toISOString(),
    command: `${shellLine(words)} --data-dir <directory>`,
  };
}

export function otherLayoutLine({ layout, fulls, deltas, fromTime, toTime, command }: OtherLayout): LocalizedText {
  const [count, tool, from, to] = [
    fullsAndDeltas(fulls, deltas),
    LAYOUT_NAMES[layout],
    formatTime(fromTime),
    formatTime(toTime),
  ];
  return {
    en: `${tool.en.replace(/^the/, 'The')} has backups of this cluster, too: ${count.en}, ${from} to ${to}. Restore them with ${command}`,
    zh: `${tool.zh} 也有该集群的备份：${count.zh}，${from} 至 ${to}。恢复命令：${command}`,
  };
}

/**
 * Runs `work`, which may fail because the etcd-ops backups do not contain the requested revision or time. In that case, this function looks
 * for another tool's backups of the cluster in the same store. If it finds some, it adds the command that restores them to the error's
 * remedy.
 */
export async function orOtherLayout<T>(
  work: () => Promise<T>,
  { store, options, signal }: { store: ObjectStore; options: RepositoryOptions; signal: AbortSignal | undefined },
): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (!isEtcdOpsError(error) || !MISSING_BACKUP_CODES.includes(error.code)) throw error;
    const foreign = await findForeign(store, options.clusterName, signal);
    if (foreign === undefined) throw error;
    const { code, message, facts, cause } = error;
    const said = otherLayoutLine(describeOther(options, foreign));
    throw EtcdOpsError.relayed(code, {
      message,
      facts,
      cause,
      remedy: (say) => ({
        en: `${error.textsOn(say).remedy} ${said.en}.`,
        zh: `${failureTexts(error, say).remedy.zh}${said.zh}。`,
      }),
    });
  }
}
