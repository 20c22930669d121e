import type { KubernetesApi } from '@etcd-ops/kubernetes/api';
import type { ServiceContext } from '@etcd-ops/service-kit';
import type { EventRecorder } from './control/event-recorder.ts';
import type { ResourceCache } from './control/resource-cache.ts';
import type { StatusWriter } from './control/status-writer.ts';
import type { EtcdBackup } from './resources/etcd-backup.ts';
import type { EtcdStore } from './resources/etcd-store.ts';
import type { EtcdTask } from './resources/etcd-task.ts';
import type { OperatorSettings } from './settings.ts';

/** The state that the operator's control loops share. The loops run only on the replica that is the elected leader. */
export interface Operator {
  api: KubernetesApi;
  context: ServiceContext;
  settings: OperatorSettings;
  /** The PEM certificate of the server from which Jobs read backups. */
  certificate: string;
  /** Aborted when this replica stops leading. */
  signal: AbortSignal;
  stores: ResourceCache<EtcdStore>;
  backups: ResourceCache<EtcdBackup>;
  tasks: ResourceCache<EtcdTask>;
  statuses: StatusWriter;
  events: EventRecorder;
}

/** Every object that the operator creates has these labels. */
export const OWN_LABELS = { 'app.kubernetes.io/managed-by': 'etcd-ops-operator' };
