import type { MemoryEtcd, Pair } from '@etcd-ops/etcd-client/testing';
import { KubernetesError, type ObjectApi } from '@etcd-ops/kubernetes/api';
import {
  factsOf,
  fieldAt,
  objectIn,
  parseJson,
  resourceNamed,
  textIn,
  type JsonObject,
} from '@etcd-ops/kubernetes/objects';
import { merged, ROOT, typeOf, type MemoryObjects } from './memory-objects.ts';

/** The plurals of each group. An extension server answers for `views.io`, so no definition of it exists. */
const GROUPS: Readonly<Record<string, string>> = {
  '': 'configmaps events namespaces nodes persistentvolumeclaims persistentvolumes pods secrets serviceaccounts services',
  'a.io': 'mills',
  'apiextensions.k8s.io': 'customresourcedefinitions',
  apps: 'deployments replicasets statefulsets',
  batch: 'jobs',
  'rbac.authorization.k8s.io': 'clusterroles rolebindings',
  'views.io': 'mills',
};
const CLUSTER_WIDE = /^(?:namespaces|nodes|persistentvolumes|customresourcedefinitions|clusterroles)$/;
const PATH = /^\/(?:api|apis\/([^/]+))\/v1(?:\/namespaces\/([^/]+)(?=\/))?(?:\/([^/]+))?(?:\/([^/]+))?$/;
/** An API server may answer with fewer objects than were asked for, and so every longer list has several pages. */
const PAGE_OBJECTS = 2;

/** An API server over a `MemoryEtcd`. It has preconditions, pages and exact revisions, but no validation and no defaults. */
export class MemoryApi implements ObjectApi {
  readonly server = 'https://kubernetes.invalid';
  /** Returns the status with which a request such as `GET /api/v1/namespaces/shop` is refused. */
  refuses: (request: string) => number | undefined = () => undefined;
  readonly #etcd: MemoryEtcd;
  readonly #objects: MemoryObjects;
  readonly #afterWrite: () => void;

  constructor(etcd: MemoryEtcd, objects: MemoryObjects, afterWrite: () => void) {
    this.#etcd = etcd;
    this.#objects = objects;
    this.#afterWrite = afterWrite;
  }

  async get<T>(path: string): Promise<T | undefined> {
    return this.#ask<T>('GET', path).catch((error: unknown) => {
      if (!(error instanceof KubernetesError) || error.status !== 404) throw error;
      return undefined;
    });
  }

  create<T>(path: string, object: object): Promise<T> {
    return this.#ask('POST', path, object);
  }

  replace<T>(path: string, object: object): Promise<T> {
    return this.#ask('PUT', path, object);
  }

  patch<T>(path: string, patch: object): Promise<T> {
    return this.#ask('PATCH', path, patch);
  }

  async delete(path: string, preconditions?: object): Promise<void> {
    await this.#ask('DELETE', path, { preconditions });
  }

  /** @throws KubernetesError */
  answer(method: string, url: string, body: JsonObject): object {
    const { pathname, searchParams } = new URL(url, this.server);
    const status = this.refuses(`${method} ${pathname}`);
    if (status !== undefined) throw new KubernetesError(status, 'it is refused');
    if (pathname === '/apis') {
      const groups = Object.keys(GROUPS).filter((group) => group !== '');
      return { groups: groups.map((group) => ({ versions: [{ groupVersion: `${group}/v1` }] })) };
    }
    const [isKnown, group = '', namespace, plural, named] = PATH.exec(decodeURIComponent(pathname)) ?? [];
    const isDefined = group !== 'a.io' || this.#objects.paths('apiextensions.k8s.io/').length > 0;
    if (isKnown === undefined || !isDefined) throw new KubernetesError(404, 'there is no such kind');
    if (plural === undefined) return { resources: resourcesOf(group) };
    const folder = `${resourceNamed(plural)?.path ?? `${group}/${plural}`}/${namespace ? `${namespace}/` : ''}`;
    if (method === 'GET' && named === undefined) return this.#list(folder, searchParams);
    const path = folder + (named ?? textIn(fieldAt(body, 'metadata', 'name')));
    const before = this.#etcd.get(ROOT + path);
    if (method === 'POST') this.#create(path, namespace, body);
    else if (before === undefined) throw new KubernetesError(404, 'there is no such object');
    else if (method !== 'GET') this.#change(method, path, body);
    const answer = served(this.#etcd.get(ROOT + path) ?? before!);
    if (method !== 'GET') this.#afterWrite();
    return answer;
  }

  async #ask<T>(method: string, path: string, body: object = {}): Promise<T> {
    return this.answer(method, path, objectIn(parseJson(Buffer.from(JSON.stringify(body))))) as T;
  }

  #list(folder: string, query: URLSearchParams): object {
    const [revision = 0, start = 0] = (query.get('continue') ?? query.get('resourceVersion') ?? '')
      .split(' ')
      .map(Number);
    if (revision > 0 && revision < this.#etcd.compactRevision) throw new KubernetesError(410, 'it is too old');
    const name = query.get('fieldSelector')?.replace('metadata.name=', '/') ?? '';
    const pairs = this.#etcd.below(ROOT + folder, revision).filter(({ key }) => String(key).endsWith(name));
    const [resourceVersion, end] = [String(revision || this.#etcd.revision), start + PAGE_OBJECTS];
    return {
      metadata: { resourceVersion, continue: end < pairs.length ? `${resourceVersion} ${end}` : '' },
      items: pairs.slice(start, end).map((pair) => merged(served(pair), { apiVersion: null, kind: null })),
    };
  }

  #create(path: string, namespace: string | undefined, object: JsonObject): void {
    const home = namespace === undefined ? {} : this.#objects.get(`namespaces/${namespace}`);
    if (home === undefined) throw new KubernetesError(404, 'there is no such namespace');
    if (factsOf(home).isBeingDeleted) throw new KubernetesError(403, 'the namespace is being deleted');
    if (this.#objects.get(path) !== undefined) throw new KubernetesError(409, 'it exists');
    this.#objects.create({ [path]: merged(object, { status: null }) });
  }

  #change(method: string, path: string, body: JsonObject): void {
    const current = objectIn(served(this.#etcd.get(ROOT + path)!)['metadata']);
    const expected = objectIn(body[method === 'DELETE' ? 'preconditions' : 'metadata']);
    if (['uid', 'resourceVersion'].some((field) => (expected[field] ?? current[field]) !== current[field])) {
      throw new KubernetesError(409, 'it was modified');
    }
    const content = merged(body, { metadata: { resourceVersion: null, uid: current['uid']! } });
    const status = this.#objects.field(path, 'status');
    if (method === 'DELETE') this.#objects.delete(path);
    else if (method === 'PATCH') this.#objects.patch(path, content);
    else this.#objects.store(path, { ...(status !== undefined && { status }), ...content });
  }
}

function served({ value, modRevision }: Pair): JsonObject {
  return merged(objectIn(parseJson(value)), { metadata: { resourceVersion: String(modRevision) } });
}

function resourcesOf(group: string): object[] {
  return (GROUPS[group]?.split(' ') ?? []).map((name) => ({
    name,
    kind: typeOf(group, name).kind,
    namespaced: !CLUSTER_WIDE.test(name),
    verbs: ['list', 'delete'],
  }));
}
