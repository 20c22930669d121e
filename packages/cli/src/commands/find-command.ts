import type { RunnableCommand } from '../options/define-command.ts';
import { COMMANDS } from './command-list.ts';

export function isCommand(name: string): boolean {
  return COMMANDS.some((command) => command.name === name);
}

/**
 * Returns the definition of a command by its name.
 * @throws UsageError that names the nearest command, or the nearest of `otherNames`.
 */
export async function findCommand(name: string, otherNames: readonly string[] = []): Promise<RunnableCommand> {
  const found = COMMANDS.find((command) => command.name === name);
  if (found !== undefined) return found;
  // This module is loaded only after an error. It imports the core package, which would slow down help and `version`.
  const { unknownCommand } = await import('../options/unknown-names.ts');
  throw unknownCommand(name, [...COMMANDS.map((command) => command.name).toSorted(), 'help', ...otherNames]);
}
