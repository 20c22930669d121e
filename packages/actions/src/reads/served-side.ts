import { EtcdOpsError, keyText, type KeyChange, type Moment } from '@etcd-ops/core';
import type { ObjectApi } from '@etcd-ops/kubernetes/api';
import {
  describeLocation,
  factsOf,
  jsonValue,
  locateObject,
  objectIn,
  parseJson,
  textIn,
  toServedVersion,
} from '@etcd-ops/kubernetes/objects';
import { formatCount } from '@etcd-ops/texts';
import { isVolatile } from '@etcd-ops/undo/rollback';
import { isProtectedKey, openValue } from '@etcd-ops/undo/undelete';
import { objectPath, refusalInPlan, type ServedObject } from '../undelete/api-server/object-paths.ts';
import { asStored, isAsStored } from '../undelete/api-server/same-manifest.ts';
import { ServedCluster, type ServedPair } from '../undelete/api-server/served-cluster.ts';
import type { LocalReadContext } from './read-context.ts';
import type { DiffReadRequest } from './read-requests.ts';

const NAMED_MAX = 3;

/** The live side of a diff, read through a Kubernetes API server instead of etcd. */
export class ServedSide {
  readonly #api: ObjectApi;
  readonly #request: DiffReadRequest;
  readonly #context: LocalReadContext;
  /** The selected keys in the backups that are not visible through an API server. */
  readonly #plainKeys = { count: 0, first: '' };
  #served: ServedCluster | undefined;

  constructor(api: ObjectApi, request: DiffReadRequest, context: LocalReadContext) {
    this.#api = api;
    this.#request = request;
    this.#context = context;
  }

  /**
   * Opens the running cluster as a `Moment`. `other` is the other side of the diff. An unchanged object is returned with the bytes that it
   * has in `other`, so that the two sides compare as equal.
   */
  async open(other: Moment): Promise<Moment> {
    const { registryPrefix, namespace: namespaces } = this.#request;
    this.#served = await ServedCluster.open(this.#api, other, { registryPrefix, namespaces });
    return this.#served.moment(await this.#served.revision(), (pair) => this.#valueOf(pair, other));
  }

  /** Filters out the keys that only appear to be deleted, because they are not visible through the API server. */
  async *known(changes: AsyncIterable<KeyChange> | Iterable<KeyChange>): AsyncGenerator<KeyChange, void, undefined> {
    for await (const change of changes) {
      const [served, name] = [this.#served!, change.key.toString('latin1')];
      if (served.shows(name)) yield change;
      // Count the hidden keys that are neither objects nor internal, and remember the first of them for the error.
      else if (!served.isObject(name) && !isInternalKey(name, served.root) && this.#plainKeys.count++ === 0) {
        this.#plainKeys.first = keyText(change.key);
      }
    }
  }

  /** @throws EtcdOpsError KUBERNETES_FAILED unless all selected keys were compared. */
  assertComplete(): void {
    const refusals = this.#served!.refusalsAmong(this.#request);
    if (refusals.length > 0) {
      const kinds = [...new Set(refusals.map(({ location }) => describeLocation(location)))];
      const [names, more] = [kinds.slice(0, NAMED_MAX).join(', '), kinds.length - NAMED_MAX];
      const { message } = refusals[0]!;
      throw new EtcdOpsError('KUBERNETES_FAILED', {
        message: {
          en: `It is unknown whether ${names}${more > 0 ? ` and ${more} more kinds` : ''} have changed: ${message}`,
          zh: `无法得知 ${names}${more > 0 ? ` 及另外 ${more} 种类型` : ''} 是否有变化：${message}`,
        },
        remedy: {
          en: 'Use a kubeconfig that has permission to list these kinds, or select only the other kinds with --kind.',
          zh: '请改用可以列出它们的 kubeconfig，或用 --kind 选择其他类型。',
        },
      });
    }
    const { count, first } = this.#plainKeys;
    if (count === 0) return;
    throw new EtcdOpsError('KUBERNETES_FAILED', {
      message: {
        en: `${formatCount(count)} of the selected keys, such as ${first}, cannot be read through the API server, so they were not compared`,
        zh: `所选 key 中有 ${formatCount(count)} 个（如 ${first}）不是 API server 提供的对象，因此未作比较`,
      },
      remedy: {
        en: 'Select objects with --namespace or --kind, or specify the endpoints of etcd instead of --kubeconfig.',
        zh: '请用 --namespace 或 --kind 选择对象，或改为指定 etcd 的 endpoints。',
      },
    });
  }

  /** Returns the value to compare for a live object: the bytes from the backup if it is unchanged, and otherwise its current JSON. */
  async #valueOf({ key, value, modRevision }: ServedPair, other: Moment): Promise<Uint8Array> {
    const backedUp = await other.get(key);
    if (backedUp === undefined) return value;
    // `stored` has no `object` if the backed-up value cannot be decrypted or decoded.
    const { stored } = openValue(key, Buffer.from(backedUp.value), this.#context.encryption);
    const listed = objectIn(parseJson(value));
    // An equal modRevision shows that an object is unchanged, even if it is encrypted or a newer API server adds defaults to it.
    const hasSameUid = !('object' in stored) || factsOf(stored.object).uid === factsOf(listed).uid;
    if (hasSameUid && backedUp.modRevision === modRevision) return backedUp.value;
    if (!('object' in stored)) return value;
    // Compare in the API version in which the object was stored, because its fields differ between versions.
    const version = textIn(toServedVersion(structuredClone(stored.object))['apiVersion']);
    const current = version === listed['apiVersion'] ? listed : ((await this.#readIn(version, key)) ?? listed);
    return isAsStored(current, stored.object) ? backedUp.value : jsonValue(asStored(current));
  }

  /** Reads an object in a given API version. Returns undefined if the API server refuses that. */
  async #readIn(apiVersion: string, key: Buffer): Promise<ServedObject | undefined> {
    const path = objectPath(apiVersion, locateObject(key.toString('latin1'), this.#served!.root)!);
    return await this.#api.get<ServedObject>(path).catch((error: unknown) => void refusalInPlan(error));
  }
}

/** Returns whether a key is internal to the API servers, such as their heartbeats and address allocations. */
function isInternalKey(name: string, root: string): boolean {
  const location = locateObject(name, root);
  return isProtectedKey(name) || name === `${root}/health` || (location !== undefined && isVolatile(location));
}
