import assert from 'node:assert/strict';
import { loadCommand } from '../../commands/load-command.ts';
import type { Call } from '../../options/call.ts';
import { readCommandLine } from '../command-line.ts';

/** Parses the words after `etcd-ops` as the program does, and throws what it would refuse. */
export async function readCall(typed: string | readonly string[]): Promise<Call> {
  const [command = '', ...args] = typeof typed === 'string' ? typed.split(' ') : typed;
  const line = await readCommandLine(await loadCommand(command), args, {});
  assert(line.kind === 'run');
  return { ...line, command };
}
