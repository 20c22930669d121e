import { writeFileSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import { serveApi, type World } from '@etcd-ops/actions/undelete/testing';
import { readCommandLine } from '../../command-line/command-line.ts';
import { loadCommand } from '../../commands/load-command.ts';

export interface Ended {
  /** The code of its error. */
  failure: string | undefined;
  printed: string;
  questions: string[];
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
  const flags = [
    '--storage-provider',
    'Local',
    '--store-container',
    directory,
    '--cluster-name',
    'test',
    '--cache-dir',
    `${directory}-cache`,
  ];
  // No command may use the endpoints, which keep a mistake away from etcd's default address.
  flags.push('--kubeconfig', `${directory}.conf`, '--context', 'world', '--endpoints', server, '--progress', 'none');
  return async (line, answers) => {
    const [name = '', ...words] = line.split(' ');
    const command = await loadCommand(name);
    const read = await readCommandLine(command, [...words, ...flags], {});
    if (read.kind === 'help') throw new Error('help was asked for');
    const ended: Ended = { failure: undefined, printed: '', questions: [] };
    using _terminal = withTerminal(ended, answers);
    await command.run(read.options, read.argument, read.more).catch((error: unknown) => {
      ended.failure = error instanceof Error && 'code' in error ? String(error.code) : String(error);
    });
    return ended;
  };
}

function withTerminal(ended: Ended, answers: string[] | undefined): Disposable {
  const isTTY = answers !== undefined;
  const [stdin, stdout, stderr] = [0, 1, 2].map(() => Object.assign(new PassThrough(), { isTTY }));
  stdout!.on('data', (text) => (ended.printed += String(text)));
  stderr!.on('data', (text) => {
    if (!String(text).includes('[y/N]')) return;
    ended.questions.push(String(text));
    setImmediate(() => stdin!.write(`${answers?.shift() ?? 'n'}\n`));
  });
  const restore = new DisposableStack();
  for (const [name, stream] of Object.entries({ stdin, stdout, stderr })) {
    const own = Object.getOwnPropertyDescriptor(process, name)!;
    Object.defineProperty(process, name, { configurable: true, value: stream });
    restore.defer(() => void Object.defineProperty(process, name, own));
  }
  return restore;
}
