import type { LiveValue, ShownValue } from '@etcd-ops/http-api';
import { shellCommand } from '@etcd-ops/texts';
import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { ask } from '../base/api.ts';
import { type ClusterRoute } from '../base/route.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { usePresent, type Present } from '../base/use-present.ts';
import { NowHead, ThenHead } from '../keys/diff-view.tsx';
import { HiddenSecret } from '../keys/hidden-secret.tsx';
import { lastNameOf, readableKey } from '../keys/readable.ts';
import { ValueDiff, ValueText } from '../keys/shown-value.tsx';
import { factsOf, formsOf, plainTextIn } from '../keys/value-forms.ts';
import { ValueSection } from '../keys/value-section.tsx';
import { CopyButton } from '../parts/copy-button.tsx';
import { ErrorBoundary } from '../parts/error-boundary.tsx';
import { Failure, Waiting } from '../parts/failure.tsx';
import { Segments } from '../parts/segments.tsx';
import type { NewKey } from './create-pane.tsx';
import { EditPane } from './edit-pane.tsx';
import { LiveHistoryPane } from './live-history.tsx';
import { NoWrites } from './no-writes.tsx';
import { inBothLanguages, useLiveTexts } from './live-texts.ts';
import { LIVE_MS, livePath } from './use-live.ts';
import type { Writes } from './use-writes.ts';

/** A larger value is sent again only after it has changed. */
const POLLED_BYTES_MAX = 64 * 1024;

interface ValueProps {
  route: ClusterRoute;
  name: string;
  canWrite: boolean;
  /** The newest revision in the backups, if there are any. */
  backedUpTo: number | undefined;
  writes: Writes;
  /** Opens the form for a new key, filled in with the same value. */
  onCopy: (copy: NewKey) => void;
}

/** Shows the current value of a key and its history. The value is polled from the running cluster. */
export function LiveValuePanes({ route, name, canWrite, backedUpTo, writes, onCopy }: ValueProps): ReactNode {
  const liveTexts = useLiveTexts();
  const [reveals, setReveals] = useState(false);
  // Set while the editor is open. `begin` is an older version to start from, or undefined for the current value.
  const [editing, setEditing] = useState<{ begin: ShownValue | undefined }>();
  // The revision of the older version that is compared with the current value.
  const [compared, setCompared] = useState<number>();
  const { latest, older } = useLiveValue(livePath(route.cluster, reveals ? '/secret-value' : '/value'), name, compared);
  const { data, error, refetch } = latest;
  // A key has an `owner` if it is a Kubernetes object, which only the API server may write.
  const isEditable = canWrite && data !== undefined && data.owner === undefined;
  const endEdit = (): void => {
    setEditing(undefined);
    setCompared(undefined);
  };
  return (
    <>
      <ValueSection route={route}>
        <ValueHead
          name={name}
          data={data}
          canWrite={canWrite}
          writes={writes}
          onCopy={onCopy}
          cluster={route.cluster}
          isEditing={editing !== undefined}
          onEdit={() => setEditing({ begin: undefined })}
        />
        {error !== null && <Failure error={error} onRetry={() => void refetch()} />}
        {data === undefined && error === null && <Waiting>{liveTexts.loading}</Waiting>}
        {data !== undefined && editing !== undefined && (
          <EditPane name={name} writes={writes} latest={data} begin={editing.begin} onEnd={endEdit} />
        )}
        {data !== undefined && editing === undefined && (
          <ValueView
            data={data}
            compared={compared}
            cluster={route.cluster}
            older={older.data?.value}
            isOlderHidden={older.data?.isHidden === true}
            onReveal={() => setReveals(true)}
            onBack={() => setCompared(undefined)}
            onEdit={isEditable ? () => setEditing({ begin: older.data?.value }) : undefined}
          />
        )}
        {older.error !== null && <Failure error={older.error} onRetry={() => void older.refetch()} />}
      </ValueSection>
      <ErrorBoundary>
        <LiveHistoryPane
          route={route}
          name={name}
          compared={compared}
          backedUpTo={backedUpTo}
          reveals={reveals}
          current={data?.value?.modRevision}
          onCompare={setCompared}
        />
      </ErrorBoundary>
    </>
  );
}

/** Polls a key's current value. If an earlier version is chosen for comparison, it also fetches that version, once. */
function useLiveValue(
  path: string,
  name: string,
  compared: number | undefined,
): { latest: Present<LiveValue>; older: UseQueryResult<LiveValue> } {
  const latest = usePresent({
    queryKey: ['live-value', path, name],
    queryFn: async ({ client, queryKey }) => {
      const shown = client.getQueryData<LiveValue>(queryKey);
      const known = (shown?.value?.bytes ?? 0) > POLLED_BYTES_MAX ? shown!.value!.modRevision : undefined;
      const answer = await ask<LiveValue>(path, { key: name, known });
      return answer.isUnchanged === true ? { ...shown!, revision: answer.revision } : answer;
    },
    refetchInterval: LIVE_MS,
  });
  const older = useQuery({
    queryKey: ['live-value', path, name, compared],
    queryFn: async () => await ask<LiveValue>(path, { key: name, revision: compared }),
    enabled: compared !== undefined,
    staleTime: Infinity,
  });
  return { latest, older };
}

interface HeadProps {
  cluster: string;
  name: string;
  data: LiveValue | undefined;
  canWrite: boolean;
  writes: Writes;
  isEditing: boolean;
  onEdit: () => void;
  onCopy: ValueProps['onCopy'];
}

function ValueHead({ cluster, name, data, canWrite, writes, isEditing, onEdit, onCopy }: HeadProps): ReactNode {
  const texts = useLiveTexts();
  const lastName = lastNameOf(name);
  const { value, owner } = data ?? {};
  const deleteKey = (modRevision: number): void => {
    // A change without `put` deletes the key, provided that it still has this mod revision.
    void writes
      .write(
        [{ key: name, expect: modRevision }],
        inBothLanguages(({ deleted }) => deleted(name)),
      )
      .then((answer) => {
        if (answer?.outcome === 'changed') {
          writes.setNotice({
            text: inBothLanguages(({ changedSince }) => changedSince(name)),
            undo: [],
            isRefusal: true,
          });
        }
      });
  };
  return (
    <>
      <header>
        <div>
          <h1 id="value-title">{isEditing ? texts.editing(lastName) : `${value?.kind ?? ''} ${lastName}`.trim()}</h1>
          <code id="value-path" className="path">
            {readableKey(name)}
          </code>
        </div>
        {!isEditing && value !== undefined && owner === undefined && (
          <div className="actions">
            <button type="button" className="button main" disabled={!canWrite} onClick={onEdit}>
              {texts.edit}
            </button>
            {value.text !== undefined && (
              <button
                type="button"
                className="button"
                disabled={!canWrite}
                onClick={() => onCopy({ key: name, text: value.text! })}
              >
                {texts.duplicate}
              </button>
            )}
            <button
              type="button"
              className="button"
              disabled={!canWrite || writes.isBusy}
              onClick={() => deleteKey(value.modRevision)}
            >
              {texts.remove}
            </button>
          </div>
        )}
      </header>
      {!canWrite && owner === undefined && <NoWrites cluster={cluster} />}
      {owner !== undefined && <OwnerNote owner={owner} exists={value !== undefined} />}
    </>
  );
}

interface ShownProps {
  cluster: string;
  data: LiveValue;
  compared: number | undefined;
  older: ShownValue | undefined;
  isOlderHidden: boolean;
  onReveal: () => void;
  onBack: () => void;
  onEdit: (() => void) | undefined;
}

/** The current value, beside an older version if one is chosen. */
function ValueView({ cluster, data, compared, older, isOlderHidden, onReveal, onBack, onEdit }: ShownProps): ReactNode {
  const texts = useTexts();
  const liveTexts = useLiveTexts();
  const { language } = usePreferences();
  const { value, isHidden } = data;
  const shown = value ?? older;
  const forms = formsOf(shown);
  const [chosen, setForm] = useState(forms[0]);
  if (shown === undefined) return <Absent />;
  if (isHidden || isOlderHidden) return <HiddenSecret cluster={cluster} value={shown} onReveal={onReveal} />;
  // The available formats may change while the value is shown, because the value is polled.
  const form = chosen !== undefined && forms.includes(chosen) ? chosen : (forms[0] ?? 'hex');
  return (
    <>
      <div className="value-tools">
        <Segments
          label={texts.form}
          value={form}
          choices={forms.map((one) => [one, texts.forms[one]])}
          onChoose={setForm}
        />
        <CopyButton text={plainTextIn(shown, form)} shortcut="c" />
        <span className="quiet small">
          {factsOf(shown, texts)}
          {texts.stop}
          {liveTexts.changedAt(shown.modRevision.toLocaleString(language))}
        </span>
      </div>
      {compared === undefined || older === undefined ? (
        <ValueText form={form} value={value} />
      ) : (
        <>
          <div className="edit-actions">
            {onEdit !== undefined && (
              <button type="button" className="button" onClick={onEdit}>
                {liveTexts.editVersion}
              </button>
            )}
            <button type="button" className="button bare" onClick={onBack}>
              {liveTexts.backToNow}
            </button>
          </div>
          <ValueDiff
            form={form}
            before={older}
            after={value}
            heads={[<ThenHead name={liveTexts.versionAt(compared.toLocaleString(language))} />, <NowHead />]}
          />
        </>
      )}
    </>
  );
}

function Absent(): ReactNode {
  const texts = useLiveTexts();
  return (
    <div className="absent">
      <strong>{texts.absent}</strong>
      <p>{texts.absentWhy}</p>
    </div>
  );
}

/** Explains how to change a Kubernetes object, because the console does not write its key. */
function OwnerNote(props: { owner: NonNullable<LiveValue['owner']>; exists: boolean }): ReactNode {
  const texts = useLiveTexts();
  const { owner, exists } = props;
  if (owner.edit === undefined || !exists) return <p className="quiet small">{texts.ownedWithoutCommand}</p>;
  return (
    <div className="owner">
      <p className="soft small">{texts.ownedByApiServer}</p>
      {[owner.edit, owner.delete ?? []].map((words) => {
        const command = shellCommand(words);
        return (
          <p key={command}>
            <code>{command}</code>
            <CopyButton text={command} />
          </p>
        );
      })}
    </div>
  );
}
