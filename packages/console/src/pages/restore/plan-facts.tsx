import type { RestorePlan } from '@etcd-ops/http-api';
import { describeFreshness, formatBytes } from '@etcd-ops/texts';
import type { ReactNode } from 'react';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { age, shortTime } from '../base/times.ts';
import { Icon } from '../parts/icon.tsx';
import { Prose } from '../parts/prose.tsx';
import { useMomentName } from '../parts/when-strip.tsx';
import { useRestoreTexts } from './restore-texts.ts';

/** Shows the point in time, size and expected duration of a restore before it starts. */
export function PlanFacts(props: {
  plan: Omit<RestorePlan, 'command' | 'timeline' | 'time' | 'token'> & { time?: string | undefined };
  /** Returns the description of what is written, given its formatted size. */
  write: (bytes: string) => string;
  /** Whether the bump depends on when the restore starts, as it does if one restore writes the directories of all members. */
  isBumpGrowing?: boolean;
}): ReactNode {
  const { plan, write, isBumpGrowing = false } = props;
  const texts = useRestoreTexts();
  const common = useTexts();
  const { language } = usePreferences();
  const nameOf = useMomentName();
  const { revision, deltas, bytesToFetch, databaseBytes, estimatedSeconds, continuesAt, warnings } = plan;
  const bump = continuesAt === undefined ? undefined : common.revision(continuesAt.toLocaleString(language));
  const rows = [
    [texts.moment, `${nameOf(plan)}${common.comma}${common.revision(revision.toLocaleString(language))}`],
    ...(plan.freshness === undefined
      ? []
      : [
          [
            texts.freshness,
            describeFreshness(plan.freshness, undefined, (timeMs) => shortTime(timeMs, language))[language],
          ],
        ]),
    [texts.read, texts.objects(deltas, formatBytes(bytesToFetch))],
    [texts.write, write(formatBytes(databaseBytes))],
    ...(plan.quotaBytes === undefined ? [] : [[texts.quota, formatBytes(plan.quotaBytes)]]),
    [
      texts.time,
      estimatedSeconds === undefined ? texts.unknownTime : texts.about(age(estimatedSeconds * 1_000, common)),
    ],
    ...(bump === undefined ? [] : [[texts.continues, isBumpGrowing ? texts.atLeast(bump) : bump]]),
  ];
  return (
    <>
      <dl className="plan-facts">
        {rows.map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      {warnings.map((warning) => (
        <p key={warning} className="plan-warning">
          <Icon sign="warn" />
          <span>
            <Prose text={warning} />
          </span>
        </p>
      ))}
    </>
  );
}
