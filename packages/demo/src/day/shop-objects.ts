import { createHash } from 'node:crypto';

export const NAMESPACES = ['default', 'pay', 'shop'] as const;
export const APPS = ['basket', 'checkout', 'coupons', 'images', 'mail', 'prices', 'search', 'web'] as const;
/** The key prefixes of the objects that each app has. */
export const KINDS = ['deployments', 'services/specs', 'configmaps', 'secrets'] as const;

type Pair = readonly [key: string, value: string];

function objectOf(
  kind: string,
  [namespace, name]: readonly [string | undefined, string],
  fields: object,
  metadata: object = {},
): string {
  const uid = createHash('sha256')
    .update(`${kind}/${namespace}/${name}`)
    .digest('hex')
    .replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5');
  const apiVersion = kind === 'Deployment' ? 'apps/v1' : 'v1';
  return JSON.stringify({ apiVersion, kind, metadata: { name, namespace, uid, ...metadata }, ...fields });
}

/** Returns the key and value of a Namespace. With `deletedMs`, it has been Terminating since that time. */
export function namespaceOf(name: string, deletedMs?: number): Pair {
  const marked =
    deletedMs === undefined ? {} : { deletionTimestamp: new Date(deletedMs).toISOString().replace(/\.\d+/, '') };
  const status = { phase: deletedMs === undefined ? 'Active' : 'Terminating' };
  return [`/registry/namespaces/${name}`, objectOf('Namespace', [undefined, name], { status }, marked)];
}

export function deploymentOf(
  namespace: string,
  app: string,
  { release, replicas }: { release: number; replicas: number },
): Pair {
  const containers = [
    { name: 'app', image: `${namespace}/${app}:2.${release}.0`, resources: { limits: { memory: '512Mi' } } },
  ];
  const spec = {
    replicas,
    selector: { matchLabels: { app } },
    template: { metadata: { labels: { app } }, spec: { containers } },
  };
  const managedFields = [
    {
      manager: 'helm',
      operation: 'Update',
      fieldsType: 'FieldsV1',
      fieldsV1: { 'f:spec': { 'f:replicas': {}, 'f:template': {} } },
    },
  ];
  return [
    `/registry/deployments/${namespace}/${app}`,
    objectOf('Deployment', [namespace, app], { spec }, { managedFields }),
  ];
}

/** Returns a namespace and its objects, encoded in JSON as an API server stores them. */
export function objectsOf(namespace: string): Pair[] {
  const apps = namespace === 'default' ? [] : APPS;
  return [
    namespaceOf(namespace),
    ...apps.flatMap((app): Pair[] => [
      deploymentOf(namespace, app, { release: 0, replicas: 2 }),
      [
        `/registry/services/specs/${namespace}/${app}`,
        objectOf('Service', [namespace, app], { spec: { selector: { app }, ports: [{ port: 80 }] } }),
      ],
      [
        `/registry/configmaps/${namespace}/${app}`,
        objectOf('ConfigMap', [namespace, app], { data: { greeting: 'Welcome', poolSize: '40' } }),
      ],
      [
        `/registry/secrets/${namespace}/${app}`,
        objectOf('Secret', [namespace, app], { data: { password: btoa(`demo-${app}`) } }),
      ],
    ]),
  ];
}
