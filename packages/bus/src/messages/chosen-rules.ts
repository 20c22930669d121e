// A spec always has retention rules, because the schema fills in defaults. Rules that equal those defaults mean that the user has chosen
// none, and the repository's recorded policy then applies. If the user chooses the same values, the spec also names its `policy`.
import { isDeepStrictEqual } from 'node:util';
import { policyNameOf, retentionPolicyOf } from '@etcd-ops/core';
import { OFFSITE_KEEP_DEFAULT, parseDuration, SPEC_DEFAULTS } from '@etcd-ops/texts/parse';
import type { ClusterSpec } from './cluster-spec.ts';

type Retention = ClusterSpec['retention'];

/** A cluster's spec, or one of its copy destinations. */
interface RuledStore {
  retention: Retention;
  replica?: boolean | undefined;
  managedBy?: ClusterSpec['managedBy'];
}

/** The rules of an EtcdBackup that has none. No EtcdBackup can choose them, because it has no field `deltaRetention`. */
export const OPERATOR_DEFAULT_RULES = { pointInTimeWindowMs: 7 * 86_400_000, deltaRetention: 'with-base' } as const;

/** Returns whether the user has chosen the retention rules of a store. */
export function hasChosenRules({ retention, replica, managedBy }: RuledStore): boolean {
  if (retention.policy !== undefined) return true;
  const offsiteMs = parseDuration(OFFSITE_KEEP_DEFAULT);
  const defaults = [
    {},
    ...(replica === true ? [{ keepWithinMs: offsiteMs, pointInTimeWindowMs: offsiteMs }] : []),
    ...(managedBy === 'operator' ? [OPERATOR_DEFAULT_RULES] : []),
  ];
  const maxBackups = SPEC_DEFAULTS['retention.maxBackups'];
  const policy = retentionPolicyOf(retention);
  return !defaults.some((rules) => isDeepStrictEqual(retentionPolicyOf({ maxBackups, ...rules }), policy));
}

/** Marks the retention rules of a store as chosen by the user, even if they equal the defaults. */
export function withChosenRules<Store extends RuledStore>(store: Store): Store {
  const { retention } = store;
  return hasChosenRules(store) ? store : { ...store, retention: { policy: policyNameOf(retention), ...retention } };
}

/** Returns whether a field of `retention` selects the backups to keep. The other fields say how garbage collection runs. */
export function isRuleField(field: string): boolean {
  return !['gcPeriodMs', 'graceMs', 'extendLocks'].includes(field);
}
