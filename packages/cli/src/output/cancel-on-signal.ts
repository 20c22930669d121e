import { exitProcess } from '@etcd-ops/core';

const SIGNALS = ['SIGINT', 'SIGTERM'] as const;
const CANCELLED_EXIT_CODE = 130;
const SIGNAL_ABORT_REASONS = new WeakSet<object>();

export interface SignalledCancel extends Disposable {
  readonly signal: AbortSignal;
}

/** Cancels a short-lived command at the first SIGINT or SIGTERM, so that it can clean up. A second signal ends the process at once. */
export function cancelOnSignal(): SignalledCancel {
  const cancel = new AbortController();
  const onSignal = (): void => {
    if (cancel.signal.aborted) exitProcess(CANCELLED_EXIT_CODE);
    cancel.abort();
    SIGNAL_ABORT_REASONS.add(cancel.signal.reason as object);
  };
  for (const name of SIGNALS) process.on(name, onSignal);
  return {
    signal: cancel.signal,
    [Symbol.dispose]: () => {
      for (const name of SIGNALS) process.off(name, onSignal);
    },
  };
}

/** Returns whether an error is the one that `throwIfAborted` or a Node function throws after SIGINT or SIGTERM cancelled the work. */
export function isCancelBySignal(error: unknown): boolean {
  return error instanceof Error && (SIGNAL_ABORT_REASONS.has(error) || isCancelBySignal(error.cause));
}
