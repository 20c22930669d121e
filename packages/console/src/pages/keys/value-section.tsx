import type { ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';
import { hrefOf, type ClusterRoute } from '../base/route.ts';
import { Icon } from '../parts/icon.tsx';

/** The pane of one key's value, with a link back to the keys. Its children must have elements with the IDs `value-title` and `value-path`. */
export function ValueSection({ route, children }: { route: ClusterRoute; children: ReactNode }): ReactNode {
  const texts = useTexts();
  return (
    <section className="value-pane" aria-labelledby="value-title value-path">
      <a className="back-link" href={hrefOf({ ...route, key: undefined })}>
        <Icon sign="left" />
        {texts.backToKeys}
      </a>
      {children}
    </section>
  );
}
