import { notificationsSchema } from '@etcd-ops/alerting';
import { METRICS_COMPAT } from '@etcd-ops/service-kit';
import { z } from 'zod';
import { PRESET_NAMES } from '@etcd-ops/texts/parse';

const pathSchema = z.string().min(1).max(4096);
const clustersSchema = z.array(z.record(z.string(), z.unknown())).max(10_000);

/** Schema of the fleet file that `up` and `apply` read. `clusterSpecSchema` describes each cluster in it. */
export const fleetFileSchema = z.strictObject({
  version: z.literal(1).default(1),
  /** The state directory, which contains the data of the private NATS server, and the spool. */
  stateDir: pathSchema.exactOptional(),
  /** host:port that serves /livez, /readyz and /metrics. */
  http: z.string().min(3).max(256).exactOptional(),
  /** The directories to which restores that are requested over NATS may write. */
  restoreRoots: z.array(pathSchema).max(64).exactOptional(),
  /** Key files that decrypt backups for this daemon's restores and test restores. */
  identityFiles: z.array(pathSchema).max(64).exactOptional(),
  /**
   * A program that prints decryption keys, as with `--identity-command`. This setting is not available per cluster, for security. Other
   * users can change a cluster's configuration through NATS, and could otherwise use it to run any program on this host.
   */
  identityCommand: z.string().min(1).max(4096).exactOptional(),
  /** Receivers of notifications about failures. */
  notifications: notificationsSchema.exactOptional(),
  /** Also exports the metrics under the names that the Go version of etcd-ops, or gardener's etcd-backup-restore, uses. */
  metricsCompat: z.enum(METRICS_COMPAT).exactOptional(),
  nats: z
    .strictObject({
      url: z.union([z.string(), z.array(z.string()).min(1)]),
      tokenFile: pathSchema.exactOptional(),
      user: z.string().min(1).max(256).exactOptional(),
      passwordFile: pathSchema.exactOptional(),
      nkeyFile: pathSchema.exactOptional(),
      credsFile: pathSchema.exactOptional(),
      caFile: pathSchema.exactOptional(),
      certFile: pathSchema.exactOptional(),
      keyFile: pathSchema.exactOptional(),
    })
    .exactOptional(),
  /** A named set of settings that apply unless `defaults` or a cluster overrides them. */
  preset: z.enum(PRESET_NAMES).exactOptional(),
  /** Defaults for every cluster, merged by key. */
  defaults: z.record(z.string(), z.unknown()).default({}),
  clusters: clustersSchema.min(1),
});

/** The schema of a fleet file that may list no clusters, for a fleet whose clusters are all registered in other ways. */
export const emptyFleetFileSchema = fleetFileSchema.extend({ clusters: clustersSchema });

export type FleetFile = z.infer<typeof fleetFileSchema>;
