import { useState, type ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';

const SHOWN_MAX = 20;

/** Says how many entries a list leaves out, and offers them. It renders nothing for a complete list. */
export function ShowAll({ more, onShow }: { more: number; onShow: () => void }): ReactNode {
  const texts = useTexts();
  // The server limits even a whole list, so some entries may stay hidden.
  const [isAsked, setIsAsked] = useState(false);
  if (more <= 0) return null;
  const show = (): void => {
    setIsAsked(true);
    onShow();
  };
  return (
    <p className="show-all">
      {texts.notShown(more)}{' '}
      {!isAsked && (
        <button type="button" className="button" onClick={show}>
          {texts.showAll}
        </button>
      )}
    </p>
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
