import { AdvisedError } from '@etcd-ops/actions/health';
import { shellLine } from '@etcd-ops/texts';
import { asOfFlags } from '../options/as-of-option.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { flagsOf, spellings } from '../options/flag-index.ts';
import { directory, type Flag } from '../options/flag.ts';
import { historyFlags } from '../options/history-options.ts';
import { findingFlags, natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { identityFlags } from '../options/packing-options.ts';
import { beforeDashes, SWITCH_WORD } from '../options/read-arguments.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { sshFlags } from '../options/ssh-options.ts';

/** A placeholder for any flag that takes a value. Only the names of the flags matter in this file. */
const VALUE = directory({ en: '', zh: '' });
const clientFlags = Object.fromEntries(
  Object.entries(etcdFlags).filter(([name]) => !/^(?:maintenance|etcdSnapshot|etcdDefrag)/.test(name)),
);
const { clusterName: _, ...storeFlags } = repositoryFlags;
const { endpoints, cacert, cert, key } = etcdFlags;
const LOCATE_BACKUPS = { ...repositoryFlags, ...findingFlags };
const READ_BACKUPS = { ...LOCATE_BACKUPS, ...identityFlags };
const BACKUPS_AND_ETCD = { ...etcdFlags, ...READ_BACKUPS, ...natsFlags, ...natsOpsFlags };
const STORE_VIEW = { ...asOfFlags, ...destinationFlags };
const UNDO = {
  ...READ_BACKUPS,
  ...STORE_VIEW,
  encryptionConfig: VALUE,
  registryPrefix: VALUE,
  ...natsOpsFlags,
  ...clientFlags,
};
/** For each suggested command, the flags that it inherits from the current call. Unlisted commands inherit none. */
export const TAKEN: Readonly<Record<string, Record<string, Flag>>> = {
  check: { ...READ_BACKUPS, ...natsOpsFlags, ...etcdFlags, ...sshFlags },
  copy: LOCATE_BACKUPS,
  deleted: { ...READ_BACKUPS, ...STORE_VIEW, ...natsOpsFlags },
  fleet: { ...storeFlags, ...natsFlags, ...natsOpsFlags },
  gc: LOCATE_BACKUPS,
  info: READ_BACKUPS,
  list: { ...LOCATE_BACKUPS, ...STORE_VIEW },
  members: BACKUPS_AND_ETCD,
  recover: { ...BACKUPS_AND_ETCD, ...sshFlags },
  restore: { ...READ_BACKUPS, ...STORE_VIEW },
  rollback: UNDO,
  snapshot: { ...READ_BACKUPS, ...etcdFlags },
  status: { ...READ_BACKUPS, ...natsOpsFlags, endpoints, cacert, cert, key },
  undelete: UNDO,
  unpin: LOCATE_BACKUPS,
  usage: { ...READ_BACKUPS, ...natsOpsFlags },
  verify: READ_BACKUPS,
};
/** In these commands --prefix selects keys. Elsewhere it is an old name of --cluster-name. */
export const WITH_KEY_PREFIX = ['deleted', 'diff', 'get', 'history', 'mirror', 'rollback', 'undelete', 'usage'];
/** Commands in a daemon's alerts keep only these flags, because they are also pasted on hosts without its files and its endpoint. */
const PORTABLE_FLAGS = /^(?:bucket|cluster-name|storage-provider|store-(?:folder|endpoint|region|account|addressing))$/;
/** Matches the commands that a message may quote, such as `etcd-ops list`, and that are complete except for connection flags. */
const NAMED_IN_TEXT =
  /`etcd-ops (check|deleted(?: --since \w+)?|gc plan|info|list|members(?: --hash)?|recover (?:quorum|space|undo(?: --ssh [\w@=,.:/-]+)?)|restore|snapshot --once --like-daemon|status|undelete --deletion [\w-]+|unpin [\w-]+|usage|verify(?: --[a-z]+)*)`/g;
const START = {
  startFiles: VALUE,
  startDataDir: VALUE,
  etcdImage: VALUE,
  owner: VALUE,
  memberConfig: VALUE,
};
/** Further flags that `recover` keeps when it suggests running the same action again. */
const REPEATED: Readonly<Record<string, Record<string, Flag>>> = {
  member: START,
  quorum: {
    ...START,
    ...historyFlags,
    ...asOfFlags,
    clientUrls: VALUE,
    dataDir: VALUE,
    fromDataDir: VALUE,
    tempDir: VALUE,
    pools: VALUE,
    timeline: VALUE,
  },
  cluster: { ...historyFlags, ...asOfFlags, tempDir: VALUE },
  undo: { tempDir: VALUE },
};

/**
 * Returns the flags of the current call that locate the cluster and its backups, without passwords. A suggested command gets them appended,
 * so that it can be pasted as it is. Environment variables need no repeating.
 * @param advised The arguments of the suggested command.
 */
export function reachFlags(advised: readonly string[] = [], args: readonly string[] = process.argv.slice(2)): string[] {
  const [command = 'members', action = ''] = advised;
  if (!Object.hasOwn(TAKEN, command)) return [];
  const isDaemon = (args[0] === 'snapshot' && !args.includes('--once')) || args[0] === 'up';
  const isRepeated = command === 'recover' && args[0] === command && args.includes(action);
  const flags = { ...TAKEN[command], ...(isRepeated ? REPEATED[action] : {}) };
  const known = new Map(flagsOf({ flags }).flatMap((named) => spellings(named).map((one) => [one, named])));
  if (WITH_KEY_PREFIX.includes(args[0] ?? '')) known.delete('--prefix');
  return beforeDashes(args).flatMap((argument, index) => {
    const [, spelling = '', attached] = /^(-[^=]+)(?:=(.*))?$/s.exec(argument) ?? [];
    const { name = '', flag } = known.get(spelling) ?? known.get(spelling.replace(/^--no-/, '--')) ?? {};
    if (flag === undefined || flag.secret === 'whole' || advised.includes(`--${name}`)) return [];
    if (isDaemon && !PORTABLE_FLAGS.test(name)) return [];
    // `recover undo` needs no etcd user, and would fail with one whose password is left out.
    if (command === 'recover' && action === 'undo' && /^etcd-(?:username|password-file)$/.test(name)) return [];
    const value = attached ?? args[index + 1] ?? '';
    const isNegated = !known.has(spelling);
    if (flag.kind === 'boolean') return [!isNegated && SWITCH_WORD.test(value) ? `${spelling}=${value}` : argument];
    // A command may have a switch of its own whose name is `--no-` and that of a flag with a value.
    if (isNegated) return [];
    return [`--${name}`, flag.secret === undefined ? value.replaceAll(/(?<=\/\/)[^/,]*@/g, '') : value.split(':')[0]!];
  });
}

/** Appends the flags from `flagsFor` to the `etcd-ops` commands that a text quotes. */
export function withReachInText(text: string, flagsFor: (advised: readonly string[]) => string[]): string {
  return text.replaceAll(NAMED_IN_TEXT, (_whole, named: string) => {
    const words = named.split(' ');
    return `\`${shellLine(['etcd-ops', ...words, ...flagsFor(words)])}\``;
  });
}

/** Runs a command. If it is refused, the command that the refusal suggests gets the flags from `reachFlags`. */
export async function withReachFlags(run: () => Promise<void>): Promise<void> {
  try {
    await run();
  } catch (error) {
    throw error instanceof AdvisedError ? error.withFlags(reachFlags(error.details.wayOut.command?.words)) : error;
  }
}
