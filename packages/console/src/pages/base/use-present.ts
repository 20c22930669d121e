import { useQuery, type UseQueryOptions } from '@tanstack/react-query';
import { useMemo, useRef } from 'react';
import { useShownAnswer } from './shown-answers.ts';
import { useIsOld } from './use-clock.ts';
import { useRepeated, type Repeated } from './use-repeated.ts';

/** The maximum age of a cached response with which a page may open. It equals the longest polling interval. */
const CACHED_MS_MAX = 5_000;

export interface Present<Data> extends Repeated<Data> {
  /** Whether the data may be stale: the latest request failed, a refresh is hanging, or the browser suspended the tab. */
  isOld: boolean;
}

/**
 * Fetches data that must be current. A response cached during an earlier visit is returned only if the refresh fails, and is then
 * accompanied by the error.
 */
export function usePresent<Data>(options: UseQueryOptions<Data> & { enabled?: boolean }): Present<Data> {
  const { enabled = true, refetchInterval } = options;
  // The time at which the query was enabled. While it is disabled, every cached response counts as too old.
  const openedMs = useMemo(() => (enabled ? Date.now() : Infinity), [enabled]);
  const query = useRepeated(useQuery({ refetchOnWindowFocus: refetchInterval !== undefined, ...options }));
  // Placeholder data has no timestamp, so use the timestamp of the previous response.
  const lastUpdatedMs = useRef(0);
  lastUpdatedMs.current = query.dataUpdatedAt || lastUpdatedMs.current;
  const dataUpdatedAt = lastUpdatedMs.current;
  const isFromEarlierVisit = dataUpdatedAt < openedMs - CACHED_MS_MAX;
  const data = query.error === null && isFromEarlierVisit ? undefined : query.data;
  const shownMs = enabled && data !== undefined ? dataUpdatedAt : undefined;
  useShownAnswer(shownMs);
  return { ...query, data, dataUpdatedAt, isOld: useIsOld(shownMs) || query.error !== null };
}
