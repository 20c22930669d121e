import type { Random } from '@etcd-ops/core';
import type { Webhook } from '../../../fixture/index.ts';
import type { HealthViews } from '../../../observe/expect-healthy.ts';
import type { Oracle } from '../../oracle/oracle.ts';
import type { Observer } from './observers.ts';
import type { Moment } from './truth.ts';

/** An installation that a round plays on. */
export interface Stage {
  webhook: Webhook;
  oracle: Oracle;
  observers: Observer[];
  /** Harmless acts wait until this time. */
  actsFromMs: number;
  /** Returns the present state of each cluster. */
  moments(): Moment[];
  /** Returns the views that must show healthy backups after harmless acts. */
  views(): HealthViews;
  /** Returns the English text of `status` for the cluster that the oracle follows. */
  askStatus(): Promise<string>;
  /** Stops the backups, and returns the logs. */
  end(): Promise<string[]>;
}

/** A harmless act. It returns a description of what happened, if its name is not enough. */
export type Act<On> = (stage: On, random: Random) => Promise<string | void>;

/** A real fault. It lasts until every observer has been asked after its limits. */
export interface Fault<On> {
  strike(stage: On): Promise<unknown>;
  /** Ends the fault, after which every warning must clear. Without it, the round ends with the fault. */
  repair?(stage: On): Promise<unknown>;
  /** The daemon repairs the damage by itself, so no page is due, and the warning may clear. */
  isRepairedByDaemon?: boolean;
  /** The clusters for which the fault must be reported. */
  clusters: readonly string[];
  /** How soon each observer must warn, if that is before the page. These are the times of version 0.11. */
  warnsMs: Readonly<Record<string, number>>;
}
