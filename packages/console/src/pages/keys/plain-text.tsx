import { useState, type ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';
import { useShowAll } from '../parts/show-all.tsx';
import { managedFieldsIn, tokensOf } from './syntax.ts';
import type { Form } from './value-forms.ts';

const INITIAL_LINES_MAX = 2_000;

/** Shows a text with line numbers, and with syntax highlighting for JSON and YAML. A very long text is truncated at first. */
export function PlainText({ text, form }: { text: string; form?: Form }): ReactNode {
  const texts = useTexts();
  const { showsAll, button: showAllButton } = useShowAll();
  const [isUnfolded, setUnfolded] = useState(false);
  const lines = text.replace(/\n$/, '').split('\n');
  // The lines of `managedFields`, from `from` up to `to`, are folded, and do not count towards the limit. The default range is empty.
  const { from = 0, to = 0 } = (isUnfolded ? undefined : managedFieldsIn(lines, form)) ?? {};
  const shown = showsAll ? lines : lines.slice(0, INITIAL_LINES_MAX + to - from);
  return (
    <>
      {shown.length < lines.length && (
        <p className="quiet small value-note">{texts.firstLines(shown.length, lines.length)}</p>
      )}
      <pre className="plain" tabIndex={0}>
        {/* The index is the key, because lines have no other identity. */}
        {shown.map((line, index) => {
          if (index < from || index >= to) {
            return <span key={index}>{line === '' ? ' ' : <Coloured line={line} form={form} />}</span>;
          }
          // One button replaces all folded lines. It advances the CSS line counter by their number.
          return (
            index === from && (
              <button
                key={index}
                type="button"
                className="folded"
                style={{ counterIncrement: `line ${to - from}` }}
                onClick={() => setUnfolded(true)}
              >
                {texts.foldedFields(to - from)}
              </button>
            )
          );
        })}
      </pre>
      {shown.length < lines.length && showAllButton(texts.showAllLines(lines.length))}
    </>
  );
}

export function Coloured({ line, form }: { line: string; form: Form | undefined }): ReactNode {
  return tokensOf(line, form).map(({ text, kind }, index) =>
    kind === undefined ? (
      text
    ) : (
      <span key={index} className={`code-${kind}`}>
        {text}
      </span>
    ),
  );
}
