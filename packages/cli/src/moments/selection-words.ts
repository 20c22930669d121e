import { isInAny, namesObjects, SelectionError, type KeySource } from '@etcd-ops/actions/selection';
import { keyAfter, keyBytes, prefixRange } from '@etcd-ops/core';
import type { KubernetesOptions } from '../options/kubernetes-options.ts';
import { say } from '../output/say.ts';
import type { SelectionOptions } from './key-selection.ts';
import { parseList } from '@etcd-ops/texts/parse';

export interface WordOptions extends SelectionOptions, KubernetesOptions {}

export interface SettledWords<Options> {
  /** The options, completed with the prefix, kinds and names from the arguments. */
  options: Options;
  keys: readonly string[];
}

/**
 * Parses the arguments that select keys, as etcdctl and kubectl do: `KEY --prefix`, `deploy web -n shop`, `deploy/web svc/web`.
 * @param storedKeys Decide whether `deploy web` means etcd keys or Kubernetes objects. Without them, the arguments mean keys.
 */
export async function settleWords<Options extends WordOptions>(
  given: Options,
  words: readonly string[],
  storedKeys: KeySource | undefined,
): Promise<SettledWords<Options>> {
  const { namespace: _, ...anyNamespace } = given;
  // As in kubectl, -A overrides -n.
  const options = withPairsAsKinds(given.allNamespaces ? (anyNamespace as Options) : given);
  const [first] = words;
  if (first === undefined) return { options, keys: [] };
  if (options.prefix !== undefined) return withPrefixSwitch(options, words);
  const hasKubernetesFlags = given.allNamespaces || namesObjects(given);
  // A Kubernetes kind starts with a letter, and --from-key applies only to keys.
  if (!/^[a-z]/i.test(first) || options.fromKey === true) return { options, keys: words };
  if (!hasKubernetesFlags && (storedKeys === undefined || !(await meansObjects(first, options, storedKeys)))) {
    return { options, keys: words };
  }
  if (!hasKubernetesFlags) {
    say({
      en: `There is no key ${first}, so that word is interpreted as a Kubernetes kind, as in kubectl`,
      zh: `不存在 key ${first}，因此按 kubectl 的写法将其理解为资源类型`,
    });
  }
  return { options: withObjects(options, joinedAtCommas(words)), keys: [] };
}

/** Rejoins a list such as `deploy, svc`, which the shell has split into two words. */
function joinedAtCommas(words: readonly string[]): string[] {
  const joined: string[] = [];
  for (const word of words) joined.push(/[,，、]$/.test(joined.at(-1) ?? '') ? `${joined.pop()}${word}` : word);
  return joined;
}

/** Accepts `--prefix` as a switch after a key, as etcdctl does. Without a key, the flag's value is always a prefix, even `true`. */
function withPrefixSwitch<Options extends WordOptions>(
  options: Options,
  words: readonly string[],
): SettledWords<Options> {
  const { prefix, ...others } = options;
  if (/^false$/i.test(prefix!)) return { options: others as Options, keys: words };
  // A bare --prefix has the value ''. Any value other than '' or `true` is the prefix itself.
  if (!/^(?:|true)$/i.test(prefix!)) return { options, keys: words };
  return { options: { ...options, prefix: words[0] }, keys: words.slice(1) };
}

/** Treats `--object-name deploy/web` as a selection of both kind and name. */
function withPairsAsKinds<Options extends WordOptions>(options: Options): Options {
  const { objectName, ...others } = options;
  const isPairs = options.kind === undefined && objectName?.every((name) => name.includes('/')) === true;
  return isPairs ? ({ ...others, kind: objectName } as Options) : options;
}

/** Adds the objects that the words name, in one of three forms: `deploy/web svc/api`, `web api` with --kind, or `deploy web api`. */
function withObjects<Options extends WordOptions>(options: Options, words: readonly string[]): Options {
  const pairs = words.filter((word) => word.includes('/'));
  const addNames = (names: readonly string[]): Pick<WordOptions, 'objectName'> =>
    names.length === 0 ? {} : { objectName: [...(options.objectName ?? []), ...names] };
  if (pairs.length === words.length && options.kind === undefined) return { ...options, kind: pairs };
  if (pairs.length === 0 && options.kind !== undefined) return { ...options, ...addNames(words) };
  if (pairs.length === 0) {
    return { ...options, kind: parseList(words[0]!), ...addNames(words.slice(1)) };
  }
  throw new SelectionError(
    {
      en: `${pairs[0]} already includes a kind, but another kind was also specified`,
      zh: `${pairs[0]} 已含类型，却又另外给出了类型`,
    },
    {
      en: 'Give one kind and then names, as in `deploy web api`, or give kind/name pairs, as in `deploy/web svc/api`.',
      zh: '请写 deploy web api，或 deploy/web svc/api。',
    },
  );
}

/**
 * Decides whether a word such as `pods` means a Kubernetes kind. The word means an etcd key instead if a key of that name exists, or if
 * etcd holds no Kubernetes objects.
 */
async function meansObjects(word: string, { registryPrefix }: WordOptions, storedKeys: KeySource): Promise<boolean> {
  const { builtInKind, parseKindWord, selectObjects } = await import('@etcd-ops/kubernetes/objects');
  if (!parseList(word).every((kind) => kind === 'all' || builtInKind(parseKindWord(kind)) !== undefined)) return false;
  const { prefixes } = selectObjects({ kinds: ['namespaces'], registryPrefixes: registryPrefix });
  const key = keyBytes(word);
  return (
    (await isInAny([storedKeys], { ranges: prefixes.map((prefix) => prefixRange(Buffer.from(prefix))) })) &&
    !(await isInAny([storedKeys], { ranges: [{ from: key, to: keyAfter(key) }] }))
  );
}
