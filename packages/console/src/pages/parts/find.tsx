import { useRef, useState, type KeyboardEvent, type ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';
import { go, type Route } from '../base/route.ts';
import { findChoices, type Choice } from './find-choices.ts';
import { Icon } from './icon.tsx';
import { useShortcuts } from './shortcuts.tsx';

interface FindProps {
  route: Route;
  pages: readonly Choice[];
  clusters: readonly string[];
}

/** The quick search, which jumps to a page, a cluster or a key search. If the page has its own search field, `/` focuses that instead. */
export function Find(props: FindProps): ReactNode {
  const texts = useTexts();
  const dialog = useRef<HTMLDialogElement>(null);
  const [text, setText] = useState('');
  const tryFocusPageSearch = (): boolean => {
    const field = document.querySelector<HTMLElement>('main input[type="search"]');
    field?.focus();
    return field !== null && field === document.activeElement;
  };
  const open = (): void => {
    // The fleet overview has its own filter field, which replaces the dialog.
    if (props.route.cluster === undefined) return void tryFocusPageSearch();
    setText('');
    dialog.current?.showModal();
  };
  useShortcuts({ '/': () => void (tryFocusPageSearch() || open()) });
  return (
    <>
      <button type="button" className="find-button" aria-label={texts.find} onClick={open}>
        <Icon sign="lens" />
        <span>{texts.find}</span>
        <kbd aria-hidden="true">/</kbd>
      </button>
      <dialog ref={dialog} className="find" aria-label={texts.find}>
        <Choices {...props} text={text} setText={setText} onEnd={() => dialog.current?.close()} />
      </dialog>
    </>
  );
}

function Choices(props: FindProps & { text: string; setText: (text: string) => void; onEnd: () => void }): ReactNode {
  const { route, pages, clusters, text, setText, onEnd } = props;
  const texts = useTexts();
  const [highlighted, setHighlighted] = useState(0);
  const find = text.trim();
  const choices = findChoices(text, pages, clusters, texts.moreClusters);
  const { cluster, at } = route;
  if (find !== '') choices.push({ name: texts.findInKeys(find), route: { page: 'keys', cluster, at, find } });
  const activeIndex = Math.min(highlighted, choices.length - 1);
  const choose = (choice: Choice): void => {
    onEnd();
    go(choice.route);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    // Enter and the arrow keys belong to the input method while it is composing, as for Chinese.
    if (event.nativeEvent.isComposing) return;
    if (event.key === 'Enter') choose(choices[activeIndex]!);
    else if (event.key === 'ArrowDown') setHighlighted((activeIndex + 1) % choices.length);
    else if (event.key === 'ArrowUp') setHighlighted((activeIndex + choices.length - 1) % choices.length);
    else return;
    event.preventDefault();
  };
  return (
    <>
      <input
        role="combobox"
        aria-expanded
        aria-controls="choices"
        aria-activedescendant={`choice-${activeIndex}`}
        aria-label={texts.findWhat}
        placeholder={texts.findWhat}
        value={text}
        onFocus={() => setHighlighted(0)}
        onKeyDown={onKeyDown}
        onChange={({ target }) => {
          setText(target.value);
          setHighlighted(0);
        }}
      />
      <div id="choices" role="listbox" aria-label={texts.find}>
        {choices.map((choice, index) => (
          <div
            key={index}
            id={`choice-${index}`}
            role="option"
            aria-selected={index === activeIndex}
            onClick={() => choose(choice)}
          >
            <span>{choice.name}</span>
            {choice.isCluster === true && <span className="soft">{texts.cluster}</span>}
          </div>
        ))}
      </div>
      <button type="button" className="button" onClick={onEnd}>
        {texts.close}
      </button>
    </>
  );
}
