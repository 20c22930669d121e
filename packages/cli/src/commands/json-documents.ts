import { globSync } from 'node:fs';
import { join } from 'node:path';
import type { JsonOutput } from '../output/json-output-type.ts';

const SOURCES = join(import.meta.dirname, '..');

async function readJsonOutput(path: string): Promise<JsonOutput> {
  return ((await import(join(SOURCES, path))) as { JSON_OUTPUT: JsonOutput }).JSON_OUTPUT;
}

const outputs = await Promise.all(globSync('*/json-output.ts', { cwd: SOURCES }).map(readJsonOutput));

/** The schemas from the folders of all commands, sorted by the name of the command. */
export const JSON_DOCUMENTS: JsonOutput = Object.fromEntries(
  outputs.flatMap((output) => Object.entries(output)).toSorted(([left], [right]) => left.localeCompare(right, 'en')),
);
