import { describeQuota, type MemberSettings } from '@etcd-ops/core';
import type { EtcdTlsAccess } from './access.ts';
import { bodyOf, getFromEtcd } from './etcd-http.ts';
import type { MemberStatus } from './etcd-member.ts';
import { readQuotaMetric } from './member-metrics.ts';

/** etcd's boolean flags. They take no value, so the argument after such a flag is not its value. */
const SWITCHES = [
  'pre-vote',
  'strict-reconfig-check',
  'initial-election-tick-advance',
  'experimental-initial-corrupt-check',
  'experimental-compact-hash-check-enabled',
  'experimental-enable-lease-checkpoint',
  'experimental-enable-lease-checkpoint-persist',
];

/** Flags that etcd 3.6 renamed by dropping `experimental-`. */
const GRADUATED = [
  'corrupt-check-time',
  'compact-hash-check-time',
  'compaction-batch-limit',
  'compaction-sleep-interval',
  'watch-progress-notify-interval',
  'warning-apply-duration',
  'max-learners',
  'snapshot-catchup-entries',
  'backend-bbolt-freelist-type',
];

/** Flags of etcd that members of a cluster normally share. None holds a path, an address or a secret. */
const TUNING_FLAGS: ReadonlySet<string> = new Set([
  'quota-backend-bytes',
  'auto-compaction-mode',
  'auto-compaction-retention',
  'heartbeat-interval',
  'election-timeout',
  'snapshot-count',
  'max-snapshots',
  'max-wals',
  'max-request-bytes',
  'max-txn-ops',
  'max-concurrent-streams',
  'backend-batch-interval',
  'backend-batch-limit',
  'grpc-keepalive-min-time',
  'grpc-keepalive-interval',
  'grpc-keepalive-timeout',
  'auth-token-ttl',
  'bcrypt-cost',
  'feature-gates',
  ...SWITCHES,
  ...GRADUATED.flatMap((name) => [name, `experimental-${name}`]),
]);

/** Matches numbers, durations, words and lists of feature gates. These values are safe to write into any generated file. */
const VALUE = /^[\w.,=+-]{1,1024}$/;

/** Reads a member's quota from its status (etcd 3.6 and newer), or else from its metrics. The result is empty if neither has it. */
export async function readMemberQuota(
  endpoint: string,
  access: { tls?: EtcdTlsAccess | undefined },
  status?: Pick<MemberStatus, 'quotaBytes' | 'memberId'>,
): Promise<Omit<MemberSettings, 'settings'>> {
  // `||` also skips 0, which the first releases of etcd 3.6 report when the default quota applies.
  const quota = status?.quotaBytes || (await readQuotaMetric(endpoint, access, status?.memberId));
  return describeQuota(quota === 0 || !Number.isSafeInteger(quota) ? undefined : quota);
}

/**
 * Reads the configuration that a running member exposes, and never throws. The member's command line is in `/debug/vars` (Go's expvar,
 * served by etcd's `etcdhttp.HandleDebug`). Settings from environment variables or a file are not exposed, so the value of an absent flag
 * is unknown.
 */
export async function readMemberSettings(
  endpoint: string,
  access: { tls?: EtcdTlsAccess | undefined },
  status?: Pick<MemberStatus, 'quotaBytes' | 'memberId'>,
): Promise<MemberSettings> {
  const [quota, args] = await Promise.all([
    readMemberQuota(endpoint, access, status),
    readCommandLine(endpoint, access.tls),
  ]);
  const settings = tuningFlags(args);
  if (quota.isQuotaOff === true) settings['quota-backend-bytes'] = '-1';
  if (quota.quotaBytes !== undefined) settings['quota-backend-bytes'] = String(quota.quotaBytes);
  return Object.keys(settings).length === 0 ? quota : { ...quota, settings };
}

/** Picks the tuning flags from the arguments of etcd. */
export function tuningFlags(args: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    [...parseFlags(args)].filter(([name, value]) => TUNING_FLAGS.has(name) && VALUE.test(value)),
  );
}

/** Reads the flags on a running member's command line. The result is empty if the member does not expose them. Values may be secret. */
export async function readMemberFlags(endpoint: string, tls: EtcdTlsAccess | undefined): Promise<Map<string, string>> {
  return parseFlags(await readCommandLine(endpoint, tls));
}

/** Parses arguments as Go's `flag` package does: with one or two dashes, and with the value after `=` or as the next argument. */
function parseFlags(args: readonly string[]): Map<string, string> {
  const flags = new Map<string, string>();
  for (const [index, arg] of args.entries()) {
    const [, name, inline] = /^--?([a-z][a-z0-9-]*)(?:=(.*))?$/s.exec(arg) ?? [];
    if (name === undefined) continue;
    // With a configuration file, etcd ignores all other flags.
    if (name === 'config-file' && inline !== '') return new Map();
    const isSwitch = SWITCHES.includes(name) || /(?:cert-auth|auto-tls)$/.test(name);
    const value = inline ?? (isSwitch ? 'true' : args[index + 1]);
    if (value !== undefined) flags.set(name, value);
  }
  return flags;
}

async function readCommandLine(endpoint: string, tls: EtcdTlsAccess | undefined): Promise<string[]> {
  try {
    const body = await getFromEtcd({ endpoint, tls, path: '/debug/vars' }, bodyOf);
    // Only this line is parsed, because etcd's other expvar values are not always valid JSON.
    const args: unknown = JSON.parse(/^"cmdline": (\[.*\]),?$/m.exec(body)?.[1] ?? '[]');
    // The first argument is the program.
    return Array.isArray(args) ? args.slice(1).map(String) : [];
  } catch {
    return [];
  }
}
