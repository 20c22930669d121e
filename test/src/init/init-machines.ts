import { join } from 'node:path';
import type { CliResult, Production, UserShell } from '../fixture/index.ts';

export const configOf = ({ home }: UserShell): string => join(home, '.config', 'etcd-ops', 'config.yaml');

/** Only this call has the keys of the bucket. The file is named, because that of root is in /etc. */
export async function runInit(production: Production, shell: UserShell, flags: readonly string[]): Promise<CliResult> {
  return await shell.run(['init', ...production.bucketFlags, '--config', configOf(shell), ...flags], {
    env: production.s3.variables,
  });
}

/** Returns the flags for the host of one member, because this machine has other etcds, too. */
export function besideMember({ hosts, tlsFlags }: Production, index: 0 | 1 | 2): string[] {
  return ['--role', 'host', '--endpoints', hosts[index].member.endpoint, ...tlsFlags];
}
