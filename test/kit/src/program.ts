import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '..', '..', '..');

/**
 * Returns the file that Node runs as `etcd-ops`. Under `bin/test`, this is the bundle that users get, which starts with half the work that
 * the sources need. If vitest was started directly, the sources are used, so that an edit needs no new bundle.
 */
export function programMain(): string {
  return process.env['ETCD_OPS_TEST_PROGRAM'] ?? join(ROOT, 'packages', 'cli', 'src', 'main.ts');
}

/** Returns the Node arguments that run a service in the same way as its container image does. */
export function serviceMain(name: string): string[] {
  const program = process.env['ETCD_OPS_TEST_PROGRAM'];
  return program === undefined ? [join(ROOT, 'services', name, 'src', 'main.ts')] : [program, 'service', name];
}
