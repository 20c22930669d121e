/** Controllers put these objects back at once, unless their namespace is being deleted. */
const STANDARD_OBJECTS = [
  { resource: 'serviceaccounts', name: 'default' },
  { resource: 'configmaps', name: 'kube-root-ca.crt' },
];
const NAMESPACE = /^(.*)\/namespaces\/([^/]+)$/s;
const NAMESPACED = /^(.*)\/([^/]+)\/([^/]+)\/([^/]+)$/s;

/** Returns the keys of the objects that every namespace has; none if the key is not that of a namespace. */
export function standardObjectsOf(namespaceKey: string): string[] {
  const [, registry, namespace] = NAMESPACE.exec(namespaceKey) ?? [];
  if (registry === undefined) return [];
  return STANDARD_OBJECTS.map(({ resource, name }) => `${registry}/${resource}/${namespace}/${name}`);
}

/** Returns the key of a standard object's namespace; undefined for any other key. */
export function namespaceOfStandardObject(key: string): string | undefined {
  const [, registry, resource, namespace, name] = NAMESPACED.exec(key) ?? [];
  const isStandard = STANDARD_OBJECTS.some((one) => one.resource === resource && one.name === name);
  return isStandard ? `${registry}/namespaces/${namespace}` : undefined;
}
