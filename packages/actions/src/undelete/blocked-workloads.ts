import { keyText, orError } from '@etcd-ops/core';
import { objectIn, textIn, type JsonObject, type ObjectLocation } from '@etcd-ops/kubernetes/objects';
import { WORKLOADS } from '@etcd-ops/undo/undelete';
import type { LiveObjects } from './blocked-namespaces.ts';
import type { UndeleteResult } from './undelete-result.ts';

const LISTED_MAX = 20;
const MESSAGE_LENGTH_MAX = 400;
/** The tolerance for event times, which are in whole seconds and come from the clock of another host. */
const CLOCK_SLACK_MS = 5_000;
/** Matches admission errors that the user must fix. Others are transient, such as a service account that is not visible yet. */
const LASTING_REFUSAL = /webhook|exceeded quota|PodSecurity|AdmissionPolicy/;

/** Finds restored workloads whose pods are rejected by admission, by reading the `FailedCreate` events since `sinceMs`. */
export async function blockedWorkloads(
  written: readonly { key: Buffer; object: ObjectLocation | undefined }[],
  live: LiveObjects,
  sinceMs: number,
): Promise<Pick<UndeleteResult, 'blockedWorkloads'>> {
  const workloads = written.flatMap(({ key, object }) =>
    object && WORKLOADS.has(object.kind) ? { key, ...object } : [],
  );
  const blocked: NonNullable<UndeleteResult['blockedWorkloads']> = [];
  for (const [namespace = '', ofNamespace] of [...Map.groupBy(workloads, (one) => one.namespace)].slice(
    0,
    LISTED_MAX,
  )) {
    // Replace the last path segment: `/registry/deployments/` becomes `/registry/events/`.
    const kindPrefix = ofNamespace[0]!.kindPrefix.replace(/(?<=\/)[^/]+\/$/, 'events/');
    // Errors are ignored. The objects are already restored, so a user without permission to read events only misses this hint.
    const events = await orError(() => live.list({ plural: 'events', group: '', kindPrefix }, namespace));
    const refusals = (Array.isArray(events) ? events : [])
      .map(([, event]) => event)
      .filter(
        ({ reason, message, lastTimestamp }) =>
          reason === 'FailedCreate' &&
          LASTING_REFUSAL.test(textIn(message)) &&
          Date.parse(textIn(lastTimestamp)) >= sinceMs - CLOCK_SLACK_MS,
      );
    for (const { key, kind, name } of ofNamespace) {
      const event = refusals.find((one) => workloadOf(one) === `${kind}/${name}`);
      if (event !== undefined) {
        blocked.push({ key: keyText(key), message: textIn(event['message']).slice(0, MESSAGE_LENGTH_MAX) });
      }
    }
  }
  return blocked.length === 0 ? {} : { blockedWorkloads: blocked.slice(0, LISTED_MAX) };
}

/** Returns `Kind/name` of an event's workload. The ReplicaSet `web-5d4f` stands for `Deployment/web`. */
function workloadOf(event: JsonObject): string {
  const { kind, name } = objectIn(event['involvedObject']);
  return kind === 'ReplicaSet'
    ? `Deployment/${textIn(name).replace(/-[^-]+$/, '')}`
    : `${textIn(kind)}/${textIn(name)}`;
}
