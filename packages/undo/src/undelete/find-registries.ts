import { EtcdOpsError, keyBytes, prefixRange, type Moment } from '@etcd-ops/core';
import {
  isStoredNamespace,
  locateObject,
  NAMESPACE_KEY,
  normalPrefix,
  prefixesOfCluster,
  REGISTRY_PREFIX,
} from '@etcd-ops/kubernetes/objects';
import type { SelectionWords } from './resolve-selection.ts';
import { nameOfKey } from './undelete-types.ts';

/** Maximum number of folders in an API server's prefix. Most have one or two, such as `/registry` or `/tenants/a`. */
const DEPTH_MAX = 4;
const FOLDERS_MAX = 2_000;

/**
 * Returns the registry prefixes (kube-apiserver's `--etcd-prefix`) for the user's selection, `words`. Prefixes that the user specified take
 * precedence. Otherwise they are detected in the data, with `/registry` as the default.
 * @param find Returns the prefixes in the data; called only when they matter.
 * @throws EtcdOpsError USAGE when objects are selected and the data is of several Kubernetes clusters.
 */
export async function settleRegistries(
  words: Partial<SelectionWords>,
  find: () => Promise<string[]>,
): Promise<string[]> {
  const given = (words.registryPrefixes ?? [REGISTRY_PREFIX]).map(normalPrefix);
  // The default prefix is not treated as the user's choice, because the command line and older clients send it even if the user specified
  // nothing.
  if (given.join() !== REGISTRY_PREFIX) return given;
  // The selected keys or prefix. The list is empty if objects are selected by namespace, kind or name.
  const paths = [...(words.keys ?? []), ...(words.prefix === undefined ? [] : [words.prefix])].map((text) =>
    nameOfKey(keyBytes(text)),
  );
  // A prefix may reach into a registry if it is empty or begins with a slash.
  const mayBeInOtherRegistry = (path: string): boolean =>
    !path.startsWith(`${REGISTRY_PREFIX}/`) &&
    (words.prefix === undefined ? looksLikeObject(path) : /^(\/|$)/.test(path));
  if (paths.length > 0 && !paths.some(mayBeInOtherRegistry)) return given;
  // One Kubernetes cluster can have several prefixes, as OpenShift does.
  const clusters = (await find()).map(prefixesOfCluster);
  const touches = (root: string): boolean =>
    paths.some((path) => path.startsWith(`${root}/`) || `${root}/`.startsWith(path));
  const matching = paths.length === 0 ? clusters : clusters.filter((roots) => roots.some(touches));
  // Objects are looked for in `/registry` if it exists. Otherwise their cluster must be the only one, whereas keys may span several.
  if (matching.length === 0 || (paths.length === 0 && matching.flat().includes(REGISTRY_PREFIX))) return given;
  if (matching.length === 1 || paths.length > 0) return matching.flat();
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `This etcd has the objects of ${matching.length} Kubernetes clusters, below ${matching.flat().join(', ')}`,
      zh: `此 etcd 中有 ${matching.length} 个 Kubernetes 集群的对象，位于 ${matching.flat().join('、')} 之下`,
    },
    remedy: (say) => ({
      en: `Choose the prefix of one cluster, such as ${say.option('registry-prefix', matching[0]!.join(','))}, or specify an etcd key or key prefix instead.`,
      zh: `请选择其一，如 --registry-prefix ${matching[0]!.join(',')}；或指定 key 或前缀。`,
    }),
  });
}

/** Returns whether a key names a built-in or custom object, with any of its leading folders as the registry prefix. */
function looksLikeObject(key: string): boolean {
  const names = key.split('/', DEPTH_MAX + 1);
  return names.some((_, index) => {
    const object = locateObject(key, names.slice(0, index + 1).join('/'));
    return object !== undefined && (object.kind !== undefined || object.group !== '');
  });
}

/** Returns the prefixes below which API servers keep their objects. It checks only the top folders, and reads one key for each. */
export async function findRegistries(moment: Pick<Moment, 'get' | 'keys'>): Promise<string[]> {
  const found: string[] = [];
  const folders = [{ path: '', depth: 0 }];
  // This is a breadth-first search. The loop also visits the folders that it appends.
  for (const { path, depth } of folders) {
    if (await hasNamespace(moment, path)) found.push(path);
    else if (depth < DEPTH_MAX) {
      const below = await foldersBelow(moment, path, FOLDERS_MAX - folders.length);
      folders.push(...below.map((one) => ({ path: one, depth: depth + 1 })));
    }
  }
  return found;
}

async function hasNamespace(moment: Pick<Moment, 'get' | 'keys'>, path: string): Promise<boolean> {
  // Only the first key is checked.
  for await (const { key } of moment.keys(prefixRange(Buffer.from(`${path}/namespaces/`, 'latin1')))) {
    return NAMESPACE_KEY.exec(nameOfKey(key))?.[1] === path && isStoredNamespace((await moment.get(key))!.value);
  }
  return false;
}

/** Lists the direct subfolders of a path, and reads at most `keysMax` keys. */
async function foldersBelow(moment: Pick<Moment, 'keys'>, path: string, keysMax: number): Promise<string[]> {
  const folders: string[] = [];
  const { to, from: first } = prefixRange(Buffer.from(`${path}/`, 'latin1'));
  let keysRead = 0;
  for (let from = first; from !== undefined;) {
    const range = { from, to };
    from = undefined;
    for await (const { key } of moment.keys(range)) {
      if (++keysRead > keysMax) return folders;
      const end = key.indexOf('/', path.length + 1);
      if (end === -1) continue;
      folders.push(nameOfKey(key.subarray(0, end)));
      // Skip the other keys of this folder by starting a new scan after it.
      from = prefixRange(key.subarray(0, end + 1)).to;
      break;
    }
  }
  return folders;
}
