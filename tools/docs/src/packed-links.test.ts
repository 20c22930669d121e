import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';

const ROOT = join(import.meta.dirname, '../../..');
const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

test('the `files` of package.json have all of deploy that the manual links to', () => {
  const { files } = JSON.parse(read('package.json')) as { files: string[] };
  const linked = globSync('docs/**/*.md', { cwd: ROOT }).flatMap((page) =>
    [...read(page).matchAll(/\]\(((?:\.\.\/)+deploy\/[^)#]*)/g)].map(([, link]) => join(dirname(page), link!)),
  );
  expect(linked).toContain('deploy/prometheus');
  expect(linked.filter((path) => !files.some((packed) => `${path}/`.startsWith(`${packed}/`)))).toEqual([]);
});
