export { baseSettings } from './config/base-settings.ts';
export type { Service, ServiceHealth } from './service.ts';
export { createIdentityLoader, type IdentityLoader } from './identity-loader.ts';
export { runServices } from './run-services.ts';
export { runMain } from './run-main.ts';
export { type ConnectAs } from './connect-buses.ts';
export { listenForSignals } from './signals.ts';
export {
  createContextMetrics,
  createServiceContext,
  withLocalCredentials,
  type ServiceContext,
} from './service-context.ts';
export { type LogLevel } from './config/base-settings.ts';
export { environmentName } from './config/load-config.ts';
export { loadServiceConfig } from './config/load-config.ts';
export { processEnvironment } from './config/process-environment.ts';
export { booleanSetting, concurrencySetting, integerSetting, listSetting } from './config/settings.ts';
export { LOG_EVENTS, type LogFields } from './log-events/index-of-events.ts';
export { type LogEvents } from './log-events/log-event.ts';
export { createLogger, type Logger } from './logger.ts';
export {
  BUILD_INFO,
  createMetrics,
  Metrics,
  METRICS_PREFIX,
  type GaugeMetric,
  type Labels,
  type LabelsOf,
  type LabelValues,
  type MetricDescription,
} from './metrics.ts';
export { COMPAT_NAMES, METRICS_COMPAT, serveCompatMetrics, type MetricsCompat } from './metrics-compat.ts';
export { startHealthServer } from './health-server.ts';
export { startHeapCollector } from './heap-collector.ts';
export { createStoreMeters } from './store-connections.ts';
export { runClusterJobs } from './cluster-jobs.ts';
export { etcdAccess } from './etcd-connections.ts';
export { cancelled, systemClock, type Clock } from './clock.ts';
export { isUnknownPolicy, withRecordedRules, withUnknownPolicyHeld } from './repository-retention.ts';
export {
  combineRetentions,
  endPendingRetentions,
  parseRetention,
  retentionInForce,
  storesOf,
  type RetainedStore,
} from './pending-retention.ts';
export { hasOutdatedRetention, keepSpec, recordSpec, settleRetention, withInheritedSettings } from './kept-spec.ts';
export { isSameRetention, isShorter } from './compare-retentions.ts';
export { parseRecordedSpec } from './weakened-settings.ts';
export { RepositoryPresence } from './repository-presence.ts';
export { Pace } from './pace.ts';
export { isRetriable, retry, retryDelayMs } from './retry.ts';
export { etcdOpsVersion } from './version.ts';
export { createTaskMetrics, createTaskService } from './task-service.ts';
export { orCancelled } from './or-cancelled.ts';
export { estimateByLastFull } from './task-size.ts';
export { whenAborted } from './when-aborted.ts';
export { joinServices, runTogether } from './join-services.ts';
export { packingOf } from './packing-of.ts';
export { findEncryption, missingKeys } from './repository-encryption.ts';
export { readSecret, type Secret } from './secrets/secret-files.ts';
export { parseSecretPath, secretPath, secretsOf, type SecretUse } from './secrets/secret-reference.ts';
export { backupOfCluster, clusterOfBackup, NAMESPACE_LABEL, writerSecretOf } from './declared-cluster.ts';
export { requireSpec } from './require-spec.ts';
export { withPeers } from './peers/with-peers.ts';
export { WriterWait } from './writer-wait.ts';
export { withOffsiteFlags } from './offsite-failure.ts';
