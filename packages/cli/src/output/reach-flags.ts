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
import { beforeDashes } from '../options/read-arguments.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { sshFlags } from '../options/ssh-options.ts';

/** Stands for a flag with a value, of which only the name matters here. */
const VALUE = directory({ en: '', zh: '' });
const clientFlags = Object.fromEntries(
  Object.entries(etcdFlags).filter(([name]) => !/^(?:maintenance|etcdSnapshot|etcdDefrag)/.test(name)),
);
const { clusterName: _, ...storeFlags } = repositoryFlags;
const { endpoints, cacert, cert, key } = etcdFlags;
const BACKUPS = { ...repositoryFlags, ...findingFlags };
const DATA = { ...BACKUPS, ...identityFlags };
const REACH = { ...etcdFlags, ...DATA, ...natsFlags, ...natsOpsFlags };
const VIEW = { ...asOfFlags, ...destinationFlags };
const UNDO = { ...DATA, ...VIEW, encryptionConfig: VALUE, registryPrefix: VALUE, ...natsOpsFlags, ...clientFlags };
/** For each suggested command, the flags that it inherits from the current call. Unlisted commands inherit none. */
export const TAKEN: Readonly<Record<string, Record<string, Flag>>> = {
  check: { ...DATA, ...natsOpsFlags, ...etcdFlags, ...sshFlags },
  copy: BACKUPS,
  deleted: { ...DATA, ...VIEW, ...natsOpsFlags },
  fleet: { ...storeFlags, ...natsFlags, ...natsOpsFlags },
  gc: BACKUPS,
  info: DATA,
  list: { ...BACKUPS, ...VIEW },
  members: REACH,
  recover: { ...REACH, ...sshFlags },
  restore: { ...DATA, ...VIEW },
  rollback: UNDO,
  snapshot: { ...DATA, ...etcdFlags },
  status: { ...DATA, ...natsOpsFlags, endpoints, cacert, cert, key },
  undelete: UNDO,
  unpin: BACKUPS,
  usage: { ...DATA, ...natsOpsFlags },
  verify: DATA,
};
/** In these commands --prefix selects keys. Elsewhere it is an old name of --cluster-name. */
export const WITH_KEY_PREFIX = ['deleted', 'diff', 'get', 'history', 'mirror', 'rollback', 'undelete', 'usage'];
/** A daemon's advice keeps only these flags, because it is also pasted on hosts that lack its files and its endpoint. */
const PORTABLE_FLAGS = /^(?:bucket|cluster-name|storage-provider|store-(?:folder|endpoint|region|account|addressing))$/;
/** The commands that a sentence may name, and that need no further word. */
const NAMED_IN_TEXT =
  /`etcd-ops (check|deleted(?: --since \w+)?|gc plan|info|list|members(?: --hash)?|recover (?:quorum|space|undo(?: --ssh [\w@=,.:/-]+)?)|restore|snapshot --once --like-daemon|status|undelete --deletion [\w-]+|unpin [\w-]+|usage|verify(?: --[a-z]+)*)`/g;
const START = {
  startFiles: VALUE,
  startDataDir: VALUE,
  etcdImage: VALUE,
  owner: VALUE,
  memberConfig: VALUE,
};
/** Further flags that a repair keeps when it advises to run it again. */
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
    const { name = '', flag } = known.get(spelling) ?? {};
    if (flag === undefined || flag.secret === 'whole' || advised.includes(`--${name}`)) return [];
    if (isDaemon && !PORTABLE_FLAGS.test(name)) return [];
    // `recover undo` needs no etcd user, and would fail with one whose password is left out.
    if (command === 'recover' && action === 'undo' && /^etcd-(?:username|password-file)$/.test(name)) return [];
    if (flag.kind === 'boolean') return [argument];
    const value = attached ?? args[index + 1] ?? '';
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
