import type { MirrorReport } from '@etcd-ops/bus';
import type { LostState } from '@etcd-ops/core';

/** What `status` prints, in one language. Values that are longer than a word follow from facts. */
export interface StatusTexts {
  /** Headings of the rows, by their English name. `last`, `next` and `destination` stand directly before what they are of. */
  readonly rows: Readonly<Record<RowName, string>>;
  readonly kinds: Readonly<Record<string, string>>;
  readonly comma: string;
  readonly colon: string;
  readonly dated: (time: string, distance: string) => string;
  readonly daemonSilent: string;
  readonly serviceMissing: (service: string) => string;
  readonly servicesUnknown: (services: readonly string[]) => string;
  readonly notWatched: string;
  readonly watchedBy: (watcher: string, since: string) => string;
  readonly watching: (by: string) => string;
  readonly waitsFor: (what: string, by: string) => string;
  readonly errorBelow: string;
  readonly etcd: string;
  readonly upToDate: string;
  readonly headUnknown: string;
  readonly behindEtcd: (revisions: number, seconds: number) => string;
  readonly captured: (facts: { revision: number; timeline: number | undefined; behind: string; ago: string }) => string;
  readonly revisionOf: (revision: number, timeline: number, at: string) => string;
  readonly nothingYet: string;
  readonly noneYet: string;
  readonly nothing: string;
  readonly inStream: (messages: number, streamBytes: number | undefined) => string;
  readonly ttls: (asked: number, waiting: number) => string;
  readonly seeList: string;
  readonly failedBefore: (at: string) => string;
  readonly full: (revision: number, bytes: number, at: string) => string;
  readonly delta: (revision: number, bytes: number, at: string) => string;
  readonly outcome: (isOk: boolean, at: string) => string;
  readonly nothingCopied: string;
  readonly copied: (outcome: string, behindMs: number) => string;
  /** `silentMs`: time since its last report, when that should have been followed by others. */
  readonly mirror: (report: MirrorReport, silentMs: number | undefined) => string;
  readonly noError: string;
  readonly attempts: (count: number) => string;
  readonly unreadable: (message: string) => string;
  readonly nothingRestorable: string;
  readonly range: (facts: { from: number; to: number; timeline: number }) => string;
  readonly recoveryTakes: (ms: number) => string;
  readonly restoreTakes: (ms: number) => string;
  readonly stored: (facts: { fulls: number; deltas: number; bytes: number; store: string }) => string;
  readonly troubles: (facts: { gaps: number; damaged: number; incomplete: number }) => string;
  readonly lost: (lost: LostState) => { what: string; remedy: string };
  readonly unknownTime: string;
  readonly alarm: (kind: string, member: string) => string;
  readonly space: (facts: {
    bytes: number;
    quotaBytes: number | undefined;
    percent: number;
    isHigh: boolean;
  }) => string;
}

export type RowName =
  | 'capture'
  | 'captured'
  | 'durable'
  | 'waiting in NATS'
  | 'lease TTLs'
  | 'last'
  | 'next'
  | 'destination'
  | 'mirror'
  | 'last error'
  | 'ERROR'
  | 'do'
  | 'details'
  | 'repository'
  | 'restorable'
  | 'proven'
  | 'recovery'
  | 'stored'
  | 'PROOF FAILED'
  | 'BEWARE'
  | 'ALARM'
  | 'members'
  | 'etcd database';
