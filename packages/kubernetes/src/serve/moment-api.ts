import type { LocalizedText } from '@etcd-ops/core';
import { fieldAt, textIn } from '../objects/object-facts.ts';
import { answerReview, LIVE_SUBRESOURCES } from './access-review.ts';
import { readVersion } from './cluster-facts.ts';
import { AGGREGATED_TYPE, aggregatedDiscovery, describeGroup, describeVersion, groupsOf } from './discovery.ts';
import { chooseForm, type ObjectForm } from './object-forms.ts';
import { Omissions } from './omissions.ts';
import { neverStored, noSchema, readOnly, StatusError, unknownPath } from './refusals.ts';
import { ResourceCatalog } from './resource-catalog.ts';
import { continueToken, selectEntries, type Collection } from './select-entries.ts';
import type { StoredObjects } from './stored-objects.ts';

/** The state to serve: a cluster at one point in time in its backups. */
export interface ServedMoment {
  objects: StoredObjects;
  revision: number;
  /** The time from which the ages of objects are calculated. Without it, ages are unknown. */
  timeMs: number | undefined;
  /** Describes the point in time in error messages. */
  name: string;
}

export interface ApiRequest {
  method: string;
  url: URL;
  accept: string;
  readBody: () => Promise<Buffer>;
}

export interface ApiAnswer {
  body: string;
  /** Default: 200. */
  status?: number;
  /** Default: JSON. */
  contentType?: string;
  warnings?: readonly LocalizedText[];
  /** True if the response stays open, as for a watch. No further events follow, because a past state does not change. */
  isWatch?: boolean;
}

const json = (value: object): ApiAnswer => ({ body: JSON.stringify(value) });
const isSet = (flag: string | null): boolean => flag !== null && !/^(?:0|false)$/i.test(flag);

/** Answers the read requests of the Kubernetes API from one point in time in the backups. */
export class MomentApi {
  readonly #moment: ServedMoment;
  readonly #language: keyof LocalizedText;
  readonly #catalog: ResourceCatalog;

  constructor(moment: ServedMoment, language: keyof LocalizedText) {
    this.#moment = moment;
    this.#language = language;
    this.#catalog = new ResourceCatalog(moment.objects);
  }

  /** @throws StatusError, or EtcdOpsError if the backups cannot be read. */
  async answer(request: ApiRequest): Promise<ApiAnswer> {
    const [root = '', ...rest] = segmentsOf(request.url);
    const isApi = root === 'api' || root === 'apis';
    // The core group is at `/api/<version>`, and the others are at `/apis/<group>/<version>`.
    const versionLength = root === 'api' ? 1 : 2;
    const apiVersion = rest.slice(0, versionLength).join('/');
    const target = targetOf(isApi ? rest.slice(versionLength) : []);
    // Check the subresource before the method. Clients use POST for `exec`, and rejecting that as a write would be misleading.
    if (LIVE_SUBRESOURCES.has(target.subresource ?? '')) throw neverStored(`${target.plural}/${target.subresource}`);
    if (request.method !== 'GET') return await this.#review(request);
    if (root === 'version') return json(await readVersion(this.#moment.objects));
    if (/^(?:healthz|livez|readyz)$/.test(root)) return { body: 'ok', contentType: 'text/plain' };
    // Reject a request for the OpenAPI schema with a plain-text body and status 403. With any other response, client-go would not show the
    // reason to the user.
    if (root === 'openapi') {
      return { status: 403, body: noSchema(this.#moment.name)[this.#language], contentType: 'text/plain' };
    }
    if (root === 'metrics' || root === 'logs' || /(?:^|\.)metrics\.k8s\.io$/.test(rest[0] ?? '')) {
      throw neverStored(request.url.pathname);
    }
    if (!isApi) throw unknownPath();
    if (target.plural === undefined) return await this.#discover(root === 'api' ? ['', ...rest] : rest, request);
    return await this.#read(apiVersion, target, request);
  }

  /** Answers a request other than GET. Only access reviews are allowed, and every write is refused. */
  async #review({ method, url, readBody }: ApiRequest): Promise<ApiAnswer> {
    const refusal = readOnly(this.#moment.name);
    const reason = refusal[this.#language];
    const review = method === 'POST' ? await answerReview(url.pathname, { readBody, reason }) : undefined;
    if (review === undefined) throw new StatusError('Forbidden', refusal);
    return { ...json(review), status: 201 };
  }

  /** Answers a discovery request. The group `name` is undefined for `/apis`, and `''` for the core group under `/api`. */
  async #discover([name, version]: readonly string[], { accept }: ApiRequest): Promise<ApiAnswer> {
    const { resources, omissions } = await this.#catalog.announced();
    const groups = groupsOf(resources).filter((group) =>
      name === undefined ? group.name !== '' : group.name === name,
    );
    const isAggregated = accept.replaceAll(' ', '').split(',').includes(AGGREGATED_TYPE);
    const warnings = name === undefined ? omissions.warnings : [];
    // `/api` and `/apis` list the groups. A longer path describes one group or one of its versions.
    if (version === undefined && (name ?? '') === '') {
      if (isAggregated) return { ...json(aggregatedDiscovery(groups)), contentType: AGGREGATED_TYPE, warnings };
      if (name === '') return json({ kind: 'APIVersions', versions: ['v1'], serverAddressByClientCIDRs: [] });
      return { ...json({ kind: 'APIGroupList', apiVersion: 'v1', groups: groups.map(describeGroup) }), warnings };
    }
    const [group] = groups;
    const found = group?.versions.find((one) => version === undefined || one.version === version);
    if (group === undefined || found === undefined) throw unknownPath();
    return json(version === undefined ? describeGroup(group) : describeVersion(found.resources));
  }

  async #read(
    apiVersion: string,
    { namespace, plural, name, subresource }: Target,
    request: ApiRequest,
  ): Promise<ApiAnswer> {
    const resource = await this.#catalog.find(apiVersion, plural!);
    if (resource === undefined || (namespace !== undefined && !resource.isNamespaced)) throw unknownPath();
    if (subresource !== undefined && subresource !== 'status') throw unknownPath();
    const query = request.url.searchParams;
    const omissions = new Omissions();
    const includeObject = query.get('includeObject');
    const form = chooseForm(resource, { accept: request.accept, includeObject, nowMs: this.#moment.timeMs, omissions });
    const collection = { resource, namespace, query };
    const isWatch = name === undefined && isSet(query.get('watch'));
    let body: string;
    if (name !== undefined) body = await this.#get(collection, name, form);
    else if (isWatch) body = await this.#watch(collection, form, omissions);
    else body = await this.#list(collection, form, omissions);
    return { body, isWatch, warnings: omissions.warnings };
  }

  async #get({ resource, namespace }: Collection, name: string, form: ObjectForm): Promise<string> {
    const { path, plural, group, isNamespaced } = resource;
    if (isNamespaced && namespace === undefined) throw unknownPath();
    const entry = await this.#moment.objects.get(`${path}/${isNamespaced ? `${namespace}/` : ''}${name}`);
    if (entry === undefined) {
      const message = `${group === '' ? plural : `${plural}.${group}`} ${JSON.stringify(name)} not found`;
      throw new StatusError('NotFound', message, { name, group, kind: plural });
    }
    if ('problem' in entry) {
      throw new StatusError('InternalError', {
        en: `${entry.path} ${entry.problem.en}`,
        zh: `${entry.path} ${entry.problem.zh}`,
      });
    }
    return form.one(form.item(entry), textIn(fieldAt(entry.object, 'metadata', 'resourceVersion')));
  }

  async #list(collection: Collection, form: ObjectForm, omissions: Omissions): Promise<string> {
    const { query } = collection;
    const resourceVersion = String(this.#moment.revision);
    if (query.get('resourceVersionMatch') === 'Exact' && query.get('resourceVersion') !== resourceVersion) {
      throw new StatusError('Expired', `only the resource version ${resourceVersion} is served`);
    }
    // Without a limit this is 0, which the count of items never equals.
    const limit = Number(query.get('limit'));
    const items: string[] = [];
    for await (const entry of selectEntries(this.#moment.objects, collection, omissions)) {
      // Add a `continue` token to every full page, without checking whether more objects follow. The last page may therefore be empty,
      // which the Kubernetes API allows.
      if (items.push(form.item(entry)) === limit) {
        return form.list(items, { resourceVersion, continue: continueToken(entry.path) });
      }
    }
    return form.list(items, { resourceVersion });
  }

  /** Returns the initial events of a watch. Source: "Semantics for watch" and "Streaming lists" in Kubernetes' "API Concepts". */
  async #watch(collection: Collection, form: ObjectForm, omissions: Omissions): Promise<string> {
    const { query, resource } = collection;
    const sendInitialEvents = query.get('sendInitialEvents');
    // Without `sendInitialEvents`, a watch begins with the existing objects only if it names no resource version, or 0.
    const sendsObjects =
      sendInitialEvents === null ? ['', '0'].includes(query.get('resourceVersion') ?? '') : isSet(sendInitialEvents);
    const events: string[] = [];
    for await (const entry of selectEntries(this.#moment.objects, collection, omissions)) {
      if (!sendsObjects) break;
      const object = form.one(form.item(entry), textIn(fieldAt(entry.object, 'metadata', 'resourceVersion')));
      events.push(`{"type":"ADDED","object":${object}}\n`);
    }
    if (isSet(sendInitialEvents)) {
      const resourceVersion = String(this.#moment.revision);
      const metadata = { resourceVersion, annotations: { 'k8s.io/initial-events-end': 'true' } };
      const object = { kind: resource.kind, apiVersion: resource.apiVersion, metadata };
      events.push(
        `{"type":"BOOKMARK","object":${form.one(form.item({ path: resource.path, object }), resourceVersion)}}\n`,
      );
    }
    return events.join('');
  }
}

type Target = Record<'namespace' | 'plural' | 'name' | 'subresource', string | undefined>;

/** Reads `[namespaces/<namespace>/]<plural>[/<name>[/<subresource>]]`. */
function targetOf(segments: readonly string[]): Target {
  // `namespaces/<name>`, also with `/status` or `/finalize`, is the Namespace object itself.
  const isNamespaced = segments[0] === 'namespaces' && !['status', 'finalize', undefined].includes(segments[2]);
  const [plural, name, subresource] = segments.slice(isNamespaced ? 2 : 0);
  return { namespace: isNamespaced ? segments[1] : undefined, plural, name, subresource };
}

function segmentsOf({ pathname }: URL): string[] {
  try {
    return decodeURIComponent(pathname).split('/').filter(Boolean);
  } catch {
    throw unknownPath();
  }
}
