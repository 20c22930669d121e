import { clusterSpecSchema, type ClusterSpec } from '@etcd-ops/bus';
import {
  EtcdOpsError,
  isArchived,
  isDamagedRecord,
  issueTexts,
  joinTexts,
  listWriters,
  orError,
  readClusterRecord,
  standingRetentions,
  storeLocationKey,
  type ClusterRecord,
  type ObjectStore,
  type StoreSpec,
} from '@etcd-ops/core';
import {
  combineRetentions,
  isSameRetention,
  isShorter,
  parseRecordedSpec,
  retentionInForce,
  storesOf,
  type RetainedStore,
} from '@etcd-ops/service-kit';
import {
  hasRuleOptions,
  retentionFlags,
  retentionSpec,
  type RetentionFlagOptions,
} from '../options/retention-options.ts';
import { flagOfField } from '../options/spec-fields.ts';
import type { ChosenStoreOptions } from '../store/chosen-store.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import { storeSpec } from '../store/store-spec.ts';
import type { RuleOrigin } from './gc-flags.ts';

type Retention = ClusterSpec['retention'];
type RuleOptions = Partial<RetentionFlagOptions> & RuleOrigin;

interface RuledStore {
  store: ObjectStore;
  location: StoreSpec;
  /** Set if `location` is the target of a copy, and `store` is its source. */
  isTarget?: boolean;
}

export interface ChosenRetention {
  retention: Retention;
  /** `both` keeps every backup that either the given rules or the recorded policy keeps. */
  source: 'given' | 'recorded' | 'both';
  /** Whether a shorter policy waits for confirmation, and is not applied. */
  isPending: boolean;
}

/**
 * Returns the retention policy that a command applies to a store, or undefined if there are neither rules nor a readable record.
 * - Without rules, the recorded policy applies.
 * - Rules on the command line apply as they are.
 * - So do those of --config and of environment variables, unless a change is pending. They may be the outdated settings that caused it.
 * - Rules that the user has not selected for this command, such as those that `init` saved, can only keep more than the recorded policy.
 * @throws EtcdOpsError CONFIG_INVALID for invalid rules; those of the store.
 */
export async function chooseRetention(
  ruled: RuledStore,
  options: ChosenStoreOptions & RuleOptions,
): Promise<ChosenRetention | undefined> {
  const { rulesFrom = 'flags', hasOwnGrace = false } = options;
  const own = checkedRetention(options);
  const given = hasRuleOptions(options) ? ({ retention: own, source: 'given', isPending: false } as const) : undefined;
  if (given !== undefined && rulesFrom === 'flags') return given;
  const recorded = await readRecordedRetention(ruled, options);
  if (recorded === undefined) return given;
  const { isPending } = recorded;
  const retention = { ...recorded.retention, ...(hasOwnGrace && { graceMs: own.graceMs }) };
  if (given === undefined) return { retention, source: 'recorded', isPending };
  const keepsLess = isShorter(own, retention, { windowReplacesCount: false });
  if (!keepsLess || (rulesFrom === 'named-settings' && !isPending)) return given;
  const both = combineRetentions(retention, own);
  return { retention: both, source: isSameRetention(both, retention) ? 'recorded' : 'both', isPending };
}

/** Validates the retention flags, and returns them as the `retention` of a cluster spec. */
export function checkedRetention(options: Partial<RetentionFlagOptions>): Retention {
  const parsed = clusterSpecSchema.shape.retention.safeParse(retentionSpec(options));
  if (parsed.success) return parsed.data;
  const issues = issueTexts(parsed.error.issues, (path) =>
    flagOfField(retentionFlags, ['retention', ...path].join('.')),
  );
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `The retention policy is invalid: ${joinTexts(issues).en}`,
      zh: `保留策略无法使用：${joinTexts(issues).zh}`,
    },
  });
}

/**
 * Reads the policy in force for the store at `location`. For --destination, the primary store's record is preferred, because its copy may be
 * older.
 */
async function readRecordedRetention({ store, location, isTarget }: RuledStore, options: ChosenStoreOptions) {
  const { clusterName: cluster } = options;
  const destination = isTarget === true ? undefined : options.destination;
  const isNamed = (one: RetainedStore): boolean => destination !== undefined && one.destination === destination;
  if (destination !== undefined) {
    const ofPrimary = await orError(async () => {
      await using primary = await openGivenStore(storeSpec(options));
      return await readClusterRecord(primary, cluster);
    });
    const found = ofPrimary instanceof EtcdOpsError ? undefined : findPolicy(ofPrimary, isNamed);
    if (found !== undefined) return found;
  }
  const record = await readClusterRecord(store, cluster).catch((error: unknown) => {
    if (isDamagedRecord(error) || isArchived(error)) return undefined;
    throw error;
  });
  const found =
    findPolicy(record, isNamed) ??
    findPolicy(record, (one) => storeLocationKey(one.store) === storeLocationKey(location));
  if (found !== undefined || isTarget === true) return found;
  // The location is not recorded. It may be the primary store under another address, which is the only store with records of writers.
  // Otherwise it is a copy, and the primary store's policy could delete most of it.
  const isPrimary = (await listWriters(store, cluster)).length > 0;
  return isPrimary ? findPolicy(record, (one) => one.destination === undefined) : undefined;
}

function findPolicy(record: ClusterRecord | undefined, isWanted: (store: RetainedStore) => boolean) {
  const spec = parseRecordedSpec(record?.spec);
  const own = spec && storesOf(spec).find(isWanted);
  if (record === undefined || own === undefined) return undefined;
  const isPending = standingRetentions(record).some(({ destination }) => destination === own.destination);
  return { retention: retentionInForce(record, own), isPending };
}
