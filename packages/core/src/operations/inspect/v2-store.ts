import { ProtoError, readProto } from '../../formats/datadir/proto-reader.ts';
import { asObject } from '../../formats/datadir/raft-snapshot-reader.ts';

/** The keys that clients stored through etcd's old v2 API. etcd's internal keys under `/0` are not counted. */
export interface V2Keys {
  keys: number;
  /** A few of the keys, to be shown in a message. */
  examples: string[];
}

const EXAMPLES_MAX = 3;
/** The directory of the v2 store that contains the user keys. Source: etcd server/etcdserver, StoreKeysPrefix. */
const USER_ROOT = '1';
const WRITE_METHODS = new Set(['PUT', 'POST', 'DELETE']);

interface V2Node {
  Children?: unknown;
}

/**
 * Counts the user keys in the JSON form of the v2 store, as a raft snapshot contains it. A directory has `Children`, and a key has null in
 * that field. Source: etcd server/etcdserver/api/v2store/node.go.
 */
export function v2KeysOf(json: Buffer): V2Keys {
  const userKeys: V2Keys = { keys: 0, examples: [] };
  if (json.length === 0) return userKeys;
  const root = childrenOf(asObject(asObject(JSON.parse(json.toString('utf8')))['Root']));
  const unvisited: { path: string; node: Record<string, unknown> }[] = [];
  if (root !== undefined && Object.hasOwn(root, USER_ROOT)) {
    unvisited.push({ path: '', node: asObject(root[USER_ROOT]) });
  }
  for (let next = unvisited.pop(); next !== undefined; next = unvisited.pop()) {
    const children = childrenOf(next.node);
    if (children === undefined) {
      userKeys.keys++;
      if (userKeys.examples.length < EXAMPLES_MAX) userKeys.examples.push(next.path);
      continue;
    }
    // The children are pushed in reverse, so that they are visited in their stored order.
    for (const [name, node] of Object.entries(children).toReversed()) {
      unvisited.push({ path: `${next.path}/${name}`, node: asObject(node) });
    }
  }
  return userKeys;
}

/**
 * Returns the path of the key that a raft entry writes through the v2 API; undefined for all other entries. Such an entry is a plain
 * etcdserverpb.Request {1: id, 2: method, 3: path}, or field 2 of an InternalRaftRequest.
 */
export function v2WriteOf(data: Buffer): string | undefined {
  return writtenPath(data) ?? tryReadProto(data)?.flatMap(({ field, value }) => pathInField(field, value))[0];
}

function pathInField(field: number, value: bigint | Buffer): string[] {
  const path = field === 2 && typeof value !== 'bigint' ? writtenPath(value) : undefined;
  return path === undefined ? [] : [path];
}

/** Returns the user key that an etcdserverpb.Request writes, without the prefix `/1`. Returns undefined for any other bytes. */
function writtenPath(data: Buffer): string | undefined {
  const fields = tryReadProto(data);
  const textField = (fieldNumber: number): string => {
    const value = fields?.find(({ field }) => field === fieldNumber)?.value;
    return typeof value === 'object' ? value.toString('utf8') : '';
  };
  const path = textField(3);
  return WRITE_METHODS.has(textField(2)) && path.startsWith(`/${USER_ROOT}/`)
    ? path.slice(USER_ROOT.length + 1)
    : undefined;
}

function tryReadProto(data: Buffer): ReturnType<typeof readProto> | undefined {
  try {
    return readProto(data);
  } catch (error) {
    if (error instanceof ProtoError) return undefined;
    throw error;
  }
}

function childrenOf(node: V2Node): Record<string, unknown> | undefined {
  const children = node.Children;
  return children === null || children === undefined ? undefined : asObject(children);
}
