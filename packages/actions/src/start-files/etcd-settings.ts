/** How a value is written in etcd's configuration file. A duration is in nanoseconds, and a `flag` exists only on the command line. */
export type SettingType = 'text' | 'path' | 'integer' | 'boolean' | 'duration' | 'list' | 'flag' | 'flag path';

export interface EtcdSetting {
  type: SettingType;
  /** The first and the last minor version of etcd 3 that support the flag. etcd refuses to start with an unknown flag. */
  since: number;
  until: number;
  /** The setting's section in the configuration file, if it is not a top-level key with the name of the flag. */
  section?: 'client-transport-security' | 'peer-transport-security';
  key?: string;
}

/** Describes settings of one type. `names` are separated by spaces, and `since` and `until` are minor versions of etcd 3. */
const of = (type: SettingType, names: string, since = 4, until = Infinity): [string, EtcdSetting][] =>
  names.split(' ').map((name) => [name, { type, since, until }]);

/** Describes flags that lost their `experimental-` prefix in etcd 3.6. That version accepts both names, and 3.7 only the new one. */
const graduated = (type: SettingType, names: string, since = 4): [string, EtcdSetting][] =>
  names.split(' ').flatMap((name) => [...of(type, name, 6), ...of(type, `experimental-${name}`, since, 6)]);

/** Describes a TLS setting, which has a `client` flag and a `peer` flag, and the same `key` in both sections of the file. */
const tls = (type: SettingType, key: string, client: string, peer: string, since = 4): [string, EtcdSetting][] => [
  [client, { type, since, until: Infinity, section: 'client-transport-security', key }],
  [peer, { type, since, until: Infinity, section: 'peer-transport-security', key }],
];

/**
 * The settings that can be written to the generated files that start etcd, by flag name. Source: embed/config.go and `etcd --help` of 3.4
 * to 3.7, and embed/config.go of the 3.8 development branch.
 */
export const ETCD_SETTINGS: ReadonlyMap<string, EtcdSetting> = new Map([
  ...of('integer', 'quota-backend-bytes snapshot-count max-wals heartbeat-interval election-timeout'),
  ...of('integer', 'max-snapshots', 4, 7),
  ...of(
    'integer',
    'backend-batch-limit max-txn-ops max-request-bytes max-concurrent-streams bcrypt-cost auth-token-ttl',
  ),
  ...of('integer', 'self-signed-cert-validity', 5),
  ...of('integer', 'snapshot-catchup-entries max-learners', 6),
  ...of('integer', 'experimental-max-learners experimental-snapshot-catchup-entries', 5, 6).map(asFlagOnly),
  ...of('duration', 'backend-batch-interval grpc-keepalive-min-time grpc-keepalive-interval grpc-keepalive-timeout'),
  ...of('boolean', 'initial-election-tick-advance strict-reconfig-check pre-vote enable-pprof enable-grpc-gateway'),
  ...of('boolean', 'enable-v2', 4, 5),
  ...of('boolean', 'enable-log-rotation', 5),
  ...of('boolean', 'experimental-initial-corrupt-check experimental-enable-lease-checkpoint', 4, 6),
  ...of('boolean', 'experimental-enable-lease-checkpoint-persist', 4, 6),
  ...of('boolean', 'experimental-compact-hash-check-enabled experimental-stop-grpc-service-on-defrag', 5, 6),
  ...of('text', 'auto-compaction-mode auto-compaction-retention auth-token cors host-whitelist'),
  ...of('text', 'tls-min-version tls-max-version metrics listen-metrics-urls listen-client-http-urls logger log-level'),
  ...of('text', 'backend-bbolt-freelist-type log-rotation-config-json', 5),
  ...of('text', 'v2-deprecation', 5, 7),
  ...of('text', 'experimental-backend-bbolt-freelist-type', 4, 4),
  ...of('text', 'feature-gates log-format', 6),
  ...of('list', 'cipher-suites log-outputs'),
  ...of('flag', 'socket-reuse-port socket-reuse-address raft-read-timeout raft-write-timeout', 5),
  ...of('flag path', 'client-crl-file peer-crl-file'),
  ...graduated('duration', 'corrupt-check-time watch-progress-notify-interval warning-apply-duration'),
  ...graduated('duration', 'compact-hash-check-time compaction-sleep-interval downgrade-check-time', 5),
  ...graduated('integer', 'compaction-batch-limit'),
  ...graduated('integer', 'bootstrap-defrag-threshold-megabytes', 5),
  ...graduated('boolean', 'memory-mlock', 5),
  ...tls('path', 'cert-file', 'cert-file', 'peer-cert-file'),
  ...tls('path', 'key-file', 'key-file', 'peer-key-file'),
  ...tls('path', 'trusted-ca-file', 'trusted-ca-file', 'peer-trusted-ca-file'),
  ...tls('path', 'client-cert-file', 'client-cert-file', 'peer-client-cert-file', 5),
  ...tls('path', 'client-key-file', 'client-key-file', 'peer-client-key-file', 5),
  ...tls('boolean', 'client-cert-auth', 'client-cert-auth', 'peer-client-cert-auth'),
  ...tls('boolean', 'auto-tls', 'auto-tls', 'peer-auto-tls'),
  ...tls('list', 'allowed-hostname', 'client-cert-allowed-hostname', 'peer-cert-allowed-hostname'),
  [
    'peer-cert-allowed-cn',
    { type: 'list', since: 4, until: Infinity, section: 'peer-transport-security', key: 'allowed-cn' },
  ],
]);

function asFlagOnly([name, setting]: [string, EtcdSetting]): [string, EtcdSetting] {
  return [name, { ...setting, type: 'flag' }];
}

/** Boolean flags that became feature gates in etcd 3.6. Source: etcd server/features/etcd_gate.go. */
const GATES: Readonly<Record<string, string>> = {
  'experimental-initial-corrupt-check': 'InitialCorruptCheck',
  'experimental-compact-hash-check-enabled': 'CompactHashCheck',
  'experimental-enable-lease-checkpoint': 'LeaseCheckpoint',
  'experimental-enable-lease-checkpoint-persist': 'LeaseCheckpointPersist',
  'experimental-stop-grpc-service-on-defrag': 'StopGRPCServiceOnDefrag',
};

/**
 * Renames settings to the names that this etcd version expects. Each setting gets only one name, because etcd 3.6 rejects a setting that is
 * given under both its old and its new name. `refused` lists the settings that this version does not support.
 */
export function spellSettings(
  settings: Iterable<readonly [string, string]>,
  etcdVersion: string,
): { spelled: Map<string, string>; refused: string[] } {
  const minor = Number(etcdVersion.split('.')[1]);
  const isKnown = (name: string): boolean => {
    const setting = ETCD_SETTINGS.get(name);
    return setting !== undefined && setting.since <= minor && minor <= setting.until;
  };
  const spelled = new Map<string, string>();
  const refused: string[] = [];
  const gates: string[] = [];
  for (const [given, value] of settings) {
    const plain = given.replace(/^experimental-/, '');
    const name = [plain, `experimental-${plain}`].find(isKnown);
    if (isKnown('feature-gates') && given in GATES) gates.push(`${GATES[given]}=${value}`);
    else if (name === 'feature-gates') gates.push(value);
    else if (name === undefined) refused.push(given);
    else spelled.set(name, value);
  }
  if (gates.length > 0) spelled.set('feature-gates', gates.join(','));
  return { spelled, refused };
}

const NANOSECONDS: Readonly<Record<string, number>> = { h: 36e11, m: 6e10, s: 1e9, ms: 1e6, us: 1e3, µs: 1e3, ns: 1 };
const DURATION_PART = /(\d+(?:\.\d*)?|\.\d+)(h|ms|m|s|us|µs|ns)/g;

/** Converts a flag's value to its form in the configuration file. Undefined if etcd would reject it. Source: Go's strconv and time. */
export function typedValue(type: SettingType, text: string): string | string[] | boolean | bigint | undefined {
  switch (type) {
    case 'integer':
      return /^[+-]?\d+$/.test(text) ? BigInt(text) : undefined;
    case 'boolean':
      return /^(?:1|t|true|0|f|false)$/i.test(text) ? /^[1t]/i.test(text) : undefined;
    case 'duration': {
      // A duration such as `1h30m` must consist of nothing but its parts.
      if (text !== '0' && text.replaceAll(DURATION_PART, '') !== '') return undefined;
      const parts = [...text.matchAll(DURATION_PART)].map(([, count, unit]) => Number(count) * NANOSECONDS[unit!]!);
      const total = Math.round(parts.reduce((sum, part) => sum + part, 0));
      return Number.isFinite(total) ? BigInt(total) : undefined;
    }
    case 'list':
      return text.split(',');
    default:
      return /[\n\r\0]/.test(text) ? undefined : text;
  }
}

/** Converts a duration from the nanoseconds of the configuration file to the text of a flag, in the largest unit that fits. */
export function durationText(nanoseconds: bigint): string {
  const [unit, size] = Object.entries(NANOSECONDS).find(([, one]) => nanoseconds % BigInt(one) === 0n)!;
  return `${nanoseconds / BigInt(size)}${unit}`;
}
