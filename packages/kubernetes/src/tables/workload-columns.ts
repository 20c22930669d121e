import {
  age,
  firstOf,
  integer,
  joined,
  labels,
  lengthOf,
  NONE,
  selector,
  text,
  UNKNOWN,
  UNSET,
  wide,
  type CellOf,
  type Columns,
} from './cells.ts';
import { timeSince } from './durations.ts';
import type { Fields } from './fields.ts';
import { POD_COLUMNS } from './pod-columns.ts';

const containerColumns = (template: string): Columns => ({
  Containers: wide(joined(`${template}.spec.containers`, 'name')),
  Images: wide(joined(`${template}.spec.containers`, 'image')),
});
const TEMPLATE: Columns = { ...containerColumns('spec.template'), Selector: wide(selector('spec.selector')) };
const REPLICAS: Columns = {
  Desired: integer('spec.replicas'),
  Current: integer('status.replicas'),
  Ready: integer('status.readyReplicas'),
  Age: age,
};
const readyReplicas: CellOf = (set) => `${set.number('status.readyReplicas')}/${set.number('spec.replicas')}`;

/** The columns that `kubectl get` shows for workloads. */
export const WORKLOAD_COLUMNS: Readonly<Record<string, Columns>> = {
  Pod: POD_COLUMNS,
  PodTemplate: {
    Containers: joined('template.spec.containers', 'name'),
    Images: joined('template.spec.containers', 'image'),
    'Pod Labels': labels('template.metadata.labels'),
  },
  Deployment: {
    Ready: readyReplicas,
    'Up-to-date': integer('status.updatedReplicas'),
    Available: integer('status.availableReplicas'),
    Age: age,
    ...TEMPLATE,
  },
  ReplicaSet: { ...REPLICAS, ...TEMPLATE },
  ReplicationController: { ...REPLICAS, ...TEMPLATE, Selector: wide(labels('spec.selector')) },
  StatefulSet: { Ready: readyReplicas, Age: age, ...containerColumns('spec.template') },
  DaemonSet: {
    Desired: integer('status.desiredNumberScheduled'),
    Current: integer('status.currentNumberScheduled'),
    Ready: integer('status.numberReady'),
    'Up-to-date': integer('status.updatedNumberScheduled'),
    Available: integer('status.numberAvailable'),
    'Node Selector': labels('spec.template.spec.nodeSelector'),
    Age: age,
    ...TEMPLATE,
  },
  ControllerRevision: { Controller: controllerOf, Revision: integer('revision'), Age: age },
  Job: {
    Status: jobStatus,
    Completions: (job) => {
      const parallelism = job.number('spec.parallelism');
      const wanted = job.text('spec.completions') || (parallelism > 1 ? `1 of ${parallelism}` : '1');
      return `${job.number('status.succeeded')}/${wanted}`;
    },
    Duration: (job, nowMs) => {
      const [start, end] = [job.text('status.startTime'), job.text('status.completionTime')];
      // The cell is empty if the job has not started.
      return start && timeSince(start, end === '' ? nowMs : Date.parse(end));
    },
    Age: age,
    ...TEMPLATE,
  },
  CronJob: {
    Schedule: text('spec.schedule'),
    Timezone: text('spec.timeZone', NONE),
    Suspend: { cell: (job) => (job.isTrue('spec.suspend') ? 'True' : 'False'), type: 'boolean' },
    Active: lengthOf('status.active'),
    'Last Schedule': (job, nowMs) =>
      job.has('status.lastScheduleTime') ? timeSince(job.text('status.lastScheduleTime'), nowMs) : NONE,
    Age: age,
    ...containerColumns('spec.jobTemplate.spec.template'),
    Selector: wide(selector('spec.jobTemplate.spec.selector')),
  },
  HorizontalPodAutoscaler: {
    Reference: (scaler) => `${scaler.text('spec.scaleTargetRef.kind')}/${scaler.text('spec.scaleTargetRef.name')}`,
    Targets: (scaler) => {
      const current = scaler.list('status.currentMetrics');
      const targets = scaler.list('spec.metrics').map((metric, index) => describeMetric(metric, current[index]));
      return firstOf(targets, 2, ', ') || NONE;
    },
    MinPods: text('spec.minReplicas', UNSET),
    MaxPods: integer('spec.maxReplicas'),
    Replicas: integer('status.currentReplicas'),
    Age: age,
  },
  PodDisruptionBudget: {
    'Min Available': text('spec.minAvailable', 'N/A'),
    'Max Unavailable': text('spec.maxUnavailable', 'N/A'),
    'Allowed Disruptions': integer('status.disruptionsAllowed'),
    Age: age,
  },
};

function controllerOf(object: Fields): string {
  const owner = object.list('metadata.ownerReferences').find((one) => one.isTrue('controller'));
  if (owner === undefined) return NONE;
  // This is `['apps']` for `apps/v1`, and empty for the core group's `v1`.
  const group = owner.text('apiVersion').split('/').slice(0, -1);
  return `${[owner.text('kind'), ...group].join('.').toLowerCase()}/${owner.text('name')}`;
}

function jobStatus(job: Fields): string {
  const firstMet = (...types: string[]): string | undefined => types.find((type) => job.meets(type));
  const unfinished = job.isDeleting ? 'Terminating' : firstMet('Suspended', 'FailureTarget', 'SuccessCriteriaMet');
  return firstMet('Complete', 'Failed') ?? unfinished ?? 'Running';
}

/** Shows the current value and the target: `cpu: 35%/80%`. */
function describeMetric(metric: Fields, status: Fields | undefined): string {
  const type = metric.text('type');
  // A metric of the type `ContainerResource` has its details in the field `containerResource`.
  const details = type.charAt(0).toLowerCase() + type.slice(1);
  const isResource = type.endsWith('Resource');
  const isAverage = metric.has(`${details}.target.averageValue`);
  const field = isAverage ? 'averageValue' : isResource ? 'averageUtilization' : 'value';
  const unit = field === 'averageUtilization' ? '%' : '';
  const shown = (value: string | undefined, otherwise: string): string => (value ? `${value}${unit}` : otherwise);
  const pair = `${shown(status?.text(`${details}.current.${field}`), UNKNOWN)}/${shown(metric.text(`${details}.target.${field}`), '<auto>')}`;
  if (isResource) return `${metric.text(`${details}.name`)}: ${pair}`;
  return isAverage && type !== 'Pods' ? `${pair} (avg)` : pair;
}
