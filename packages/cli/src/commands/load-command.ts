import { defineCommand, type RunnableCommand } from '../options/define-command.ts';

/** Lazy imports by command name. Importing all definitions would take longer than a quick command such as `version` runs. */
const LOADERS: Readonly<Record<string, () => Promise<RunnableCommand>>> = {
  apply: async () => (await import('./apply.ts')).applyCommand,
  at: async () => (await import('./at.ts')).atCommand,
  backup: async () => (await import('./backup.ts')).backupCommand,
  check: async () => (await import('./check.ts')).checkCommand,
  cluster: async () => (await import('./cluster.ts')).clusterCommand,
  compact: async () => (await import('./compact.ts')).compactCommand,
  completion: async () => {
    const { COMMANDS } = await import('./command-list.ts');
    return (await import('./completion.ts')).completionCommand(() => COMMANDS);
  },
  copy: async () => (await import('./copy.ts')).copyCommand,
  deleted: async () => (await import('./deleted.ts')).deletedCommand,
  demo: async () => (await import('./demo.ts')).demoCommand,
  diff: async () => (await import('./diff.ts')).diffCommand,
  ensure: async () => (await import('./ensure.ts')).ensureCommand,
  export: async () => (await import('./export.ts')).exportCommand,
  fleet: async () => (await import('./fleet.ts')).fleetCommand,
  gc: async () => (await import('./gc.ts')).gcCommand,
  get: async () => (await import('./get.ts')).getCommand,
  hash: async () => (await import('./hash.ts')).hashCommand,
  history: async () => (await import('./history.ts')).historyCommand,
  import: async () => (await import('./import.ts')).importCommand,
  info: async () => (await import('./info.ts')).infoCommand,
  init: async () =>
    defineCommand({
      ...(await import('./init.ts')).initCommand,
      run: async (options) => await (await import('../run-init.ts')).runInit(options),
    }),
  inspect: async () => (await import('./inspect.ts')).inspectCommand,
  list: async () => (await import('./list.ts')).listCommand,
  members: async () => (await import('./members.ts')).membersCommand,
  merge: async () => (await import('./merge.ts')).mergeCommand,
  mirror: async () => (await import('./mirror.ts')).mirrorCommand,
  'nats-config': async () => (await import('./nats-config.ts')).natsConfigCommand,
  notify: async () => (await import('./notify.ts')).notifyCommand,
  pin: async () => (await import('./pin.ts')).pinCommand,
  protect: async () => (await import('./protect.ts')).protectCommand,
  recover: async () => (await import('./recover.ts')).recoverCommand,
  restore: async () => (await import('./restore.ts')).restoreCommand,
  service: async () => (await import('./service.ts')).serviceCommand,
  setup: async () => (await import('./setup.ts')).setupCommand,
  snapshot: async () => (await import('./snapshot.ts')).snapshotCommand,
  status: async () => (await import('./status.ts')).statusCommand,
  ui: async () => (await import('./ui.ts')).uiCommand,
  'ui-user': async () => (await import('./ui-user.ts')).uiUserCommand,
  rollback: async () => (await import('./rollback.ts')).rollbackCommand,
  undelete: async () => (await import('./undelete.ts')).undeleteCommand,
  unpin: async () => (await import('./unpin.ts')).unpinCommand,
  up: async () => (await import('./up.ts')).upCommand,
  usage: async () => (await import('./usage.ts')).usageCommand,
  v2: async () => (await import('./v2.ts')).v2Command,
  verify: async () => (await import('./verify.ts')).verifyCommand,
  version: async () => (await import('./version.ts')).versionCommand,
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
