import { defineCommand, type RunnableCommand } from '../options/define-command.ts';

/** Lazy imports by command name. Importing all definitions would take longer than a quick command such as `version` runs. */
const LOADERS: Readonly<Record<string, () => Promise<RunnableCommand>>> = {
  apply: async () => (await import('../fleet/apply-command.ts')).applyCommand,
  at: async () => (await import('../at/at-command.ts')).atCommand,
  backup: async () => (await import('../first-backup/backup-command.ts')).backupCommand,
  check: async () => (await import('../check/check-command.ts')).checkCommand,
  cluster: async () => (await import('../fleet/cluster-command.ts')).clusterCommand,
  compact: async () => (await import('../compact/compact-command.ts')).compactCommand,
  completion: async () => {
    const { COMMANDS } = await import('./command-list.ts');
    return (await import('../completion/completion-command.ts')).completionCommand(() => COMMANDS);
  },
  copy: async () => (await import('../copy/copy-command.ts')).copyCommand,
  deleted: async () => (await import('../deleted/deleted-command.ts')).deletedCommand,
  demo: async () => (await import('../demo/demo-command.ts')).demoCommand,
  diff: async () => (await import('../moments/diff-command.ts')).diffCommand,
  ensure: async () => (await import('../ensure/ensure-command.ts')).ensureCommand,
  export: async () => (await import('../layouts/export-command.ts')).exportCommand,
  fleet: async () => (await import('../fleet/fleet-command.ts')).fleetCommand,
  gc: async () => (await import('../retention/gc-command.ts')).gcCommand,
  get: async () => (await import('../moments/get-command.ts')).getCommand,
  hash: async () => (await import('../inspect/hash-command.ts')).hashCommand,
  history: async () => (await import('../moments/history-command.ts')).historyCommand,
  import: async () => (await import('../layouts/import-command.ts')).importCommand,
  info: async () => (await import('../list/info-command.ts')).infoCommand,
  init: async () =>
    defineCommand({
      ...(await import('../init/init-command.ts')).initCommand,
      run: async (options) => await (await import('../init/run-init.ts')).runInit(options),
    }),
  inspect: async () => (await import('../inspect/inspect-command.ts')).inspectCommand,
  list: async () => (await import('../list/list-command.ts')).listCommand,
  members: async () => (await import('../members/members-command.ts')).membersCommand,
  merge: async () => (await import('../merge/merge-command.ts')).mergeCommand,
  mirror: async () => (await import('../mirror/mirror-command.ts')).mirrorCommand,
  'nats-config': async () => (await import('../fleet/nats-config-command.ts')).natsConfigCommand,
  notify: async () => (await import('../notify/notify-command.ts')).notifyCommand,
  pin: async () => (await import('../retention/pin-command.ts')).pinCommand,
  protect: async () => (await import('../retention/protect-command.ts')).protectCommand,
  recover: async () => (await import('../recover/recover-command.ts')).recoverCommand,
  restore: async () => (await import('../restore/restore-command.ts')).restoreCommand,
  service: async () => (await import('../daemon/service-command.ts')).serviceCommand,
  setup: async () => (await import('../setup/setup-command.ts')).setupCommand,
  snapshot: async () => (await import('../snapshot/snapshot-command.ts')).snapshotCommand,
  status: async () => (await import('../status/status-command.ts')).statusCommand,
  ui: async () => (await import('../ui/ui-command.ts')).uiCommand,
  'ui-user': async () => (await import('../ui/ui-user-command.ts')).uiUserCommand,
  rollback: async () => (await import('../rollback/rollback-command.ts')).rollbackCommand,
  undelete: async () => (await import('../undelete/undelete-command.ts')).undeleteCommand,
  unpin: async () => (await import('../retention/unpin-command.ts')).unpinCommand,
  up: async () => (await import('../up/up-command.ts')).upCommand,
  usage: async () => (await import('../moments/usage-command.ts')).usageCommand,
  v2: async () => (await import('../v2/v2-command.ts')).v2Command,
  verify: async () => (await import('../verify/verify-command.ts')).verifyCommand,
  version: async () => (await import('../version/version-command.ts')).versionCommand,
};

export function isCommand(name: string): boolean {
  return Object.hasOwn(LOADERS, name);
}

/**
 * Imports the definition of one command by its name.
 * @throws UsageError that names the nearest command, or the nearest of `otherNames`.
 */
export async function loadCommand(name: string, otherNames: readonly string[] = []): Promise<RunnableCommand> {
  if (isCommand(name)) return await LOADERS[name]!();
  const { unknownCommand } = await import('../options/unknown-names.ts');
  throw unknownCommand(name, [...Object.keys(LOADERS), 'help', ...otherNames]);
}
