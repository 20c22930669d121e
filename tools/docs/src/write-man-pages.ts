import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { COMMANDS, version } from '@etcd-ops/cli';
import { manPages } from './man-pages.ts';

/** Writes the manual pages below a folder as man-db looks for them: man1 in English, zh_CN/man1 in Chinese. */
const [directory] = process.argv.slice(2);
if (directory === undefined) throw new Error('usage: write-man-pages.ts <directory>');
for (const [language, folder] of [
  ['en', 'man1'],
  ['zh', 'zh_CN/man1'],
] as const) {
  mkdirSync(join(directory, folder), { recursive: true });
  for (const [name, text] of manPages(COMMANDS, { language, version: version() })) {
    writeFileSync(join(directory, folder, name), text);
  }
}
