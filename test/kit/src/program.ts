import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '..', '..', '..');

/**
 * The file that Node runs as `etcd-ops`. `bin/test` names the bundle that users get: its commands start with half the work of the sources,
 * which run where the test runner was started directly, so that an edit needs no new bundle.
 */
export function programMain(): string {
  return process.env['ETCD_OPS_TEST_PROGRAM'] ?? join(ROOT, 'packages', 'cli', 'src', 'main.ts');
}

/** Arguments for Node that run a service as in its image. */
export function serviceMain(name: string): string[] {
  const program = process.env['ETCD_OPS_TEST_PROGRAM'];
  return program === undefined ? [join(ROOT, 'services', name, 'src', 'main.ts')] : [program, 'service', name];
}
