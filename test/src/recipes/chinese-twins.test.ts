import { globSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { documentedCommands, RECORDED_BLOCK, twinOf } from './documented-commands.ts';

const repository = join(import.meta.dirname, '..', '..', '..');
const pagesIn = (folder: string): string[] =>
  readdirSync(join(repository, folder)).filter((name) => name.endsWith('.md'));

const TRANSLATED = [
  'README.md',
  ...globSync('deploy/**/README.zh.md', { cwd: repository }).map((twin) => twin.replace('.zh.md', '.md')),
  ...pagesIn('docs/zh').map((name) => `docs/${name}`),
  ...pagesIn('docs/operations').map((name) => `docs/operations/${name}`),
];

function commandsIn(page: string): string[] {
  const commands = [...documentedCommands(repository, page), ...documentedCommands(repository, page, RECORDED_BLOCK)];
  return commands.map(({ text }) => text.replace(/ +#.*$/, '').replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, ''));
}

test('every task page has a Chinese twin of the same name in docs/zh', () => {
  expect(pagesIn('docs/zh/operations')).toEqual(pagesIn('docs/operations'));
});

test.for(TRANSLATED)('%s has the same commands as its twin', (page) => {
  expect(commandsIn(twinOf(page))).toEqual(commandsIn(page));
});
