import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const MAIN = join(import.meta.dirname, '..', 'main.ts');
/** Prints the names of all resolved packages at exit. */
const HOOK = `import { registerHooks } from 'node:module';
const loaded = new Set();
registerHooks({
  resolve(specifier, context, next) {
    if (/^@etcd-ops\\/(?!texts(?:\\/parse)?$|core\\/(?:addresses|history-position|providers|remedy|retention-policy)$)|^zod$|^yaml$/.test(specifier)) loaded.add(specifier);
    return next(specifier, context);
  },
});
process.on('exit', () => console.error('LOADED ' + [...loaded].join(' ')));`;

/** Keeps help below 150 ms: it may load the tables of the commands, but not their implementation. */
test.each([
  { args: ['--help'] },
  { args: ['restore', '--help'] },
  { args: ['snapshot', '--help'] },
  { args: ['help', 'storage'] },
  { args: ['version'] },
  { args: ['-v'] },
  { args: ['completion', 'bash'] },
])('etcd-ops $args loads only the texts and the lists of providers and policies', ({ args }) => {
  const hook = `data:text/javascript,${encodeURIComponent(HOOK)}`;
  // Remove ETCD_OPS_ environment variables. An unknown one would load the core package, to search for similar names.
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('ETCD_OPS_')));
  const { status, stderr } = spawnSync(process.execPath, ['--import', hook, MAIN, ...args], { encoding: 'utf8', env });
  expect(status, stderr).toBe(0);
  expect(stderr.split('\n')).toContain('LOADED ');
});
