import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { JSON_FIELDS } from '../json-fields.ts';
import { FIXTURES } from './recorded-interfaces.ts';
import { RETIRED_FIELDS } from './retired-fields.ts';

/** Returns true if a path is a current field, is the parent of current fields, or is inside an object with arbitrary keys. */
function isKept(path: string, today: readonly string[]): boolean {
  const own = path.replace(/\.\*$/, '');
  if (RETIRED_FIELDS.some((field) => own === field || own.endsWith(`.${field}`))) return true;
  return today.some(
    (one) =>
      one === own ||
      one.startsWith(`${own}.`) ||
      one.startsWith(`${own}[`) ||
      (one.endsWith('.*') && own.startsWith(one.slice(0, -1))),
  );
}

test('every JSON field that the manual of the previous release lists is still in its schema', () => {
  const file = join(FIXTURES, 'json-fields.json');
  const released = JSON.parse(readFileSync(file, 'utf8')) as Record<string, string>;
  const lost = Object.entries(released).flatMap(([command, paths]) => {
    const today = (JSON_FIELDS[command] ?? []).flatMap(({ fields }) => Object.keys(fields));
    return paths.split(' ').flatMap((path) => (isKept(path, today) ? [] : [`${command}: ${path}`]));
  });
  expect(Object.keys(released)).toContain('restore');
  expect(lost).toEqual([]);
});
