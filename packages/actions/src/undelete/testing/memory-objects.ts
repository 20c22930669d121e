import type { MemoryEtcd } from '@etcd-ops/etcd-client/testing';
import {
  factsOf,
  fieldAt,
  listIn,
  locateObject,
  objectIn,
  parseJson,
  resourceNamed,
  timestampOf,
  type JsonObject,
  type JsonValue,
} from '@etcd-ops/kubernetes/objects';

export const ROOT = '/registry/';

/** Objects by their keys below the registry, such as `configmaps/shop/settings`. */
export type Objects = Readonly<Record<string, JsonObject>>;

/** What an API server does to the keys of its objects, which it stores as JSON. */
export class MemoryObjects {
  readonly #etcd: MemoryEtcd;

  constructor(etcd: MemoryEtcd) {
    this.#etcd = etcd;
  }

  get(path: string): JsonObject | undefined {
    const pair = this.#etcd.get(ROOT + path);
    return pair && objectIn(parseJson(pair.value));
  }

  /** Returns a field such as `spec.replicas`, or undefined without the object. */
  field(path: string, field: string): JsonValue | undefined {
    return fieldAt(this.get(path) ?? {}, ...field.split('.'));
  }

  paths(prefix = ''): string[] {
    return Object.keys(this.#etcd.values(ROOT + prefix)).map((key) => key.slice(ROOT.length));
  }

  /** Gives each object its type, its name and a new uid, and stores it in place of any other. */
  create(objects: Objects): void {
    for (const [path, fields] of Object.entries(objects)) {
      const { group, plural, namespace, name } = locateObject(ROOT + path)!;
      const metadata = { name, ...(namespace && { namespace }), uid: `uid-${this.#etcd.revision + 1}` };
      const own = plural === 'namespaces' ? { spec: { finalizers: ['kubernetes'] } } : {};
      this.store(path, merged(merged({ ...typeOf(group, plural), ...own }, fields), { metadata }));
    }
  }

  /** Applies a merge patch. */
  patch(path: string, patch: JsonObject): void {
    this.store(path, merged(this.get(path)!, patch));
  }

  /** Marks the objects that have finalizers, and removes the others. */
  delete(...paths: string[]): void {
    for (const path of paths) {
      const object = this.get(path);
      if (object === undefined || factsOf(object).isBeingDeleted) continue;
      this.patch(path, { metadata: { deletionTimestamp: timestampOf(Date.now()) } });
    }
  }

  /** Ends the work of the finalizers of an object. */
  release(path: string): void {
    this.patch(path, { metadata: { finalizers: null } });
  }

  store(path: string, object: JsonObject): void {
    const finalizers = ['metadata', 'spec'].flatMap((field) => listIn(fieldAt(object, field, 'finalizers')));
    const isGone = factsOf(object).isBeingDeleted && finalizers.length === 0;
    this.#etcd.set({ [ROOT + path]: isGone ? undefined : JSON.stringify(object) });
  }

  /** Returns the fields that make an object a dependent of the existing one at a path. */
  ownedBy(path: string): { metadata: JsonObject } {
    const { apiVersion = '', kind = '', metadata } = this.get(path)!;
    const { name = '', uid = '' } = objectIn(metadata);
    return { metadata: { ownerReferences: [{ apiVersion, kind, name, uid, controller: true }] } };
  }
}

/** The one custom kind is `mills` of the group `a.io`. */
export function typeOf(group: string, plural: string): { apiVersion: string; kind: string } {
  return { apiVersion: group === '' ? 'v1' : `${group}/v1`, kind: resourceNamed(plural)?.kind ?? 'Mill' };
}

/** Source: RFC 7386. */
export function merged(object: JsonObject, patch: JsonObject): JsonObject {
  const result = { ...object };
  for (const [name, value] of Object.entries(patch)) {
    if (value === null) delete result[name];
    else if (typeof value !== 'object' || Array.isArray(value)) result[name] = value;
    else result[name] = merged(objectIn(result[name]), value);
  }
  return result;
}
