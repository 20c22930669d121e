import { readFileSync } from 'node:fs';

const HEADING = '## Differences from an installation\n';

/** Returns the environment variables or settings that are missing from the table of differences in test/README.md. */
export function unlisted(names: Iterable<string>): string[] {
  const page = readFileSync(new URL('../../README.md', import.meta.url), 'utf8');
  const section = page.split(/^(?=## )/m).find((text) => text.startsWith(HEADING)) ?? '';
  const rows = section.split('\n').filter((line) => line.startsWith('|'));
  return [...new Set(names)].filter((name) => !rows.some((row) => row.includes(`\`${name}\``)));
}
