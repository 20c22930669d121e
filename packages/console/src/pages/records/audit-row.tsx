import type { AuditPage } from '@etcd-ops/http-api';
import type { ReactNode } from 'react';
import { usePreferences } from '../base/preferences.ts';
import { shortTime } from '../base/times.ts';
import { StateWord } from '../cluster/state-word.tsx';
import { readable, readableKey } from '../keys/readable.ts';
import { Prose } from '../parts/prose.tsx';
import { auditDetails, auditOutcome } from './audit-details.ts';
import { useAuditTexts } from './audit-texts.ts';

interface RowProps {
  line: AuditPage['actions'][number];
  /** The text of the key filter. The keys that contain it are listed first. */
  wantedKey: string | undefined;
}

/** The number of keys that a row lists before it is expanded. */
const UNFOLDED_MAX = 3;

export function AuditRow({ line, wantedKey }: RowProps): ReactNode {
  const { time, user, role, cluster = '', action, about = {}, seen, outcome, problem, address } = line;
  const texts = useAuditTexts();
  const { language } = usePreferences();
  // `action` is an HTTP method and a route. Its text is found by the method and the route's last part, as in `POST pins`.
  const actionKey = `${action.split(' ')[0]} ${action.split('/').findLast((part) => part !== '')}`;
  const { level, word } = auditOutcome(line, language);
  // The list of values already names the key.
  const details = auditDetails(seen?.[0] === undefined ? about : { ...about, key: undefined }, language);
  return (
    <tr>
      <td>
        <time dateTime={time} title={time}>
          {shortTime(Date.parse(time), language)}
        </time>
      </td>
      <td title={address}>
        {/* A request with a role but no user came through the one-time link. With neither, only its address is known. */}
        {user === undefined ? (role === undefined ? address : texts.byLink) : readable(user)}
        {user !== undefined && role !== undefined && <small className="tag">{role}</small>}
      </td>
      <td>{readable(cluster)}</td>
      <td title={action}>{texts.actions[actionKey] ?? action.replace(/\/api\/v1(?:\/clusters\/:cluster)?/, '')}</td>
      <td className="long">
        {details.map(([label, value], index) => (
          <span key={index} className="audit-detail">
            <span className="soft">{label}</span> {value}{' '}
          </span>
        ))}
        <SeenValues line={line} wantedKey={wantedKey} />
      </td>
      <td className="audit-outcome" title={problem === undefined ? undefined : outcome}>
        <StateWord level={level}>{word}</StateWord>
        {problem !== undefined && (
          <small>
            <Prose text={problem.text} />
          </small>
        )}
      </td>
    </tr>
  );
}

function SeenValues({ line: { seen, unlisted, sawAll }, wantedKey }: RowProps): ReactNode {
  const texts = useAuditTexts();
  const rank = (key: string): number => (wantedKey !== undefined && key.includes(wantedKey) ? 0 : 1);
  const items = (seen ?? [])
    .toSorted((left, right) => rank(left.key) - rank(right.key))
    .map(({ key, revisions }, index) => (
      <span key={index} className="audit-seen">
        <span className="soft">{texts.saw}</span> <span className="code">{readableKey(key)}</span>{' '}
        {texts.atRevisions(revisions)}{' '}
      </span>
    ));
  return (
    <>
      {sawAll === true && <span className="audit-seen">{texts.sawAll}</span>}
      {seen?.length === 0 && <span className="audit-seen soft">{texts.sawNone}</span>}
      {items.slice(0, UNFOLDED_MAX)}
      {items.length > UNFOLDED_MAX && (
        <details>
          <summary>{texts.moreKeys(items.length - UNFOLDED_MAX)}</summary>
          {items.slice(UNFOLDED_MAX)}
        </details>
      )}
      {unlisted !== undefined && <span className="audit-seen">{texts.unlisted(unlisted)}</span>}
    </>
  );
}
