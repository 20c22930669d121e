import type { LiveValue, ShownValue } from '@etcd-ops/http-api';
import { Suspense, useDeferredValue, useMemo, useState, type ReactNode } from 'react';
import { usePreferences } from '../base/preferences.ts';
import { useUnsaved } from '../base/unsaved.ts';
import { DiffView, NowHead } from '../keys/diff-view.tsx';
import { readable } from '../keys/readable.ts';
import { Waiting } from '../parts/failure.tsx';
import { Icon } from '../parts/icon.tsx';
import { lazily } from '../parts/lazily.tsx';
import { Prose } from '../parts/prose.tsx';
import { contentOf, isJson, putOf, type Content } from './edit-content.ts';
import { inBothLanguages, useLiveTexts } from './live-texts.ts';
import type { Writes } from './use-writes.ts';

export const Editor = lazily(async () => (await import('./text-editor.tsx')).TextEditor);

interface EditProps {
  name: string;
  /** The live value, which is polled during the edit. */
  latest: LiveValue;
  /** The initial text of the editor. It defaults to the current value. */
  begin: ShownValue | undefined;
  writes: Writes;
  onEnd: () => void;
}

/** Edits a value of the running cluster, with a diff. Saving is a compare-and-swap on the mod revision that the user saw (`base`). */
export function EditPane({ name, latest, begin, writes, onEnd }: EditProps): ReactNode {
  const texts = useLiveTexts();
  const [base, setBase] = useState(latest.value);
  const [content, setContent] = useState<Content>(() => contentOf(begin ?? latest.value!));
  // The editor reads its text only when it is mounted, so reformatting the JSON changes its React key.
  const [editorKey, setEditorKey] = useState(0);
  const savedText = useMemo(() => (base === undefined ? '' : contentOf(base).text), [base]);
  useUnsaved(content.text !== savedText, texts.leaveUnsaved);
  const editedText = useDeferredValue(content.text);
  // `put` is the value to write. It is undefined if the text is not valid hex.
  const put = useMemo(() => putOf(content), [content]);
  // During our own write, a new mod revision is not another client's change.
  const hasConflict = latest.value?.modRevision !== base?.modRevision && !writes.isBusy;
  const canSave = put !== undefined && !hasConflict && !writes.isBusy && content.text !== savedText;
  const save = async (): Promise<void> => {
    if (!canSave) return;
    const answer = await writes.write(
      [{ key: name, expect: base?.modRevision ?? 0, put }],
      inBothLanguages(({ saved }) => saved(name)),
    );
    if (answer?.outcome === 'done') onEnd();
  };
  const { json } = base ?? {};
  const format = (): void => {
    setContent({ ...content, text: json! });
    setEditorKey(editorKey + 1);
  };
  return (
    <div className="edit">
      <Suspense fallback={<Waiting>{texts.loading}</Waiting>}>
        <Editor
          key={editorKey}
          label={content.isHex ? texts.valueHex : texts.value}
          text={content.text}
          onChange={(text) => setContent({ ...content, text })}
          onSave={() => void save()}
          isLocked={writes.isBusy}
        />
      </Suspense>
      {put === undefined && <Warning text={texts.notHex} />}
      {base?.stored === 'json' && !isJson(editedText) && <Warning text={texts.notJson} />}
      {hasConflict && <OtherWriter value={latest.value} onCompare={() => setBase(latest.value)} onDiscard={onEnd} />}
      <div className="edit-actions">
        <button type="button" className="button main" disabled={!canSave} onClick={() => void save()}>
          {texts.save}
        </button>
        <button type="button" className="button" onClick={onEnd}>
          {texts.cancel}
        </button>
        {json !== undefined && content.text === savedText && savedText !== json && (
          <button type="button" className="button bare" onClick={format}>
            {texts.format}
          </button>
        )}
      </div>
      <h2>{texts.difference}</h2>
      {editedText === savedText ? (
        <p className="quiet">{texts.noDifference}</p>
      ) : (
        <DiffView
          before={readable(savedText)}
          after={readable(editedText)}
          heads={[<NowHead />, texts.yourText]}
          isCurrent
        />
      )}
    </div>
  );
}

function OtherWriter(props: {
  value: ShownValue | undefined;
  onCompare: () => void;
  onDiscard: () => void;
}): ReactNode {
  const texts = useLiveTexts();
  const { language } = usePreferences();
  const revision = props.value?.modRevision.toLocaleString(language);
  return (
    <div className="foreign" role="alert">
      <strong>{revision === undefined ? texts.otherDeleted : texts.otherWriter(revision)}</strong>
      <p>{texts.otherWhy}</p>
      <button type="button" className="button" onClick={props.onCompare}>
        {texts.compareWithIt}
      </button>
      <button type="button" className="button" onClick={props.onDiscard}>
        {texts.discard}
      </button>
    </div>
  );
}

export function Warning({ text }: { text: string }): ReactNode {
  return (
    <p className="warning" role="status">
      <Icon sign="warn" />
      <span>
        <Prose text={text} />
      </span>
    </p>
  );
}
