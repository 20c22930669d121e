import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PATTERN, REQUIRES, type Interfaces } from './interfaces.ts';

export const FIXTURES = join(import.meta.dirname, 'fixtures');

/** Returns the recorded releases, oldest first. */
export function recordedReleases(): string[] {
  const releases = readdirSync(FIXTURES).flatMap((name) => /^interfaces-(.+)\.txt$/.exec(name)?.[1] ?? []);
  return releases.toSorted((left, right) => left.localeCompare(right, 'en', { numeric: true }));
}

/**
 * Reads the recorded interfaces of a release. Its file has a line `interface: name name ...` with only the names that the release added.
 */
export function readRecorded(release: string): Interfaces {
  const lines = readFileSync(join(FIXTURES, `interfaces-${release}.txt`), 'utf8')
    .trimEnd()
    .split('\n');
  return Object.fromEntries(
    lines.map((line) => {
      const [section = '', names] = line.replace(/:$/, '').split(': ');
      return [section, names?.split(' ') ?? []];
    }),
  );
}

export function record(release: string, interfaces: Interfaces): void {
  const earlier = recordedReleases()
    .filter((one) => one !== release)
    .map(readRecorded);
  const lines = Object.entries(interfaces).flatMap(([section, names]) => {
    const lists = earlier.map((one) => one[section]).filter((list) => list !== undefined);
    const known = new Set(lists.flat());
    const added = names.filter((name) => !known.has(name) && !name.includes(PATTERN));
    const isSame = added.length === 0 && (!section.endsWith(REQUIRES) || names.length === known.size);
    if (lists.length > 0 && isSame) return [];
    return `${[`${section}:`, ...(section.endsWith(REQUIRES) ? names : added)].join(' ')}\n`;
  });
  writeFileSync(join(FIXTURES, `interfaces-${release}.txt`), lines.join(''));
}
