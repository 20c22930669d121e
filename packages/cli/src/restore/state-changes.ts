import { pickChanges, settleChanges, type SayChange, type WantedChanges } from '@etcd-ops/actions/restore';
import { flagName } from '../options/define-command.ts';
import type { ChangeOptions } from '../options/moment-options.ts';
import { wantedHistoryOf } from '../options/history-options.ts';

/** Formats a field of the request as its flag, such as `--bump-revision 1000`, for error messages. */
export const asFlag: SayChange = (name, value) =>
  value === false ? `--no-${flagName(name)}` : `--${flagName(name)}${value === undefined ? '' : ` ${value}`}`;

/**
 * Converts the flags that change the restored state to the fields of a request.
 * @throws EtcdOpsError USAGE for flags that contradict each other.
 */
export function wantedChangesOf(options: Partial<ChangeOptions>): WantedChanges {
  const { leaseUnknownTtl } = options;
  const leaseUnknownTtlSeconds = leaseUnknownTtl === undefined ? undefined : leaseUnknownTtl / 1000;
  // Read the options one by one. Copying the whole object would count as a use of every flag, and suppress the warning about flags that
  // have no effect.
  const wanted = pickChanges({
    ...pickChanges(options),
    ...wantedHistoryOf(options),
    leaseUnknownTtlSeconds,
  });
  // Called only to validate the combination.
  settleChanges(wanted, asFlag);
  return wanted;
}
