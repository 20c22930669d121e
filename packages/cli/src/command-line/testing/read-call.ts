import assert from 'node:assert/strict';
import { findCommand } from '../../commands/find-command.ts';
import type { Call } from '../../options/call.ts';
import { readCommandLine } from '../command-line.ts';

/** Parses the words after `etcd-ops` as the program does, and throws what it would refuse. */
export async function readCall(typed: string | readonly string[]): Promise<Call> {
  const [command = '', ...args] = typeof typed === 'string' ? typed.split(' ') : typed;
  const line = await readCommandLine(await findCommand(command), args, {});
  assert(line.kind === 'run');
  return line;
}
