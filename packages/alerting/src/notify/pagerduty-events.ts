/** The fields and limits are those of the Events API v2: "Send an Alert Event" in PagerDuty/developer-docs. */
import { hash } from 'node:crypto';
import type { NotifiedEvent } from '@etcd-ops/bus';
import { cut } from './chat-messages.ts';

const SUMMARY_BYTES_MAX = 1_024;

/** The key of the incident that an event belongs to, and the keys of the incidents that the event resolves. */
export interface Incidents {
  present: string;
  ended: string[];
}

export type PagedEvent = NotifiedEvent & { incidents?: Incidents };

/** Recognises the URL of PagerDuty's Events API v2. Other paths on the same hosts belong to integrations that expect other formats. */
export function isPagerDuty({ hostname, pathname }: URL): boolean {
  return /^events(?:\.eu)?\.pagerduty\.com$/.test(hostname) && /^\/v2\/enqueue\/?$/.test(pathname);
}

/**
 * Converts a notification event into PagerDuty events. A firing alert triggers an incident, and a resolved alert resolves it. A test
 * notification does both, so that it leaves no open incident.
 */
export function pagerDutyEvents(event: PagedEvent, routingKey: string): object[] {
  const { id, what, at, cluster, text, problem, incidents } = event;
  // An event without `incidents` is an incident of its own, which is keyed by its alert or else by its id.
  const currentKey = incidents?.present ?? problem?.key ?? id;
  const resolvedKeys = incidents?.ended ?? (what === 'test' || problem?.state === 'ended' ? [currentKey] : []);
  // The key is hashed, because it may exceed PagerDuty's limit of 255 characters.
  const incidentFields = (key: string) => ({ routing_key: routingKey, dedup_key: `etcd-ops/${hash('sha256', key)}` });
  const resolves = resolvedKeys.map((key) => ({ ...incidentFields(key), event_action: 'resolve' }));
  if (problem?.state === 'ended') return resolves;
  const payload = {
    summary: cut(`[etcd-ops] ${text.split('\n', 1)[0]}`, SUMMARY_BYTES_MAX),
    source: cluster ?? 'etcd-ops',
    severity: what === 'test' ? 'info' : (problem?.severity ?? 'warning'),
    timestamp: at,
    component: 'etcd',
    group: problem?.group,
    class: problem?.id ?? what,
    custom_details: { text },
  };
  return [{ ...incidentFields(currentKey), event_action: 'trigger', client: 'etcd-ops', payload }, ...resolves];
}
