import type { LiveChange, LiveWriteAnswer } from '@etcd-ops/http-api';
import type { LocalizedText } from '@etcd-ops/texts';
import { useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { ApiProblem, ask } from '../base/api.ts';
import { useKept } from '../base/use-kept.ts';
import { requestsOf } from './change-requests.ts';
import { useActing } from './use-acting.ts';
import { livePath, refreshLive } from './use-live.ts';
import { inBothLanguages, type LiveTexts } from './live-texts.ts';

/** What was written last, and how to undo it. */
export interface Notice {
  text: LocalizedText;
  undo: readonly LiveChange[];
  /** Whether some or all of the changes were not written. */
  isRefusal?: boolean;
}

export interface Writes {
  notice: Notice | undefined;
  setNotice: (notice: Notice | undefined) => void;
  error: Error | undefined;
  isBusy: boolean;
  /** Newest revision that this page wrote. */
  revision: number;
  /** Writes the changes if the keys are still as expected. After a failure, it returns undefined and sets `error`. */
  write: (changes: readonly LiveChange[], text: LocalizedText) => Promise<LiveWriteAnswer | undefined>;
  /** Records a write that another component of the page has made. */
  wrote: (revision: number, notice: Notice) => void;
  undo: () => Promise<void>;
}

/** Writes to the running cluster, and remembers the values that the last write replaced, so that it can be undone. */
export function useWrites(cluster: string): Writes {
  const queries = useQueryClient();
  // Keep a copy of the notice about the last write in the browser's history, so that the user can still undo that write after a reload.
  const [kept, setKept] = useKept<Notice | null>('last-write', null, undefined, cluster);
  const [notice, setShown] = useState(kept ?? undefined);
  const setNotice = (newNotice: Notice | undefined, keptUndo: Notice['undo'] = []): void => {
    setShown(newNotice);
    setKept(newNotice === undefined ? null : { ...newNotice, undo: keptUndo });
  };
  const { error, isBusy, run } = useActing();
  const [revision, setRevision] = useState(0);

  const send = async (changes: readonly LiveChange[]): Promise<LiveWriteAnswer> =>
    await ask<LiveWriteAnswer>(livePath(cluster, '/writes'), {}, { changes });
  const wrote = (at: number, newNotice: Notice, keptUndo = withoutValues(newNotice.undo, at)): void => {
    setRevision(at);
    setNotice(newNotice, keptUndo);
    refreshLive(queries);
  };
  const write: Writes['write'] = async (changes, text) =>
    await run(async () => {
      const answer = await send(changes);
      if (answer.outcome === 'done') wrote(answer.revision, { text, undo: answer.undo });
      return answer;
    });
  const undo = async (): Promise<void> => {
    const changes = notice?.undo ?? [];
    await run(async () => {
      // The undo of an undo is a redo, which the next notice offers. `keptRedo` is its copy without values.
      const redo: LiveChange[] = [];
      const keptRedo: LiveChange[] = [];
      let undoneCount = 0;
      let newestRevision = revision;
      // A large undo is sent in several requests. It stops at the first one whose keys another client has changed.
      for (const request of requestsOf(changes)) {
        const answer = await send(request).catch((failure: unknown) => {
          if (undoneCount === 0 && !isLeaseEnded(failure)) throw failure;
          return { outcome: 'failed', failure } as const;
        });
        if (answer.outcome === 'failed') {
          // Offer the rest again. The copy for a reload has the same order.
          const isLeaseOptional = isLeaseEnded(answer.failure);
          const rest = (all: Notice['undo']): LiveChange[] =>
            all.slice(undoneCount).map((change) => (isLeaseOptional ? { ...change, isLeaseOptional } : change));
          const text = describeFailedUndo(changes.length, undoneCount, isLeaseOptional);
          wrote(newestRevision, { text, undo: rest(changes), isRefusal: true }, rest(kept?.undo ?? []));
          if (isLeaseOptional) return;
          throw answer.failure;
        }
        if (answer.outcome === 'changed') break;
        undoneCount += request.length;
        newestRevision = answer.revision;
        redo.push(...answer.undo);
        keptRedo.push(...withoutValues(answer.undo, answer.revision));
      }
      const isRefusal = undoneCount < changes.length;
      const text = inBothLanguages((texts) => describeUndo(changes, undoneCount, texts));
      wrote(newestRevision, { text, undo: redo, isRefusal }, keptRedo);
    });
  };
  return { notice, setNotice, error, isBusy, revision, write, wrote, undo };
}

function isLeaseEnded(failure: unknown): boolean {
  return failure instanceof ApiProblem && failure.problem.code === 'LEASE_ENDED';
}

function describeFailedUndo(total: number, undoneCount: number, hasLeaseEnded: boolean): LocalizedText {
  return inBothLanguages((texts) => {
    const progress = undoneCount === 0 ? texts.nothingUndone : texts.undoneSoFar(undoneCount, total);
    return hasLeaseEnded ? texts.leaseEnded(progress) : progress;
  });
}

function describeUndo(changes: readonly LiveChange[], undoneCount: number, texts: LiveTexts): string {
  if (undoneCount < changes.length) {
    return changes.length === 1 ? texts.changedSince(changes[0]!.key) : texts.undonePartly(undoneCount, changes.length);
  }
  // The page's writes never mix deletions with other changes.
  if (changes[0]?.put === undefined) return texts.undoneByDeleting(changes.length);
  return (changes[0].isLeaseOptional === true ? texts.undoneWithoutLease : texts.undone)(changes.length);
}

/**
 * Removes the etcd values from the changes that would undo a write, so that these changes can be stored in the browser. Each value is
 * replaced with a revision at which it can be read from etcd.
 */
function withoutValues(undo: readonly LiveChange[], writtenAt: number): LiveChange[] {
  return undo.map((change) => (change.put === undefined ? change : { ...change, put: { revision: writtenAt - 1 } }));
}
