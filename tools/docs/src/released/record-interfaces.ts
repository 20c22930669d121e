// Records the public interfaces of this checkout, so that the next release can be tested against them.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { COMMANDS, flagsOf, spellings } from '@etcd-ops/cli';
import { JSON_FIELDS } from '../json-fields.ts';
import { readDeclarations } from './declarations.ts';
import { flagLine } from './flag-lines.ts';
import { listInterfaces } from './interfaces.ts';
import { FIXTURES, record } from './recorded-interfaces.ts';

const FLAG_FIXTURES = join(import.meta.dirname, '../../../../packages/cli/src/command-line/fixtures');

record(listInterfaces(await readDeclarations()));

const flags = COMMANDS.map((command) => `${flagLine(command, flagsOf(command), spellings)}\n`);
writeFileSync(join(FLAG_FIXTURES, 'released-flags.txt'), flags.join(''));

const fields = Object.entries(JSON_FIELDS).map(([command, documents]) => {
  const paths = new Set(documents.flatMap((document) => Object.keys(document.fields)));
  return [command, [...paths].toSorted().join(' ')];
});
writeFileSync(join(FIXTURES, 'json-fields.json'), `${JSON.stringify(Object.fromEntries(fields), null, 2)}\n`);
