import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { EditorState } from '@codemirror/state';
import { EditorView, highlightSpecialChars, keymap, lineNumbers } from '@codemirror/view';
import { useEffect, useRef, type ReactNode } from 'react';
import { lockable, setLocked } from './editor-lock.ts';

const THEME = EditorView.theme({
  '&': { fontSize: '12px', color: 'var(--ink)', background: 'var(--surface)' },
  '&.cm-focused': { outline: '2px solid var(--focus)', outlineOffset: '2px' },
  '.cm-scroller': { fontFamily: 'var(--mono)', lineHeight: '20px', maxHeight: '50vh' },
  '.cm-content, .cm-gutter': { minHeight: '120px' },
  '.cm-content': { caretColor: 'var(--ink)' },
  '.cm-gutters': { background: 'var(--canvas)', color: 'var(--ink-3)', border: '0' },
  '.cm-specialChar': { color: 'var(--bad)' },
});

/**
 * Chooses the editor's line separator, because by default the editor would replace CRLF with LF. If the text mixes both, carriage returns
 * are kept as ordinary characters.
 */
function lineEndOf(text: string): string {
  return /\r\n/.test(text) && !/(?:^|[^\r])\n/.test(text) ? '\r\n' : '\n';
}

export interface TextEditorProps {
  label: string;
  /** The initial text. */
  text: string;
  onChange: (text: string) => void;
  onSave: () => void;
  /** Whether the editor takes the focus when it appears. The default is true. */
  focuses?: boolean;
  /** Whether input is blocked, because a save is running. */
  isLocked: boolean;
}

/**
 * An editor for values. It is rendered in a shadow tree because of the content security policy, which forbids inline styles. In a normal
 * document, the editor's style-mod library would add a forbidden `<style>` element. In a shadow tree, it uses constructed style sheets,
 * which are allowed.
 */
export function TextEditor({ label, text, onChange, onSave, focuses = true, isLocked }: TextEditorProps): ReactNode {
  const host = useRef<HTMLDivElement>(null);
  const editor = useRef<EditorView>(undefined);
  const latest = useRef({ onChange, onSave, isLocked });
  latest.current = { onChange, onSave, isLocked };
  const currentText = useRef(text);
  useEffect(() => {
    const root = host.current!.shadowRoot ?? host.current!.attachShadow({ mode: 'open' });
    const save = (): boolean => {
      latest.current.onSave();
      return true;
    };
    const view = new EditorView({
      parent: root,
      root,
      state: EditorState.create({
        doc: currentText.current,
        extensions: [
          EditorState.lineSeparator.of(lineEndOf(currentText.current)),
          history(),
          lineNumbers(),
          highlightSpecialChars(),
          EditorView.lineWrapping,
          lockable(latest.current.isLocked),
          // Tab is not bound, so that it moves the focus as everywhere else on the page.
          keymap.of([{ key: 'Mod-s', run: save }, ...defaultKeymap, ...historyKeymap]),
          EditorView.contentAttributes.of({ 'aria-label': label }),
          EditorView.updateListener.of(({ docChanged, state }) => {
            if (!docChanged) return;
            currentText.current = state.sliceDoc();
            latest.current.onChange(currentText.current);
          }),
          THEME,
        ],
      }),
    });
    editor.current = view;
    if (focuses) view.focus();
    return () => view.destroy();
  }, [label, focuses]);
  useEffect(() => editor.current?.dispatch({ effects: setLocked(isLocked) }), [isLocked]);
  return <div ref={host} className="text-editor" />;
}
