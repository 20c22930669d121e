import { readFileSync } from 'node:fs';
import { join, matchesGlob } from 'node:path';
import { expect, test } from 'vitest';
import { manualSection } from './manual-section.ts';

const PAGE = [
  '# Page',
  '## It is full: `recover space`',
  'Run:',
  '```sh',
  '# a comment',
  '```',
  '### More',
  'Text',
  '## <a id="next"></a>下一节',
  '正文',
].join('\n');

test('a section ends at the next heading of its rank, and a comment in a block of code is no heading', () => {
  expect(manualSection(PAGE, 'it-is-full-recover-space')).toBe('Run:\n```sh\n# a comment\n```\n**More**\nText');
  expect(manualSection(PAGE, 'next')).toBe('正文');
  expect(manualSection(PAGE, 'a-comment')).toBeUndefined();
});

test('the anchor of a heading keeps its Chinese letters', () => {
  expect(manualSection('# 页面\n## 磁盘已满：`gc`\n正文', '磁盘已满gc')).toBe('正文');
});

test('a page without an anchor is shown whole, below its title', () => {
  expect(manualSection(PAGE, '')).toMatch(/^\*\*It is full.*正文$/su);
});

test.for(['docs', 'docs/zh'])('each problem in %s has a runbook that the console can show', (folder) => {
  const read = (page: string): string =>
    readFileSync(join(import.meta.dirname, '../../../../..', folder, page), 'utf8');
  const links = [...read('PROBLEMS.md').matchAll(/^\| \[`[^`]+`\]\(([^#)]+)#?([^)]*)\)/gm)];
  expect(links.length).toBeGreaterThan(50);
  const empty = links.filter(([, page = '', anchor = '']) => !manualSection(read(page), anchor));
  expect(empty.map(([link]) => link)).toEqual([]);

  const [bundled = ''] = /docs\/\S+\.md/.exec(readFileSync(join(import.meta.dirname, 'runbook.tsx'), 'utf8')) ?? [];
  expect(links.map(([, page]) => `${folder}/${page}`).filter((page) => !matchesGlob(page, bundled))).toEqual([]);
});
