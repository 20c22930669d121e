import { join } from 'node:path';
import type { CliResult, Production, UserShell } from '../fixture/index.ts';

export const configOf = ({ home }: UserShell): string => join(home, '.config', 'etcd-ops', 'config.yaml');

/**
 * Runs `init`, the only command that is given the bucket credentials. It names the configuration file, because root's default is in /etc.
 */
export async function runInit(production: Production, shell: UserShell, flags: readonly string[]): Promise<CliResult> {
  return await shell.run(['init', ...production.bucketFlags, '--config', configOf(shell), ...flags], {
    env: production.s3.variables,
  });
}

/** Returns the flags for the host of one member, because this machine has other etcds, too. */
export function besideMember({ hosts, tlsFlags }: Production, index: 0 | 1 | 2): string[] {
  return ['--role', 'host', '--endpoints', hosts[index].member.endpoint, ...tlsFlags];
}
