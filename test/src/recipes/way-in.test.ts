import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { EDITIONS, twinOf } from './documented-commands.ts';

const repository = join(import.meta.dirname, '..', '..', '..');
const read = (page: string): string => readFileSync(join(repository, page), 'utf8');

const EMERGENCIES = ['database-full', 'member-lost', 'quorum-lost', 'data-damaged', 'members-split', 'cluster-lost'];

test.for(EDITIONS)('every page in $language is two clicks from the README', ({ pathOf }) => {
  expect(read(pathOf('README.md'))).toContain(`](${pathOf('docs/README.md')})`);
  const index = read(pathOf('docs/README.md'));
  const pages = readdirSync(join(repository, 'docs'), { recursive: true, encoding: 'utf8' }).filter(
    (page) => page.endsWith('.md') && !page.startsWith('zh/') && page !== 'README.md',
  );
  expect(pages.filter((page) => !index.includes(`${page})`))).toEqual([]);
});

test.for(EMERGENCIES)('%s.md and its twin begin with the same command', (name) => {
  const page = `docs/operations/${name}.md`;
  const firstCommand = (path: string): string | undefined => /^# .+\n\n```bash\n(.+)\n/.exec(read(path))?.[1];
  expect(firstCommand(page)).toMatch(/^etcd-ops /);
  expect(firstCommand(twinOf(page))).toBe(firstCommand(page));
});
