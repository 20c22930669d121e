import { useQuery, type UseQueryOptions } from '@tanstack/react-query';
import { useMemo, useRef } from 'react';
import { useShownAnswer } from './shown-answers.ts';
import { useIsOld } from './use-clock.ts';
import { useRepeated, type Repeated } from './use-repeated.ts';

/** A page may open with a cached answer up to this age, which is the longest pause between two polls. */
const CACHED_MS_MAX = 5_000;

export interface Present<Data> extends Repeated<Data> {
  /** The data may no longer hold: the last request failed, the next one hangs, or the tab was asleep. */
  isOld: boolean;
}

/** Queries a present state. The cached answer of an earlier visit is returned only together with the failure to refresh it. */
export function usePresent<Data>(options: UseQueryOptions<Data> & { enabled?: boolean }): Present<Data> {
  const { enabled = true, refetchInterval } = options;
  const openedMs = useMemo(() => (enabled ? Date.now() : Infinity), [enabled]);
  const query = useRepeated(useQuery({ refetchOnWindowFocus: refetchInterval !== undefined, ...options }));
  // Placeholder data has no time, and is as old as the answer before it.
  const lastMs = useRef(0);
  lastMs.current = query.dataUpdatedAt || lastMs.current;
  const dataUpdatedAt = lastMs.current;
  const data = query.error === null && dataUpdatedAt < openedMs - CACHED_MS_MAX ? undefined : query.data;
  const shownMs = enabled && data !== undefined ? dataUpdatedAt : undefined;
  useShownAnswer(shownMs);
  return { ...query, data, dataUpdatedAt, isOld: useIsOld(shownMs) || query.error !== null };
}
