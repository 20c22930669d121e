import type { RestoreChanges } from '@etcd-ops/bus';
import { DEFAULT_QUOTA_BYTES, durationMs, EtcdOpsError, keyBytes, type RestoreOptions } from '@etcd-ops/core';
import { localize, ValueError } from '@etcd-ops/texts';
import { parseHistory } from '@etcd-ops/texts/parse';

/**
 * The requested changes to the restored data. Requests over NATS may also use `leaseUnknownTtl`. It is the same setting as
 * `leaseUnknownTtlSeconds`, but is written as a duration, as on the command line.
 */
export type WantedChanges = { [Name in keyof RestoreChanges]?: RestoreChanges[Name] | undefined } & {
  leaseUnknownTtl?: string | undefined;
};

/** The requested changes, converted to options of the restore engine. */
export type StateChanges = Pick<RestoreOptions, keyof RestoreChanges & keyof RestoreOptions> & {
  /** Whether the bump is computed. It is false if the user has specified the bump, or has turned it off. */
  safeBump: boolean;
};

/** Formats an option as the caller writes it: `--bump-revision 5`, or `"bumpRevision":5`. */
export type SayChange = (name: keyof WantedChanges, value?: string | number | boolean) => string;

const REMOVE_ONE = { en: 'Remove one of the two options.', zh: '请去掉其中一个。' };

const asField: SayChange = (name, value) =>
  value === undefined ? name : `${JSON.stringify(name)}:${JSON.stringify(value)}`;

/** Converts each option for the restore engine. The type requires an entry for every option, so that none can be forgotten. */
const CONVERSIONS: Record<keyof RestoreChanges, (wanted: WantedChanges, say: SayChange) => Partial<StateChanges>> = {
  leases: ({ leases = 'renew' }) => ({ leases }),
  leaseUnknownTtlSeconds: convertUnknownTtl,
  bump: convertBump,
  // `convertBump` reads these three together with `bump`.
  bumpRevision: () => ({}),
  markCompacted: () => ({}),
  safeBump: () => ({}),
  // A restore always clears the alarms.
  clearAlarms: () => ({}),
  keepHistory: convertHistory,
  onlyPrefix: convertPrefixes,
  quotaBackendBytes: convertQuota,
};

/** Collects the changes from flags or a request into one value, so that intermediate layers do not have to list them. */
export function pickChanges(source: Omit<WantedChanges, 'leaseUnknownTtl'>): WantedChanges {
  const names = Object.keys(CONVERSIONS) as (keyof RestoreChanges)[];
  return Object.fromEntries(names.map((name) => [name, source[name]]));
}

/**
 * Validates the options that change the restored data, such as a revision bump, and converts them for the restore engine.
 * @throws EtcdOpsError USAGE for options that contradict each other, named as the caller writes them.
 */
export function settleChanges(wanted: WantedChanges, say: SayChange = asField): StateChanges {
  return Object.assign({}, ...Object.values(CONVERSIONS).map((convert) => convert(wanted, say))) as StateChanges;
}

function convertBump(wanted: WantedChanges, say: SayChange): Pick<StateChanges, 'bumpRevision' | 'safeBump'> {
  const { bumpRevision, markCompacted = false, bump = wanted.safeBump } = wanted;
  // As in etcdutl, 0 means no bump.
  const by = bumpRevision === 0 ? undefined : bumpRevision;
  const bumpName = wanted.bump === undefined ? 'safeBump' : 'bump';
  if (by !== undefined && (wanted.bump === false || bump === true)) {
    const other = bump === true ? say(bumpName) : say(bumpName, false);
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `${say('bumpRevision')} and ${other} contradict each other`,
        zh: `${say('bumpRevision')} 与 ${other} 不能同时使用`,
      },
      remedy: REMOVE_ONE,
    });
  }
  const safeBump = bump ?? bumpRevision === undefined;
  // As etcdutl does, require --mark-compacted with --bump-revision. With a bump alone, watchers would resume in a history that they have
  // not seen.
  if (by !== undefined && !markCompacted) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `${say('bumpRevision')} needs ${say('markCompacted')}`,
        zh: `${say('bumpRevision')} 必须与 ${say('markCompacted')} 一起使用`,
      },
      remedy: {
        en: `Use ${say('bumpRevision', by)} together with ${say('markCompacted')}, or omit it to have the bump computed.`,
        zh: `请同时指定 ${say('bumpRevision', by)} 和 ${say('markCompacted')}，或去掉它，以自动计算提升量。`,
      },
    });
  }
  if (markCompacted && by === undefined && !safeBump) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `${say('markCompacted')} has no effect without a revision bump`,
        zh: `不提升 revision 时，${say('markCompacted')} 不起作用`,
      },
      remedy: REMOVE_ONE,
    });
  }
  return { bumpRevision: by, safeBump };
}

/**
 * Refuses to keep history if the user has not decided about the bump, which would compact that history when etcd starts.
 * @throws EtcdOpsError USAGE
 */
export function refuseCompactedHistory(wanted: WantedChanges, say: SayChange = asField): void {
  const { keepHistory, bump = wanted.safeBump, bumpRevision } = wanted;
  if (keepHistory === undefined || (bump ?? bumpRevision) !== undefined) return;
  if (['none', 'cluster'].includes(convertHistory(wanted, say).keepHistory!.kind)) return;
  const [keep, noBump] = [say('keepHistory', keepHistory), say('bump', false)];
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `${keep} would have no effect, because a restore bumps the revision and compacts all history`,
      zh: `${keep} 不会生效，因为恢复会提升 revision 并压缩全部历史`,
    },
    remedy: {
      en: `For a copy that no client has watched, add ${noBump}. To replace a cluster, remove ${keep}.`,
      zh: `若恢复的是没有客户端 watch 过的副本，请加上 ${noBump}；若要替换集群，请去掉 ${keep}。`,
    },
    facts: { continueWith: '--no-bump' },
  });
}

function convertUnknownTtl(wanted: WantedChanges, say: SayChange): Pick<StateChanges, 'leaseUnknownTtlSeconds'> {
  const { leases, leaseUnknownTtl, leaseUnknownTtlSeconds } = wanted;
  if (leaseUnknownTtl !== undefined && leaseUnknownTtlSeconds !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: 'leaseUnknownTtl and leaseUnknownTtlSeconds are the same setting',
        zh: 'leaseUnknownTtl 与 leaseUnknownTtlSeconds 是同一项设置',
      },
      remedy: REMOVE_ONE,
    });
  }
  const seconds = leaseUnknownTtl === undefined ? leaseUnknownTtlSeconds : durationMs(leaseUnknownTtl)! / 1000;
  if (seconds === undefined) return {};
  if (leases === 'drop') {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `${say('leases', 'drop')} and ${say('leaseUnknownTtl')} contradict each other`,
        zh: `${say('leases', 'drop')} 与 ${say('leaseUnknownTtl')} 不能同时使用`,
      },
      remedy: REMOVE_ONE,
    });
  }
  if (seconds < 1 || !Number.isInteger(seconds)) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `${say('leaseUnknownTtl', `${seconds}s`)} is not valid`,
        zh: `${say('leaseUnknownTtl', `${seconds}s`)} 无效`,
      },
      remedy: {
        en: 'An etcd TTL must be a whole number of seconds, and at least 1s.',
        zh: 'etcd 的 TTL 必须是整数秒，最小为 1s。',
      },
    });
  }
  return { leaseUnknownTtlSeconds: seconds };
}

function convertHistory({ keepHistory }: WantedChanges, say: SayChange): Pick<StateChanges, 'keepHistory'> {
  if (keepHistory === undefined) return {};
  try {
    return { keepHistory: parseHistory(String(keepHistory)) };
  } catch (error) {
    if (!(error instanceof ValueError)) throw error;
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `${say('keepHistory', keepHistory)} is not valid`,
        zh: `${say('keepHistory', keepHistory)} 无效`,
      },
      remedy: { en: error.message, zh: localize(error.said, 'zh') },
    });
  }
}

function convertPrefixes(
  { onlyPrefix, keepHistory = 'none' }: WantedChanges,
  say: SayChange,
): Pick<StateChanges, 'onlyPrefix'> {
  if (onlyPrefix === undefined) return {};
  if (onlyPrefix.includes('')) {
    throw new EtcdOpsError('USAGE', {
      message: { en: `${say('onlyPrefix')} is empty`, zh: `${say('onlyPrefix')} 为空` },
      remedy: {
        en: 'Specify a prefix, or omit the option to restore all keys.',
        zh: '请指定前缀；若要恢复全部 key，请去掉该参数。',
      },
    });
  }
  if (convertHistory({ keepHistory }, say).keepHistory?.kind !== 'none') {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `${say('onlyPrefix')} and ${say('keepHistory', keepHistory)} contradict each other`,
        zh: `${say('onlyPrefix')} 与 ${say('keepHistory', keepHistory)} 不能同时使用`,
      },
      remedy: {
        en: 'A partial restore cannot keep the revision history. Remove one of the two options.',
        zh: '只恢复部分 key 时不保留历史；请去掉其中一个。',
      },
    });
  }
  return { onlyPrefix: onlyPrefix.map(keyBytes) };
}

/** Reads a quota as etcd does (NewBackendQuota in server/storage/quota.go): 0 is the default, and a negative value is unlimited. */
function convertQuota({ quotaBackendBytes: bytes }: WantedChanges): Pick<StateChanges, 'quotaBackendBytes'> {
  if (bytes === undefined) return {};
  return { quotaBackendBytes: bytes < 0 ? Infinity : bytes === 0 ? DEFAULT_QUOTA_BYTES : bytes };
}
