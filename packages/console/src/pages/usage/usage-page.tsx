import type { Moment, Timeline, Usage, UsagePart, UsageQuery } from '@etcd-ops/http-api';
import { formatBytes } from '@etcd-ops/texts';
import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { ask, clusterPath, momentPath } from '../base/api.ts';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { useMoment, useNow } from '../base/queries.ts';
import { go, hrefOf, type ClusterRoute } from '../base/route.ts';
import { useShownAnswer } from '../base/shown-answers.ts';
import { zonedTime } from '../base/times.ts';
import { Opened } from '../keys/opened.tsx';
import { readableKey } from '../keys/readable.ts';
import { Failure, NothingRestorable, Waiting } from '../parts/failure.tsx';
import { Segments } from '../parts/segments.tsx';
import { useMomentName } from '../parts/when-strip.tsx';
import { growthOf, signedBytes } from './growth.ts';
import { SinceTools } from './since-tools.tsx';
import { UsageMap } from './usage-map.tsx';
import { UsageTable } from './usage-table.tsx';
import { useMeasurement, type Measurement } from './use-measurement.ts';
import { useUsageTexts } from './usage-texts.ts';

type Grouping = UsageQuery['by'];

/** The most parts that the API returns for one level. */
const PARTS_MAX = 2_000;

interface UsageProps {
  route: ClusterRoute;
  timeline: Timeline | undefined;
  /** Set when the running cluster is shown. `hasObjects` says whether it contains Kubernetes objects. */
  live?: { hasObjects: boolean };
}

/** Shows which keys take up the space, at the chosen point in time or in the running cluster. */
export function UsagePage({ route, timeline, live }: UsageProps): ReactNode {
  const { cluster, since } = route;
  const now = useNow(timeline);
  const at = route.at ?? now;
  if (live !== undefined) return <LiveLevel route={route} timeline={timeline} hasObjects={live.hasObjects} />;
  if (at === undefined || now === undefined) return <NothingRestorable />;
  return (
    <Opened cluster={cluster} moments={[now, since ?? now, at]}>
      {({ hasObjects, moment }) => (
        <Level
          route={route}
          timeline={timeline}
          hasObjects={hasObjects}
          shown={moment}
          path={momentPath(cluster, at, '/usage')}
        />
      )}
    </Opened>
  );
}

function LiveLevel(props: Pick<LevelProps, 'route' | 'timeline' | 'hasObjects'>): ReactNode {
  const path = clusterPath(props.route.cluster, 'live/usage');
  return <Level {...props} path={path} measurement={useMeasurement(path)} />;
}

interface LevelProps {
  route: ClusterRoute;
  timeline: Timeline | undefined;
  path: string;
  hasObjects: boolean;
  /** The point in time that is shown, or undefined for the running cluster. */
  shown?: Moment;
  measurement?: Measurement;
}

/** Shows one level of the drill-down: the sizes below `route.node`, compared with the earlier point in time `route.since` if set. */
function Level({ route, timeline, path, hasObjects, shown, measurement }: LevelProps): ReactNode {
  const texts = useUsageTexts();
  const common = useTexts();
  const { cluster, since: sinceId, node } = route;
  const by = parseGrouping(route.by, hasObjects);
  const since = useMoment(cluster, sinceId).data;
  const levelId = `${by}/${node}`;
  const [longLevel, setLongLevel] = useState<string>();
  const limit = longLevel === levelId ? PARTS_MAX : undefined;
  const usage = useUsage(
    path,
    { by, node, limit, since: sinceId, notBefore: measurement?.asOf },
    measurement === undefined || measurement.asOf !== undefined,
  );
  const { data, error, refetch, isPlaceholderData } = usage;
  useShownAnswer(data?.asOf === undefined ? undefined : usage.dataUpdatedAt || undefined);
  const newest = timeline?.newest;
  const shownTime = shown === undefined ? newest?.time : shown.time;
  return (
    <main className="page usage" aria-busy={isPlaceholderData}>
      {data === undefined ? <h1>{common.usage}</h1> : <Headline usage={data} since={since} />}
      {measurement !== undefined && <Measured measurement={measurement} usage={data} />}
      <div className="usage-tools">
        {hasObjects && (
          <Segments
            label={texts.by}
            value={by}
            choices={(['kind', 'namespace', 'key'] as const).map((way) => [way, texts.ways[way]])}
            onChoose={(way) => go({ ...route, by: way, node: undefined })}
          />
        )}
        {newest !== undefined && (
          <SinceTools
            cluster={cluster}
            since={since}
            shownMs={shownTime === undefined ? undefined : Date.parse(shownTime)}
            onSince={(id) => go({ ...route, since: id })}
          />
        )}
      </div>
      {error !== null && <Failure error={error} onRetry={() => void refetch()} />}
      {usage.isLoading && <Waiting>{texts.measuring}</Waiting>}
      {data !== undefined && (
        <Parts route={{ ...route, by }} usage={data} compares={data.total.bytesBefore !== undefined} />
      )}
      {data !== undefined && data.more > 0 && limit === undefined && (
        <button type="button" className="button" onClick={() => setLongLevel(levelId)}>
          {common.more}
        </button>
      )}
    </main>
  );
}

/** Says when the running cluster was measured, or how far the measurement is. */
function Measured({ measurement, usage }: { measurement: Measurement; usage: Usage | undefined }): ReactNode {
  const texts = useUsageTexts();
  const { language } = usePreferences();
  const { progress, isRunning, error, repeat } = measurement;
  const time = usage?.asOf === undefined ? undefined : zonedTime(Date.parse(usage.asOf), language);
  return (
    <>
      {time !== undefined && (
        <p className="usage-measured">
          <span className="soft small">
            {usage?.revision === undefined ? texts.measuredSince(time) : texts.measuredAt(time, usage.revision)}
          </span>
          <button type="button" className="button" disabled={isRunning} onClick={repeat}>
            {texts.measureAgain}
          </button>
        </p>
      )}
      {isRunning && (
        <Waiting>
          {progress === undefined ? texts.measuring : texts.progress(formatBytes(progress.bytes), progress.keys)}
        </Waiting>
      )}
      {error !== null && !isRunning && <Failure error={error} onRetry={repeat} />}
    </>
  );
}

function useUsage(
  path: string,
  query: { by: Grouping; limit: number | undefined } & Record<'node' | 'since' | 'notBefore', string | undefined>,
  enabled: boolean,
): UseQueryResult<Usage> {
  const { since } = query;
  return useQuery({
    queryKey: ['usage', path, since, query],
    enabled,
    queryFn: async () => await ask<Usage>(path, query),
    // While new data loads, keep showing the previous data only if both are for the same revisions. Otherwise the headline would not match
    // the data.
    placeholderData: (previousData, previousQuery) =>
      previousQuery?.queryKey[1] === path && previousQuery.queryKey[2] === since ? previousData : undefined,
    staleTime: Infinity,
  });
}

/** Parses the grouping in the URL. Without Kubernetes objects, only grouping by key is possible. */
function parseGrouping(word: string | undefined, hasObjects: boolean): Grouping {
  if (!hasObjects) return 'key';
  return word === 'namespace' || word === 'key' ? word : 'kind';
}

/** The headline, which shows the total size or its growth. */
function Headline({ usage, since }: { usage: Usage; since: Moment | undefined }): ReactNode {
  const texts = useUsageTexts();
  const momentName = useMomentName();
  const { total } = usage;
  const growth = growthOf(total);
  if (since === undefined || total.bytesBefore === undefined) {
    return (
      <div className="lead">
        <h1>{texts.title(formatBytes(total.bytes), total.keys)}</h1>
        <p className="soft">{texts.why}</p>
      </div>
    );
  }
  const describeGrowth = growth > 0 ? texts.grew : texts.shrank;
  return (
    <div className="lead">
      <h1>
        {growth === 0
          ? texts.same(momentName(since))
          : describeGrowth(formatBytes(Math.abs(growth)), momentName(since))}
      </h1>
      <p className="soft">{texts.sizes(formatBytes(total.bytes), formatBytes(total.bytesBefore))}</p>
    </div>
  );
}

const sizeNow = ({ bytes }: UsagePart): number => bytes;
const absoluteGrowth = (part: UsagePart): number => Math.abs(growthOf(part));

/** Shows the breadcrumbs, the map and the table of one level. A part is a group to drill into (`node`), one key, or all the rest. */
function Parts({ route, usage, compares }: { route: ClusterRoute; usage: Usage; compares: boolean }): ReactNode {
  const texts = useUsageTexts();
  const { cluster, at } = route;
  const { path, parts, more } = usage;
  const nameOf = (part: UsagePart): string => {
    if (part.node === undefined && part.key === undefined) return texts.others;
    return part.name === '' ? texts.clusterWide : readableKey(part.name);
  };
  const hrefOfPart = ({ node, key }: UsagePart): string | undefined => {
    if (node !== undefined) return hrefOf({ ...route, node });
    return key === undefined ? undefined : hrefOf({ page: 'keys', cluster, at, key });
  };
  const hasMap = parts.some((part) => (compares ? absoluteGrowth(part) : sizeNow(part)) > 0);
  return (
    <>
      {path.length > 0 && (
        <nav className="usage-path" aria-label={texts.path}>
          <a href={hrefOf({ ...route, node: undefined })}>{texts.all}</a>
          {path.map(({ name, node }, index) => (
            <a key={node} href={hrefOf({ ...route, node })} aria-current={index === path.length - 1 && 'location'}>
              {name === '' ? texts.clusterWide : readableKey(name)}
            </a>
          ))}
        </nav>
      )}
      {parts.length === 0 && <p className="soft">{texts.nothing}</p>}
      {compares && parts.length > 0 && <p className="quiet small">{hasMap ? texts.changeMap : texts.nothingChanged}</p>}
      {hasMap && (
        <UsageMap
          parts={parts}
          nameOf={nameOf}
          sizeOf={compares ? absoluteGrowth : sizeNow}
          isLess={(part) => growthOf(part) < 0}
          describe={(part) => (compares ? signedBytes(growthOf(part)) : formatBytes(part.bytes))}
          onOpen={(part) => {
            location.hash = hrefOfPart(part) ?? location.hash;
          }}
        />
      )}
      {parts.length > 0 && <UsageTable usage={usage} compares={compares} nameOf={nameOf} hrefOf={hrefOfPart} />}
      {more > 0 && <p className="quiet small">{texts.more(more)}</p>}
    </>
  );
}
