import { settleChanges, type SayChange, type WantedChanges } from '@etcd-ops/actions/restore';
import type { RestoreChanges } from '@etcd-ops/bus';
import { flagName } from '../options/define-command.ts';
import type { ChangeOptions } from '../options/moment-options.ts';
import { wantedHistoryOf } from '../options/history-options.ts';

/** Formats a field of the request as its flag, such as `--bump-revision 1000`, for error messages. */
const asFlag: SayChange = (name, value) => `--${flagName(name)}${value === undefined ? '' : ` ${value}`}`;

/**
 * Converts the flags that change the restored state to the fields of a request.
 * @throws EtcdOpsError USAGE for flags that contradict each other.
 */
export function wantedChangesOf(options: Partial<ChangeOptions>): WantedChanges {
  const { leases, leaseUnknownTtl, bumpRevision, markCompacted, safeBump, clearAlarms, onlyPrefix } = options;
  const leaseUnknownTtlSeconds = leaseUnknownTtl === undefined ? undefined : leaseUnknownTtl / 1000;
  const { keepHistory, quotaBackendBytes } = wantedHistoryOf(options);
  // Every field of a request has its flag.
  const wanted = {
    leases,
    leaseUnknownTtlSeconds,
    bumpRevision,
    markCompacted,
    safeBump,
    clearAlarms,
    keepHistory,
    onlyPrefix,
    quotaBackendBytes,
  } satisfies Record<keyof RestoreChanges, unknown>;
  // Called only to validate the combination.
  settleChanges(wanted, asFlag);
  return wanted;
}
