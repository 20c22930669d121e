import type { Moment } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { DAY_MS } from '../base/times.ts';
import { OlderState } from '../parts/older-state.tsx';
import { OtherMoment } from '../parts/other-moment.tsx';
import { Segments } from '../parts/segments.tsx';
import { useFoundMoment } from '../parts/use-found-moment.ts';
import { useUsageTexts } from './usage-texts.ts';

const SPANS_MS = { hour: DAY_MS / 24, day: DAY_MS, week: 7 * DAY_MS } as const;
type Span = keyof typeof SPANS_MS;

/** Chooses the earlier point in time with which the usage page compares: an hour, a day or a week before, or a time that the user types. */
export function SinceTools(props: {
  cluster: string;
  /** The time of the state that the page shows, if it is known. */
  shownMs: number | undefined;
  since: Moment | undefined;
  onSince: (id: string | undefined) => void;
}): ReactNode {
  const { cluster, shownMs, since, onSince } = props;
  const texts = useUsageTexts();
  // `found` resolves a time to a point in time on the server, and then reports it through `onSince`.
  const found = useFoundMoment(cluster, ({ id }) => onSince(id));
  const spanMs = since?.time === undefined || shownMs === undefined ? undefined : shownMs - Date.parse(since.time);
  // Find the preset that matches the chosen span. The server rounds a time down to a backed-up revision, so the span may be up to 20%
  // longer than the preset.
  const chosen = (Object.keys(SPANS_MS) as Span[]).find(
    (span) => spanMs !== undefined && spanMs >= SPANS_MS[span] && spanMs < SPANS_MS[span] * 1.2,
  );
  return (
    <div className="since-tools">
      <span className="soft small">{texts.since}</span>
      <Segments
        label={texts.since}
        value={since === undefined ? 'none' : chosen}
        choices={[
          ['none', texts.spans.none],
          ...(shownMs === undefined
            ? []
            : (Object.keys(SPANS_MS) as Span[]).map((span) => [span, texts.spans[span]] as const)),
        ]}
        onChoose={(choice: Span | 'none') => {
          if (choice === 'none') {
            found.forget();
            onSince(undefined);
          } else found.find({ time: new Date(shownMs! - SPANS_MS[choice]).toISOString() });
        }}
      />
      <OtherMoment label={texts.since} shown={since} found={found} />
      <OlderState moment={since} />
    </div>
  );
}
