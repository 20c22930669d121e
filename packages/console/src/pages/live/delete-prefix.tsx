import type { LivePrefix, LivePrefixDeleted } from '@etcd-ops/http-api';
import { useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { ask } from '../base/api.ts';
import { readableKey } from '../keys/readable.ts';
import { Failure, Waiting } from '../parts/failure.tsx';
import { Prose } from '../parts/prose.tsx';
import { Warning } from './edit-pane.tsx';
import { inBothLanguages, useLiveTexts } from './live-texts.ts';
import { TypedDialog, type DialogControls } from './typed-dialog.tsx';
import { useActing } from './use-acting.ts';
import { livePath } from './use-live.ts';
import type { Writes } from './use-writes.ts';

interface DeletePrefixProps {
  cluster: string;
  prefix: string;
  hasBackups: boolean;
  writes: Writes;
  onEnd: () => void;
}

/**
 * The dialog that deletes all keys with a prefix. The user confirms by typing how many keys there are. It refuses a prefix with keys that
 * belong to Kubernetes (`isOwned`).
 */
export function DeletePrefix({ cluster, prefix, hasBackups, writes, onEnd }: DeletePrefixProps): ReactNode {
  const texts = useLiveTexts();
  const { error: deletionError, isBusy, run } = useActing();
  const [wasChanged, setChanged] = useState(false);
  const { data, error, refetch } = useQuery({
    queryKey: ['live-prefix', cluster, prefix],
    queryFn: async () => await ask<LivePrefix>(livePath(cluster, '/prefix'), { prefix }),
    gcTime: 0,
  });
  const deleteKeys = async ({ revision }: LivePrefix, { close, askAgain }: DialogControls): Promise<void> =>
    await run(async () => {
      const answer = await ask<LivePrefixDeleted>(livePath(cluster, '/prefix-deletions'), {}, { prefix, revision });
      if (answer.outcome === 'done') {
        writes.wrote(answer.revision, {
          text: inBothLanguages(({ deletedKeys }) => deletedKeys(answer.keys, prefix)),
          undo: answer.undo,
        });
        return close();
      }
      // The keys have changed since the `revision` at which they were counted, so nothing was deleted. The user must confirm the new count.
      askAgain();
      setChanged(true);
      await refetch();
    });
  const noUndoText = `${texts.cannotUndo} ${hasBackups ? texts.backupsHaveThem : texts.noBackups}`;
  return (
    <TypedDialog
      title={data === undefined ? texts.remove : texts.deletePrefixTitle(data.keys)}
      confirmation={
        data === undefined || data.isOwned
          ? undefined
          : {
              label: texts.typeCount(data.keys),
              wanted: String(data.keys),
              action: texts.deleteCount(data.keys),
              isBusy,
              onConfirm: (controls) => void deleteKeys(data, controls),
            }
      }
      onEnd={onEnd}
    >
      {error !== null && <Failure error={error} onRetry={() => void refetch()} />}
      {data === undefined && error === null && <Waiting>{texts.loading}</Waiting>}
      {data !== undefined && <Examples prefix={prefix} found={data} />}
      {data?.isOwned === true && <Warning text={texts.ownedPrefix} />}
      {data?.isOwned === false && (
        <>
          <p>
            <Prose text={data.canUndo ? texts.canUndo : noUndoText} />
          </p>
          {wasChanged && <Warning text={texts.changedMeanwhile} />}
        </>
      )}
      {deletionError !== undefined && <Failure error={deletionError} />}
    </TypedDialog>
  );
}

function Examples({ prefix, found }: { prefix: string; found: LivePrefix }): ReactNode {
  const texts = useLiveTexts();
  const { keys, examples } = found;
  return (
    <>
      <p>{texts.beginWith}</p>
      <p>
        <code className="path">{readableKey(prefix)}</code>
      </p>
      <ul className="examples">
        {examples.map((key) => (
          <li key={key}>{readableKey(key)}</li>
        ))}
        {keys > examples.length && <li>{texts.andMore(keys - examples.length)}</li>}
      </ul>
    </>
  );
}
