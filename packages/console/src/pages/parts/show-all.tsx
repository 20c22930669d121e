import { useState, type ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';
import { readableKey } from '../keys/readable.ts';

const SHOWN_MAX = 20;

/** The state of a shortened list or text. `button` renders the button that shows all of it, until that button is pressed. */
export function useShowAll(onShow?: () => void): { showsAll: boolean; button: (label: string) => ReactNode } {
  const [showsAll, setShowsAll] = useState(false);
  const show = (): void => {
    setShowsAll(true);
    onShow?.();
  };
  const button = (label: string): ReactNode =>
    !showsAll && (
      <button type="button" className="button" onClick={show}>
        {label}
      </button>
    );
  return { showsAll, button };
}

/** Says how many entries a list leaves out, and offers them. The server limits even a whole list, so some entries may stay hidden. */
export function ShowAll({ more, onShow }: { more: number; onShow: () => void }): ReactNode {
  const texts = useTexts();
  const { button } = useShowAll(onShow);
  if (more <= 0) return null;
  return (
    <p className="show-all">
      {texts.notShown(more)} {button(texts.showAll)}
    </p>
  );
}

/** Lists some of `count` keys, and offers the others. */
export function KeyExamples(props: { keys: readonly string[]; count: number; onShowAll: () => void }): ReactNode {
  return (
    <>
      <ul>
        {props.keys.map((key, index) => (
          <li key={index}>{readableKey(key)}</li>
        ))}
      </ul>
      <ShowAll more={props.count - props.keys.length} onShow={props.onShowAll} />
    </>
  );
}

/** Lists the first lines under a title, and all of them on request. */
export function TitledList({ title, lines }: { title: string; lines: readonly string[] }): ReactNode {
  const [showsAll, setShowsAll] = useState(false);
  if (lines.length === 0) return null;
  const shown = showsAll ? lines : lines.slice(0, SHOWN_MAX);
  return (
    <>
      <p>{title}</p>
      <ul className="examples">
        {shown.map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
      <ShowAll more={lines.length - shown.length} onShow={() => setShowsAll(true)} />
    </>
  );
}
