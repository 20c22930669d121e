import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';

export const TODAY = new Date().toISOString().slice(0, 10);

/** Prints a line, and appends it to bench/results/console-<date>.txt. */
export async function say(line: string): Promise<void> {
  process.stdout.write(`${line}\n`);
  await appendFile(join(import.meta.dirname, '..', '..', 'results', `console-${TODAY}.txt`), `${line}\n`);
}
