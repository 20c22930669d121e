import type { Random } from '@etcd-ops/core';

/** An object for a collection, with the status that a controller or a kubelet would give it. */
export interface Sample {
  collection: string;
  object: { metadata: { name: string } & Record<string, unknown> } & Record<string, unknown>;
  status?: object;
}

const LONG_AGO = '2024-01-01T00:00:00Z';
const LATER = '2024-01-01T03:25:00Z';
const STATES = [
  { running: { startedAt: LONG_AGO } },
  { running: { startedAt: LONG_AGO } },
  { waiting: { reason: 'CrashLoopBackOff' } },
  { waiting: { reason: 'PodInitializing' } },
  { terminated: { exitCode: 0, reason: 'Completed' } },
  { terminated: { exitCode: 0, reason: 'Completed' } },
  { terminated: { exitCode: 137, signal: 9 } },
  { terminated: { exitCode: 3 } },
];

export const pick = <Item>(random: Random, items: readonly Item[]): Item => items[random.integer(0, items.length - 1)]!;

function sample(collection: string, name: string, fields: Record<string, unknown>, status?: object): Sample {
  const metadata = { name, labels: { judged: 'yes' }, ...(fields['metadata'] as object) };
  return { collection, object: { ...fields, metadata }, ...(status && { status }) };
}

const condition = (type: string, status = 'True', reason = 'Set'): object => ({
  type,
  status,
  reason,
  lastTransitionTime: LONG_AGO,
});

function definition(plural: string, kind: string, scope: string, versions: readonly object[]): Sample {
  const spec = {
    type: 'object',
    properties: { colour: { type: 'string' } },
    'x-kubernetes-preserve-unknown-fields': true,
  };
  // An API server refuses `selectableFields` in one version if all versions have the same schema.
  const schemaOf = (index: number): object => ({
    openAPIV3Schema: { type: 'object', description: `Version ${index}`, properties: { spec } },
  });
  return sample('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', `${plural}.example.io`, {
    spec: {
      group: 'example.io',
      scope,
      names: { plural, kind, shortNames: [plural.slice(0, 2)], categories: ['bakery'] },
      versions: versions.map((version, index) => ({
        served: true,
        storage: index === 0,
        schema: schemaOf(index),
        ...version,
      })),
    },
  });
}

export function clusterSamples(): Sample[] {
  const column = (name: string, type: string, jsonPath: string, priority = 0): object => ({
    name,
    type,
    jsonPath,
    priority,
  });
  const additionalPrinterColumns = [
    column('Colour', 'string', '.spec.colour'),
    column('Heat', 'integer', '.spec.heat'),
    column('Ready', 'string', '.spec.checks[?(@.type=="Ready")].status'),
    column('Hot', 'string', '.spec.checks[?(@.heat>100)].type'),
    column('Checks', 'string', '.spec.checks', 1),
    column('Last', 'string', '.spec.checks[-1].type', 1),
    column('Any', 'string', '..status', 1),
    column('Team', 'string', String.raw`.metadata.labels.example\.io/team`),
    column('Wrong', 'boolean', '.spec.colour'),
    column('Built', 'date', '.spec.built'),
  ];
  const node = (name: string, labels: object, spec: object, ready: string): Sample =>
    sample(
      '/api/v1/nodes',
      name,
      { metadata: { labels }, spec },
      {
        conditions: [condition('Ready', ready)],
        addresses: [{ type: 'InternalIP', address: '192.0.2.1' }],
        capacity: { cpu: '4', memory: '8Gi' },
        nodeInfo: { kubeletVersion: 'v1.34.3', osImage: 'Debian' },
      },
    );
  return [
    definition('ovens', 'Oven', 'Namespaced', [
      { name: 'v1beta1' },
      { name: 'v1', additionalPrinterColumns, selectableFields: [{ jsonPath: '.spec.colour' }] },
    ]),
    definition('mills', 'Mill', 'Cluster', [{ name: 'v1' }]),
    ...['shop', 'shop-2'].map((name) => sample('/api/v1/namespaces', name, {})),
    ...['shop', 'shop-2'].map((name) => sample(`/api/v1/namespaces/${name}/serviceaccounts`, 'default', {})),
    node('a', { judged: 'yes', 'node-role.kubernetes.io/control-plane': '' }, {}, 'True'),
    node('b', { judged: 'yes' }, { unschedulable: true }, 'False'),
    sample('/apis/storage.k8s.io/v1/storageclasses', 'fast', {
      metadata: { annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
      provisioner: 'example.io/disk',
    }),
    sample('/apis/storage.k8s.io/v1/csidrivers', 'disk.example.io', { spec: {} }),
    sample('/apis/storage.k8s.io/v1/volumeattachments', 'disk', {
      spec: { attacher: 'disk.example.io', nodeName: 'a', source: { persistentVolumeName: 'disk' } },
    }),
    sample('/api/v1/persistentvolumes', 'disk', {
      spec: {
        capacity: { storage: '1Gi' },
        accessModes: ['ReadWriteMany', 'ReadWriteOnce'],
        hostPath: { path: '/srv' },
        claimRef: { namespace: 'shop', name: 'data' },
      },
    }),
    sample('/apis/networking.k8s.io/v1/ingressclasses', 'edge', {
      spec: { controller: 'example.io/edge', parameters: { apiGroup: 'example.io', kind: 'Mill', name: 'old' } },
    }),
    sample('/apis/scheduling.k8s.io/v1/priorityclasses', 'urgent', { value: 7 }),
    sample('/apis/node.k8s.io/v1/runtimeclasses', 'sandbox', { handler: 'sandbox' }),
    sample('/apis/rbac.authorization.k8s.io/v1/clusterroles', 'reader', {}),
    sample('/apis/example.io/v1/mills', 'old', { apiVersion: 'example.io/v1', kind: 'Mill', spec: { stones: 2 } }),
  ];
}

/** A pod whose containers are in random states. */
export function podSample(random: Random, namespace: string, name: string): Sample {
  const containers = ['web', 'cache'].slice(random.integer(0, 1)).map((one) => ({ name: one, image: `${one}:1` }));
  const initContainers = ['setup', 'proxy'].slice(random.integer(0, 2)).map((one) => ({
    name: one,
    image: `${one}:1`,
    restartPolicy: pick(random, ['Always', undefined]),
  }));
  const statusOf = (container: { name: string; image: string }): object => ({
    name: container.name,
    image: container.image,
    state: pick(random, STATES),
    lastState: pick(random, [{}, { terminated: { exitCode: 1, finishedAt: LATER } }]),
    ready: random.integer(0, 2) > 0,
    started: random.integer(0, 2) > 0,
    restartCount: random.integer(0, 2),
  });
  const labels = { app: pick(random, ['web', 'db', 'cache']), tier: pick(random, ['front', undefined]) };
  const readinessGates = pick(random, [[], [{ conditionType: 'Ready' }]]);
  const spec = { containers, initContainers, readinessGates, nodeName: pick(random, ['a', 'b', undefined]) };
  return sample(
    `/api/v1/namespaces/${namespace}/pods`,
    name,
    { metadata: { labels }, spec },
    {
      phase: pick(random, ['Pending', 'Running', 'Running', 'Succeeded', 'Failed']),
      reason: pick(random, ['', '', '', 'Evicted', 'NodeLost']),
      podIP: pick(random, ['', `10.0.0.${1 + random.integer(0, 199)}`]),
      conditions: ['Ready', 'Initialized'].map((type) => condition(type, pick(random, ['True', 'False']))),
      initContainerStatuses: initContainers.map(statusOf),
      containerStatuses: containers.map(statusOf),
    },
  );
}

/** One object of each common kind, with random numbers and variants. */
export function namespaceSamples(random: Random, namespace: string, name: string): Sample[] {
  const core = (plural: string): string => `/api/v1/namespaces/${namespace}/${plural}`;
  const of = (apiVersion: string, plural: string): string => `/apis/${apiVersion}/namespaces/${namespace}/${plural}`;
  const replicas = 1 + random.integer(0, 2);
  const labels = { app: name, tier: 'front' };
  const expressions = [
    { key: 'tier', operator: 'In', values: ['front', 'back'] },
    { key: 'old', operator: 'DoesNotExist' },
  ];
  const selector = { matchLabels: { app: name }, matchExpressions: pick(random, [[], expressions]) };
  const containers = [
    { name: 'web', image: `web:${random.integer(0, 8)}` },
    { name: 'log', image: 'log:1' },
  ];
  const template = { metadata: { labels }, spec: { containers } };
  const job = {
    template: { spec: { containers, restartPolicy: 'Never' } },
    ...pick(random, [{ parallelism: 3 }, { completions: 2 }]),
  };
  const counts = { replicas, readyReplicas: random.integer(0, replicas) };
  const hosts = ['a', 'b', 'c', 'd', 'e'].slice(random.integer(0, 4));
  const balancer = { loadBalancer: { ingress: [{ hostname: 'edge.example.io' }, { ip: '192.0.2.7' }] } };
  const ports = [
    { name: 'http', port: 80 },
    { name: 'dns', port: 53, protocol: 'UDP' },
  ];
  const type = pick(random, ['ClusterIP', 'NodePort', 'LoadBalancer']);
  const metrics = [
    { type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 80 } } },
    { type: 'External', external: { metric: { name: 'queue' }, target: { type: 'AverageValue', averageValue: '30' } } },
    { type: 'Pods', pods: { metric: { name: 'load' }, target: { type: 'AverageValue', averageValue: '1k' } } },
  ];
  const hard = { pods: '900', 'limits.example.io/disk': '3' };
  const regarding = { kind: 'Deployment', namespace, name, apiVersion: 'apps/v1' };
  return [
    sample(of('apps/v1', 'deployments'), name, { spec: { replicas, selector, template } }, counts),
    sample(of('apps/v1', 'statefulsets'), name, { spec: { replicas, selector, template } }, counts),
    sample(
      of('apps/v1', 'daemonsets'),
      name,
      { spec: { selector, template } },
      { desiredNumberScheduled: 2, numberReady: 1 },
    ),
    sample(core('replicationcontrollers'), name, { spec: { replicas, template } }, counts),
    sample(of('batch/v1', 'jobs'), name, { spec: job }, { startTime: LONG_AGO, succeeded: random.integer(0, 1) }),
    sample(
      of('batch/v1', 'cronjobs'),
      name,
      {
        spec: { schedule: '0 * * * *', suspend: random.integer(0, 1) === 0, jobTemplate: { spec: job } },
      },
      pick(random, [{}, { lastScheduleTime: LATER }]),
    ),
    sample(
      of('autoscaling/v2', 'horizontalpodautoscalers'),
      name,
      {
        spec: {
          scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name },
          maxReplicas: 5,
          metrics: metrics.slice(0, replicas),
        },
      },
      {
        desiredReplicas: 1,
        currentMetrics: [
          { type: 'Resource', resource: { name: 'cpu', current: { averageUtilization: 35, averageValue: '1' } } },
        ],
      },
    ),
    sample(of('policy/v1', 'poddisruptionbudgets'), name, {
      spec: { selector, ...pick(random, [{ minAvailable: 0 }, { maxUnavailable: '10%' }]) },
    }),
    sample(
      core('services'),
      name,
      { spec: { type, ports, selector: labels } },
      type === 'LoadBalancer' ? pick(random, [{}, balancer]) : {},
    ),
    sample(core('endpoints'), name, {
      subsets: [{ addresses: hosts.map((_, index) => ({ ip: `10.0.1.${index + 1}` })), ports }],
    }),
    sample(of('discovery.k8s.io/v1', 'endpointslices'), name, {
      metadata: { labels: { 'kubernetes.io/service-name': name } },
      addressType: 'IPv4',
      endpoints: hosts.map((_, index) => ({ addresses: [`10.0.1.${index + 1}`] })),
      ports,
    }),
    sample(
      of('networking.k8s.io/v1', 'ingresses'),
      name,
      {
        spec: {
          rules: hosts.map((host) => ({ host: `${host}.example.io` })),
          tls: pick(random, [[], [{ secretName: name }]]),
        },
      },
      balancer,
    ),
    sample(of('networking.k8s.io/v1', 'networkpolicies'), name, {
      spec: { podSelector: pick(random, [{}, selector]) },
    }),
    sample(core('configmaps'), name, { data: { greeting: `你好 ${random.integer(0, 98)}\n<&>` } }),
    sample(core('secrets'), name, { stringData: { password: `secret ${random.integer(0, 98)}` } }),
    sample(
      core('persistentvolumeclaims'),
      name,
      {
        spec: {
          accessModes: ['ReadWriteOnce'],
          resources: { requests: { storage: '1Gi' } },
          volumeName: pick(random, ['', 'disk']),
        },
      },
      { phase: 'Bound', accessModes: ['ReadWriteOnce'], capacity: { storage: '2Gi' } },
    ),
    // Admission applies a quota only to pods in its scope, and these pods have no deadline.
    sample(
      core('resourcequotas'),
      name,
      { spec: { hard: { pods: '900' }, scopes: ['Terminating'] } },
      { hard, used: { pods: '2' } },
    ),
    sample(core('limitranges'), name, { spec: { limits: [] } }),
    sample(of('coordination.k8s.io/v1', 'leases'), name, {
      spec: { holderIdentity: 'a', renewTime: '2024-01-01T00:00:00.123456Z' },
    }),
    sample(of('rbac.authorization.k8s.io/v1', 'rolebindings'), name, {
      roleRef: { kind: 'ClusterRole', name: 'reader' },
      subjects: [
        { kind: 'User', name: 'ann' },
        { kind: 'Group', name: 'ops' },
        { kind: 'ServiceAccount', name: 'default', namespace },
      ],
    }),
    sample(core('events'), `${name}.old`, {
      involvedObject: regarding,
      type: 'Normal',
      reason: 'Scaled',
      message: ' scaled up ',
      count: replicas,
      source: { component: 'scaler', host: 'a' },
      firstTimestamp: LONG_AGO,
      lastTimestamp: LATER,
    }),
    sample(of('events.k8s.io/v1', 'events'), `${name}.new`, {
      regarding,
      type: 'Warning',
      reason: 'Slow',
      action: 'Scale',
      note: 'it is slow',
      eventTime: '2024-01-01T00:00:00.000000Z',
      reportingController: 'example.io/scaler',
      reportingInstance: 'b',
    }),
    sample(of('example.io/v1', 'ovens'), name, {
      apiVersion: 'example.io/v1',
      kind: 'Oven',
      metadata: { labels: { 'example.io/team': 'bread' } },
      spec: {
        colour: pick(random, ['red', 'green']),
        heat: pick(random, [220, 220.5, 'high']),
        built: pick(random, [LONG_AGO, undefined]),
        checks: [
          { heat: 150, type: 'Hot' },
          { status: 'True', type: 'Ready' },
        ].slice(random.integer(0, 1)),
      },
    }),
  ];
}
