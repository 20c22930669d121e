import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';

const MAIN = join(import.meta.dirname, 'main.ts');
/** Prints the names that Node still has to resolve, and the importing modules. */
const HOOK = `import { writeFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
const left = [];
registerHooks({
  resolve(specifier, context, next) {
    left.push({ specifier, parent: context.parentURL });
    return next(specifier, context);
  },
});
process.on('exit', () => writeFileSync(process.env.LEFT_FILE, JSON.stringify(left)));`;

interface Left {
  specifier: string;
  parent?: string;
}

/** Runs Node, and returns the names that it had to resolve. */
async function resolvedBy(args: readonly string[]): Promise<Left[]> {
  const hook = `data:text/javascript,${encodeURIComponent(HOOK)}`;
  await using scratch = tempDir();
  // A file, because the list is longer than a pipe holds, and what an ending process has not written by then is lost.
  const file = scratch.file('left.json');
  spawnSync(process.execPath, ['--import', hook, ...args], { env: { ...process.env, LEFT_FILE: file } });
  return JSON.parse(readFileSync(file, 'utf8')) as Left[];
}

test('a command that loads the core leaves only few names for Node to resolve', async () => {
  const args = [MAIN, 'list', '--bucket', import.meta.dirname, '--cluster-name', 'none', '-o', 'json'];
  const left = (await resolvedBy(args)).filter(({ parent }) => !/\/(main|quick-resolution)\.ts$/.test(parent ?? ''));
  // Both packages were loaded.
  expect(left.map(({ specifier }) => specifier)).toEqual(expect.arrayContaining(['@etcd-ops/core', 'zod']));
  expect(left.filter(({ specifier }) => specifier.startsWith('.') && specifier.endsWith('.ts'))).toEqual([]);
  expect(left.filter(({ specifier }) => specifier.startsWith('node:'))).toEqual([]);
  expect(left.filter(({ specifier, parent }) => specifier.startsWith('.') && parent?.includes('/zod/'))).toEqual([]);
});
