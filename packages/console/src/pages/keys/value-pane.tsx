import type { FieldChange, Value } from '@etcd-ops/http-api';
import { useQuery } from '@tanstack/react-query';
import { useContext, useState, type ReactNode } from 'react';
import { ask, momentPath } from '../base/api.ts';
import { useTexts } from '../base/preferences.ts';
import { useMoment } from '../base/queries.ts';
import { hrefOf, type ClusterRoute } from '../base/route.ts';
import { shortPaths } from '../base/short-paths.ts';
import type { Texts } from '../base/texts-en.ts';
import { CopyButton } from '../parts/copy-button.tsx';
import { Failure, Waiting } from '../parts/failure.tsx';
import { Icon } from '../parts/icon.tsx';
import { Segments } from '../parts/segments.tsx';
import { useShortcuts } from '../parts/shortcuts.tsx';
import { useMomentName } from '../parts/when-strip.tsx';
import type { Browsing } from './browsing.ts';
import { ComparedWith } from './compared-with.ts';
import { NowHead, ThenHead } from './diff-view.tsx';
import { HiddenSecret } from './hidden-secret.tsx';
import { lastNameOf, readable, readableKey } from './readable.ts';
import { ValueDiff, ValueText } from './shown-value.tsx';
import { factsOf, formsOf, plainTextIn, type Form } from './value-forms.ts';
import { ValueSection } from './value-section.tsx';

interface ValueProps {
  route: ClusterRoute;
  /** The revision of the backups at which the value is shown, as `revision@timeline`. */
  at: string;
  /** The later point in time with which the value is compared, if any. */
  since: string | undefined;
  browsing: Pick<Browsing, 'picked' | 'togglePicked'>;
  name: string;
  /** Whether the user has asked to see the value of this Secret. */
  reveals: boolean;
  onReveal: () => void;
}

/** Shows the value of a key in the backups: a summary of its changes, and then its text or a diff. */
export function ValuePane({ route, at, since, browsing, name, reveals, onReveal }: ValueProps): ReactNode {
  const texts = useTexts();
  const { cluster } = route;
  const { data, error, refetch } = useQuery({
    queryKey: ['value', cluster, at, since, name, reveals],
    queryFn: async () =>
      await ask<Value>(momentPath(cluster, at, '/value'), { key: name, since, secrets: reveals ? undefined : 'hide' }),
    // A revealed Secret is dropped from the query cache when its pane closes.
    ...(reveals && { gcTime: 0 }),
    staleTime: Infinity,
  });
  // `data.value` is the value at the chosen point in time, and `data.since` the value at the later one. Either may be missing.
  const kind = data?.value?.kind ?? data?.since?.kind;
  const lastName = lastNameOf(name);
  const hiddenSecret = data?.isHidden === true ? (data.value ?? data.since) : undefined;
  return (
    <ValueSection route={route}>
      <header>
        <div>
          <h1 id="value-title">{kind === undefined ? lastName : `${kind} ${lastName}`}</h1>
          <code id="value-path" className="path">
            {readableKey(name)}
          </code>
        </div>
        {since !== undefined && data?.value !== undefined && data.isEqual !== true && (
          <UndeleteActions route={route} browsing={browsing} name={name} lastName={lastName} />
        )}
      </header>
      {error !== null && <Failure error={error} onRetry={() => void refetch()} />}
      {data === undefined && error === null && <Waiting>{texts.loading}</Waiting>}
      {hiddenSecret !== undefined && <HiddenSecret cluster={cluster} value={hiddenSecret} onReveal={onReveal} />}
      {data !== undefined && hiddenSecret === undefined && (
        <Content data={data} isPast={since !== undefined} route={route} at={at} />
      )}
    </ValueSection>
  );
}

/** The buttons that undelete the key, or select it to be undeleted with others. */
function UndeleteActions(props: Pick<ValueProps, 'route' | 'browsing' | 'name'> & { lastName: string }): ReactNode {
  const { route, browsing, name, lastName } = props;
  const texts = useTexts();
  const { picked, togglePicked } = browsing;
  const isPicked = picked.includes(name);
  return (
    <div className="actions">
      <button type="button" className="button" aria-pressed={isPicked} onClick={() => togglePicked(name)}>
        {isPicked && <Icon sign="check" />}
        {texts.pick}
      </button>
      <a
        className="button main past"
        href={hrefOf({ ...route, page: 'undelete', select: JSON.stringify({ key: name }) })}
      >
        {texts.undelete(lastName)}
      </a>
    </div>
  );
}

/** Shows the text or the diff. `isPast` means that there is a later point in time to compare with. */
function Content({
  data,
  isPast,
  route,
  at,
}: {
  data: Value;
  isPast: boolean;
  route: ClusterRoute;
  at: string;
}): ReactNode {
  const texts = useTexts();
  const nameOf = useMomentName();
  const moment = useMoment(route.cluster, at);
  const { value, since, changes, moreChanges } = data;
  const shown = value ?? since;
  const forms = formsOf(shown);
  const [form, setForm] = useState<Form>(forms[0] ?? 'hex');
  const [showsDiff, setShowsDiff] = useState(true);
  useShortcuts({ d: () => setShowsDiff(!showsDiff) });
  const laterName = useContext(ComparedWith);
  if (value === undefined && (since === undefined || !isPast)) {
    return (
      <div className="absent">
        <strong>{texts.absentThen}</strong>
        <p>{texts.absentWhy}</p>
      </div>
    );
  }
  const hasDiff = isPast && showsDiff && value !== undefined && since !== undefined && data.isEqual !== true;
  const note = isPast ? noteOf(data, data.isEqual === true, { texts, other: laterName }) : undefined;
  return (
    <>
      {isPast && changes.length > 0 && <Changes changes={changes} more={moreChanges} />}
      <div className="value-tools">
        <Segments
          label={texts.form}
          value={form}
          choices={forms.map((one) => [one, texts.forms[one]])}
          onChoose={setForm}
        />
        <CopyButton text={plainTextIn(shown!, form)} shortcut="c" />
        <span className="quiet small">{factsOf(shown!, texts)}</span>
        {isPast && value !== undefined && since !== undefined && (
          <label className="check">
            <input type="checkbox" checked={showsDiff} onChange={() => setShowsDiff(!showsDiff)} />
            {laterName === undefined ? texts.compareNow : texts.compareWith(laterName)}
          </label>
        )}
      </div>
      {note !== undefined && <p className="quiet note">{note}</p>}
      {hasDiff ? (
        <ValueDiff
          form={form}
          before={value}
          after={since}
          heads={[<ThenHead name={moment.data === undefined ? at : nameOf(moment.data)} />, <NowHead />]}
        />
      ) : (
        <ValueText form={form} value={shown} />
      )}
    </>
  );
}

function Changes({ changes, more }: { changes: readonly FieldChange[]; more: number | undefined }): ReactNode {
  const texts = useTexts();
  const names = shortPaths(changes.map(({ path }) => path));
  return (
    <table className="changes">
      <tbody>
        {changes.map(({ path, before, after }, index) => (
          <tr key={index}>
            <th scope="row" title={path}>
              {names[index]}
            </th>
            <td>{before === undefined ? texts.absent : readable(before)}</td>
            <td>{after === undefined ? texts.removed : readable(after)}</td>
          </tr>
        ))}
        {more !== undefined && (
          <tr>
            <th scope="row" colSpan={3}>
              {texts.moreFields(more)}
            </th>
          </tr>
        )}
      </tbody>
    </table>
  );
}

/** Returns the note to show instead of a diff if the key is missing at one of the two points in time, or if its values are equal. */
function noteOf(
  { value, since }: Value,
  isEqual: boolean,
  { texts, other: laterName }: { texts: Texts; other: string | undefined },
): string | undefined {
  if (since === undefined) return laterName === undefined ? texts.goneNow : texts.goneAt(laterName);
  if (value === undefined) return laterName === undefined ? texts.cameLater : texts.cameBy(laterName);
  if (!isEqual) return undefined;
  return laterName === undefined ? texts.equalNow : texts.sameAt(laterName);
}
