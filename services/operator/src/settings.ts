import { baseSettings, booleanSetting, integerSetting, listSetting } from '@etcd-ops/service-kit';
import { PRESET_NAMES } from '@etcd-ops/texts/parse';
import { z } from 'zod';

/** Settings with the same description share a line in docs/SETTINGS.md. */
const READERS =
  'Service accounts in that namespace that may read the Secrets for etcd, for stores, and those with private keys or for writing.';

/** The operator's own settings. */
export const operatorSettings = z.object({
  operatorNamespace: z.string().min(1).max(63).describe('The namespace in which the services run.'),
  operatorServedNamespaces: listSetting().describe(
    'The namespaces whose resources it serves, beside that one. Empty: all.',
  ),
  operatorEtcdReaders: listSetting().describe(READERS),
  operatorStoreReaders: listSetting().describe(READERS),
  operatorRestorers: listSetting().describe(READERS),
  operatorOutsideEndpoints: booleanSetting({ default: true }).describe(
    'Whether a backup may name addresses and outside hosts. If not, it can name only Services of its own namespace.',
  ),
  operatorPreset: z
    .enum(PRESET_NAMES)
    .default('none')
    .describe('The retention of new repositories whose EtcdBackup names none.'),
  operatorImage: z.string().min(1).describe('The image of the Jobs that restore a StatefulSet.'),
  operatorUrl: z
    .url({ protocol: /^https$/ })
    .describe('Where these Jobs reach the operator, which serves them their backups.'),
  operatorPort: integerSetting({ min: 1, max: 65_535, default: 9443 }).describe(
    'The port on which it does that, at the address of ETCD_OPS_HTTP_HOST.',
  ),
  operatorEventBytesMax: integerSetting({ min: 1024 * 1024, max: 2 ** 40, default: 256 * 1024 * 1024 }).describe(
    'Bytes of events that may wait in NATS for each backup. JetStream reserves them.',
  ),
  // The kubelet evicts a pod that exceeds the limit of its emptyDir, which the pod cannot see. The manifests of 0.5 allow 64 MiB.
  operatorScratchBytesMax: integerSetting({ min: 0, max: 2 ** 40, default: 48 * 1024 * 1024 }).describe(
    'The largest full snapshot that it unpacks in TMPDIR to check the passwords of a restore.',
  ),
  operatorLeaseSeconds: integerSetting({ min: 2, max: 600, default: 15 }).describe(
    'Time after the last sign of life of the leading replica before another one takes over.',
  ),
  operatorStatusPeriodMs: integerSetting({ min: 100, max: 3_600_000, default: 15_000 }).describe(
    'Shortest time between two updates of the figures in the status of a backup. Conditions do not wait for it.',
  ),
});

export const settingsWithHost = operatorSettings.extend({ httpHost: baseSettings.shape.httpHost });
export type OperatorSettings = z.output<typeof settingsWithHost>;

/** Returns the namespaces in which the operator lists and watches. Undefined stands for all at once. */
export function servedNamespaces(settings: OperatorSettings): (string | undefined)[] {
  const { operatorNamespace: own, operatorServedNamespaces: others } = settings;
  return others.length === 0 ? [undefined] : [...new Set([own, ...others])];
}
