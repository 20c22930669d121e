import {
  age,
  boolean,
  integer,
  lengthOf,
  NAME,
  NONE,
  selector,
  text,
  UNKNOWN,
  UNSET,
  wide,
  type CellOf,
  type Columns,
} from './cells.ts';
import { humanDuration, timeSince } from './durations.ts';
import type { Fields } from './fields.ts';

const ROLE_LABEL = 'node-role.kubernetes.io/';

const ROLE_BINDING: Columns = {
  Role: (binding) => `${binding.text('roleRef.kind')}/${binding.text('roleRef.name')}`,
  Age: age,
  Users: wide(subjects('User')),
  Groups: wide(subjects('Group')),
  ServiceAccounts: wide(subjects('ServiceAccount')),
};
const WEBHOOKS: Columns = { Webhooks: lengthOf('webhooks'), Age: age };
const POLICY: Columns = {
  ParamKind: (policy) =>
    policy.has('spec.paramKind')
      ? `${policy.text('spec.paramKind.apiVersion')}/${policy.text('spec.paramKind.kind')}`
      : UNSET,
  Age: age,
};
const POLICY_BINDING: Columns = {
  PolicyName: text('spec.policyName'),
  ParamRef: (binding, nowMs) => {
    const target = binding.at('spec.paramRef');
    if (target.has('name')) return `${target.text('namespace') || '*'}/${target.text('name')}`;
    return target.has('selector') ? selector('selector')(target, nowMs) : UNSET;
  },
  Age: age,
};
const entryCount: CellOf = (object) => object.entries('data').length + object.entries('binaryData').length;

/** The columns that `kubectl get` shows for nodes, events, configuration, access control and the other general kinds. */
export const CLUSTER_COLUMNS: Readonly<Record<string, Columns>> = {
  Node: {
    Status: (node) => {
      const readiness = node.meets('Ready') ? 'Ready' : node.condition('Ready').has() ? 'NotReady' : 'Unknown';
      return node.isTrue('spec.unschedulable') ? `${readiness},SchedulingDisabled` : readiness;
    },
    Roles: (node) => {
      const roles = node.entries('metadata.labels').map(([name, value]) => {
        if (name.startsWith(ROLE_LABEL)) return name.slice(ROLE_LABEL.length);
        return name === 'kubernetes.io/role' ? value : '';
      });
      return [...new Set(roles)].filter(Boolean).sort().join(',') || NONE;
    },
    Age: age,
    Version: text('status.nodeInfo.kubeletVersion'),
    'Internal-IP': wide(nodeAddress('InternalIP')),
    'External-IP': wide(nodeAddress('ExternalIP')),
    'OS-Image': wide(text('status.nodeInfo.osImage', UNKNOWN)),
    'Kernel-Version': wide(text('status.nodeInfo.kernelVersion', UNKNOWN)),
    'Container-Runtime': wide(text('status.nodeInfo.containerRuntimeVersion', UNKNOWN)),
  },
  Event: {
    'Last Seen': (event, nowMs) =>
      timeSince(event.text('series.lastObservedTime') || event.text('lastTimestamp') || firstSeen(event), nowMs),
    Type: text('type'),
    Reason: text('reason'),
    Object: (event) =>
      [event.text('involvedObject.kind').toLowerCase(), event.text('involvedObject.name')].filter(Boolean).join('/'),
    Subobject: wide(text('involvedObject.fieldPath')),
    Source: wide((event) => {
      const component = event.text('source.component') || event.text('reportingComponent');
      const instance = event.text('source.host') || event.text('reportingInstance');
      return instance === '' ? component : `${component}, ${instance}`;
    }),
    Message: (event) => event.text('message').trim(),
    'First Seen': wide((event, nowMs) => timeSince(firstSeen(event), nowMs)),
    Count: wide((event) => event.number('series.count') || event.number('count') || 1),
    Name: wide(NAME),
  },
  Namespace: { Status: text('status.phase'), Age: age },
  ConfigMap: { Data: entryCount, Age: age },
  Secret: { Type: text('type'), Data: entryCount, Age: age },
  ServiceAccount: { Secrets: lengthOf('secrets'), Age: age },
  ResourceQuota: { Request: quotaUsage(false), Limit: quotaUsage(true), Age: age },
  Lease: { Holder: text('spec.holderIdentity'), Age: age },
  LeaseCandidate: {
    LeaseName: text('spec.leaseName'),
    BinaryVersion: text('spec.binaryVersion'),
    EmulationVersion: text('spec.emulationVersion'),
    Age: age,
  },
  RoleBinding: ROLE_BINDING,
  ClusterRoleBinding: ROLE_BINDING,
  CertificateSigningRequest: {
    Age: age,
    SignerName: text('spec.signerName', NONE),
    Requestor: text('spec.username'),
    RequestedDuration: (request) =>
      request.has('spec.expirationSeconds') ? humanDuration(request.number('spec.expirationSeconds') * 1_000) : NONE,
    Condition: (request) => {
      const decision = ['Denied', 'Approved'].find((type) => request.condition(type).has()) ?? 'Pending';
      const failed = request.condition('Failed').has() ? ',Failed' : '';
      const issued = request.text('status.certificate') && ',Issued';
      return `${decision}${failed}${issued}`;
    },
  },
  ClusterTrustBundle: { SignerName: text('spec.signerName', NONE) },
  PriorityClass: {
    Value: integer('value'),
    'Global-Default': boolean('globalDefault'),
    Age: age,
    PreemptionPolicy: text('preemptionPolicy'),
  },
  RuntimeClass: { Handler: text('handler'), Age: age },
  MutatingWebhookConfiguration: WEBHOOKS,
  ValidatingWebhookConfiguration: WEBHOOKS,
  MutatingAdmissionPolicy: { Mutations: lengthOf('spec.mutations'), ...POLICY },
  ValidatingAdmissionPolicy: { Validations: lengthOf('spec.validations'), ...POLICY },
  MutatingAdmissionPolicyBinding: POLICY_BINDING,
  ValidatingAdmissionPolicyBinding: POLICY_BINDING,
  FlowSchema: {
    PriorityLevel: text('spec.priorityLevelConfiguration.name'),
    MatchingPrecedence: integer('spec.matchingPrecedence'),
    DistinguisherMethod: text('spec.distinguisherMethod.type', NONE),
    Age: age,
    MissingPL: (schema) => schema.condition('Dangling').text('status') || '?',
  },
  PriorityLevelConfiguration: {
    Type: text('spec.type'),
    NominalConcurrencyShares: text('spec.limited.nominalConcurrencyShares', NONE),
    Queues: text('spec.limited.limitResponse.queuing.queues', NONE),
    HandSize: text('spec.limited.limitResponse.queuing.handSize', NONE),
    QueueLengthLimit: text('spec.limited.limitResponse.queuing.queueLengthLimit', NONE),
    Age: age,
  },
  APIService: {
    Service: (api) =>
      api.has('spec.service') ? `${api.text('spec.service.namespace')}/${api.text('spec.service.name')}` : 'Local',
    Available: (api) => {
      const [status, reason] = ['status', 'reason'].map((field) => api.condition('Available').text(field));
      return status === 'True' || reason === '' ? status || 'Unknown' : `${status} (${reason})`;
    },
    Age: age,
  },
  DeviceClass: { Age: age },
  ResourceClaimTemplate: { Age: age },
  ResourceClaim: {
    State: (claim) => {
      const states = {
        deleted: claim.isDeleting,
        allocated: claim.has('status.allocation'),
        reserved: claim.has('status.reservedFor'),
      };
      return (
        Object.entries(states)
          .flatMap(([state, isTrue]) => (isTrue ? state : []))
          .join(',') || 'pending'
      );
    },
    Age: age,
  },
  ResourceSlice: { Node: text('spec.nodeName'), Driver: text('spec.driver'), Pool: text('spec.pool.name'), Age: age },
};

function subjects(kind: string): CellOf {
  return (binding) =>
    binding
      .list('subjects')
      .filter((subject) => subject.text('kind') === kind)
      .map((subject) => `${kind === 'ServiceAccount' ? `${subject.text('namespace')}/` : ''}${subject.text('name')}`)
      .join(', ');
}

function nodeAddress(type: string): CellOf {
  return (node) =>
    node
      .list('status.addresses')
      .find((one) => one.text('type') === type)
      ?.text('address') ?? NONE;
}

/** Returns when an event was first seen. Events that were written through the group events.k8s.io have only `eventTime`. */
function firstSeen(event: Fields): string {
  return event.text('firstTimestamp') || event.text('eventTime');
}

/** Shows `name: used/hard` for either the `limits.*` resources of a quota or all its other resources. */
function quotaUsage(isLimitColumn: boolean): CellOf {
  return (quota) =>
    quota
      .entries('status.hard')
      .filter(([name]) => name.startsWith('limits.') === isLimitColumn)
      .map(([name, hard]) => `${name}: ${quota.entry('status.used', name) ?? '0'}/${hard}`)
      .join(', ');
}
