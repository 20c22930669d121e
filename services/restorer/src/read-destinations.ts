import {
  attemptKey,
  attempts,
  lastDone,
  lastDoneKey,
  readFailure,
  readSummary,
  type Bus,
  type ClusterSpec,
  type LastDone,
  type StandingFailure,
  type StatusAnswer,
  type TaskSummary,
} from '@etcd-ops/bus';
import { describeStoreSpec } from '@etcd-ops/core';
import { refusedDeletions } from './refused-deletions.ts';
import { readable } from './readable.ts';
import { standingAttempt } from './standing-attempt.ts';

export interface DestinationsStatus {
  destinations: NonNullable<StatusAnswer['clusters'][number]['destinations']>;
  failures: StandingFailure[];
}

/** Reads from NATS the lag and the failures of the copies to a cluster's secondary stores, for `etcdops.status`. */
export async function readDestinations(
  bus: Bus,
  spec: ClusterSpec,
  lastUploads: LastUploads,
): Promise<DestinationsStatus> {
  const found = await Promise.all(
    (spec.destinations ?? []).map(async ({ name, store }) => {
      // A copy's attempts are found by cluster and destination, so the id and the pool are not needed.
      const address = { kind: 'copy', cluster: spec.name, destination: name, id: '', pool: '' } as const;
      const [last, attempt] = await Promise.all([
        readable(lastDone(bus).get(lastDoneKey('copy', spec.name, name))),
        readable(attempts(bus).get(attemptKey(address))),
      ]);
      const taskName = `copy ${name}`;
      const attempted = attempt === undefined ? [] : standingAttempt(taskName, attempt.value);
      // A copy that is being retried is more recent than the last finished one.
      const standing = attempted.length > 0 ? attempted : failuresOfCopy(taskName, last?.value);
      const behindMs = copyLagMs(last?.value, lastUploads);
      const destination = {
        name,
        store: describeStoreSpec(store),
        ...(last === undefined ? {} : { last: last.value }),
        ...(behindMs === undefined ? {} : { behindMs }),
      };
      return { destination, standing };
    }),
  );
  return {
    destinations: found.map(({ destination }) => destination),
    failures: found.flatMap(({ standing }) => standing),
  };
}

/** The last tasks that uploaded objects to the cluster's primary store. */
type LastUploads = readonly (LastDone | undefined)[];

/** Returns how much newer the last backup is than the last copy. A copy task includes everything uploaded before its `tick`. */
function copyLagMs(copy: LastDone | undefined, lastUploads: LastUploads): number | undefined {
  if (copy?.tick === undefined) return undefined;
  const newestMs = Math.max(0, ...lastUploads.map((done) => (done?.ok === true ? Date.parse(done.finishedAt) : 0)));
  return Math.max(0, newestMs - Date.parse(copy.tick));
}

/** Reports a damaged object that a copy has skipped. The task itself still counts as successful. */
function skippedObjectFailures(of: string, { damaged }: TaskSummary<'copy'>, at: string): StandingFailure[] {
  const key = damaged?.keys?.[0];
  if (key === undefined) return [];
  return [{ of, at, code: 'OBJECT_DAMAGED', message: `${key} is damaged, and was not copied`, facts: { key } }];
}

/** Returns the failures of the last copy task. `of` names the task in each failure, such as `copy offsite`. */
export function failuresOfCopy(of: string, last: LastDone | undefined): StandingFailure[] {
  if (last === undefined) return [];
  if (!last.ok) return failuresOfFailedTask(of, last);
  const summary = readSummary('copy', last.summary);
  const at = last.finishedAt;
  return [...skippedObjectFailures(of, summary, at), ...refusedDeletions(of, summary.retention ?? {}, at)];
}

/** Returns the recorded failure of a task that has failed permanently. */
export function failuresOfFailedTask(of: string, { summary, finishedAt, failingSince }: LastDone): StandingFailure[] {
  const failure = readFailure(summary);
  return failure === undefined
    ? []
    : [{ of, ...failure, at: finishedAt, ...(failingSince && { since: failingSince }) }];
}
