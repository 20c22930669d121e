import { join } from 'node:path';
import type { CliResult, Production, Seat } from '../fixture/index.ts';

export const configOf = ({ home }: Seat): string => join(home, '.config', 'etcd-ops', 'config.yaml');

/** Only this call has the keys of the bucket. The file is named, because that of root is in /etc. */
export async function runInit(production: Production, seat: Seat, flags: readonly string[]): Promise<CliResult> {
  return await seat.run(['init', ...production.bucketFlags, '--config', configOf(seat), ...flags], {
    env: production.s3.variables,
  });
}

/** Returns the flags for the host of one member, because this machine has other etcds, too. */
export function besideMember({ hosts, tlsFlags }: Production, index: 0 | 1 | 2): string[] {
  return ['--role', 'host', '--endpoints', hosts[index].member.endpoint, ...tlsFlags];
}
