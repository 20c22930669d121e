import type { Bus, MomentDescription } from '@etcd-ops/bus';
import { sendWarnings, type MomentFacts } from '@etcd-ops/core';

/** The NATS connection to a fleet's restorer services. They run an action for the caller, with their own access to the backups and etcd. */
export interface Restorers {
  bus: Bus;
  cluster: string;
  /** The user that the restorer records in the audit trail of a write. */
  user?: string | undefined;
  /** This is called while the restorer opens the backups. */
  onOpening?: ((phase: string, bytesDone: number, bytesTotal: number) => void) | undefined;
  /** This is called when the restorer has answered, so that the caller can clear its progress display. */
  onAnswer?: (() => void) | undefined;
}

/** Converts the metadata of an opened backup state for a restorer's answer. `reached` is when etcd reached that revision. */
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
