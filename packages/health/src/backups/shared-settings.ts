import { hash } from 'node:crypto';
import type { ClusterSpec } from '@etcd-ops/bus';
import { retentionPolicyOf, type Standbys } from '@etcd-ops/core';
import { parseRecordedSpec } from '@etcd-ops/service-kit';
import type { FoundRecord } from './recorded-facts.ts';

/**
 * Returns a digest for each group of settings that should be equal on the active daemon and its standbys. Addresses and paths may differ
 * between hosts. Different versions of etcd-ops compare these digests by group name, so a group must be renamed whenever settings are added
 * to it or removed from it.
 */
export function sharedSettings({
  retention,
  destinations = [],
  encryption,
  snapshots,
}: ClusterSpec): Record<string, string> {
  const groups = {
    retention: retentionPolicyOf(retention),
    destinations: destinations.map((one) => [one.name, retentionPolicyOf(one.retention)]),
    schedule: snapshots.schedule,
    // The contents of a recipients file are unknown here, so the encryption is not compared then.
    ...(encryption?.recipientsFile === undefined && { encryption: encryption?.recipients?.toSorted() ?? [] }),
  };
  return Object.fromEntries(
    Object.entries(groups).map(([name, value]) => [name, hash('sha256', JSON.stringify(value)).slice(0, 16)]),
  );
}

/**
 * Finds the standbys whose settings differ from the active daemon's. The active daemon's settings are taken from its own record if
 * possible, because `cluster.json` is not updated until the next backup.
 */
export function findDifferingStandbys(
  { active, waiting }: Standbys,
  record: FoundRecord,
): { host: string; settings: string[] }[] {
  if (waiting.length === 0) return [];
  const spec = typeof record === 'object' ? parseRecordedSpec(record.spec) : undefined;
  const inForce = active?.settings ?? (spec === undefined ? {} : sharedSettings(spec));
  return waiting.flatMap(({ host, settings: own = {} }) => {
    // A group that only one side has is skipped, because it may come from another version.
    const settings = Object.keys(inForce).filter((name) => name in own && own[name] !== inForce[name]);
    return settings.length === 0 ? [] : { host, settings };
  });
}
