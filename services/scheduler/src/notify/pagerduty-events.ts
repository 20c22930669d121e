/** The fields and limits are those of the Events API v2: "Send an Alert Event" in PagerDuty/developer-docs. */
import { createHash } from 'node:crypto';
import type { NotifiedEvent } from '@etcd-ops/bus';
import { cut } from './chat-messages.ts';

const SUMMARY_BYTES_MAX = 1_024;

/** Recognises the URL of PagerDuty's Events API v2. Other paths of these hosts belong to integrations that have formats of their own. */
export function isPagerDuty({ hostname, pathname }: URL): boolean {
  return /^events(?:\.eu)?\.pagerduty\.com$/.test(hostname) && /^\/v2\/enqueue\/?$/.test(pathname);
}

/**
 * Converts an event into PagerDuty events: a firing alert triggers, and a resolved one resolves. A test does both, so that it leaves no
 * open incident.
 */
export function pagerDutyEvents({ id, what, at, cluster, text, problem }: NotifiedEvent, routingKey: string): object[] {
  // Our keys may be longer than the 255 characters that PagerDuty takes.
  const digest = createHash('sha256')
    .update(problem?.key ?? id)
    .digest('hex');
  const alert = { routing_key: routingKey, dedup_key: `etcd-ops/${digest}` };
  const resolve = { ...alert, event_action: 'resolve' };
  if (problem?.state === 'ended') {
    return [resolve];
  }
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
  const trigger = { ...alert, event_action: 'trigger', client: 'etcd-ops', payload };
  return what === 'test' ? [trigger, resolve] : [trigger];
}
