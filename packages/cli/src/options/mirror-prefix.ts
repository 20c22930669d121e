import { shellWord, type UsageProblem } from '@etcd-ops/texts';
import type { ResolvedCall } from './define-command.ts';

/** Returns whether a text looks like a key prefix. A cluster name cannot begin or end with a slash. */
export function looksLikeKeys(text: string): boolean {
  return text.startsWith('/') || text.endsWith('/');
}

/**
 * Checks that the key prefix of `etcd-ops mirror` is unambiguous, because `--replace` deletes unrelated keys if the prefix is too wide. Two
 * mistakes are reported. One is a prefix flag with several values. The other is setting `prefix` in the environment or the configuration
 * file, where `prefix` is also an alias of `cluster-name`.
 */
export function checkMirrorPrefixes(call: ResolvedCall): UsageProblem[] {
  const isRun = (call.argument ?? 'run') === 'run';
  return [
    ...findRepeatedPrefix(call, 'prefix'),
    ...findRepeatedPrefix(call, 'toPrefix'),
    ...(isRun ? findAmbiguousSetting(call) : []),
  ];
}

function findRepeatedPrefix(call: ResolvedCall, key: string): UsageProblem[] {
  const given = call.given.filter(({ named }) => named.key === key);
  const texts = [...new Set(given.map(({ text }) => `"${text}"`))];
  if (texts.length < 2) return [];
  const { spelling } = given[0]!;
  return [
    {
      message: {
        en: `A mirror accepts only one ${spelling}, but ${texts.join(' and ')} were given`,
        zh: `一个镜像只能有一个 ${spelling}，但给出了 ${texts.join(' 和 ')}`,
      },
      remedy: {
        en: 'Run a separate mirror for each prefix, each with its own --mirror-name.',
        zh: '请为每个前缀各运行一个镜像，并分别指定 --mirror-name。',
      },
    },
  ];
}

function findAmbiguousSetting({ options, environment, file, read = (text) => text }: ResolvedCall): UsageProblem[] {
  // An explicit --prefix says which keys are meant.
  if (options['prefix'] !== undefined) return [];
  const settings = [
    { where: 'ETCD_OPS_PREFIX', text: environment['ETCD_OPS_PREFIX'] ?? '' },
    ...file.filter(({ name }) => name === 'prefix').map(({ where, texts }) => ({ where, text: texts[0] ?? '' })),
  ];
  return settings.flatMap(({ where, text: written }) => {
    const text = read(written, 'word');
    // The `prefix` setting is harmless if its value is being used as the cluster name. Even if the user meant it as a key prefix, the
    // command then finds no cluster of that name, and so writes nothing.
    const isUsedAsClusterName =
      !looksLikeKeys(text) && options['fromCluster'] !== true && options['clusterName'] === text;
    if (text === '' || isUsedAsClusterName) return [];
    const word = shellWord(text);
    return {
      message: {
        en: `${where} is "${text}", which can mean the keys to mirror or the name of the cluster`,
        zh: `${where} 的值 "${text}" 既可能指要镜像的 key，也可能指集群名称`,
      },
      remedy: {
        en: `If you mean keys, remove that setting and use --prefix ${word}. If you mean the cluster, rename the setting to cluster-name (ETCD_OPS_CLUSTER_NAME), or add --prefix '' to mirror all keys.`,
        zh: `若指 key，请去掉它并写 --prefix ${word}。若指集群，请改用 cluster-name（ETCD_OPS_CLUSTER_NAME），或加上 --prefix '' 表示全部 key。`,
      },
    };
  });
}
