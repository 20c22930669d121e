import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { versions } from './versions.ts';

const ROOT = join(import.meta.dirname, '..', '..');

test('all packages, images and the newest part of CHANGELOG.md name one version', () => {
  const all = versions();
  const { version } = all.find(({ path }) => path === 'package.json')!;
  expect(all.length).toBeGreaterThan(15);
  expect(all.filter((site) => site.version !== version)).toEqual([]);
  const changes = readFileSync(join(ROOT, 'CHANGELOG.md'), 'utf8');
  expect(/^## (\d\S+)/m.exec(changes)?.[1]).toBe(version);
});

// A shell sorts 0.10.0 before 0.9.0, and apt installs the last file that it is given. A wildcard can therefore select an older download.
test('the manual names the version of each release file instead of using a wildcard', () => {
  const wildcards = globSync(['README*.md', 'docs/**/*.md'], { cwd: ROOT }).flatMap((path) =>
    [
      ...readFileSync(join(ROOT, path), 'utf8').matchAll(/etcd-ops[-_](?:compose-)?\*\S*\.(?:deb|rpm|tgz|tar\.gz)/g),
    ].map(([name]) => `${path}: ${name}`),
  );
  expect(wildcards).toEqual([]);
});
