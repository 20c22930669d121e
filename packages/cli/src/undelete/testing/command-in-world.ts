import { writeFileSync } from 'node:fs';
import { serveApi, type World } from '@etcd-ops/actions/undelete/testing';
import { readCommandLine } from '../../command-line/command-line.ts';
import { loadCommand } from '../../commands/load-command.ts';
import { withTerminal, type Terminal } from './terminal.ts';

export interface Ended extends Pick<Terminal, 'printed' | 'questions'> {
  /** The code of its error. */
  failure: string | undefined;
}

/**
 * Returns a function that runs a command in this process, with the backups and the API server of a world.
 * With `answers`, it has a terminal on which each question gets the next of them.
 */
export async function commandsIn(world: World): Promise<(line: string, answers?: string[]) => Promise<Ended>> {
  const { directory } = world.backups;
  const server = await serveApi(world.api);
  const contexts = [{ name: 'world', context: { cluster: 'world' } }];
  writeFileSync(`${directory}.conf`, JSON.stringify({ contexts, clusters: [{ name: 'world', cluster: { server } }] }));
  const flags = ['--bucket', directory, '--cluster-name', 'test', '--cache-dir', `${directory}-cache`];
  // No command may use the endpoints, which keep a mistake away from etcd's default address.
  flags.push('--kubeconfig', `${directory}.conf`, '--context', 'world', '--endpoints', server, '--progress', 'none');
  return async (line, answers) => {
    const [name = '', ...words] = line.split(' ');
    const command = await loadCommand(name);
    const read = await readCommandLine(command, [...words, ...flags], {});
    if (read.kind === 'help') throw new Error('help was asked for');
    using terminal = withTerminal(answers);
    const failure = await command.run(read.options, read.argument, read.more).then(
      () => undefined,
      (error: unknown) => String(error instanceof Error && 'code' in error ? error.code : error),
    );
    return { failure, printed: terminal.printed, questions: terminal.questions };
  };
}
