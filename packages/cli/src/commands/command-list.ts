import type { Command } from '../options/define-command.ts';
import { applyCommand } from './apply.ts';
import { atCommand } from './at.ts';
import { backupCommand } from './backup.ts';
import { checkCommand } from './check.ts';
import { clusterCommand } from './cluster.ts';
import { compactCommand } from './compact.ts';
import { completionCommand } from './completion.ts';
import { copyCommand } from './copy.ts';
import { deletedCommand } from './deleted.ts';
import { demoCommand } from './demo.ts';
import { diffCommand } from './diff.ts';
import { ensureCommand } from './ensure.ts';
import { exportCommand } from './export.ts';
import { fleetCommand } from './fleet.ts';
import { gcCommand } from './gc.ts';
import { getCommand } from './get.ts';
import { hashCommand } from './hash.ts';
import { historyCommand } from './history.ts';
import { importCommand } from './import.ts';
import { infoCommand } from './info.ts';
import { initCommand } from './init.ts';
import { inspectCommand } from './inspect.ts';
import { listCommand } from './list.ts';
import { membersCommand } from './members.ts';
import { mergeCommand } from './merge.ts';
import { mirrorCommand } from './mirror.ts';
import { natsConfigCommand } from './nats-config.ts';
import { notifyCommand } from './notify.ts';
import { pinCommand } from './pin.ts';
import { protectCommand } from './protect.ts';
import { recoverCommand } from './recover.ts';
import { restoreCommand } from './restore.ts';
import { serviceCommand } from './service.ts';
import { setupCommand } from './setup.ts';
import { snapshotCommand } from './snapshot.ts';
import { statusCommand } from './status.ts';
import { uiCommand } from './ui.ts';
import { uiUserCommand } from './ui-user.ts';
import { rollbackCommand } from './rollback.ts';
import { undeleteCommand } from './undelete.ts';
import { unpinCommand } from './unpin.ts';
import { upCommand } from './up.ts';
import { usageCommand } from './usage.ts';
import { v2Command } from './v2.ts';
import { verifyCommand } from './verify.ts';
import { versionCommand } from './version.ts';

/** Every command, in the order of `etcd-ops help all`. */
export const COMMANDS: readonly Command[] = [
  demoCommand,
  snapshotCommand,
  backupCommand,
  upCommand,
  initCommand,
  restoreCommand,
  deletedCommand,
  undeleteCommand,
  rollbackCommand,
  mirrorCommand,
  ensureCommand,
  recoverCommand,
  v2Command,
  statusCommand,
  membersCommand,
  checkCommand,
  verifyCommand,
  notifyCommand,
  listCommand,
  atCommand,
  getCommand,
  historyCommand,
  diffCommand,
  usageCommand,
  uiCommand,
  infoCommand,
  inspectCommand,
  hashCommand,
  compactCommand,
  mergeCommand,
  copyCommand,
  importCommand,
  exportCommand,
  gcCommand,
  pinCommand,
  unpinCommand,
  protectCommand,
  serviceCommand,
  applyCommand,
  clusterCommand,
  fleetCommand,
  natsConfigCommand,
  uiUserCommand,
  setupCommand,
  completionCommand(() => COMMANDS),
  versionCommand,
];
