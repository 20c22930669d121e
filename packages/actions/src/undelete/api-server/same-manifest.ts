import { isDeepStrictEqual } from 'node:util';
import { cleanManifest, type JsonObject, type JsonValue } from '@etcd-ops/kubernetes/objects';

/** Whether an object that an API server has is what a manifest says, apart from what controllers add. */
export async function isAsManifest(served: JsonObject, manifest: JsonObject): Promise<boolean> {
  const [left, right] = [served, manifest].map((object) => {
    const { metadata, spec, ...rest } = cleanManifest(object) as Record<'metadata' | 'spec', JsonObject | undefined>;
    const { finalizers: _finalizers, ...names } = metadata ?? {};
    // The API server names the type of claim templates only while it answers.
    const templates = spec?.['volumeClaimTemplates'] as JsonObject[] | undefined;
    const claims = templates?.map(({ apiVersion: _version, kind: _kind, ...claim }) => claim) ?? null;
    const isStatefulSet = object['kind'] === 'StatefulSet' && object['apiVersion'] === 'apps/v1';
    const content = isStatefulSet
      ? { ...spec, volumeClaimTemplates: claims }
      : object['kind'] === 'Service'
        ? withoutAddresses(spec)
        : spec;
    return pruned({ ...rest, metadata: names, spec: content ?? null });
  });
  return isDeepStrictEqual(left, right);
}

/** A manifest has no managedFields, so cleaning it again drops the addresses that a user chose. */
function withoutAddresses({
  clusterIP,
  clusterIPs: _all,
  healthCheckNodePort: _port,
  ports = [],
  ...spec
}: JsonObject = {}): JsonObject {
  const bare = Array.isArray(ports) ? (ports as JsonObject[]).map(({ nodePort: _nodePort, ...port }) => port) : ports;
  return { ...spec, ports: bare, isHeadless: clusterIP === 'None' };
}

/** An API server prints an empty message as null, as {} or not at all. */
function pruned(value: JsonValue): JsonValue {
  if (Array.isArray(value)) return value.map(pruned);
  if (typeof value !== 'object' || value === null) return typeof value === 'bigint' ? Number(value) : value;
  const fields = Object.entries(value).map(([name, field]) => [name, pruned(field)] as const);
  return Object.fromEntries(fields.filter(([, field]) => field !== null && !isDeepStrictEqual(field, {})));
}
