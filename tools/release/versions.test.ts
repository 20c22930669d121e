import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { versions } from './versions.ts';

test('all packages, images and the newest part of CHANGELOG.md name one version', () => {
  const all = versions();
  const { version } = all.find(({ path }) => path === 'package.json')!;
  expect(all.length).toBeGreaterThan(15);
  expect(all.filter((place) => place.version !== version)).toEqual([]);
  const changes = readFileSync(join(import.meta.dirname, '..', '..', 'CHANGELOG.md'), 'utf8');
  expect(/^## (\d\S+)/m.exec(changes)?.[1]).toBe(version);
});
