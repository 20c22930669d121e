import { keyText, monotonicMs, retry, systemClock } from '@etcd-ops/core';
import { awaitedBy, readLifecycle } from '@etcd-ops/kubernetes/objects';
import type { RollbackRemoval } from '@etcd-ops/undo/rollback';
import { openValue, type LiveKey, type ReadableStore } from '@etcd-ops/undo/undelete';
import type { LocalRollbackContext } from './rollback-request.ts';
import type { RollbackResult } from './rollback-result.ts';

const POLL_MS = 500;
const RETRY_DEADLINE_MS = 60_000;

export interface RemovalsOutcome {
  gone: number;
  createdAgain: { key: string }[];
  remaining: NonNullable<RollbackResult['remaining']>;
}

/** Returns the removals that have started: all except those whose own deletion, or that of their owner (`goesWith`), was not written. */
export function begunRemovals(removals: readonly RollbackRemoval[], unwritten: readonly Buffer[]): RollbackRemoval[] {
  const spared = new Set(unwritten.map((key) => key.toString('latin1')));
  return removals.filter(({ key, goesWith }) =>
    [key, goesWith].every((one) => !spared.has(one?.toString('latin1') ?? '')),
  );
}

/**
 * Polls the deleted keys until Kubernetes has run their finalizers and removed them, or until the timeout. If a key contains a new object
 * with another uid, it is reported as `createdAgain`. Objects that controllers generate are not reported.
 */
export async function awaitRemovals(
  removals: readonly RollbackRemoval[],
  { waitMs, store }: { waitMs: number; store: Pick<ReadableStore, 'read'> },
  context: LocalRollbackContext,
): Promise<RemovalsOutcome> {
  const { encryption, signal, onProgress } = context;
  // Objects are identified by their uid, or by their create revision if a uid cannot be read. A plain key that exists again is new.
  const isSameObject = ({ key, object, today: planned }: RollbackRemoval, current: LiveKey): boolean => {
    if (object === undefined) return false;
    const [then, now] = [planned, current].map(
      ({ value }) => readLifecycle(encryption?.open(key, value) ?? value)?.uid,
    );
    return then === undefined || now === undefined ? planned.createRevision === current.createRevision : then === now;
  };
  const endsMs = monotonicMs() + waitMs;
  const createdAgain: { key: string }[] = [];
  let waiting = removals;
  for (let round = 0; ; round++) {
    const keys = waiting.map(({ key }) => key);
    const live = await retry(() => store.read(keys), { signal, deadlineMs: RETRY_DEADLINE_MS });
    const findLive = ({ key }: RollbackRemoval): LiveKey | undefined => live.get(key.toString('latin1'));
    waiting = waiting.filter((one) => {
      const current = findLive(one);
      // Keep waiting only for a key that still holds the same object.
      if (current === undefined || isSameObject(one, current)) return current !== undefined;
      if (one.isGenerated !== true) createdAgain.push({ key: keyText(one.key) });
      return false;
    });
    if (waiting.length === 0 || monotonicMs() >= endsMs) {
      const remaining = waiting.map((one) => {
        const { stored } = openValue(one.key, findLive(one)!.value, encryption);
        return {
          key: keyText(one.key),
          waitsFor: 'object' in stored ? awaitedBy(stored.object, one.object!.kind) : [],
        };
      });
      return { gone: removals.length - createdAgain.length - remaining.length, createdAgain, remaining };
    }
    // Report the wait only from the second round on, because most objects are gone at once.
    if (round === 1) onProgress?.({ phase: 'await-deletions', keys: waiting.length });
    await systemClock.sleep(POLL_MS, signal);
  }
}
