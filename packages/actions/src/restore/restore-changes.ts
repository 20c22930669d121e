import type { RestoreChanges } from '@etcd-ops/bus';
import { DEFAULT_QUOTA_BYTES, durationMs, EtcdOpsError, keyBytes, type RestoreOptions } from '@etcd-ops/core';
import { ValueError } from '@etcd-ops/messages';
import { parseHistory } from '@etcd-ops/values';

/** `leaseUnknownTtl` is `leaseUnknownTtlSeconds` in the syntax of the flag, as requests over NATS may have it. */
export type WantedChanges = { [Name in keyof RestoreChanges]?: RestoreChanges[Name] | undefined } & {
  leaseUnknownTtl?: string | undefined;
};

/** The same changes as options of the engine. */
export type StateChanges = Pick<
  RestoreOptions,
  'bumpRevision' | 'leases' | 'leaseUnknownTtlSeconds' | 'dropAlarms' | 'keepHistory' | 'onlyPrefixes' | 'quotaBytes'
> & {
  safeBump: boolean;
};

/** Formats an option as the caller writes it: `--bump-revision 5`, or `"bumpRevision":5`. */
export type SayChange = (name: keyof WantedChanges, value?: string | number) => string;

const asField: SayChange = (name, value) =>
  value === undefined ? name : `${JSON.stringify(name)}:${JSON.stringify(value)}`;

/** @throws EtcdOpsError USAGE for options that contradict each other, named as the caller writes them. */
export function settleChanges(wanted: WantedChanges, say: SayChange = asField): StateChanges {
  // Every option has an entry, so that a new one cannot be accepted and then dropped.
  const settled: Record<keyof RestoreChanges, Partial<StateChanges>> = {
    leases: { leases: wanted.leases ?? 'renew' },
    leaseUnknownTtlSeconds: unknownTtl(wanted, say),
    bumpRevision: { bumpRevision: bump(wanted, say) },
    // Part of every bump.
    markCompacted: {},
    safeBump: { safeBump: wanted.safeBump ?? false },
    clearAlarms: { dropAlarms: wanted.clearAlarms ?? false },
    keepHistory: history(wanted, say),
    onlyPrefix: prefixes(wanted, say),
    quotaBackendBytes: quota(wanted),
  };
  return Object.assign({}, ...Object.values(settled)) as StateChanges;
}

function bump(
  { bumpRevision, safeBump = false, markCompacted = false }: WantedChanges,
  say: SayChange,
): number | undefined {
  // 0 means none, as in etcdutl.
  const by = bumpRevision === 0 ? undefined : bumpRevision;
  if (by !== undefined && safeBump) {
    throw usage(`${say('bumpRevision')} and ${say('safeBump')} contradict each other`, 'Remove one of them.');
  }
  // etcdutl also requires both: with a bump alone, watchers would continue in a history that is not theirs.
  if (by !== undefined && !markCompacted) {
    throw usage(
      `${say('bumpRevision')} needs ${say('markCompacted')}`,
      `Write ${say('bumpRevision', by)} and ${say('markCompacted')}, or let ${say('safeBump')} choose.`,
    );
  }
  if (markCompacted && by === undefined && !safeBump) {
    throw usage(
      `${say('markCompacted')} has no effect without a raised revision`,
      `Add ${say('bumpRevision')}, or let ${say('safeBump')} choose it.`,
    );
  }
  return by;
}

function unknownTtl(wanted: WantedChanges, say: SayChange): Pick<StateChanges, 'leaseUnknownTtlSeconds'> {
  const { leases, leaseUnknownTtl, leaseUnknownTtlSeconds } = wanted;
  if (leaseUnknownTtl !== undefined && leaseUnknownTtlSeconds !== undefined) {
    throw usage('leaseUnknownTtl and leaseUnknownTtlSeconds are the same', 'Remove one of them.');
  }
  const seconds = leaseUnknownTtl === undefined ? leaseUnknownTtlSeconds : durationMs(leaseUnknownTtl)! / 1000;
  if (seconds === undefined) return {};
  if (leases === 'drop') {
    throw usage(`${say('leases', 'drop')} and ${say('leaseUnknownTtl')} contradict each other`, 'Remove one of them.');
  }
  if (seconds < 1 || !Number.isInteger(seconds)) {
    throw usage(
      `${say('leaseUnknownTtl', `${seconds}s`)} is not possible`,
      'etcd counts TTLs in whole seconds, from 1s on.',
    );
  }
  return { leaseUnknownTtlSeconds: seconds };
}

function history({ keepHistory }: WantedChanges, say: SayChange): Pick<StateChanges, 'keepHistory'> {
  if (keepHistory === undefined) return {};
  try {
    return { keepHistory: parseHistory(String(keepHistory)) };
  } catch (error) {
    if (!(error instanceof ValueError)) throw error;
    throw usage(`${say('keepHistory', keepHistory)} is not possible`, error.message);
  }
}

function prefixes(
  { onlyPrefix, keepHistory = 'none' }: WantedChanges,
  say: SayChange,
): Pick<StateChanges, 'onlyPrefixes'> {
  if (onlyPrefix === undefined) return {};
  if (onlyPrefix.includes('')) {
    throw usage(`${say('onlyPrefix')} is empty`, 'Name a prefix, or leave it out to restore all keys.');
  }
  if (history({ keepHistory }, say).keepHistory?.kind !== 'none') {
    throw usage(
      `${say('onlyPrefix')} and ${say('keepHistory', keepHistory)} contradict each other`,
      'A part of the keys is restored without history; remove one of them.',
    );
  }
  return { onlyPrefixes: onlyPrefix.map(keyBytes) };
}

/** Source: etcd server/storage/quota.go, NewBackendQuota. */
function quota({ quotaBackendBytes: bytes }: WantedChanges): Pick<StateChanges, 'quotaBytes'> {
  if (bytes === undefined) return {};
  return { quotaBytes: bytes < 0 ? Infinity : bytes === 0 ? DEFAULT_QUOTA_BYTES : bytes };
}

function usage(message: string, remedy: string): EtcdOpsError {
  return new EtcdOpsError('USAGE', { message, remedy });
}
