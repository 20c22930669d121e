import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { COMMANDS } from '@etcd-ops/cli';
import { Ajv } from 'ajv';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { settingsSchemas } from './settings-schemas.ts';

const ROOT = join(import.meta.dirname, '..', '..', '..');
const schemas = settingsSchemas(COMMANDS);
const ajv = new Ajv({ strict: false, validateFormats: false, code: { optimize: false }, inlineRefs: false });
const validators = {
  config: ajv.compile(schemas['config.schema.json']!),
  clusters: ajv.compile(schemas['clusters.schema.json']!),
};

test.each(Object.keys(schemas))('deploy/schemas/%s matches the code', (name) => {
  const stored: unknown = JSON.parse(readFileSync(join(ROOT, 'deploy', 'schemas', name), 'utf8'));
  expect(stored, 'run: node tools/docs/src/write-docs.ts').toEqual(schemas[name]);
});

test.each([
  { schema: 'config', page: 'COMMANDS.md' },
  { schema: 'clusters', page: 'operations/fleet.md' },
] as const)('the first example of $page is valid', ({ schema, page }) => {
  const [, example] = /```yaml\n(.*?)```/s.exec(readFileSync(join(ROOT, 'docs', page), 'utf8'))!;
  expect(validators[schema](parse(example!)), JSON.stringify(validators[schema].errors)).toBe(true);
});

test.each([
  ['config', 'preset: recommended\nca-cert: a\nenable-compression: yes\nverify: { prove: true }', true],
  ['config', 'verify: sha256', true],
  ['config', 'bukket: a', false],
  ['config', 'yes: true', false],
  ['config', 'storage-provider: FTP', false],
  ['config', 'list: { max-backups: 3 }', false],
  ['config', 'snapshot: { once: often }', false],
  ['clusters', 'x-a: 1\nclusters: [{ name: a, endpoints: a:1, store: { bucket: "s3://b/c", region: x } }]', true],
  ['clusters', 'defaults: { retention: { keepWithinMs: 1w } }\nclusters: [{ name: a }]', true],
  ['clusters', 'clusters: [{ endpoints: [a:1] }]', false],
  ['clusters', 'clusters: [{ name: a, snapshots: { codek: zstd } }]', false],
  ['clusters', 'clusters: [{ name: a, retention: { keepDaily: many } }]', false],
  ['clusters', 'preset: best\nclusters: [{ name: a }]', false],
] as const)('%s: %j is valid: %s', (schema, text, isValid) => {
  expect(validators[schema](parse(text))).toBe(isValid);
});
