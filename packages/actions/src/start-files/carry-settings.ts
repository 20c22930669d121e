import { ETCD_SETTINGS, spellSettings, typedValue } from './etcd-settings.ts';
import type { LearnedSettings } from './learn-settings.ts';
import { isUnresolved, MEMBER_FLAGS, type MemberConfig } from './member-config.ts';
import type { MemberStart, PlannedStart, SettingSources } from './member-start.ts';

export interface CarryOptions {
  /** The settings that the running members or the backup report. */
  learned: LearnedSettings;
  /** The etcd configuration that was passed with `--member-config`. */
  config: (MemberConfig & { path: string }) | undefined;
  /** Which values the user has set with flags. The configuration file does not override these values. */
  given: { dataDir: boolean; clientUrls: boolean; certificates: boolean };
}

/** Settings that must be the same on all members. A member with a different value can block writes, cause elections, or reject clients. */
const CLUSTER_WIDE_SETTINGS = [
  'quota-backend-bytes',
  'auto-compaction-mode',
  'auto-compaction-retention',
  'heartbeat-interval',
  'election-timeout',
  'snapshot-count',
  'max-request-bytes',
  'max-txn-ops',
  'auth-token',
  'cipher-suites',
];

/** Bootstrap flags of the old member. They are dropped, because the new member would start a separate cluster with them. */
const BOOTSTRAP = /^(?:force-new-cluster|discovery.*|proxy.*)$/;
/** Flags with addresses of one host. They are carried to another host only if they match `ANY_HOST`: loopback or a wildcard. */
const HOST_BOUND_FLAGS = ['listen-metrics-urls', 'listen-client-http-urls'];
const ANY_HOST = /^\w+:\/\/(?:localhost|127\.[\d.]+|0\.0\.0\.0|\[::1?\]):/;

/**
 * Completes the etcd flags of a restored or joining member, so that it runs with the same settings as the rest of its cluster. The
 * cluster's own settings take precedence over the configuration file. `sources` records where each setting came from, and which settings
 * were left out.
 */
export function carrySettings(planned: PlannedStart, { learned, config, given }: CarryOptions): MemberStart {
  // etcd writes a disabled quota as -1.
  const quota = learned.isQuotaOff === true ? -1 : learned.quotaBytes;
  const known = { ...learned.settings, ...(quota === undefined ? {} : { 'quota-backend-bytes': String(quota) }) };
  // `spellSettings` renames the settings for this etcd version, and lists those that it does not support as `refused`.
  const ofCluster = spellSettings(Object.entries(known).filter(isValid), planned.etcdVersion);
  // Without a configuration file, the TLS flags of the other members take its place.
  const { start, offered, leftOut } = applyMemberConfig(planned, config?.flags ?? learned.tls, given);
  const ofFile = spellSettings(offered, planned.etcdVersion);
  const settings = new Map([...ofFile.spelled, ...ofCluster.spelled]);
  // `taken` are the settings that come only from the file.
  const taken = [...ofFile.spelled.keys()].filter((name) => !ofCluster.spelled.has(name));
  const differing = [...ofCluster.spelled].flatMap(([name, written]) => {
    const inFile = ofFile.spelled.get(name);
    return inFile === undefined || isSame(name, inFile, written) ? [] : [{ name, written, inFile }];
  });
  // Set the compaction mode explicitly, to the default of the command-line flag. etcd 3.4 and 3.5 do not apply that default when they read
  // a configuration file, and then fail to start.
  if (settings.has('auto-compaction-retention') && !settings.has('auto-compaction-mode')) {
    settings.set('auto-compaction-mode', 'periodic');
  }
  // A setting that the configuration does not list is known to have its default value. The exception is a configuration that refers to
  // another file, because that file may contain the setting.
  const isComplete = config !== undefined && !config.flags.has('config-file');
  const sources: SettingSources = {
    learned: [...ofCluster.spelled.keys()],
    file: config === undefined ? undefined : { path: config.path, taken },
    ...(config === undefined && taken.length > 0 ? { likeOthers: taken } : {}),
    differing,
    leftOut: [...new Set([...ofCluster.refused, ...ofFile.refused, ...leftOut])],
    unknown: isComplete ? [] : CLUSTER_WIDE_SETTINGS.filter((name) => !settings.has(name)),
  };
  return { ...start, settings: Object.fromEntries(settings), sources };
}

/** Takes the directories, addresses and certificates that apply to this member from the configuration. Returns the other settings too. */
function applyMemberConfig(
  planned: PlannedStart,
  config: ReadonlyMap<string, string> | undefined,
  given: CarryOptions['given'],
): { start: PlannedStart; offered: [string, string][]; leftOut: string[] } {
  const all = [...(config ?? [])].filter(([name]) => !BOOTSTRAP.test(name));
  const leftOut = all.filter(([, value]) => isUnresolved(value)).map(([name]) => name);
  const flags = new Map(all.filter(([, value]) => !isUnresolved(value)));
  const urls = (name: string): string[] | undefined =>
    flags
      .get(name)
      ?.split(',')
      .map((url) => url.trim());
  // Directories and addresses apply only if the configuration is of this same member.
  const isSameHost =
    urls('initial-advertise-peer-urls')?.some((url) => planned.advertisePeerUrls.includes(url)) === true;
  const start = { ...planned };
  if (!given.dataDir && (isSameHost || flags.get('name') === planned.name)) {
    start.dataDir = flags.get('data-dir') ?? start.dataDir;
  }
  // The WAL directory is not carried over, because it may still contain the WAL of the old member.
  if (flags.has('wal-dir') && start.walDir === undefined) leftOut.push('wal-dir');
  if (isSameHost) start.listenPeerUrls = urls('listen-peer-urls') ?? start.listenPeerUrls;
  const advertised = urls('advertise-client-urls');
  if (
    isSameHost &&
    advertised !== undefined &&
    (!given.clientUrls || advertised.join() === start.advertiseClientUrls.join())
  ) {
    start.advertiseClientUrls = advertised;
    start.listenClientUrls = urls('listen-client-urls') ?? start.listenClientUrls;
  }
  const isElsewhere = (name: string): boolean =>
    HOST_BOUND_FLAGS.includes(name) && !isSameHost && !urls(name)!.every((url) => ANY_HOST.test(url));
  // etcd serves metrics and HTTP with the certificate for clients, and needs the one for peers to dial the other members too.
  const furtherUrls = HOST_BOUND_FLAGS.flatMap((name) => (flags.has(name) && !isElsewhere(name) ? urls(name)! : []));
  const peerUrls = start.initialCluster.split(',').map((entry) => entry.slice(entry.indexOf('=') + 1));
  const isClientSecure = isSecure([...start.listenClientUrls, ...start.advertiseClientUrls, ...furtherUrls]);
  const isPeerSecure = isSecure([...start.listenPeerUrls, ...start.advertisePeerUrls, ...peerUrls]);
  // If the configuration has its own certificates for clients or peers, they replace the planned ones.
  const hasOwnTls = (prefix: string): boolean =>
    !given.certificates &&
    ((flags.has(`${prefix}cert-file`) && flags.has(`${prefix}key-file`)) ||
      typedValue('boolean', flags.get(`${prefix}auto-tls`) ?? '') === true);
  const ownTls = {
    'client-transport-security': isClientSecure && hasOwnTls(''),
    'peer-transport-security': isPeerSecure && hasOwnTls('peer-'),
  };
  if (!isClientSecure || ownTls['client-transport-security']) start.clientTls = undefined;
  if (!isPeerSecure || ownTls['peer-transport-security']) start.peerTls = undefined;
  // The remaining settings. Those that identify a member were handled above. A setting with a `section` is a TLS setting.
  const offered = [...flags].filter(([name]) => {
    const section = ETCD_SETTINGS.get(name)?.section;
    if (MEMBER_FLAGS.has(name)) return false;
    if (section !== undefined) return ownTls[section];
    if (isElsewhere(name)) leftOut.push(name);
    return !isElsewhere(name);
  });
  return { start, offered, leftOut };
}

function isSecure(urls: readonly string[]): boolean {
  return urls.some((url) => /^(?:https|unixs):/.test(url));
}

/** Checks that a setting has a value of its type, because settings from a backup are untrusted input. */
function isValid([name, value]: [string, string]): boolean {
  return typedValue(ETCD_SETTINGS.get(name)?.type ?? 'text', value) !== undefined;
}

/** Compares two values of an etcd setting. A quota of 0 means the default, which the cluster reports in bytes. */
function isSame(name: string, inFile: string, written: string): boolean {
  const { type } = ETCD_SETTINGS.get(name)!;
  const meant = name === 'quota-backend-bytes' && inFile === '0' ? String(2 ** 31) : inFile;
  return typedValue(type, meant) === typedValue(type, written);
}
