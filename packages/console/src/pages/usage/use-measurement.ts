import type { Usage } from '@etcd-ops/http-api';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { ask } from '../base/api.ts';

export interface Measurement {
  /** When the finished measurement began. A request with this time as `notBefore` gets its sizes. */
  asOf: string | undefined;
  /** What has been read so far, while a measurement is running. */
  progress: Usage['progress'];
  isRunning: boolean;
  error: Error | null;
  repeat: () => void;
}

/** Measures the running cluster each time the page opens or is refreshed. The server stops reading etcd soon after the page closes. */
export function useMeasurement(path: string): Measurement {
  const [progress, setProgress] = useState<Usage['progress']>();
  const { data, error, isFetching, refetch } = useQuery({
    queryKey: ['live-measurement', path],
    queryFn: async ({ signal }) => {
      setProgress(undefined);
      for (let notBefore: string | undefined; ;) {
        const usage = await ask<Usage>(path, { limit: 1, wait: 'briefly', notBefore });
        signal.throwIfAborted();
        notBefore ??= usage.asOf;
        if (usage.progress === undefined) return { notBefore };
        setProgress(usage.progress);
      }
    },
    gcTime: 0,
    staleTime: Infinity,
  });
  return { asOf: data?.notBefore, progress, isRunning: isFetching, error, repeat: () => void refetch() };
}
