import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { COMMAND_VARIABLES } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { unlisted } from './listed-differences.ts';

const ROOT = join(import.meta.dirname, '..', '..', '..');
const SHARED_SET_UP = [
  'vitest.config.ts',
  'test/kit/src/*.ts',
  'test/src/fixture/*.ts',
  'test/src/operator/installed-chart.ts',
];
/** These say where things are, as a user does. */
const ADDRESS = /^ETCD_OPS_(?:BUCKET|STORE_ENDPOINT|CLUSTER_NAME|ENDPOINTS|CACERT|CERT|KEY|IDENTITY_FILE)$/;

test('test/README.md lists each variable that the kit and the fixtures give the product', () => {
  const found = globSync(SHARED_SET_UP, { cwd: ROOT })
    .filter((path) => !path.endsWith('.test.ts'))
    .flatMap((path) => readFileSync(join(ROOT, path), 'utf8').match(/\bETCD_OPS_(?!TEST_)\w+(?=: )/g) ?? [])
    .filter((name) => !ADDRESS.test(name));
  expect(found).toContain('ETCD_OPS_DELTA_SNAPSHOT_PERIOD');
  expect(unlisted([...found, ...Object.keys(COMMAND_VARIABLES)])).toEqual([]);
});

test('a name counts only as a whole, and only in that table', () => {
  expect(unlisted(['standby', 'stand', 'test/kit'])).toEqual(['stand', 'test/kit']);
});
