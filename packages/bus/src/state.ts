import type { Bus } from './connection.ts';
import { Documents } from './documents.ts';
import { attemptSchema, type Attempt } from './messages/tasks/attempt.ts';
import { cancellationSchema, type Cancellation } from './messages/tasks/cancellation.ts';
import { clusterSpecSchema, type ClusterSpec } from './messages/cluster-spec.ts';
import { consoleUserSchema, type ConsoleUser } from './messages/console-user.ts';
import { deletionWatchSchema, type DeletionWatch } from './messages/deletion-alarm.ts';
import { endedSessionSchema, type EndedSession } from './messages/ended-session.ts';
import { instanceSchema, type Instance } from './messages/instance.ts';
import { jobSchema, type Job } from './messages/tasks/job.ts';
import { lastDoneSchema, type LastDone } from './messages/tasks/last-done.ts';
import { mirrorReportSchema, type MirrorReport } from './messages/mirror-report.ts';
import { noticesSchema, senderLeaseSchema, type Notices, type SenderLease } from './messages/notice.ts';
import { ownerSchema, type Owner } from './messages/owner.ts';
import { positionSchema, type Position } from './messages/position.ts';
import { CLUSTERS_BUCKET, ENDED_BUCKET, JOBS_BUCKET, OWNERS_BUCKET, STATE_BUCKET, USERS_BUCKET } from './names.ts';

/** The specs of the managed clusters, keyed by `clusterKey`. */
export function clusterSpecs(bus: Bus): Documents<ClusterSpec> {
  return new Documents<ClusterSpec>(bus, CLUSTERS_BUCKET, clusterSpecSchema);
}

/** The watcher that captures each cluster, keyed by `clusterKey`. Entries expire OWNER_TTL_MS after their last renewal. */
export function owners(bus: Bus): Documents<Owner> {
  return new Documents<Owner>(bus, OWNERS_BUCKET, ownerSchema);
}

/**
 * The running instances of the services, with keys under `instancesPrefix`. These records share the bucket and TTL of `owners`. Code that
 * reads `owners` skips them.
 */
export function instances(bus: Bus): Documents<Instance> {
  return new Documents<Instance>(bus, OWNERS_BUCKET, instanceSchema);
}

const ownerNameSchema = ownerSchema.pick({ version: true, watcher: true });

/**
 * Reads only the watcher's name from each entry of `owners`, which records the watcher of each cluster. The other fields are not validated,
 * to save CPU time. Validating them would cost a watcher as much as renewing all its own entries.
 */
export function ownerNames(bus: Bus): Pick<Documents<Pick<Owner, 'watcher'>>, 'watch' | 'ttlMs'> {
  return new Documents(bus, OWNERS_BUCKET, ownerNameSchema);
}

/** How far each cluster's captured changes have been uploaded, keyed by `positionKey`. */
export function positions(bus: Bus): Documents<Position> {
  return new Documents<Position>(bus, STATE_BUCKET, positionSchema);
}

/** The recent deletions and alarms of each cluster, keyed by `deletionWatchKey`. */
export function deletionWatches(bus: Bus): Documents<DeletionWatch> {
  return new Documents<DeletionWatch>(bus, STATE_BUCKET, deletionWatchSchema);
}

/** The last finished task per kind and cluster, keyed by `lastDoneKey`. */
export function lastDone(bus: Bus): Documents<LastDone> {
  return new Documents<LastDone>(bus, STATE_BUCKET, lastDoneSchema);
}

/** The last status report of each mirror, keyed by `mirrorKey`. */
export function mirrorReports(bus: Bus): Documents<MirrorReport> {
  return new Documents<MirrorReport>(bus, STATE_BUCKET, mirrorReportSchema);
}

/** The problems for which notifications were sent, keyed by `noticesKey`. */
export function noticeRecords(bus: Bus): Documents<Notices> {
  return new Documents<Notices>(bus, STATE_BUCKET, noticesSchema);
}

/** The scheduler that sends notifications, at `SENDER_KEY`. */
export function senderLeases(bus: Bus): Documents<SenderLease> {
  return new Documents<SenderLease>(bus, STATE_BUCKET, senderLeaseSchema);
}

/** The failed attempts of tasks, keyed by `attemptKey`. */
export function attempts(bus: Bus): Documents<Attempt> {
  return new Documents<Attempt>(bus, STATE_BUCKET, attemptSchema);
}

/** The pending cancellations of jobs, keyed by `cancellationKey`. */
export function cancellations(bus: Bus): Documents<Cancellation> {
  return new Documents<Cancellation>(bus, STATE_BUCKET, cancellationSchema);
}

/** The records of API requests, keyed by `jobKey`. */
export function jobs(bus: Bus): Documents<Job> {
  return new Documents<Job>(bus, JOBS_BUCKET, jobSchema);
}

/** The users of the console, keyed by the `clusterToken` of their name. */
export function consoleUsers(bus: Bus): Documents<ConsoleUser> {
  return new Documents<ConsoleUser>(bus, USERS_BUCKET, consoleUserSchema);
}

/** The web console sessions that were revoked before they expired. An entry is kept for SESSION_AGE_MS_MAX after it was written. */
export function endedSessions(bus: Bus): Documents<EndedSession> {
  return new Documents<EndedSession>(bus, ENDED_BUCKET, endedSessionSchema);
}
