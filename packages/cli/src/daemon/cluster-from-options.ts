import { clusterSpecSchema, withChosenRules, type ClusterSpec, type ClusterSpecInput } from '@etcd-ops/bus';
import { EtcdOpsError, joinTexts } from '@etcd-ops/core';
import { faultsOf, readSpecOrFaults } from '@etcd-ops/daemon';
import { alarmFlags } from '../options/alarm-options.ts';
import { etcdSpecOf } from '../options/etcd-spec.ts';
import { encryptionChoiceFlags, packingFlags } from '../options/packing-options.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { hasRuleOptions, lockFlags, retentionFlags } from '../options/retention-options.ts';
import { storeSpec } from '../store/store-spec.ts';
import type { OffsiteOptions } from '../options/offsite-options.ts';
import { offsiteSpec } from '../store/offsite-spec.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { gcPeriodFlag, scheduleFlags } from '../options/schedule-options.ts';
import { etcdTimeoutFlags, type EtcdOptions } from '../options/etcd-options.ts';
import { fieldsOfOptions, flagOfField } from '../options/spec-fields.ts';

/** The flags for all settings of a cluster, except the locations of its etcd and its stores. */
export const settingFlags = {
  ...packingFlags,
  ...encryptionChoiceFlags,
  ...scheduleFlags,
  ...alarmFlags,
  ...retentionFlags,
  ...lockFlags,
  ...gcPeriodFlag,
  ...etcdTimeoutFlags,
};

/** Flags that describe a backed-up cluster. */
export type ClusterOptions = OptionsOf<typeof settingFlags> &
  EtcdOptions &
  RepositoryOptions &
  OffsiteOptions & { allowStale?: boolean };

/**
 * Builds and validates the spec of a cluster from the flags of a command such as `snapshot`.
 * @throws EtcdOpsError CONFIG_INVALID naming every invalid field.
 */
export function clusterFromOptions(options: ClusterOptions): ClusterSpec {
  const offsite = offsiteSpec(options);
  const settings = fieldsOfOptions(settingFlags, {
    ...options,
    compressionLevel: options.enableCompression ? options.compressionLevel : undefined,
    timezone: options.timezone ?? Intl.DateTimeFormat().resolvedOptions().timeZone,
  });
  const input: ClusterSpecInput = {
    version: 1,
    name: options.clusterName,
    ...etcdSpecOf(options),
    store: storeSpec(options),
    ...(offsite && { destinations: [offsite] }),
    ...settings,
    snapshots: {
      ...settings.snapshots,
      codec: options.enableCompression ? options.compressionPolicy : 'none',
      ...(options.allowStale === true ? { allowStale: true } : {}),
    },
  };
  const parsed = readSpecOrFaults(clusterSpecSchema, input);
  if (parsed.spec !== undefined) return hasRuleOptions(options) ? withChosenRules(parsed.spec) : parsed.spec;
  const faults = joinTexts(
    faultsOf(parsed).map(({ path, message: { en, zh } }) => ({
      en: `${flagOf(path)}: ${en}`,
      zh: `${flagOf(path)}：${zh}`,
    })),
  );
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: { en: `The configuration of the cluster is invalid: ${faults.en}`, zh: `集群配置无效：${faults.zh}` },
  });
}

const FLAGS_BY_FIELD: Readonly<Record<string, string>> = {
  name: '--cluster-name',
  endpoints: '--endpoints',
  'destinations.store': '--offsite-bucket',
};

/** Returns the flag that sets a field of the cluster spec. Error messages use flag names, because command-line users never see the spec. */
function flagOf(path: readonly PropertyKey[]): string {
  const field = path.filter((part) => typeof part === 'string').join('.');
  return FLAGS_BY_FIELD[field] ?? flagOfField(settingFlags, field);
}
