import { existsSync } from 'node:fs';
import { chmod, chown, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import {
  describeError,
  EtcdOpsError,
  firstFailure,
  makeDirectories,
  syncDirectory,
  writeFileAtomic,
} from '@etcd-ops/core';
import { RECOVERY_KEY_LINK } from '../recover/recovery-key.ts';
import { claimCluster, ClaimLost } from './claim-cluster.ts';
import type { InitContext } from './init-context.ts';
import type { InitPlan } from './plan-init.ts';
import { recordDisks } from './record-disks.ts';
import { renderSettings } from './settings-file.ts';

/**
 * Writes the files that `init` has planned. The recovery key is written first and the settings last, so that no backup is ever encrypted to
 * a key that was not saved. Between these two writes, a new cluster's record is created in the bucket. Another host may turn out to have
 * created that record already. In that case, this host has not yet written any settings that it would have to undo.
 * @throws ClaimLost; EtcdOpsError DISK_FAILED, or an error of the store.
 */
export async function writeFiles(plan: InitPlan, context: InitContext): Promise<void> {
  try {
    await writeRecoveryKey(plan, context.environment);
    if (plan.isUnclaimed) await claimCluster(plan, context);
    await writeSettings(plan, context);
    if (plan.etcd !== undefined) {
      context.warnings.push(...(await recordDisks(plan.draft.path, plan.etcd.members, plan.service)));
    }
    await linkRecoveryKey(plan, context);
  } catch (thrown) {
    const error = firstFailure(thrown);
    if (!(error instanceof Error && 'syscall' in error)) throw error;
    throw new EtcdOpsError('DISK_FAILED', {
      message: {
        en: `The settings could not be saved: ${describeError(error)}`,
        zh: `无法保存设置：${describeError(error)}`,
      },
      remedy: {
        en: 'Pass writable paths with --config and --recovery-key-file.',
        zh: '请用 --config 与 --recovery-key-file 指定可写的位置。',
      },
    });
  }
}

async function writeRecoveryKey(
  { name, recoveryKey }: InitPlan,
  { SUDO_UID, SUDO_GID }: InitContext['environment'],
): Promise<void> {
  if (recoveryKey?.text === undefined) return;
  try {
    await writeFile(recoveryKey.path, recoveryKey.text, { mode: 0o600, flag: 'wx', flush: true });
  } catch (error) {
    // Another host that shares this directory may have written its key since planning. A dangling symbolic link also causes EEXIST.
    const isTaken = error instanceof Error && 'code' in error && error.code === 'EEXIST';
    throw isTaken && existsSync(recoveryKey.path) ? new ClaimLost(name) : error;
  }
  await syncDirectory(dirname(recoveryKey.path));
  // The user who ran sudo must be able to copy the key. A removable disk may not support chown.
  if (SUDO_UID && SUDO_GID) await chown(recoveryKey.path, Number(SUDO_UID), Number(SUDO_GID)).catch(() => undefined);
}

/**
 * On a workstation, creates a symbolic link to the user's recovery key file instead of a copy. A recovery finds the key through the link
 * for as long as that file exists.
 */
async function linkRecoveryKey({ draft, etcd }: InitPlan, { given }: InitContext): Promise<void> {
  const [path] = given.identityFile ?? [];
  // A key from a pipe or a file descriptor, such as `/dev/stdin`, cannot be linked. Files in /dev/shm can.
  if (
    etcd !== undefined ||
    path === undefined ||
    !existsSync(draft.secretsFolder) ||
    /^\/(?:dev\/(?!shm)|proc\/)/.test(path)
  ) {
    return;
  }
  const link = join(draft.secretsFolder, RECOVERY_KEY_LINK);
  const target = await realpath(path);
  await rm(link, { force: true });
  await symlink(target, link);
}

async function writeSettings({ draft, service }: InitPlan, { commands }: InitContext): Promise<void> {
  // With a service, root owns the files and the service's group may read them. Otherwise only the owner has access.
  const setPermissions = async (path: string, mode: number): Promise<void> => {
    if (service !== undefined) await chown(path, 0, service.gid);
    await chmod(path, service === undefined ? mode & 0o700 : mode);
  };
  await makeDirectories(dirname(draft.path), 0o755);
  for (const [path, text] of draft.secrets) {
    await makeDirectories(dirname(path), 0o700);
    await rm(draft.originalLink(path), { force: true });
    // The write is atomic, because a running daemon may read the file at any time.
    await writeFileAtomic(path, Buffer.from(text), { readerGid: service?.gid });
  }
  for (const { original, copy } of service?.copies ?? []) {
    await makeDirectories(dirname(draft.originalLink(copy)), 0o700);
    await symlink(original, draft.originalLink(copy));
  }
  // An earlier `init` may have set this machine up as a workstation. The files from that run are not readable by the service's group.
  const secretFiles = [...draft.values.values()]
    .flat()
    .filter((path) => dirname(path) === draft.secretsFolder && !path.endsWith('.d'));
  for (const path of new Set([...secretFiles, ...draft.secrets.keys()])) {
    await setPermissions(path, 0o640);
    for (const folder of [dirname(path), draft.secretsFolder]) await setPermissions(folder, 0o750);
  }
  await writeFileAtomic(draft.path, Buffer.from(await renderSettings(draft.path, draft.values, commands)));
  await setPermissions(draft.path, 0o640);
  if (!draft.has('sealedFiles')) {
    await rm(draft.secretPath('sealedFiles'), { force: true });
  }
}
