import { Refusal } from '@etcd-ops/actions';
import { etcdFlags } from '../options/etcd-options.ts';
import { flagsOf, spellings } from '../options/flag-index.ts';
import { directory } from '../options/flag.ts';
import { natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';

const FLAGS = {
  ...etcdFlags,
  ...repositoryFlags,
  ...natsFlags,
  ...natsOpsFlags,
  stateDir: directory({ en: '', zh: '' }),
};

/**
 * Returns the words of a command line that say where the cluster and its backups are, without passwords: a command that is printed with them
 * works as it stands. Variables need no repeating.
 */
export function reachFlags(args: readonly string[] = process.argv.slice(2)): string[] {
  const known = new Map(flagsOf({ flags: FLAGS }).flatMap((named) => spellings(named).map((one) => [one, named])));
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
    throw error instanceof Refusal ? error.withFlags(reachFlags()) : error;
  }
}
