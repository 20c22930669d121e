import { vi } from 'vitest';
import { setCurrentCall } from '../../options/call.ts';
import type { RunnableCommand } from '../../options/define-command.ts';
import { readCommandLine } from '../command-line.ts';

/** Runs a command in this process with the arguments that a user types. `printed` is its standard output, also when it fails. */
export async function tryCommand(
  command: RunnableCommand,
  ...line: string[]
): Promise<{ printed: string; error?: Error }> {
  const read = await readCommandLine(command, line, {});
  if (read.kind === 'help') throw new Error('help was asked for');
  const printed: string[] = [];
  using _notes = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  using _output = vi.spyOn(process.stdout, 'write').mockImplementation((text) => printed.push(String(text)) > 0);
  setCurrentCall(read);
  try {
    await command.run(read.options, read.argument, read.more);
    return { printed: printed.join('') };
  } catch (error) {
    return { printed: printed.join(''), error: error instanceof Error ? error : new Error(String(error)) };
  } finally {
    setCurrentCall(undefined);
  }
}

/** Returns what the command prints. @throws its error. */
export async function typeCommand(command: RunnableCommand, ...line: string[]): Promise<string> {
  const { printed, error } = await tryCommand(command, ...line);
  if (error !== undefined) throw error;
  return printed;
}

/** Returns the command with options that no flag gives, as the program adds them from the settings of a host. */
export function withOptions(command: RunnableCommand, added: object): RunnableCommand {
  return { ...command, run: (options, ...rest) => command.run({ ...options, ...added }, ...rest) };
}
