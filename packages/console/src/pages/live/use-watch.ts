import type { LiveChanges, Problem } from '@etcd-ops/http-api';
import { useEffect, useRef, useState, type Dispatch, type SetStateAction } from 'react';
import { ApiProblem, failureOf, ROOT_PATH } from '../base/api.ts';
import { LIVE_MS, livePath } from './use-live.ts';
import { EMPTY_LOG, withChanges, type WatchLog } from './watch-log.ts';

interface Watch {
  log: WatchLog;
  setLog: Dispatch<SetStateAction<WatchLog>>;
  /** Whether the connection to etcd is interrupted. */
  isLost: boolean;
  error: Error | undefined;
  /** Connects again, and continues after the last revision that was received. */
  retry: () => void;
}

/** Subscribes to the server-sent events. The browser reconnects automatically, and sends the last revision that it received. */
export function useWatch(cluster: string, prefix: string): Watch {
  const [log, setLog] = useState(EMPTY_LOG);
  const [lost, setLost] = useState<{ error?: Error }>();
  const [attempt, setAttempt] = useState(0);
  const received = useRef<number>(undefined);
  const retry = (): void => setAttempt((previous) => previous + 1);
  useEffect(() => {
    const query = new URLSearchParams({ prefix });
    if (received.current !== undefined) query.set('after', String(received.current));
    const source = new EventSource(`${ROOT_PATH}api/v1/${livePath(cluster, '/watch')}?${query.toString()}`);
    // Only a message ends an interruption, because the stream also opens while etcd is down.
    source.addEventListener('message', ({ data }: MessageEvent<string>) => {
      const batch = JSON.parse(data) as LiveChanges;
      received.current = batch.revision;
      setLost(undefined);
      setLog((previous) => withChanges(previous, batch));
    });
    // The server reports an error in the stream as a `problem` event. Closing the source stops the automatic reconnection.
    source.addEventListener('problem', ({ data }: MessageEvent<string>) => {
      source.close();
      setLost({ error: new ApiProblem(JSON.parse(data) as Problem) });
    });
    source.addEventListener('error', () => {
      if (source.readyState === EventSource.CLOSED) void refusalOf(source.url).then((error) => setLost({ error }));
      else setLost({});
    });
    return () => source.close();
  }, [cluster, prefix, attempt]);
  const error = lost?.error;
  useEffect(() => {
    // The browser gives up after an error response, such as that of a proxy while the console restarts. Only a refusal is final.
    if (error === undefined || (error instanceof ApiProblem && error.problem.status < 500)) return undefined;
    const timer = setTimeout(retry, LIVE_MS);
    return () => clearTimeout(timer);
  }, [error]);
  return { log, setLog, isLost: lost !== undefined, error, retry };
}

/** Repeats the request to get its error, because an EventSource does not expose why it was rejected. */
async function refusalOf(url: string): Promise<Error> {
  const answer = await fetch(url).catch(() => undefined);
  if (answer?.ok === false) return await failureOf(answer);
  void answer?.body?.cancel();
  return new TypeError('closed');
}
