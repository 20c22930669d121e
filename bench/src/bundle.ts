import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { rolldown } from 'rolldown';

const ROOT = join(import.meta.dirname, '..', '..');

/** Returns the file that bin/etcd-ops runs. Any call of bin/etcd-ops bundles the sources first when they are newer. */
export async function bundledProgram(checkout = ROOT): Promise<string> {
  const programs = resolve(checkout, '.tools', 'program');
  await promisify(execFile)(resolve(checkout, 'bin', 'etcd-ops'), ['version']);
  const name = await readFile(join(programs, 'stamp'), 'utf8');
  return join(programs, name.trim(), 'lib', 'main.js');
}

/**
 * Bundles a script of this folder like the program, because the programs it is compared with are single files as well.
 * @returns its path in `directory`.
 */
export async function bundledScript(name: string, directory: string): Promise<string> {
  await using bundle = await rolldown({
    input: join(import.meta.dirname, name),
    platform: 'node',
    external: [/^node:/, 'ali-oss', 'apache-arrow', 'etcd3'],
    checks: { ineffectiveDynamicImport: false },
  });
  const file = `${basename(name, '.ts')}.mjs`;
  await bundle.write({ dir: directory, format: 'esm', entryFileNames: file, chunkFileNames: '[name]-[hash].mjs' });
  return join(directory, file);
}
