import { EtcdOpsError, prefixRange, type KeyRange } from '@etcd-ops/core';
import type { Usage, UsagePart, UsageQuery } from '../schemas/usage.ts';
import { locateIn, REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import { childOf, itemOf } from './key-tree.ts';
import { onceForFolder } from './once-for-folder.ts';

export type PartName = Pick<UsagePart, 'name' | 'node' | 'key'>;

/** One entry of the usage map: a folder, kind, namespace or key. */
export interface LevelPart {
  isKey: boolean;
  /** Returns the display name of this entry. It is called only for the entries that are shown. */
  describe: () => PartName;
}

/** One level of the console's usage map, which shows the space used by folder, kind or namespace. */
export interface UsageLevel {
  path: Usage['path'];
  range: KeyRange;
  /**
   * Returns the part (folder, kind, namespace or key) that a key is counted in. All keys of one part get the identical object. Returns
   * undefined for a key that is not on this level. Keys must be passed in order.
   */
  partOf: (key: Buffer) => LevelPart | undefined;
  /** True if the keys of each entry (such as a folder) are consecutive, so that an entry is complete when the next one begins. */
  isInOrder: boolean;
}

interface ListedKeys {
  keys(range: KeyRange): AsyncIterable<{ key: Buffer }>;
}

type Level = Pick<UsageQuery, 'by' | 'node'>;

/**
 * Returns the level of the usage map that a query specifies: its key range, and how its keys are grouped.
 * @throws EtcdOpsError USAGE for a `node` that does not come from an earlier response.
 */
export async function usageLevel(moment: ListedKeys, { by, node }: Level): Promise<UsageLevel> {
  if (by === 'key') return levelOfFolder(await deepestFolder(moment, Buffer.from(node, 'base64url')));
  return levelOfObjects(by, namesIn(node));
}

function levelOfFolder(prefix: Buffer): UsageLevel {
  let lastFolder: { start: Buffer; part: LevelPart } | undefined;
  return {
    path: pathOf(prefix),
    range: prefixRange(prefix),
    isInOrder: true,
    partOf: (key) => {
      if (lastFolder !== undefined && key.subarray(0, lastFolder.start.length).equals(lastFolder.start)) {
        return lastFolder.part;
      }
      const child = childOf(key, prefix.length);
      const describe = (): PartName => {
        const { name, node, key: shown } = itemOf(child, prefix.length);
        return { name, ...(node === undefined ? {} : { node }), ...(shown === undefined ? {} : { key: shown }) };
      };
      const part = { isKey: !child.isFolder, describe };
      lastFolder = child.isFolder ? { start: child.start, part } : undefined;
      return part;
    },
  };
}

/** Skips folders that contain only a single subfolder, such as `/registry/`. */
async function deepestFolder(moment: ListedKeys, from: Buffer): Promise<Buffer> {
  const firstOf = async (range: KeyRange): Promise<Buffer | undefined> => {
    for await (const { key } of moment.keys(range)) return key;
    return undefined;
  };
  for (let prefix = from; ;) {
    const folderRange = prefixRange(prefix);
    const first = await firstOf(folderRange);
    const child = first === undefined ? undefined : childOf(first, prefix.length);
    if (child?.isFolder !== true) return prefix;
    const afterChild = prefixRange(child.start).to;
    // Stop if the folder has anything after its first subfolder.
    if (afterChild !== undefined && (await firstOf({ from: afterChild, to: folderRange.to })) !== undefined) {
      return prefix;
    }
    prefix = child.start;
  }
}

function pathOf(prefix: Buffer): Usage['path'] {
  const path: Usage['path'] = [];
  for (let length = 0; length < prefix.length;) {
    const child = childOf(prefix, length);
    const { name, node = '' } = itemOf(child, length);
    path.push({ name, node });
    length = child.start.length;
  }
  return path;
}

/**
 * Returns a level of the usage map that groups Kubernetes objects. `first` and `second` are the entries that the user has opened so far.
 * For `by: 'kind'`, they are a kind's key prefix and a namespace. For `by: 'namespace'`, the order is reversed. Once both are chosen, the
 * level lists single objects.
 */
function levelOfObjects(by: 'kind' | 'namespace', [first, second]: readonly string[]): UsageLevel {
  const path = [first, second]
    .filter((name) => name !== undefined)
    .map((name, index, names) => ({
      // The kind is the first step for `by: 'kind'`, and the second step for `by: 'namespace'`.
      name: (by === 'kind') === (index === 0) ? kindName(name) : name,
      node: JSON.stringify(names.slice(0, index + 1)),
    }));
  if (first !== undefined && second !== undefined) {
    const [kind, namespace] = by === 'kind' ? [first, second] : [second, first];
    const level = levelOfFolder(Buffer.from(namespace === '' ? kind : `${kind}${namespace}/`, 'latin1'));
    const partOf: UsageLevel['partOf'] = (key) => {
      const part = level.partOf(key);
      // Subfolders are dropped, because a custom kind may have objects with and without a namespace under one prefix.
      return part?.isKey === true ? part : undefined;
    };
    return { ...level, path, partOf };
  }
  // Without `first`, this is the top level, which groups all keys. With it, the level groups the objects within `first`.
  const parts = new Map<string, LevelPart>();
  const others: LevelPart = { isKey: false, describe: () => ({ name: OTHERS }) };
  return {
    path,
    isInOrder: false,
    range: first === undefined ? {} : prefixRange(Buffer.from(by === 'kind' ? first : `${REGISTRY_PREFIX}/`, 'latin1')),
    partOf: onceForFolder((key) => {
      const location = locateIn(key.toString('latin1'), [REGISTRY_PREFIX]);
      if (location === undefined) return first === undefined ? others : undefined;
      const { kindPrefix, namespace = '' } = location;
      const steps = by === 'kind' ? [kindPrefix, namespace] : [namespace, kindPrefix];
      if (first !== undefined && steps[0] !== first) return undefined;
      const partName = steps[first === undefined ? 0 : 1]!;
      const known = parts.get(partName);
      if (known !== undefined) return known;
      const isKind = partName === kindPrefix;
      const describe = (): PartName => ({
        name: isKind ? kindName(partName) : partName,
        node: JSON.stringify(first === undefined ? [partName] : [first, partName]),
      });
      const part = { isKey: false, describe };
      parts.set(partName, part);
      return part;
    }),
  };
}

/** The name of the usage map's entry for all keys that are not Kubernetes objects. No other entry lacks both `node` and `key`. */
const OTHERS = '…';

/** Returns the name of the kind with this key prefix, such as `pods`. The `x` is a dummy object name, which makes the prefix a key. */
function kindName(kindPrefix: string): string {
  const { plural = kindPrefix, group = '', kind } = locateIn(`${kindPrefix}x`, [REGISTRY_PREFIX]) ?? {};
  return kind === undefined && group !== '' ? `${plural}.${group}` : plural;
}

/** Parses a `node`, which is '' for the top level, or a JSON array of the entries opened so far, such as `["shop"]`. */
function namesIn(node: string): string[] {
  if (node === '') return [];
  try {
    const names = JSON.parse(node) as unknown;
    if (Array.isArray(names) && names.length <= 2 && names.every((name) => typeof name === 'string')) return names;
  } catch {
    // Invalid JSON is refused below.
  }
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `${JSON.stringify(node.slice(0, 100))} is not a node of this usage map`,
      zh: `${JSON.stringify(node.slice(0, 100))} 不是此图的一部分`,
    },
    remedy: {
      en: 'Use a `node` value from the `parts` of an earlier response.',
      zh: '请使用先前响应中某一部分的 `node`。',
    },
  });
}
