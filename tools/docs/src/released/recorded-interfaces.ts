import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PATTERN, type Interfaces } from './interfaces.ts';

/** The folder with the recorded interfaces of the previous release. */
export const FIXTURES = join(import.meta.dirname, 'fixtures');

/** Each line has the form `interface: name name ...`. */
const FILE = join(FIXTURES, 'interfaces.txt');

export function readRecorded(): Interfaces {
  const lines = readFileSync(FILE, 'utf8').trimEnd().split('\n');
  return Object.fromEntries(
    lines.map((line) => {
      const [section = '', names] = line.replace(/:$/, '').split(': ');
      return [section, names?.split(' ') ?? []];
    }),
  );
}

export function record(interfaces: Interfaces): void {
  const lines = Object.entries(interfaces).map(
    ([section, names]) => `${[`${section}:`, ...names.filter((name) => !name.includes(PATTERN))].join(' ')}\n`,
  );
  writeFileSync(FILE, lines.join(''));
}
