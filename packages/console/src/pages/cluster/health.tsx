import type { ClusterDetails, ClusterMember, Urgency } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { usePreferences } from '../base/preferences.ts';
import { formatBytes } from '../base/sizes.ts';
import { Icon } from '../parts/icon.tsx';
import { useClusterTexts } from './cluster-texts.ts';

export function Health({ details }: { details: ClusterDetails }): ReactNode {
  const texts = useClusterTexts();
  const { members, alarms, cluster } = details;
  const { databaseBytes, quotaBytes } = cluster;
  return (
    <section aria-labelledby="health">
      <h2 id="health">{texts.health}</h2>
      {members.length === 0 ? <p className="soft">{texts.notSeen}</p> : <MemberTable members={members} />}
      <Sizes members={members} alarms={alarms} databaseBytes={databaseBytes} quotaBytes={quotaBytes} />
    </section>
  );
}

export function MemberTable({ members }: Pick<ClusterDetails, 'members'>): ReactNode {
  const texts = useClusterTexts();
  const { language } = usePreferences();
  return (
    <div className="wide-table" tabIndex={0} role="group" aria-label={texts.members}>
      <table className="facts-table">
        <thead>
          <tr>
            <th scope="col">{texts.member}</th>
            <th scope="col">{texts.state}</th>
            <th scope="col">{texts.size}</th>
            <th scope="col">{texts.raftLag}</th>
            <th scope="col">{texts.latency}</th>
            <th scope="col">{texts.version}</th>
          </tr>
        </thead>
        <tbody>
          {members.map(
            ({ name, answers, state, differs, isLeader, isLearner, databaseBytes, raftLag, latencyMs, version }) => (
              <tr key={name}>
                <th scope="row">
                  {name}
                  {isLeader && <small className="tag">{texts.leader}</small>}
                  {isLearner && <small className="tag">{texts.learner}</small>}
                </th>
                <td>
                  <MemberState answers={answers} state={state} differs={differs} />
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
  answers: boolean;
  state: ClusterMember['state'];
  differs: ClusterMember['differs'];
}

function MemberState({ answers, state = '', differs }: MemberStateProps): ReactNode {
  const texts = useClusterTexts();
  const shown: Partial<Record<string, [Urgency, string]>> = {
    waiting: ['bad', texts.waiting],
    'cut-off': ['bad', texts.cutOff],
    behind: ['look', texts.notUpToDate],
    unreachable: ['look', texts.unreachable],
    unstarted: ['look', texts.unstarted],
  };
  const [urgency, word]: [Urgency, string] = differs
    ? ['bad', texts.differs]
    : (shown[state] ?? (answers ? ['fine', texts.answers] : ['bad', texts.silent]));
  return (
    <span className={`state-word ${urgency}`}>
      <Icon sign={({ fine: 'dot', look: 'warn', bad: 'bad' } as const)[urgency]} />
      {word}
    </span>
  );
}

interface SizesProps extends Pick<ClusterDetails, 'members' | 'alarms'> {
  databaseBytes: number | undefined;
  quotaBytes: number | undefined;
}

export function Sizes({ members, alarms, databaseBytes, quotaBytes }: SizesProps): ReactNode {
  const texts = useClusterTexts();
  // Nothing is known of a cluster that never answered.
  if (members.length === 0 && databaseBytes === undefined && alarms.length === 0) return null;
  const free = members.flatMap(({ databaseBytes: all, inUseBytes }) =>
    all === undefined || inUseBytes === undefined ? [] : [all - inUseBytes],
  );
  return (
    <dl className="sizes">
      {databaseBytes !== undefined && (
        <div>
          <dt>{texts.database}</dt>
          <dd>
            {formatBytes(databaseBytes)}
            {quotaBytes !== undefined && ` / ${formatBytes(quotaBytes)}`}
          </dd>
        </div>
      )}
      <div>
        <dt>{texts.freeInside}</dt>
        <dd>{free.length === 0 ? '–' : formatBytes(Math.max(0, ...free))}</dd>
      </div>
      <div>
        <dt>{texts.alarms}</dt>
        <dd className={alarms.length > 0 ? 'late' : ''}>
          {alarms.length === 0
            ? texts.none
            : alarms.map(({ kind, member }) => (member === undefined ? kind : `${kind} (${member})`)).join(', ')}
        </dd>
      </div>
    </dl>
  );
}
