import { describeClusters, describeProblem, isCausedByRecovery, OUTAGE_IDS } from '@etcd-ops/health';
import type { LoggedAlert, NotifiedEvent } from '@etcd-ops/bus';
import { formatTime, type Language, withCommandPrefix } from '@etcd-ops/texts';
import { TEXT_LENGTH_MAX, renderProblem, type Wording } from '../notify/wording.ts';
import type { ActiveAlert } from './alert-tracker.ts';

type EventType = NotifiedEvent['what'];

const MESSAGE_LENGTH_MAX = 1_000;
/** Maximum length of the list of cluster names. It leaves enough of WeCom's limit of 2,048 bytes for the advice. */
const NAMES_LENGTH_MAX = 600;
const SEVERITIES = { critical: { en: 'CRITICAL', zh: '严重' }, warning: { en: 'WARNING', zh: '警告' } };
const FLAPPING = {
  en: 'This problem comes and goes, so `status` may not show it. ',
  zh: '此问题反复出现，因此 `status` 可能看不到它。',
};
const DELETION_ENDED = {
  en: ' The alarm also ends if the keys exist again with other values. `etcd-ops deleted` shows whether the old values are back.',
  zh: '即使 key 以其他值重新出现，告警也会结束。`etcd-ops deleted` 可显示旧值是否已找回。',
};

/** Builds the entry of the notification log for an alert that begins to fire. */
export function toLoggedAlert(active: ActiveAlert, wording: Wording): LoggedAlert {
  const { key, cluster, group, problem, scope, firstMs, flappingSinceMs } = active;
  const { id, message, command, manual } = describeProblem(problem, { ...wording, cluster });
  return {
    key,
    ...(cluster === undefined ? {} : { cluster }),
    ...(group && { group }),
    id,
    message: message.slice(0, MESSAGE_LENGTH_MAX),
    command,
    ...(OUTAGE_IDS.includes(id) && { isOfRecovery: isCausedByRecovery(problem) }),
    manual,
    ...scope,
    beganAt: new Date(flappingSinceMs ?? firstMs).toISOString(),
    sentTo: [],
  };
}

/** Builds the notification for a group of firing alerts. The text comes from `active`, which is the state of the first alert. */
export function firingEvent(
  alerts: readonly LoggedAlert[],
  active: ActiveAlert,
  what: EventType,
  wording: Wording,
): NotifiedEvent {
  const { problem, lacksKey = wording.lacksKey } = active;
  const { language } = wording;
  const { cluster, severity } = alerts[0]!;
  const { name, example, beganAt } = describeGroup(alerts, language);
  const since = formatTime(beganAt);
  const { en, zh } = SEVERITIES[severity];
  const head = { en: `${en} ${name}, since ${since}: `, zh: `【${zh}】${name}，始于 ${since}：` }[language];
  const flapping = active.flappingSinceMs === undefined ? '' : FLAPPING[language];
  const text = head + flapping + example + renderProblem(problem, cluster, { ...wording, lacksKey });
  return buildEvent(alerts[0]!, { what, at: beganAt, text }, 'open');
}

export function resolvedEvent(alerts: readonly LoggedAlert[], what: EventType, { language }: Wording): NotifiedEvent {
  const alert = alerts[0]!;
  const { name, beganAt } = describeGroup(alerts, language);
  // The group has ended when its last alert ended. ISO timestamps sort by time.
  const at = alerts
    .map(({ endedAt = beganAt }) => endedAt)
    .toSorted()
    .at(-1)!;
  const [from, to] = [formatTime(beganAt), formatTime(at)];
  // The message is empty for a deletion alert of an encrypted repository, because `repositoryLog` does not store key names.
  const message = alert.message || { en: 'Keys were deleted.', zh: '有 key 被删除。' }[language];
  const note = alert.id === 'deletion' ? DELETION_ENDED[language] : '';
  const text = {
    en: `ENDED ${name}, ${to}: The problem that began at ${from} has ended. It was: ${message}${note}`,
    zh: `【已结束】${name}，${to}：始于 ${from} 的问题已不存在。该问题是：${message}${note}`,
  }[language];
  return buildEvent({ ...alert, message }, { what, at, text }, 'ended');
}

/** Returns the name and the earliest start of a group of alerts. For several clusters, `example` introduces the first one's text. */
function describeGroup(
  alerts: readonly LoggedAlert[],
  language: Language,
): { name: string; example: string; beganAt: string } {
  const { cluster = 'etcd-ops', group } = alerts[0]!;
  const beganAt = alerts.map((alert) => alert.beganAt).toSorted()[0]!;
  const clusters = alerts.flatMap((alert) => alert.cluster ?? []);
  if (new Set(clusters).size <= 1) return { name: cluster, example: '', beganAt };
  const name = describeClusters(clusters, { store: group?.store, language, lengthMax: NAMES_LENGTH_MAX });
  return { name, example: { en: `For example, in ${cluster}: `, zh: `以 ${cluster} 为例：` }[language], beganAt };
}

function buildEvent(
  { key, cluster, group, id, severity, message, command, manual, beganAt }: LoggedAlert,
  { what, at, text }: Pick<NotifiedEvent, 'what' | 'at' | 'text'>,
  state: 'open' | 'ended',
): NotifiedEvent {
  return {
    id: `problem/${key}/${beganAt}/${state}`,
    what,
    at,
    ...(cluster === undefined ? {} : { cluster }),
    text: withCommandPrefix(text).slice(0, TEXT_LENGTH_MAX),
    problem: { id, command, manual, key, ...(group && { group: group.key }), state, severity, message },
  };
}
