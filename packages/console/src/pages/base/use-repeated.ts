import type { UseQueryResult } from '@tanstack/react-query';
import { useRef } from 'react';

/** The result of a polled query. */
export interface Repeated<Data> {
  data: Data | undefined;
  error: Error | null;
  refetch: () => Promise<unknown>;
  dataUpdatedAt: number;
}

/**
 * Keeps a polled query's error until the query succeeds. TanStack Query clears the error at the start of each attempt. Without this hook, a
 * page that has no data would alternate between the error and "loading".
 */
export function useRepeated<Data>(query: UseQueryResult<Data>): Repeated<Data> {
  const { data, error, refetch, dataUpdatedAt } = query;
  const last = useRef<Error | null>(null);
  if (error !== null || data !== undefined) last.current = error;
  return { data, error: last.current, refetch, dataUpdatedAt };
}
