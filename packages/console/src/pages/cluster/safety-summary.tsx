import type { FleetCluster, Timeline } from '@etcd-ops/http-api';
import {
  formatDuration,
  OUTCOME_IDS,
  OUTCOME_TEXTS,
  worstLevel,
  type HealthLevel,
  type Outcomes,
} from '@etcd-ops/texts';
import type { ReactNode } from 'react';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { hrefOf } from '../base/route.ts';
import { age } from '../base/times.ts';
import { useClock } from '../base/use-clock.ts';
import { useReach } from '../timeline/use-reach.ts';
import { useClusterTexts } from './cluster-texts.ts';
import { lastTest } from './last-test.ts';
import { useSafetyTexts } from './safety-texts.ts';
import { LEVEL_NAMES, type Level, type ShownHealth } from './shown-health.ts';
import { StateWord } from './state-word.tsx';
import type { SeenMembers } from './use-seen-members.ts';

const BACKLOG_LEVELS = { safe: 'look', unsafe: 'bad', unknown: 'unknown' } as const;
const TEST_LEVELS = { passed: 'fine', failed: 'bad', open: 'unknown', unreadable: 'unknown', none: 'unknown' } as const;

/** The headline of a cluster without a critical problem. */
export function Verdict(props: {
  health: ShownHealth;
  warnings: number;
  /** Whether the first response is still pending. */
  isAsking: boolean;
  /** Replaces the sentence that names the unknown outcomes. */
  note?: string | undefined;
}): ReactNode {
  const { health, warnings, isAsking } = props;
  const texts = useSafetyTexts();
  const { language } = usePreferences();
  const level = LEVEL_NAMES[health.verdict];
  const unknown = OUTCOME_IDS.filter((id) => health.outcomes[id] === 'unknown');
  const isOnlyEtcdUnknown = health.verdict === 'unknown' && unknown.join() === 'etcd';
  const title = isOnlyEtcdUnknown ? texts.onlyEtcdUnknown : texts.verdicts(warnings)[health.verdict];
  const isSaidByTitle = isOnlyEtcdUnknown || unknown.length === OUTCOME_IDS.length;
  const clauses = isSaidByTitle ? [] : unknown.map((id) => OUTCOME_TEXTS[id][language]);
  const note = props.note ?? (clauses.length === 0 ? undefined : texts.notChecked(clauses));
  return (
    <div className={`verdict ${level}`}>
      <h1 aria-live="polite">
        <StateWord level={level}>{isAsking ? texts.asking : title}</StateWord>
      </h1>
      {note !== undefined && <p className="soft">{note}</p>}
    </div>
  );
}

/** Shows whether the changes that cannot be uploaded are safely kept on the backup host. */
export function BacklogNote({ isCapturing }: { isCapturing: boolean | undefined }): ReactNode {
  const state = isCapturing === undefined ? 'unknown' : isCapturing ? 'safe' : 'unsafe';
  const { title, note } = useSafetyTexts().backlog[state];
  const level = BACKLOG_LEVELS[state];
  return (
    <div className={`verdict ${level}`} role="status">
      <StateWord level={level}>{title}</StateWord>
      <p className="soft">{note}</p>
    </div>
  );
}

/** Shows the facts below the headline: how recent the backups are, the last test restore, and the etcd members. */
export function Evidence(props: {
  cluster: string;
  timeline: Timeline;
  /** The report of the services. It is undefined if there is no current report. */
  report?: FleetCluster | undefined;
  outcomes: Outcomes;
  seen?: SeenMembers;
}): ReactNode {
  const { cluster, timeline, report, seen, outcomes } = props;
  const [texts, common] = [useSafetyTexts(), useTexts()];
  const nowMs = useClock();
  // `reach` has the title and note that say up to which time the cluster can be restored.
  const reach = useReach(timeline, report?.restorableTo);
  const testRestore = lastTest(report?.proof, timeline);
  const { recoveryMs } = timeline;
  return (
    <dl className="evidence">
      <Tile
        subject={<a href={hrefOf({ page: 'backups', cluster })}>{common.backups}</a>}
        level={LEVEL_NAMES[worstLevel([outcomes.current, outcomes.restorable])]}
        {...reach}
      />
      <Tile
        subject={texts.test}
        level={TEST_LEVELS[testRestore.outcome]}
        title={
          'at' in testRestore
            ? texts.decided[testRestore.outcome](common.ago(age(nowMs - Date.parse(testRestore.at), common)))
            : texts.undecided[testRestore.outcome]
        }
        note={
          testRestore.outcome === 'passed' && recoveryMs !== undefined
            ? texts.recoveryTook(formatDuration(recoveryMs))
            : texts.testNotes[testRestore.outcome]
        }
      />
      {seen !== undefined && <MembersTile seen={seen} outcome={outcomes.etcd} />}
    </dl>
  );
}

/** Shows how many members respond. `unasked` counts members without an address. */
function MembersTile({ seen, outcome }: { seen: SeenMembers; outcome: HealthLevel }): ReactNode {
  const { members, unasked, seenMs, isUnknown } = seen;
  const [texts, clusterTexts, common] = [useSafetyTexts(), useClusterTexts(), useTexts()];
  const ago = common.ago(age(useClock() - seenMs, common));
  const note = seenMs === 0 ? clusterTexts.notSeen : texts.lastAnswer(ago);
  if (isUnknown || members.length === 0) {
    return <Tile subject="etcd" level="unknown" title={texts.notKnown} note={note} />;
  }
  const answering = members.filter(({ answers }) => answers).length;
  const title =
    unasked > 0
      ? clusterTexts.partlyChecked(answering, members.length + unasked, unasked)
      : texts.answering(answering, members.length);
  return <Tile subject="etcd" level={LEVEL_NAMES[outcome]} title={title} note={note} />;
}

function Tile({
  subject,
  level,
  title,
  note,
}: {
  subject: ReactNode;
  level: Level;
  title: string;
  note: string;
}): ReactNode {
  return (
    <div>
      <dt>{subject}</dt>
      <dd>
        <StateWord level={level}>{title}</StateWord>
        <p className="soft">{note}</p>
      </dd>
    </div>
  );
}
