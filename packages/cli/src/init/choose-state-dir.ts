import { createHash } from 'node:crypto';
import { existsSync, realpathSync } from 'node:fs';
import { lchown } from 'node:fs/promises';
import { homedir, hostname } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { describeNearlyFull, judgeDisk, kindOf, readHostDisk } from '@etcd-ops/health';
import {
  encodeClusterName,
  isLiveWriter,
  listWriters,
  makeDirectories,
  readWriters,
  writeFileAtomic,
} from '@etcd-ops/core';
import { FenceFiles } from '@etcd-ops/writer';
import { MOVE_NOTE, registeredDaemons, stateDirectory, stoppedDaemons } from '@etcd-ops/daemon';
import { exposedStateNotes } from '../status/exposed-state.ts';
import { SERVICE_FOLDERS } from '../settings/service-folders.ts';
import type { InitContext } from './init-context.ts';
import type { ChosenCluster } from './choose-cluster.ts';
import type { PackagedService } from './packaged-service.ts';
import type { ReachedStore } from './reach-store.ts';
import type { SettingsDraft } from './settings-draft.ts';
import { HIDDEN } from './service-files.ts';

interface StatePlan extends ChosenCluster, ReachedStore {
  draft: SettingsDraft;
  service?: PackagedService | undefined;
  earlierStateDir?: string | undefined;
}

/**
 * Chooses a state directory on this machine. With a local store, the default state directory is inside the backup directory. That location
 * would expose etcd's data in plain text, and several hosts would share it. If this host's existing state has to be moved out of the backup
 * directory, returns the old location.
 */
export async function chooseStateDir(
  { draft, environment }: InitContext,
  plan: StatePlan,
): Promise<string | undefined> {
  const { service, storeSpec, name, etcd } = plan;
  // An earlier setup without the service may have put the state in root's home directory, which systemd hides from the service.
  const isNewToService =
    service !== undefined && (service.unitSource !== undefined || !service.variables['ETCD_OPS_CONFIG']);
  if (isNewToService && HIDDEN.test(draft.get('stateDir') ?? '')) {
    draft.earlier.delete('stateDir');
    draft.values.delete('stateDir');
  }
  if (draft.has('stateDir')) return undefined;
  const options = await draft.options();
  const userStateRoot = join(environment['XDG_STATE_HOME'] || join(homedir(), '.local', 'state'), 'etcd-ops');
  if (storeSpec.provider !== 'Local') {
    // With a remote store, the default state directory depends on the working directory. Only the systemd service has a fixed working
    // directory, so the state directory is saved explicitly if there is no service.
    if (service === undefined && etcd !== undefined) draft.set('stateDir', stateDirectory(options, userStateRoot));
    return undefined;
  }
  // Each local store gets its own state folder, which is named by a hash of the store's path.
  const folderOfStore = `folder-${createHash('sha256').update(storeSpec.bucket).digest('hex').slice(0, 12)}`;
  draft.set(
    'stateDir',
    join(service === undefined ? userStateRoot : SERVICE_FOLDERS.state, folderOfStore, encodeClusterName(name)),
  );

  const formerStateDir = stateDirectory(options);
  const daemons = [...registeredDaemons(environment), ...stoppedDaemons(environment)];
  const wasHost = draft.earlier.has('standby') || service?.settings.has('bucket') === true;
  // Move the old state directory only if it exists, and if this host has used it.
  if (!existsSync(formerStateDir) || !(wasHost || daemons.some(({ stateDir }) => stateDir === formerStateDir))) {
    return undefined;
  }
  // A symbolic link on a shared file system could point to any directory of this host, so a linked directory is not moved.
  const isLinked =
    relative(realpathSync(storeSpec.bucket), realpathSync(formerStateDir)) !==
    relative(storeSpec.bucket, formerStateDir);
  return isLinked || (await isUsedByOtherHost(formerStateDir, plan)) ? undefined : formerStateDir;
}

/** Returns whether a running daemon on another host has the writer ID of this state directory, and therefore shares the directory. */
async function isUsedByOtherHost(stateDir: string, { store, storeSpec, name }: StatePlan): Promise<boolean> {
  const state = await new FenceFiles(stateDir, { name, store: storeSpec }).readState();
  const writers = await readWriters(store, name, await listWriters(store, name));
  return writers.some(
    (one) => one.record.writer === state?.writer && one.record.host !== hostname() && isLiveWriter(one, Date.now()),
  );
}

/** Writes the marker file that makes the daemon move its state directory at its next start. */
export async function requestStateMove({ draft, service, earlierStateDir }: StatePlan): Promise<void> {
  if (earlierStateDir === undefined) return;
  const stateDir = draft.get('stateDir')!;
  const note = join(stateDir, MOVE_NOTE);
  await makeDirectories(stateDir, 0o700);
  await writeFileAtomic(note, Buffer.from(earlierStateDir));
  if (service === undefined) return;
  for (const path of [note, stateDir, dirname(stateDir), SERVICE_FOLDERS.state]) {
    await lchown(path, service.uid, service.gid);
  }
}

/** Warns at the end of `init` if unencrypted state is still in the backup directory. */
export function warnOfExposedState({ draft, name, storeSpec }: StatePlan, { warnings }: InitContext): void {
  const stateDir = draft.get('stateDir');
  if (stateDir === undefined) return;
  if (existsSync(join(stateDir, MOVE_NOTE))) {
    warnings.push({
      en: `The running daemon still keeps its state files in the backup directory. Restart the daemon to move those files to ${stateDir}.`,
      zh: `运行中的守护进程仍把状态保存在备份旁。请重启它，它会把状态移到 ${stateDir}。`,
    });
  } else if (draft.has('encryptionRecipients', 'encryptionRecipientsFile')) {
    warnings.push(...exposedStateNotes(name, storeSpec, stateDir));
  }
}

/** Warns if the disk of the state directory is too small for the daemon, or if that disk is shared with etcd and nearly full. */
export async function warnOfSmallDisk({ draft, etcd }: StatePlan, { warnings }: InitContext): Promise<void> {
  if (etcd === undefined) return;
  const stateDir = draft.get('stateDir') ?? SERVICE_FOLDERS.state;
  const disk = await readHostDisk(stateDir);
  const messages = judgeDisk(disk, etcd.databaseBytes).map(({ id, facts }) => kindOf(id).describe(facts).message);
  for (const { en, zh } of messages.length > 0 ? messages : describeNearlyFull(disk, etcd.databaseBytes)) {
    warnings.push({
      en: `${en} Free up space on that disk, or set state-dir in ${draft.path} to a directory on another disk.`,
      zh: `${zh}请腾出空间，或在 ${draft.path} 中把 state-dir 设为其他磁盘上的目录。`,
    });
  }
}
