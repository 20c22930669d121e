import { baseSettings, booleanSetting, integerSetting, listSetting } from '@etcd-ops/service-kit';
import { PRESET_NAMES } from '@etcd-ops/texts/parse';
import { z } from 'zod';

/**
 * The shared description of the settings that list service accounts. Settings with the same description share a line in docs/SETTINGS.md.
 */
const READERS =
  "Three lists of service accounts in the operator's namespace. The first list may read the Secrets with etcd credentials, and the second list may read the Secrets with store credentials. The third list may read the Secrets with private keys, or with credentials for writing to etcd.";

/** The operator's own settings. */
export const operatorSettings = z.object({
  operatorNamespace: z.string().min(1).max(63).describe('The namespace in which the etcd-ops services run.'),
  operatorServedNamespaces: listSetting().describe(
    'The namespaces whose resources the operator watches, in addition to its own. If empty, it watches all namespaces.',
  ),
  operatorEtcdReaders: listSetting().describe(READERS),
  operatorStoreReaders: listSetting().describe(READERS),
  operatorRestorers: listSetting().describe(READERS),
  operatorOutsideEndpoints: booleanSetting({ default: false })
    .unwrap()
    .optional()
    .describe(
      'Whether an EtcdBackup may use IP addresses and external hosts as endpoints, and not only Services in its own namespace. The default is false, but endpoints that are already backed up stay allowed until you set false explicitly.',
    ),
  operatorPreset: z
    .enum(PRESET_NAMES)
    .default('none')
    .describe('The retention policy for a new repository, if its EtcdBackup does not specify a policy.'),
  operatorImage: z.string().min(1).describe('The image of the Jobs that restore a StatefulSet.'),
  operatorUrl: z
    .url({ protocol: /^https$/ })
    .describe('The address at which restore Jobs download backups from the operator.'),
  operatorPort: integerSetting({ min: 1, max: 65_535, default: 9443 }).describe(
    'The port on which the operator serves backups to restore Jobs, on all addresses unless ETCD_OPS_HTTP_HOST specifies one.',
  ),
  operatorEventBytesMax: integerSetting({ min: 1024 * 1024, max: 2 ** 40, default: 256 * 1024 * 1024 }).describe(
    'The maximum size in bytes of the changes that wait in NATS to be uploaded, for each EtcdBackup. JetStream reserves this space.',
  ),
  // This limit must be configured, because a pod cannot see the size limit of its emptyDir, and the kubelet evicts a pod that exceeds that
  // size limit. The default fits an emptyDir of 64 MiB.
  operatorScratchBytesMax: integerSetting({ min: 0, max: 2 ** 40, default: 48 * 1024 * 1024 }).describe(
    'Before a restore, the operator unpacks the full snapshot in TMPDIR to check the etcd passwords in the backup. This setting is the maximum size of a snapshot that is unpacked for that check.',
  ),
  operatorLeaseSeconds: integerSetting({ min: 2, max: 600, default: 15 }).describe(
    'The duration of the Lease for leader election. Another replica takes over if the leader has not renewed the Lease for this long.',
  ),
  operatorStatusPeriodMs: integerSetting({ min: 100, max: 3_600_000, default: 15_000 }).describe(
    'The minimum time between two updates of the numeric values, such as revisions, in the status of an EtcdBackup. Changed conditions are written without this delay.',
  ),
});

export const settingsWithHost = operatorSettings.extend({ httpHost: baseSettings.shape.httpHost });
export type OperatorSettings = z.output<typeof settingsWithHost>;

/** Returns the namespaces in which the operator lists and watches resources. An entry of undefined means all namespaces. */
export function servedNamespaces(settings: OperatorSettings): (string | undefined)[] {
  const { operatorNamespace: own, operatorServedNamespaces: others } = settings;
  return others.length === 0 ? [undefined] : [...new Set([own, ...others])];
}
