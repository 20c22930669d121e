// Assigns alerts to the incidents of a pager. A pager keeps one incident for each key, and a further event for an acknowledged incident
// only adds a log entry ("Send an Alert Event" in PagerDuty/developer-docs). So alerts with the same cause share an incident key, and an
// alert that becomes worse gets a new key, which pages again.
import type { LoggedAlert } from '@etcd-ops/bus';
import type { Incidents } from '../notify/pagerduty-events.ts';
import { alertScope, compareScopes } from './impact.ts';

/** How many earlier incident keys an alert keeps. Each message resolves those incidents again, in case a resolve event was lost. */
const KEYS_KEPT = 5;

/** Assigns an incident to each alert that starts firing or has become worse. `logged` has the earlier log entries of these alerts. */
export function assignIncidents(
  fired: readonly LoggedAlert[],
  logged: ReadonlyMap<string, LoggedAlert>,
): LoggedAlert[] {
  // Alerts share an incident only within a group with one cause. Each joins the incident of the group's most severe alert.
  const worstOfGroup = new Map<string | undefined, LoggedAlert>();
  const trackWorst = (alert: LoggedAlert): LoggedAlert => {
    const worst = worstOfGroup.get(alert.group?.key);
    if (alert.group?.isOneCause && (worst === undefined || compareSeverity(alert, worst) > 0)) {
      worstOfGroup.set(alert.group.key, alert);
    }
    return alert;
  };
  for (const alert of logged.values()) if (alert.endedAt === undefined) trackWorst(alert);
  // The most severe alerts come first, so that the milder ones of their group can join their incidents.
  return fired
    .toSorted((left, right) => compareSeverity(right, left))
    .map((alert) => {
      const earlier = logged.get(alert.key);
      const key = chooseIncidentKey(alert, earlier, worstOfGroup.get(alert.group?.key));
      const earlierKeys = earlier === undefined ? [] : incidentKeys(earlier).filter((earlierKey) => earlierKey !== key);
      return trackWorst({ ...alert, incidents: [...earlierKeys, key].slice(-KEYS_KEPT) });
    });
}

function chooseIncidentKey(
  alert: LoggedAlert,
  earlier: LoggedAlert | undefined,
  worst: LoggedAlert | undefined,
): string {
  const { key, group, beganAt, severity, impact, extent, sentTo } = alert;
  // A notification about a failed task may already have opened an incident under this alert's key. If so, reuse that incident.
  if (sentTo.length > 0) return key;
  // Join the incident of the group's most severe alert, unless this alert is worse.
  if (worst !== undefined && worst.key !== key && compareSeverity(alert, worst) <= 0) return currentIncident(worst);
  // The alert was already firing and has become worse, so it gets a new key, which pages again.
  if (earlier !== undefined && earlier.endedAt === undefined) {
    return `${key} ${beganAt} ${severity} ${impact} ${extent.length}`;
  }
  // The alert's key is included, because the group's key alone would be the same in other installations that use the same store.
  return group?.isOneCause === true ? `${key} ${group.key}` : key;
}

/** Records that the notification about a failed task has opened another incident, which must be resolved together with the alert. */
export function withIncidentOfEvent(alert: LoggedAlert): LoggedAlert {
  return incidentKeys(alert).includes(alert.key) ? alert : { ...alert, incidents: [alert.key, ...incidentKeys(alert)] };
}

export function groupForPager(unsent: readonly LoggedAlert[]): LoggedAlert[][] {
  return [...Map.groupBy(unsent, (alert) => `${currentIncident(alert)}/${alert.endedAt === undefined}`).values()];
}

/** Returns the incidents that a message to a pager triggers and resolves. An incident is resolved when none of its alerts is firing. */
export function incidentsOf(message: readonly LoggedAlert[], all: Iterable<LoggedAlert>): Incidents {
  const open = new Set([...all].filter(({ endedAt }) => endedAt === undefined).map(currentIncident));
  return {
    present: currentIncident(message[0]!),
    ended: [...new Set(message.flatMap(incidentKeys))].filter((key) => !open.has(key)),
  };
}

/** Returns the incident keys of an alert, oldest first. Without recorded keys, the alert's own key is its incident. */
function incidentKeys({ key, incidents = [key] }: LoggedAlert): string[] {
  return incidents;
}

function currentIncident(alert: LoggedAlert): string {
  return incidentKeys(alert).at(-1) ?? alert.key;
}

function compareSeverity(left: LoggedAlert, right: LoggedAlert): number {
  return compareScopes(alertScope(left), alertScope(right));
}
