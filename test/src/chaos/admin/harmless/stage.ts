import type { Random } from '@etcd-ops/core';
import type { Webhook } from '../../../fixture/index.ts';
import type { HealthViews } from '../../../observe/expect-healthy.ts';
import type { Backlog } from '../../oracle/backlog.ts';
import type { Oracle } from '../../oracle/oracle.ts';
import type { Period, Truth } from '../../oracle/reports.ts';
import { DELTA_PERIOD_MS } from '../host.ts';
import { UNSTORED_MS } from './limits.ts';
import type { Observer } from './observers.ts';

/** The problems, failed tests of `check` and alerts that are true while no member of a cluster responds. */
export const OF_OUTAGE = [
  ...['etcd-unreachable', 'no-quorum', 'not-captured', 'backup-fails', 'EtcdOpsNoLeader'],
  ...['etcd.endpoint', 'etcd.quorum', 'etcd.members'],
];

/** An installation that a round plays on. */
export interface Stage {
  webhook: Webhook;
  oracle: Oracle;
  observers: Observer[];
  /** Harmless acts wait until this time. */
  actsFromMs: number;
  /** The problems that ended during the set-up, which an observer may still report within its lag. */
  pastTruths?: readonly (Truth & Period)[];
  /** Returns the problems that are true now, from what the drill has done and from the bucket. */
  truths(): Truth[];
  /** Returns the views that must show healthy backups after harmless acts. */
  views(): HealthViews;
  /** Returns the English text of `status` for the cluster that the oracle follows. */
  askStatus(): Promise<string>;
  /** Stops the backups, and returns the logs. */
  end(): Promise<string[]>;
}

/** A harmless act. It returns a description of what happened, if its name is not enough. */
export type Act<On> = (stage: On, random: Random) => Promise<string | void>;

/** A real fault, which lasts until the round ends. */
export interface Fault<On> {
  strike(stage: On): Promise<unknown>;
  /** The problems, failed tests of `check` and alerts that report the fault. */
  ids: readonly string[];
  /** The clusters for which the fault must be reported. */
  clusters: readonly string[];
  /** The limit of each observer that can see the fault. */
  limitsMs: Readonly<Record<string, number>>;
  /** The observers whose source the fault takes away. */
  mayNotKnow?: readonly string[];
}

export function truthsOf({ cluster, hasFull, ageMs }: Backlog): Truth[] {
  // etcd-ops counts from the last stored change, which is a little older than the first change that is missing.
  const isOverdue = ageMs > UNSTORED_MS - 3 * DELTA_PERIOD_MS;
  return [
    ...(hasFull ? [] : [{ ids: ['no-backup'], cluster }]),
    ...(isOverdue ? [{ ids: ['not-stored'], cluster }] : []),
  ];
}
