import type { Route } from '../base/route.ts';

/** A suggestion of the quick search, with the route that it opens. */
export interface Choice {
  name: string;
  route: Route;
  isCluster?: boolean;
}

const CLUSTERS_MAX = 8;

/**
 * Returns the pages and clusters whose names contain all the typed words. A cluster with exactly that name comes first. If there are too
 * many clusters, the last choice opens the list of all that match.
 */
export function findChoices(
  text: string,
  pages: readonly Choice[],
  clusters: readonly string[],
  nameOfMore: (count: number) => string,
): Choice[] {
  const words = text.toLowerCase().split(/\s+/);
  const matches = (name: string): boolean => words.every((word) => name.toLowerCase().includes(word));
  const isExact = (name: string): number => Number(name === text.trim());
  const found = clusters.filter(matches).toSorted((left, right) => isExact(right) - isExact(left));
  return [
    ...pages.filter(({ name }) => matches(name)),
    ...found
      .slice(0, CLUSTERS_MAX)
      .map((cluster): Choice => ({ name: cluster, route: { page: 'timeline', cluster }, isCluster: true })),
    ...(found.length > CLUSTERS_MAX
      ? [{ name: nameOfMore(found.length - CLUSTERS_MAX), route: { page: 'fleet', find: text.trim() } } as const]
      : []),
  ];
}
