import { hash } from 'node:crypto';
import { hasChosenRules, inheritsEncryption, withChosenRules, type ClusterSpec } from '@etcd-ops/bus';
import { retentionPolicyOf, type Standbys } from '@etcd-ops/core';
import { parseRecordedSpec } from '@etcd-ops/service-kit';
import type { FoundRecord } from './recorded-facts.ts';

/**
 * Returns a digest for each group of settings that should be equal on the active daemon and its standbys. Addresses and paths may differ
 * between hosts. Different versions of etcd-ops compare these digests by group name, so a group must be renamed whenever settings are added
 * to it or removed from it.
 */
export function sharedSettings(spec: ClusterSpec): Record<string, string> {
  const { retention, destinations = [], encryption, snapshots } = spec;
  // Inherited keys cannot differ, and the contents of a recipients file are unknown here.
  const comparesKeys = !inheritsEncryption(spec) && encryption?.recipientsFile === undefined;
  const groups = {
    // A host without retention rules follows the recorded ones, so it cannot differ.
    ...(hasChosenRules({ retention }) && { retention: retentionPolicyOf(retention) }),
    destinations: destinations.map((one) => [one.name, retentionPolicyOf(one.retention)]),
    schedule: snapshots.schedule,
    ...(comparesKeys && { encryption: encryption?.recipients?.toSorted() ?? [] }),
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
  // Recorded settings without keys mean that the backups are not encrypted, and those without rules that the default applies.
  const inForce = { ...(spec && sharedSettings(withChosenRules({ ...spec, encrypt: false }))), ...active?.settings };
  return waiting.flatMap(({ host, settings: own = {} }) => {
    // A group that only one side has is skipped, because it may come from another version.
    const settings = Object.keys(inForce).filter((name) => name in own && own[name] !== inForce[name]);
    return settings.length === 0 ? [] : { host, settings };
  });
}
