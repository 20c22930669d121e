import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { stripVTControlCharacters } from 'node:util';
import { COMMAND_MS_MAX } from './total-loss-site.ts';

export interface Dialogue {
  /** What to type when a text appears. Each answer is typed once, so a repeated question fails the command by its timeout. */
  answers: Readonly<Record<string, string>>;
  exitCodes?: readonly number[];
  env: NodeJS.ProcessEnv;
}

/** A prompt turns the echo off only after it has printed its question. */
const TYPING_DELAY_MS = 300;

/** Runs a command line in a pseudo-terminal, and returns what that showed. */
export async function runInTerminal(line: string, { answers, exitCodes = [0], env }: Dialogue): Promise<string> {
  const child = spawn('script', ['-qec', `stty cols 200 rows 100; exec ${line}`, '/dev/null'], {
    env,
    cwd: env['HOME'],
    timeout: COMMAND_MS_MAX,
  });
  const open = new Map(Object.entries(answers));
  let shown = '';
  child.stdin.on('error', () => undefined);
  child.stdout.setEncoding('utf8').on('data', (part: string) => {
    shown += stripVTControlCharacters(part).replaceAll('\r', '');
    for (const [question, answer] of open) {
      if (shown.includes(question)) {
        open.delete(question);
        setTimeout(() => child.stdin.write(answer), answer.endsWith('\r') ? TYPING_DELAY_MS : 0);
      }
    }
  });
  await once(child, 'close');
  assert.ok(exitCodes.includes(child.exitCode!), `${line} has ended with ${child.exitCode}:\n${shown}`);
  return shown;
}
