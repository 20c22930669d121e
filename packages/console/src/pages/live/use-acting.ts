import { useState } from 'react';

export interface Acting {
  error: Error | undefined;
  isBusy: boolean;
  /** Runs one action; returns undefined if it failed. */
  run: <Result>(work: () => Promise<Result>) => Promise<Result | undefined>;
}

/** Runs an asynchronous action, and tracks whether it is in flight or has failed. */
export function useActing(): Acting {
  const [error, setError] = useState<Error>();
  const [isBusy, setBusy] = useState(false);
  const run: Acting['run'] = async (work) => {
    setBusy(true);
    setError(undefined);
    try {
      return await work();
    } catch (failure) {
      setError(failure as Error);
      return undefined;
    } finally {
      setBusy(false);
    }
  };
  return { error, isBusy, run };
}
