import { nearestName } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import type { KnownCluster } from './known-cluster.ts';
import { describeStore } from '../store/locations.ts';

type Choice = Pick<KnownCluster, 'name' | 'store'>;

const NAMES_SHOWN_MAX = 8;
export const NAME_BUCKET = { en: 'Select a store with --bucket.', zh: '请用 --bucket 指定。' };
export const NAME_OR_ENDPOINTS = {
  en: 'Select a known cluster, or specify --endpoints.',
  zh: '请指定已知的集群，或给出 --endpoints。',
};

export function listOf(clusters: readonly Choice[]): string {
  const shown = clusters.slice(0, NAMES_SHOWN_MAX).map(({ name, store }) => `${name} (${describeStore(store)})`);
  return [...shown, ...(clusters.length > NAMES_SHOWN_MAX ? ['...'] : [])].join(', ');
}

/** Returns the error message for a command that matches several clusters, and a remedy that names the flag for selecting one of them. */
export function several(clusters: readonly Choice[]): Record<'message' | 'remedy', LocalizedText> {
  const isOneName = clusters.length > 1 && clusters.every(({ name }) => name === clusters[0]!.name);
  const flag = isOneName ? '--bucket' : '--cluster-name';
  return {
    message: {
      en: `It is unclear which cluster you mean. Known clusters: ${listOf(clusters)}`,
      zh: `无法确定指哪个集群；已知的有 ${listOf(clusters)}`,
    },
    remedy: { en: `Select one with ${flag}.`, zh: `请用 ${flag} 指定。` },
  };
}

/** Returns the error message for an unknown cluster name. It lists the existing clusters, and suggests the most similar name. */
export function notKnown(name: string, clusters: readonly Choice[]): LocalizedText {
  const nearest = nearestName(
    name,
    clusters.map((cluster) => cluster.name),
  );
  return {
    en: `No cluster ${name} is known here, only ${listOf(clusters)}${nearest === undefined ? '' : `; did you mean ${nearest}?`}`,
    zh: `此处没有名为 ${name} 的集群，只有 ${listOf(clusters)}${nearest === undefined ? '' : `；是否想写 ${nearest}？`}`,
  };
}

export function inOneLine({ message, remedy }: ReturnType<typeof several>): LocalizedText {
  return { en: `${message.en}. ${remedy.en}`, zh: `${message.zh}。${remedy.zh}` };
}
