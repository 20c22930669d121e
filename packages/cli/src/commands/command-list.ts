import { atCommand } from '../at/at-command.ts';
import { checkCommand } from '../check/check-command.ts';
import { compactCommand } from '../compact/compact-command.ts';
import { completionCommand } from '../completion/completion-command.ts';
import { copyCommand } from '../copy/copy-command.ts';
import { serviceCommand } from '../daemon/service-command.ts';
import { deletedCommand } from '../deleted/deleted-command.ts';
import { demoCommand } from '../demo/demo-command.ts';
import { ensureCommand } from '../ensure/ensure-command.ts';
import { backupCommand } from '../first-backup/backup-command.ts';
import { applyCommand } from '../fleet/apply-command.ts';
import { clusterCommand } from '../fleet/cluster-command.ts';
import { fleetCommand } from '../fleet/fleet-command.ts';
import { natsConfigCommand } from '../fleet/nats-config-command.ts';
import { initCommand } from '../init/init-command.ts';
import { hashCommand } from '../inspect/hash-command.ts';
import { inspectCommand } from '../inspect/inspect-command.ts';
import { exportCommand } from '../layouts/export-command.ts';
import { importCommand } from '../layouts/import-command.ts';
import { infoCommand } from '../list/info-command.ts';
import { listCommand } from '../list/list-command.ts';
import { membersCommand } from '../members/members-command.ts';
import { mergeCommand } from '../merge/merge-command.ts';
import { mirrorCommand } from '../mirror/mirror-command.ts';
import { diffCommand } from '../moments/diff-command.ts';
import { getCommand } from '../moments/get-command.ts';
import { historyCommand } from '../moments/history-command.ts';
import { usageCommand } from '../moments/usage-command.ts';
import { notifyCommand } from '../notify/notify-command.ts';
import type { RunnableCommand } from '../options/define-command.ts';
import { recoverCommand } from '../recover/recover-command.ts';
import { restoreCommand } from '../restore/restore-command.ts';
import { gcCommand } from '../retention/gc-command.ts';
import { pinCommand } from '../retention/pin-command.ts';
import { protectCommand } from '../retention/protect-command.ts';
import { unpinCommand } from '../retention/unpin-command.ts';
import { rollbackCommand } from '../rollback/rollback-command.ts';
import { setupCommand } from '../setup/setup-command.ts';
import { snapshotCommand } from '../snapshot/snapshot-command.ts';
import { statusCommand } from '../status/status-command.ts';
import { uiCommand } from '../ui/ui-command.ts';
import { uiUserCommand } from '../ui/ui-user-command.ts';
import { undeleteCommand } from '../undelete/undelete-command.ts';
import { upCommand } from '../up/up-command.ts';
import { v2Command } from '../v2/v2-command.ts';
import { verifyCommand } from '../verify/verify-command.ts';
import { versionCommand } from '../version/version-command.ts';

/** Every command, in the order of `etcd-ops help all`. A definition imports the command's code only when the command runs. */
export const COMMANDS: readonly RunnableCommand[] = [
  demoCommand,
  snapshotCommand,
  backupCommand,
  upCommand,
  initCommand(() => COMMANDS),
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
