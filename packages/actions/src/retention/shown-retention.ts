import type { ClusterSpec } from '@etcd-ops/bus';
import { standingRetentions, storeLocationKey, type ClusterRecord, type StoreSpec } from '@etcd-ops/core';
import { parseRecordedSpec, retentionInForce, storesOf, withRecordedRules } from '@etcd-ops/service-kit';
import type { ShownRetention } from '@etcd-ops/texts/retention';

/** Returns the retention policy that applies to a store. A store that is not a copy destination counts as the primary store. */
export function findRetention(
  record: ClusterRecord | undefined,
  {
    spec = parseRecordedSpec(record?.spec),
    location,
  }: { spec?: ClusterSpec | undefined; location: StoreSpec | undefined },
): ShownRetention | undefined {
  if (spec === undefined) return undefined;
  const stores = storesOf(withRecordedRules(spec, record));
  const own =
    stores.find(({ store }) => location !== undefined && storeLocationKey(store) === storeLocationKey(location)) ??
    stores[0]!;
  if (record === undefined) return own.retention;
  const pending = standingRetentions(record).find(({ destination }) => destination === own.destination);
  return { ...retentionInForce(record, own), ...(pending && { pendingSince: pending.at }) };
}
