import { writeFileSync } from 'node:fs';
import { serveApi, type World } from '@etcd-ops/actions/undelete/testing';
import { readCommandLine } from '../../command-line/command-line.ts';
import { findCommand } from '../../commands/find-command.ts';
import { withTerminal, type Terminal } from './terminal.ts';

export interface Ended extends Pick<Terminal, 'printed' | 'questions'> {
  /** The code of its error. */
  failure: string | undefined;
}

/** Runs a command in this process. With `answers`, it has a terminal on which each question gets the next of them. */
type Run = (line: string, answers?: string[]) => Promise<Ended>;

/** Returns a function that runs commands against the backups and the API server of a test's `World`. */
export async function commandsIn(world: World): Promise<Run> {
  const { directory } = world.backups;
  const server = await serveApi(world.api);
  const contexts = [{ name: 'world', context: { cluster: 'world' } }];
  writeFileSync(`${directory}.conf`, JSON.stringify({ contexts, clusters: [{ name: 'world', cluster: { server } }] }));
  // No command should use `--endpoints`. The flag is set so that a faulty command cannot connect to etcd's default address.
  return runner(world, ['--kubeconfig', `${directory}.conf`, '--context', 'world', '--endpoints', server]);
}

/** Like `commandsIn`, for commands that need only the backups. */
export function readsIn(world: World): Run {
  return runner(world, []);
}

function runner({ backups: { directory } }: World, more: string[]): Run {
  const flags = ['--bucket', directory, '--cluster-name', 'test', '--progress', 'none', ...more];
  return async (line, answers) => {
    const [name = '', ...words] = line.split(' ');
    const command = await findCommand(name);
    const cache = 'cacheDir' in command.flags ? ['--cache-dir', `${directory}-cache`] : [];
    const read = await readCommandLine(command, [...words, ...flags, ...cache], {});
    if (read.kind === 'help') throw new Error('help was asked for');
    using terminal = withTerminal(answers);
    const failure = await command.run(read.options, read.argument, read.more).then(
      () => undefined,
      (error: unknown) => String(error instanceof Error && 'code' in error ? error.code : error),
    );
    return { failure, printed: terminal.printed, questions: terminal.questions };
  };
}
