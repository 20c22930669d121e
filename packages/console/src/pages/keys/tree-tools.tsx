import type { ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';
import { Segments } from '../parts/segments.tsx';
import type { Browsing, TreeBy } from './browsing.ts';

const SEPARATORS = ['/', ':', '.', '-', '_', '|'];

interface TreeToolsProps {
  browsing: Pick<Browsing, 'text' | 'setText' | 'inValues' | 'setInValues' | 'separator' | 'setSeparator'>;
  /** Whether the user's role may read values. */
  mayRead: boolean;
  /** Whether the cluster holds Kubernetes objects, so that the tree can group by namespace. */
  hasObjects: boolean;
  /** The accessible name of the switch between objects and raw keys. */
  label: string;
  by: TreeBy;
  onBy: (by: TreeBy) => void;
  children?: ReactNode;
}

/** The toolbar of the key tree, with the search field and the choice between objects and raw keys. */
export function TreeTools(props: TreeToolsProps): ReactNode {
  const { browsing, mayRead, hasObjects, label, by, onBy, children } = props;
  const { text, setText, inValues, setInValues } = browsing;
  const texts = useTexts();
  return (
    <div className="tree-tools">
      <input
        type="search"
        value={text}
        placeholder={inValues ? texts.searchValues : texts.searchKeys}
        aria-label={inValues ? texts.searchValues : texts.searchKeys}
        onChange={({ target }) => setText(target.value)}
      />
      {mayRead && (
        <label className="check">
          <input type="checkbox" checked={inValues} onChange={() => setInValues(!inValues)} />
          {texts.inValues}
        </label>
      )}
      {hasObjects && (
        <Segments
          label={label}
          value={by}
          choices={[
            ['object', texts.byObject],
            ['key', texts.byKey],
          ]}
          onChoose={onBy}
        />
      )}
      {by === 'key' && (
        <label className="check">
          {texts.separator}
          <select value={browsing.separator} onChange={({ target }) => browsing.setSeparator(target.value)}>
            {SEPARATORS.map((separator) => (
              <option key={separator}>{separator}</option>
            ))}
          </select>
        </label>
      )}
      {children}
    </div>
  );
}
