import type { Moment } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';
import { useMoment } from '../base/queries.ts';
import { go, type ClusterRoute } from '../base/route.ts';
import { OlderState } from '../parts/older-state.tsx';
import { OtherMoment } from '../parts/other-moment.tsx';
import { useFoundMoment } from '../parts/use-found-moment.ts';
import { useMomentName } from '../parts/when-strip.tsx';

/**
 * Lets the user compare two points in time. The page shows the keys of the earlier point (`at` in the URL), and compares them with the
 * later point (`since`).
 */
export function CompareTools(props: { route: ClusterRoute; at: string; since: Moment | undefined }): ReactNode {
  const { route, at, since } = props;
  const texts = useTexts();
  const found = useFoundMoment(route.cluster, ({ id }) => {
    const [earlier, later] = [at, id].toSorted((one, other) => parseInt(one) - parseInt(other));
    go({ ...route, at: earlier, since: earlier === later ? undefined : later });
  });
  return (
    <details className="compare-tools" open={since !== undefined}>
      <summary>{texts.compareOther}</summary>
      <OtherMoment label={texts.compareOther} shown={since} found={found} />
      <OlderState moment={since} />
      {since !== undefined && (
        <button type="button" className="button" onClick={() => go({ ...route, since: undefined })}>
          {texts.compareNow}
        </button>
      )}
    </details>
  );
}

/**
 * Shows which backup represents "now" in a comparison, and offers to switch to a newer backup. This matters because the comparison misses
 * all writes made after that backup, such as an undelete.
 */
export function WhichNow(props: { cluster: string; now: string; onNewest: (() => void) | undefined }): ReactNode {
  const { cluster, now, onNewest } = props;
  const texts = useTexts();
  const nameOf = useMomentName();
  const { data } = useMoment(cluster, now);
  return (
    <p className="which-now">
      {texts.nowIs(nameOf(data ?? { revision: parseInt(now) }))}
      {onNewest !== undefined && (
        <button type="button" onClick={onNewest}>
          {texts.useNewer}
        </button>
      )}
    </p>
  );
}
