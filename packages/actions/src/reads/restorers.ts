import type { Bus, MomentDescription } from '@etcd-ops/bus';
import { sendWarnings, type MomentFacts } from '@etcd-ops/core';

/** The NATS connection to a fleet's restorer services. They run an action for the caller, with their own access to the backups and etcd. */
export interface Restorers {
  bus: Bus;
  cluster: string;
  /** The user name that the restorer service records in the audit trail of a write. */
  user?: string | undefined;
  /** Reports progress while the restorer service opens the backups. */
  onOpening?: ((phase: string, bytesDone: number, bytesTotal: number) => void) | undefined;
  /** Called when the restorer service has answered, so that the caller can clear its progress display. */
  onAnswer?: (() => void) | undefined;
}

/**
 * Converts the metadata of an opened backup state for the restorer service's reply. `reached` is when etcd reached the state's revision.
 */
export function describeMoment(facts: MomentFacts): MomentDescription {
  const { cluster = '', timeline = 1, revision, compactRevision, observedMs, databaseBytes, warnings } = facts;
  return {
    cluster,
    timeline,
    revision,
    compactRevision,
    ...sendWarnings(warnings),
    ...(observedMs === undefined ? {} : { reached: new Date(observedMs).toISOString() }),
    ...(databaseBytes === undefined ? {} : { databaseBytes }),
  };
}
