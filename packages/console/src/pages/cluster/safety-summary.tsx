import type { FleetCluster, Timeline } from '@etcd-ops/http-api';
import { formatDuration } from '@etcd-ops/texts';
import type { ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';
import { hrefOf } from '../base/route.ts';
import { age } from '../base/times.ts';
import { useClock } from '../base/use-clock.ts';
import { useReach } from '../timeline/use-reach.ts';
import { useClusterTexts } from './cluster-texts.ts';
import { backupLevel, lastTest, type Level, type Safety } from './judge-safety.ts';
import { useSafetyTexts } from './safety-texts.ts';
import { StateWord } from './state-word.tsx';
import type { SeenMembers } from './use-seen-members.ts';

/** A level selects the colour and the icon: `fine` is healthy, `look` is a warning, and `bad` is critical. */
const VERDICT_LEVELS = {
  well: 'fine',
  'backups-well': 'fine',
  'quota-unknown': 'fine',
  behind: 'look',
  'lacks-newest': 'look',
  unchecked: 'unknown',
  warned: 'look',
  'at-risk': 'bad',
  unknown: 'unknown',
  asking: 'unknown',
} as const;
const BACKLOG_LEVELS = { safe: 'look', unsafe: 'bad', unknown: 'unknown' } as const;
const TEST_LEVELS = { passed: 'fine', failed: 'bad', open: 'unknown', unreadable: 'unknown', none: 'unknown' } as const;

/** The headline of a cluster without a critical problem. */
export function Verdict({
  safety,
  warnings,
  note,
}: {
  safety: Safety;
  warnings: number;
  note: string | undefined;
}): ReactNode {
  const texts = useSafetyTexts();
  const level = VERDICT_LEVELS[safety];
  return (
    <div className={`verdict ${level}`}>
      <h1 aria-live="polite">
        <StateWord level={level}>{texts.verdicts(warnings)[safety]}</StateWord>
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
  /** The results of the invariants, if they do not come from `report`. */
  invariants?: FleetCluster['invariants'];
  seen?: SeenMembers;
}): ReactNode {
  const { cluster, timeline, report, seen, invariants = report?.invariants } = props;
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
        level={timeline.newest === undefined ? 'look' : backupLevel(invariants)}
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
      {seen !== undefined && <MembersTile seen={seen} truth={report?.invariants?.['etcd']} />}
    </dl>
  );
}

/** Shows how many members respond. `truth` is the result of the invariant `etcd`, and `unasked` counts members without an address. */
function MembersTile({ seen, truth }: { seen: SeenMembers; truth: string | undefined }): ReactNode {
  const { members, unasked, seenMs, isUnknown, isAsking } = seen;
  const [texts, clusterTexts, common] = [useSafetyTexts(), useClusterTexts(), useTexts()];
  const ago = common.ago(age(useClock() - seenMs, common));
  const note = seenMs === 0 ? clusterTexts.notSeen : texts.lastAnswer(ago);
  if (isUnknown || members.length === 0) {
    return <Tile subject="etcd" level="unknown" title={texts.notKnown} note={note} />;
  }
  const answering = members.filter(({ answers }) => answers).length;
  const levelIfAllRespond = truth === 'yes' && !isAsking ? 'fine' : 'unknown';
  const level = truth === 'no' ? 'bad' : answering < members.length ? 'look' : levelIfAllRespond;
  const title =
    unasked > 0
      ? clusterTexts.partlyChecked(answering, members.length + unasked, unasked)
      : texts.answering(answering, members.length);
  return <Tile subject="etcd" level={level} title={title} note={note} />;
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
