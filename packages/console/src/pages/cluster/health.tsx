import type { ClusterDetails, ClusterMember } from '@etcd-ops/http-api';
import { formatBytes } from '@etcd-ops/texts';
import type { ReactNode } from 'react';
import { usePreferences, useTexts } from '../base/preferences.ts';
import { age, shortTime } from '../base/times.ts';
import { useClock } from '../base/use-clock.ts';
import { Icon } from '../parts/icon.tsx';
import { TableHead } from '../parts/table-head.tsx';
import { useClusterTexts } from './cluster-texts.ts';
import type { SeenMembers } from './use-seen-members.ts';

type Urgency = 'fine' | 'look' | 'bad';

export function Health({ details, seen }: { details: ClusterDetails; seen: SeenMembers }): ReactNode {
  const texts = useClusterTexts();
  const { databaseBytes, quotaBytes } = details.cluster;
  const { members, alarms, seenMs, isUnknown } = seen;
  return (
    <section aria-labelledby="health">
      <div className="section-head">
        <h2 id="health">{texts.health}</h2>
        {seenMs > 0 && <Asked atMs={seenMs} />}
      </div>
      {members.length === 0 ? (
        <p className="soft">{texts.notSeen}</p>
      ) : (
        <MemberTable members={members} silentSinceMs={isUnknown ? seenMs : undefined} />
      )}
      <Sizes
        members={members}
        alarms={alarms}
        databaseBytes={databaseBytes}
        quotaBytes={quotaBytes}
        isOld={isUnknown}
      />
    </section>
  );
}

/** Shows how long ago the members were polled. */
export function Asked({ atMs }: { atMs: number }): ReactNode {
  const common = useTexts();
  return <p className="quiet small">{useClusterTexts().askedAgo(common.ago(age(useClock() - atMs, common)))}</p>;
}

/**
 * Shows a row for each etcd member.
 * @param silentSinceMs If set, no member has responded since this time, so the state of each member is shown as unknown.
 */
export function MemberTable(props: Pick<ClusterDetails, 'members'> & { silentSinceMs: number | undefined }): ReactNode {
  const { silentSinceMs } = props;
  const members = props.members.map((member): ClusterMember => {
    if (silentSinceMs === undefined) return member;
    const { latencyMs: _latency, raftLag: _lag, ...stableFields } = member;
    // A member that was responding then was last seen at that time.
    const lastAnswer = member.answers ? { answeredAt: new Date(silentSinceMs).toISOString() } : {};
    return { ...stableFields, ...lastAnswer, answers: false, isLeader: false, state: 'unknown' };
  });
  const texts = useClusterTexts();
  const { language } = usePreferences();
  return (
    <div className="wide-table" tabIndex={0} role="group" aria-label={texts.members}>
      <table className="facts-table members">
        <TableHead columns={[texts.member, texts.state, texts.size, texts.raftLag, texts.latency, texts.version]} />
        <tbody>
          {members.map(
            ({
              name,
              answers,
              answeredAt,
              state,
              differs,
              isLeader,
              isLearner,
              databaseBytes,
              raftLag,
              latencyMs,
              version,
            }) => (
              <tr key={name}>
                <th scope="row">
                  {name}
                  {isLeader && <small className="tag">{texts.leader}</small>}
                  {isLearner && <small className="tag">{texts.learner}</small>}
                </th>
                <td>
                  <MemberState answers={answers} answeredAt={answeredAt} state={state} differs={differs} />
                </td>
                <td>{databaseBytes === undefined ? '–' : formatBytes(databaseBytes)}</td>
                <td>{raftLag?.toLocaleString(language) ?? '–'}</td>
                <td>{latencyMs === undefined ? '–' : texts.milliseconds(latencyMs.toLocaleString(language))}</td>
                <td>{version ?? '–'}</td>
              </tr>
            ),
          )}
        </tbody>
      </table>
    </div>
  );
}

interface MemberStateProps {
  answeredAt: string | undefined;
  answers: boolean;
  state: ClusterMember['state'];
  differs: ClusterMember['differs'];
}

/** Shows a member's state as an icon and a word. The urgencies `fine`, `look` and `bad` mean healthy, warning and critical. */
function MemberState({ answers, answeredAt, state = '', differs }: MemberStateProps): ReactNode {
  const { language } = usePreferences();
  const texts = useClusterTexts();
  const silentLabel =
    answeredAt === undefined ? texts.silent : texts.silentSince(shortTime(Date.parse(answeredAt), language));
  const urgencyAndLabel: Partial<Record<string, [Urgency, string]>> = {
    unknown: ['look', silentLabel],
    waiting: ['bad', texts.waiting],
    'cut-off': ['bad', texts.cutOff],
    behind: ['look', texts.notUpToDate],
    unreachable: ['look', answeredAt === undefined ? texts.unreachable : silentLabel],
    unstarted: ['look', texts.unstarted],
  };
  const [urgency, word]: [Urgency, string] = differs
    ? ['bad', texts.differs]
    : (urgencyAndLabel[state] ?? (answers ? ['fine', texts.answers] : ['bad', silentLabel]));
  return (
    <span className={`state-word ${urgency}`}>
      <Icon sign={state === 'unknown' ? 'ring' : ({ fine: 'dot', look: 'warn', bad: 'bad' } as const)[urgency]} />
      {word}
    </span>
  );
}

interface SizesProps extends Pick<ClusterDetails, 'members' | 'alarms'> {
  /** The last known database size, which is shown if no member reports a size. */
  databaseBytes?: number | undefined;
  quotaBytes: number | undefined;
  /** Whether the data is stale, because the members have stopped responding. */
  isOld: boolean;
}

export function Sizes(props: SizesProps): ReactNode {
  const { members, alarms, quotaBytes, isOld } = props;
  const texts = useClusterTexts();
  // Show nothing for a cluster that has never responded.
  if (members.length === 0 && props.databaseBytes === undefined && alarms.length === 0) return null;
  // Show the sizes of the member with the largest database, because that member reaches the quota first.
  const [largest] = members.toSorted((left, right) => (right.databaseBytes ?? -1) - (left.databaseBytes ?? -1));
  const { databaseBytes = props.databaseBytes, inUseBytes } = largest ?? {};
  const freeBytes = databaseBytes === undefined || inUseBytes === undefined ? 0 : databaseBytes - inUseBytes;
  return (
    <dl className="sizes">
      {databaseBytes !== undefined && (
        <div>
          <dt>{texts.database}</dt>
          <dd>
            {quotaBytes === undefined
              ? formatBytes(databaseBytes)
              : texts.ofQuota(formatBytes(databaseBytes), formatBytes(quotaBytes))}
          </dd>
        </div>
      )}
      {freeBytes > 0 && (
        <div>
          <dt>{texts.reclaimable}</dt>
          <dd>{formatBytes(freeBytes)}</dd>
        </div>
      )}
      <div>
        <dt>{texts.alarms}</dt>
        <dd className={alarms.length > 0 ? 'late' : ''}>
          {/* An empty list means "no alarms" only if a member has just responded. */}
          {alarms.length === 0
            ? isOld || !members.some(({ answers }) => answers)
              ? texts.notKnown
              : texts.none
            : alarms.map(({ kind, member }) => (member === undefined ? kind : `${kind} (${member})`)).join(', ')}
        </dd>
      </div>
    </dl>
  );
}
