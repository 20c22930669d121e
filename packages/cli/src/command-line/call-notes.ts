import { languageOf, type LocalizedText } from '@etcd-ops/texts';
import { COMMANDS } from '../commands/command-list.ts';
import { flagsOf, type NamedFlag } from '../options/flag-index.ts';
import { type Environment, type ResolvedOptions, variablesOf } from '../options/resolve-options.ts';
import { understoodTime } from '../options/understood-time.ts';

/**
 * Environment variables that have no flag: those that bin/etcd-ops sets, the path of nats-server, and settings of the services. Container
 * images and environment files set them for all commands.
 */
const OTHER_VARIABLES: ReadonlySet<string> = new Set([
  'ETCD_OPS_TOOLS_DIR',
  'ETCD_OPS_DOWNLOAD_URL',
  'ETCD_OPS_SYSTEM_ROOT',
  'ETCD_OPS_NATS_SERVER',
  'ETCD_OPS_NATS_OPS_URL',
  'ETCD_OPS_NATS_OPS_TOKEN_FILE',
  'ETCD_OPS_SPOOL_DIR',
  'ETCD_OPS_DISK_RESERVE_BYTES',
  'ETCD_OPS_COMMAND_PREFIX',
  'ETCD_OPS_TEST_TIMEOUT_FACTOR',
  'ETCD_OPS_RESTORE_ROOTS',
  'ETCD_OPS_RESTORE_POOL',
  'ETCD_OPS_GARBAGE_COLLECTOR_DRY_RUN',
  'ETCD_OPS_GARBAGE_COLLECTOR_ORPHAN_GRACE_MS',
  'ETCD_OPS_GATEWAY_WRITER_PASSWORD_FILE',
]);

const PREFIX = 'ETCD_OPS_';

/** Returns the names of the `ETCD_OPS_*` environment variables that are set, except those that have no flag. */
export function variablesForFlags(environment: Environment): string[] {
  return Object.keys(environment).filter((name) => name.startsWith(PREFIX) && !OTHER_VARIABLES.has(name));
}

/** Returns the notes about individual settings, such as the exact time that `10m` means, or the warning for an unsafe flag. */
export function notesOnSettings({ options, settings }: ResolvedOptions): LocalizedText[] {
  // `origin` names the flag, variable or line that set the option. Each setting gets at most one note.
  return [...settings.values()].flatMap(({ named: { key, flag }, origin, text, time }) => {
    if (time !== undefined) return understoodTime(`${origin} "${text}"`, time, options) ?? [];
    if (flag.kind === 'unneeded') {
      return {
        en: `${origin} is not needed and has no effect: ${flag.en}.`,
        zh: `无需 ${origin}：${flag.zh}。已忽略。`,
      };
    }
    if (flag.note !== undefined) return flag.note(origin, options) ?? [];
    if (flag.warning === undefined || options[key] === false) return [];
    return { en: `Warning about ${origin}: ${flag.warning.en}.`, zh: `注意 ${origin}：${flag.warning.zh}。` };
  });
}

/** Finds environment variables that look misspelt. Other unknown variables are ignored, because a service or a script may use them. */
export async function misspeltVariables(environment: Environment, flags: readonly NamedFlag[]): Promise<string[]> {
  const ofThisCommand = new Set(flags.flatMap(variablesOf));
  const others = variablesForFlags(environment).filter((name) => !ofThisCommand.has(name));
  // Return early, because indexing the flags of all commands takes as long as reading a small repository.
  if (others.length === 0) return [];
  const ofAnyCommand = new Set(COMMANDS.flatMap(flagsOf).flatMap(variablesOf));
  const unknown = others.filter((name) => !ofAnyCommand.has(name));
  if (unknown.length === 0) return [];
  const { nearestVariable } = await import('../options/unknown-names.ts');
  return unknown.flatMap((name) => {
    const nearest = nearestVariable(name, flags);
    if (nearest === undefined) return [];
    const hint = {
      en: `The environment variable ${name} is not known; did you mean ${nearest}?`,
      zh: `未知的环境变量 ${name}；是否想写 ${nearest}？`,
    };
    return hint[languageOf(environment)];
  });
}
