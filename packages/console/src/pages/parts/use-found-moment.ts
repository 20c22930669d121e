import type { FindMomentQuery, Moment } from '@etcd-ops/http-api';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useRef } from 'react';
import { ask, clusterPath } from '../base/api.ts';
import { keepAskedTime } from '../base/asked-times.ts';
import { useIsMounted } from '../base/use-is-mounted.ts';

export interface FoundMoment {
  find: (query: FindMomentQuery) => void;
  /** Ignores the responses to all pending requests. */
  forget: () => void;
  error: Error | null;
  /** The latest request. */
  wanted: FindMomentQuery | undefined;
}

/**
 * Asks the server to resolve a time, revision or deletion to a point in time, and caches the result. A search may take a minute, so
 * `onFound` is not called for a superseded request, or after the user has left the page.
 */
export function useFoundMoment(cluster: string, onFound: (moment: Moment) => void): FoundMoment {
  const queries = useQueryClient();
  const latest = useRef(onFound);
  latest.current = onFound;
  /** The sequence numbers of the latest request, and of the latest request whose response was used. */
  const sequence = useRef({ asked: 0, used: 0 });
  const isMounted = useIsMounted();
  const { mutate, reset, error, variables } = useMutation({
    mutationFn: async ({ query }: { query: FindMomentQuery; number: number }) =>
      await ask<Moment>(clusterPath(cluster, 'moments'), query),
    onSuccess: (moment, { query, number }) => {
      keepAskedTime(cluster, moment, query.time);
      queries.setQueryData(['moment', cluster, moment.id], moment);
      if (!isMounted.current || number < sequence.current.used) return;
      sequence.current.used = number;
      latest.current(moment);
    },
  });
  const next = (): number => ++sequence.current.asked;
  return {
    find: (query) => mutate({ query, number: next() }),
    forget: () => {
      sequence.current.used = next();
      reset();
    },
    error,
    wanted: variables?.query,
  };
}
