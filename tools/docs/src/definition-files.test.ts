import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { definitionFiles } from './definition-files.ts';

const FOLDER = join(import.meta.dirname, '..', '..', '..', 'deploy', 'helm', 'etcd-ops', 'crds');

test("the chart's definitions of resources are those of the schemas; write-docs.ts renews them", () => {
  const files = readdirSync(FOLDER).map((name) => [name, readFileSync(join(FOLDER, name), 'utf8')]);
  expect(Object.fromEntries(files)).toEqual(definitionFiles());
});
