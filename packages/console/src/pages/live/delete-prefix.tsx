import type { LivePrefix, LivePrefixDeleted } from '@etcd-ops/http-api';
import { useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { ask } from '../base/api.ts';
import { readableKey } from '../keys/readable.ts';
import { Failure, Waiting } from '../parts/failure.tsx';
import { Form } from '../parts/form.tsx';
import { Prose } from '../parts/prose.tsx';
import { Warning } from './edit-pane.tsx';
import { Field } from './field.tsx';
import { inBothLanguages, useLiveTexts } from './live-texts.ts';
import { useActing } from './use-acting.ts';
import { livePath } from './use-live.ts';
import { useModal } from './use-modal.ts';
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
  const { dialog, close } = useModal(onEnd);
  const [typedCount, setTypedCount] = useState('');
  const { error: deletionError, isBusy, run } = useActing();
  const [wasChanged, setChanged] = useState(false);
  const { data, error, refetch } = useQuery({
    queryKey: ['live-prefix', cluster, prefix],
    queryFn: async () => await ask<LivePrefix>(livePath(cluster, '/prefix'), { prefix }),
    gcTime: 0,
  });
  const deleteKeys = async ({ revision }: LivePrefix): Promise<void> =>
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
      setTypedCount('');
      setChanged(true);
      await refetch();
    });
  const noUndoText = `${texts.cannotUndo} ${hasBackups ? texts.backupsHaveThem : texts.noBackups}`;
  return (
    <dialog {...dialog} aria-labelledby="delete-title">
      <h2 id="delete-title">{data === undefined ? texts.remove : texts.deletePrefixTitle(data.keys)}</h2>
      {error !== null && <Failure error={error} onRetry={() => void refetch()} />}
      {data === undefined && error === null && <Waiting>{texts.loading}</Waiting>}
      {data !== undefined && (
        <Form
          onSubmit={() => {
            if (typedCount === String(data.keys) && !isBusy) void deleteKeys(data);
          }}
        >
          <Examples prefix={prefix} found={data} />
          {data.isOwned ? (
            <Warning text={texts.ownedPrefix} />
          ) : (
            <>
              <p>
                <Prose text={data.canUndo ? texts.canUndo : noUndoText} />
              </p>
              {wasChanged && <Warning text={texts.changedMeanwhile} />}
              <Field
                label={texts.typeCount(data.keys)}
                value={typedCount}
                focuses
                onChange={(text) => setTypedCount(text.trim())}
              />
            </>
          )}
          {deletionError !== undefined && <Failure error={deletionError} />}
          <div className="edit-actions">
            {!data.isOwned && (
              <button type="submit" className="button danger" disabled={typedCount !== String(data.keys) || isBusy}>
                {texts.deleteCount(data.keys)}
              </button>
            )}
            <button type="button" className="button" onClick={close}>
              {texts.cancel}
            </button>
          </div>
        </Form>
      )}
    </dialog>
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
