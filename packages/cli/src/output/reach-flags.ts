import { Refusal } from '@etcd-ops/actions/health';
import { asOfFlags } from '../options/as-of-option.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { flagsOf, spellings } from '../options/flag-index.ts';
import { directory, type Flag } from '../options/flag.ts';
import { historyFlags } from '../options/history-options.ts';
import { findingFlags, natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { identityFlags } from '../options/packing-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';

/** Stands for a flag with a value, of which only the name matters here. */
const VALUE = directory({ en: '', zh: '' });
const BACKUPS = { ...repositoryFlags, ...findingFlags };
const REACH = { ...etcdFlags, ...BACKUPS, ...natsFlags, ...natsOpsFlags };
/** The flags that advised commands take, where those are fewer than `REACH`. */
const TAKEN: Readonly<Record<string, Record<string, Flag>>> = {
  check: { ...BACKUPS, ...etcdFlags },
  deleted: BACKUPS,
  info: BACKUPS,
  list: BACKUPS,
  service: {},
  status: { ...BACKUPS, ...natsOpsFlags },
  verify: BACKUPS,
};
const START = {
  startFiles: VALUE,
  startDataDir: VALUE,
  etcdImage: VALUE,
  owner: VALUE,
  memberConfig: VALUE,
  ...identityFlags,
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
  },
};

/**
 * Returns the words of a command line that say where the cluster and its backups are, without passwords: a command that is printed with them
 * works as it stands. Variables need no repeating.
 * @param advised The words of that command.
 */
export function reachFlags(advised: readonly string[] = [], args: readonly string[] = process.argv.slice(2)): string[] {
  const [command = '', action = ''] = advised;
  const isRepeated = command === 'recover' && args[0] === command && args.includes(action);
  const flags = { ...(TAKEN[command] ?? REACH), ...(isRepeated ? REPEATED[action] : {}) };
  const known = new Map(flagsOf({ flags }).flatMap((named) => spellings(named).map((one) => [one, named])));
  return args.flatMap((argument, index) => {
    const [, spelling = '', attached] = /^(-[^=]+)(?:=(.*))?$/s.exec(argument) ?? [];
    const { name, flag } = known.get(spelling) ?? {};
    if (flag === undefined || flag.secret === 'whole') return [];
    if (flag.kind === 'boolean') return [argument];
    const value = attached ?? args[index + 1] ?? '';
    return [`--${name}`, flag.secret === undefined ? value.replaceAll(/(?<=\/\/)[^/,]*@/g, '') : value.split(':')[0]!];
  });
}

/** Runs a command, and adds those words to the command that a refusal advises. */
export async function withReachFlags(run: () => Promise<void>): Promise<void> {
  try {
    await run();
  } catch (error) {
    throw error instanceof Refusal ? error.withFlags(reachFlags(error.details.wayOut.command?.words)) : error;
  }
}
