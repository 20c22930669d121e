/** The default objects of every namespace. Controllers recreate them immediately, unless the namespace is being deleted. */
const STANDARD_OBJECTS = [
  { resource: 'serviceaccounts', name: 'default' },
  { resource: 'configmaps', name: 'kube-root-ca.crt' },
];
const NAMESPACE = /^(.*)\/namespaces\/([^/]+)$/s;
const NAMESPACED = /^(.*)\/([^/]+)\/([^/]+)\/([^/]+)$/s;

/** Returns the keys of a namespace's default objects, or an empty list if the given key does not belong to a namespace. */
export function standardObjectsOf(namespaceKey: string): string[] {
  const [, registry, namespace] = NAMESPACE.exec(namespaceKey) ?? [];
  if (registry === undefined) return [];
  return STANDARD_OBJECTS.map(({ resource, name }) => `${registry}/${resource}/${namespace}/${name}`);
}

/** Returns the key of the namespace that contains this default object, or undefined if the key does not belong to a default object. */
export function namespaceOfStandardObject(key: string): string | undefined {
  const [, registry, resource, namespace, name] = NAMESPACED.exec(key) ?? [];
  const isStandard = STANDARD_OBJECTS.some((one) => one.resource === resource && one.name === name);
  return isStandard ? `${registry}/namespaces/${namespace}` : undefined;
}
