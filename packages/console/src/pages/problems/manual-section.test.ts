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

test('a page without an anchor is shown whole, below its title', () => {
  expect(manualSection(PAGE, '')).toMatch(/^\*\*It is full.*正文$/su);
});
