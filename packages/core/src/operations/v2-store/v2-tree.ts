import { posix } from 'node:path';
import { ProtoError } from '../../formats/datadir/proto-reader.ts';
import type { V2Request } from './v2-request.ts';

/** A key of the v2 API. */
export interface V2Key {
  /** The path of the key in the v2 API, such as `/app/config`. */
  key: string;
  value: string;
  /** The time at which the key expires. It is absent if the key never expires. */
  expiresMs?: number;
}

interface Node {
  value: string;
  /** The entries of a directory, or undefined if the node is a key. */
  children: Map<string, Node> | undefined;
  expiresMs: number | undefined;
  modifiedIndex: number;
}

/** Path of the users' keys in the v2 store; `/0` is etcd's own. Source: etcd server/etcdserver, StoreKeysPrefix. */
const USER_ROOT = '/1';
/** The earliest valid expiry time. etcd treats an earlier time as a client error, and such a key never expires (v2store, minExpireTime). */
const EXPIRES_MS_MIN = Date.UTC(2000, 0, 1);
const POSTED_NAME_DIGITS = 20;

/** The v2 store of etcd 3.4 and 3.5, with the rules of server/etcdserver/api/v2store/store.go. A refused write changes nothing. */
export class V2Tree {
  readonly #root: Node = newDirectory(0);
  /** The v2 index, which every successful write increments. POST names a new key after it, and conditional writes compare it. */
  #index = 0;

  constructor() {
    for (const name of ['0', '1']) this.#root.children!.set(name, newDirectory(0));
  }

  /** Reads the JSON in a raft snapshot. */
  static fromJson(json: Buffer): V2Tree {
    const tree = new V2Tree();
    if (json.length === 0) return tree;
    const store = asObject(JSON.parse(json.toString('utf8')));
    tree.#index = Number(store['CurrentIndex'] ?? 0);
    tree.#root.children = nodeFrom(store['Root']).children ?? new Map();
    return tree;
  }

  /** Advances the v2 index without changing any key. This accounts for etcd's own writes to the internal part of the v2 store. */
  skip(writes: number): void {
    this.#index += writes;
  }

  apply(request: V2Request): void {
    const path = posix.join('/', request.path);
    switch (request.method) {
      case 'SYNC':
        return this.#expire(this.#root, request.timeMs);
      case 'DELETE':
        return this.#delete(path, request);
      case 'POST': {
        const name = String(this.#index + 1).padStart(POSTED_NAME_DIGITS, '0');
        return this.#create(posix.join(path, name), request, { replace: false });
      }
      case 'PUT':
        return this.#put(path, request);
    }
  }

  /** Returns the users' keys, by name. */
  keys(): V2Key[] {
    const found: V2Key[] = [];
    const unvisited = [{ key: '', node: this.#find(USER_ROOT) }];
    for (let next = unvisited.pop(); next !== undefined; next = unvisited.pop()) {
      const { key, node } = next;
      if (node === undefined) continue;
      if (node.children === undefined) {
        found.push({ key, value: node.value, ...(node.expiresMs === undefined ? {} : { expiresMs: node.expiresMs }) });
      } else {
        for (const [name, child] of node.children) unvisited.push({ key: `${key}/${name}`, node: child });
      }
    }
    return found.toSorted((left, right) => (left.key < right.key ? -1 : 1));
  }

  /** A PUT creates, sets or updates a key, depending on its conditions. Each bare `return` here and below is a write that etcd refuses. */
  #put(path: string, request: V2Request): void {
    const { mustExist, previousIndex, previousValue } = request;
    const isCompared = previousIndex > 0 || previousValue !== '';
    if (mustExist === false) return this.#create(path, request, { replace: false });
    if (mustExist === undefined && !isCompared) return this.#set(path, request);
    // What remains is an update of an existing node. A directory can be neither compared nor given a value.
    const node = this.#find(path);
    if (node === undefined || path === '/') return;
    if (isCompared && (node.children !== undefined || !meetsCondition(node, request))) return;
    if (node.children !== undefined && request.value !== '') return;
    this.#index++;
    if (!request.isRefresh) node.value = request.value;
    node.modifiedIndex = this.#index;
    node.expiresMs = expiryOf(request);
  }

  /** Creates or replaces a key. A refresh needs an existing key, and keeps its value. */
  #set(path: string, request: V2Request): void {
    const existing = this.#find(path);
    if (request.isRefresh && existing === undefined) return;
    const value = request.isRefresh ? existing!.value : request.value;
    this.#create(path, { ...request, value }, { replace: true });
  }

  #create(path: string, request: V2Request, { replace }: { replace: boolean }): void {
    // The root and its two directories are read-only.
    if (path === '/' || path === '/0' || path === USER_ROOT) return;
    const parent = this.#makeDirectories(posix.dirname(path));
    const name = posix.basename(path);
    const existing = parent?.children?.get(name);
    // Only a key can be replaced, and not a directory.
    if (parent === undefined || (existing !== undefined && (!replace || existing.children !== undefined))) return;
    this.#index++;
    // A key is a node without `children`.
    const node = request.isDirectory
      ? newDirectory(this.#index)
      : { ...newDirectory(this.#index), children: undefined };
    parent.children!.set(name, { ...node, value: request.value, expiresMs: expiryOf(request) });
  }

  #delete(path: string, request: V2Request): void {
    const node = this.#find(path);
    if (node === undefined || path === '/' || path === '/0' || path === USER_ROOT) return;
    const isCompared = request.previousIndex > 0 || request.previousValue !== '';
    if (isCompared && (node.children !== undefined || !meetsCondition(node, request))) return;
    // Deleting a directory needs `recursive`, or `dir` if it is empty.
    if (node.children !== undefined) {
      if (!request.isRecursive && (!request.isDirectory || node.children.size > 0)) return;
    }
    this.#index++;
    this.#find(posix.dirname(path))!.children!.delete(posix.basename(path));
  }

  /** Deletes the nodes below `node` that have expired by `timeMs`. */
  #expire(node: Node, timeMs: number): void {
    for (const [name, child] of node.children ?? []) {
      if (child.expiresMs !== undefined && child.expiresMs <= timeMs) {
        this.#index++;
        node.children!.delete(name);
      } else {
        this.#expire(child, timeMs);
      }
    }
  }

  #find(path: string): Node | undefined {
    let node: Node | undefined = this.#root;
    for (const name of partsOf(path)) node = node?.children?.get(name);
    return node;
  }

  /** Returns the directory at a path, and creates missing directories. Returns undefined if a part of the path is a key. */
  #makeDirectories(path: string): Node | undefined {
    let node = this.#root;
    for (const name of partsOf(path)) {
      if (node.children === undefined) return undefined;
      const next = node.children.get(name) ?? newDirectory(this.#index + 1);
      node.children.set(name, next);
      node = next;
    }
    return node.children === undefined ? undefined : node;
  }
}

function newDirectory(modifiedIndex: number): Node {
  return { value: '', children: new Map(), expiresMs: undefined, modifiedIndex };
}

function partsOf(path: string): string[] {
  return path.split('/').filter((part) => part !== '');
}

function meetsCondition(node: Node, { previousIndex, previousValue }: V2Request): boolean {
  return (
    (previousIndex === 0 || previousIndex === node.modifiedIndex) &&
    (previousValue === '' || previousValue === node.value)
  );
}

function expiryOf({ expiresMs }: V2Request): number | undefined {
  return expiresMs === undefined || expiresMs < EXPIRES_MS_MIN ? undefined : expiresMs;
}

/** Converts a node of the snapshot's JSON. A missing expiry time parses as NaN, and so gives undefined. */
function nodeFrom(json: unknown): Node {
  const { Children: children, Value: value, ExpireTime: expires, ModifiedIndex: index } = asObject(json);
  const expiresMs = Date.parse(String(expires));
  return {
    value: typeof value === 'string' ? value : '',
    children:
      children === null || children === undefined
        ? undefined
        : new Map(Object.entries(asObject(children)).map(([name, child]) => [name, nodeFrom(child)])),
    expiresMs: expiresMs >= EXPIRES_MS_MIN ? expiresMs : undefined,
    modifiedIndex: Number(index ?? 0),
  };
}

function asObject(value: unknown): Record<string, unknown> {
  if (typeof value !== 'object' || value === null) throw new ProtoError('the v2 store has an invalid structure');
  return value as Record<string, unknown>;
}
