import type { ClusterReport, DeletionAlarm } from '@etcd-ops/bus';

/** The maximum length of a message. Reports must stay small, because one response may contain those of hundreds of clusters. */
export const MESSAGE_LENGTH_MAX = 400;
/** The maximum number of open alarms that a report lists. Further alarms are only counted. */
const ALARMS_MAX = 5;

/** Summarizes the open deletion alarms for a cluster's report. They must be sorted newest first. */
export function summarizeAlarms(open: readonly DeletionAlarm[]): ClusterReport['deletions'] {
  if (open[0] === undefined) return undefined;
  const {
    id,
    at,
    what,
    name,
    keys,
    keysBefore,
    timeline,
    revision,
    isSum = false,
    accident,
    moreDeletions,
    objects,
    release,
  } = open[0];
  const deletionDetails = {
    ...(accident && { accident }),
    ...(moreDeletions && { moreDeletions }),
    ...(release && { release }),
    ...(objects && { objects }),
  };
  const counts = { keys, ...(keysBefore === undefined ? {} : { keysBefore }) };
  return {
    open: open.length,
    // A sum of small deletions has no ID with which it could be undeleted.
    newest: { ...(isSum ? {} : { id }), at, what, name, ...counts, timeline, revision, ...deletionDetails },
    // The most severe alarms are listed.
    alarms: open.toSorted((left, right) => (right.weight ?? 1) - (left.weight ?? 1)).slice(0, ALARMS_MAX),
  };
}

/** Returns the test restore to show: the daemon's most recent one, unless another host has recorded a newer or more conclusive one. */
export function newestProof({ proven: own, repository }: ClusterReport): ClusterReport['proven'] {
  const recorded = repository?.proven;
  if (own === undefined || recorded === undefined) return own ?? recorded;
  const isDecided = own.verdict !== 'open' || own.revision !== undefined;
  return isDecided && Date.parse(own.at) >= Date.parse(recorded.at) ? own : recorded;
}

/** Returns whether the repository may hold a test restore result that the services have not read. */
export function isProofUnknown({ repository }: Pick<ClusterReport, 'repository'> = {}): boolean {
  return (
    repository === undefined ||
    repository.hasUnreadableProof === true ||
    repository.problems.some(({ id }) => id === 'store-unreadable')
  );
}
