import type { KubernetesObject } from './start-kubernetes.ts';

/** An object and the path to which it is posted. */
export interface NewObject {
  collection: string;
  object: KubernetesObject;
}

const labels = { app: 'web' };
const template = {
  metadata: { labels },
  spec: { containers: [{ name: 'web', image: 'example.invalid/web:1' }] },
};
const selector = { matchLabels: labels };

/** Returns one object of each kind that is common in a namespace, and a custom one that owns a config map. */
export function namespaceObjects(namespace: string): NewObject[] {
  const core = `/api/v1/namespaces/${namespace}`;
  const group = (name: string): string => `/apis/${name}/namespaces/${namespace}`;
  const make = (collection: string, apiVersion: string, kind: string, fields: Record<string, unknown>): NewObject => ({
    collection,
    object: { apiVersion, kind, metadata: { name: 'web', labels }, ...fields },
  });
  const job = { template: { ...template, spec: { ...template.spec, restartPolicy: 'Never' } } };
  const scale = { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' }, maxReplicas: 3 };
  const rules = [{ apiGroups: [''], resources: ['pods'], verbs: ['get'] }];
  const role = { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: 'web' };
  return [
    make(`${core}/configmaps`, 'v1', 'ConfigMap', { data: { a: '1', text: '小麦粉\n' }, binaryData: { b: 'AP8H' } }),
    make(`${core}/secrets`, 'v1', 'Secret', { stringData: { password: 'p&ss' } }),
    make(`${core}/serviceaccounts`, 'v1', 'ServiceAccount', {}),
    make(`${core}/services`, 'v1', 'Service', { spec: { type: 'NodePort', selector: labels, ports: [{ port: 80 }] } }),
    // Not the endpoints of the service above, which a controller writes.
    make(`${core}/endpoints`, 'v1', 'Endpoints', {
      metadata: { name: 'outside' },
      subsets: [{ addresses: [{ ip: '192.0.2.1' }] }],
    }),
    make(`${core}/persistentvolumeclaims`, 'v1', 'PersistentVolumeClaim', {
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
    }),
    make(`${core}/limitranges`, 'v1', 'LimitRange', { spec: { limits: [{ type: 'Container', max: { cpu: '2' } }] } }),
    make(`${core}/resourcequotas`, 'v1', 'ResourceQuota', { spec: { hard: { pods: '20' } } }),
    make(`${core}/podtemplates`, 'v1', 'PodTemplate', { template }),
    make(`${core}/replicationcontrollers`, 'v1', 'ReplicationController', {
      spec: { replicas: 0, selector: { app: 'old' }, template: { ...template, metadata: { labels: { app: 'old' } } } },
    }),
    make(`${group('apps/v1')}/deployments`, 'apps/v1', 'Deployment', { spec: { replicas: 2, selector, template } }),
    make(`${group('apps/v1')}/statefulsets`, 'apps/v1', 'StatefulSet', {
      spec: { replicas: 1, selector, template, serviceName: 'web' },
    }),
    make(`${group('apps/v1')}/daemonsets`, 'apps/v1', 'DaemonSet', { spec: { selector, template } }),
    make(`${group('batch/v1')}/jobs`, 'batch/v1', 'Job', { spec: { ...job, suspend: true } }),
    make(`${group('batch/v1')}/cronjobs`, 'batch/v1', 'CronJob', {
      spec: { schedule: '0 4 1 1 *', jobTemplate: { spec: job } },
    }),
    make(`${group('autoscaling/v2')}/horizontalpodautoscalers`, 'autoscaling/v2', 'HorizontalPodAutoscaler', {
      spec: scale,
    }),
    make(`${group('policy/v1')}/poddisruptionbudgets`, 'policy/v1', 'PodDisruptionBudget', {
      spec: { selector, minAvailable: '50%' },
    }),
    make(`${group('networking.k8s.io/v1')}/ingresses`, 'networking.k8s.io/v1', 'Ingress', {
      spec: { defaultBackend: { service: { name: 'web', port: { number: 80 } } } },
    }),
    make(`${group('networking.k8s.io/v1')}/networkpolicies`, 'networking.k8s.io/v1', 'NetworkPolicy', {
      spec: { podSelector: selector, policyTypes: ['Ingress'] },
    }),
    make(`${group('rbac.authorization.k8s.io/v1')}/roles`, 'rbac.authorization.k8s.io/v1', 'Role', { rules }),
    make(`${group('rbac.authorization.k8s.io/v1')}/rolebindings`, 'rbac.authorization.k8s.io/v1', 'RoleBinding', {
      roleRef: role,
      subjects: [{ kind: 'ServiceAccount', name: 'web', namespace }],
    }),
    make(`${group('resource.k8s.io/v1')}/resourceclaimtemplates`, 'resource.k8s.io/v1', 'ResourceClaimTemplate', {
      spec: { spec: { devices: { requests: [{ name: 'oven', exactly: { deviceClassName: 'oven.example.io' } }] } } },
    }),
    make(`${group('storage.k8s.io/v1')}/csistoragecapacities`, 'storage.k8s.io/v1', 'CSIStorageCapacity', {
      storageClassName: 'fast',
    }),
    make(`${group('bakery.example.io/v1')}/ovens`, 'bakery.example.io/v1', 'Oven', {
      spec: { heat: 230, serial: 9_007_199_254_740_991, note: 'yes' },
    }),
  ];
}

export const OVENS: NewObject = {
  collection: '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
  object: {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'ovens.bakery.example.io' },
    spec: {
      group: 'bakery.example.io',
      scope: 'Namespaced',
      names: { kind: 'Oven', plural: 'ovens' },
      versions: [
        {
          name: 'v1',
          served: true,
          storage: true,
          schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
        },
      ],
    },
  },
};
