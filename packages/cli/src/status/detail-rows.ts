import { describeCause, isMirrorSilent } from '@etcd-ops/health';
import { readOverview, type LastDone } from '@etcd-ops/bus';
import { deletionInWords, formatAgo, formatTime, type Language, oneLine } from '@etcd-ops/texts';
import type { ClusterStatus } from './cluster-status.ts';
import { STATUS_TEXTS, type StatusTexts } from './status-texts.ts';

export type Row = [name: string, value: string];

/** The maximum number of deletion alarms that are listed. Older alarms are only counted. */
const ALARMS_MAX = 5;

/**
 * Builds the rows of `status --verbose` for one cluster. The rows follow the path of a change: a watcher captures it from etcd, it waits in
 * a NATS stream, and it is durable once it is uploaded to the store. The rows show only observed values. Problems are reported separately.
 */
export class DetailRows {
  readonly #cluster: ClusterStatus;
  readonly #nowMs: number;
  readonly #language: Language;
  readonly #texts: StatusTexts;

  constructor(cluster: ClusterStatus, { nowMs, language }: { nowMs: number; language: Language }) {
    this.#cluster = cluster;
    this.#nowMs = nowMs;
    this.#language = language;
    this.#texts = STATUS_TEXTS[language];
  }

  /** Returns what a running daemon and the repository report. */
  live(): Row[] {
    const { durable: stored, next = {}, last } = this.#cluster;
    const texts = this.#texts;
    const durable = stored && texts.revisionOf(stored.revision, stored.timeline, this.#formatWhen(stored.at));
    return [
      ...this.#captureRows(),
      [texts.rows.durable, durable ?? texts.noneYet],
      [texts.rows.waiting, this.#describeBacklog()],
      ...this.#ttlRows(),
      ...this.#lastBackupRows(),
      ...Object.entries(last)
        // Full snapshots and deltas already have their rows above.
        .filter(([kind]) => kind !== 'full' && kind !== 'delta')
        .map(([kind, lastTask]): Row => [texts.last(this.#taskName(kind)), this.#outcome(lastTask)]),
      ...Object.entries(next).map(([kind, time]): Row => [
        texts.next(this.#taskName(kind)),
        texts.ahead(time, this.#nowMs),
      ]),
      ...this.#failureRows(),
      ...this.#deletionRows(),
      ...this.#repositoryRows(),
    ];
  }

  /** Returns the rows that can be shown without a daemon, from the repository alone. */
  stored(): Row[] {
    return [...this.#lastBackupRows(), ...this.#repositoryRows()];
  }

  /** Returns a row for each secondary store and each mirror. */
  copies(): Row[] {
    const { destinations = [], mirrors = [] } = this.#cluster;
    const texts = this.#texts;
    return [
      ...destinations.map(({ name, store, last, behindMs = 0 }): Row => {
        const copy = last === undefined ? texts.nothingCopied : texts.copied(this.#outcome(last), behindMs);
        return [texts.destinationName(name), `${copy}; ${store}`];
      }),
      ...mirrors.map((report): Row => {
        const silentMs = this.#nowMs - Date.parse(report.at);
        return [
          texts.mirrorName(report.name),
          texts.mirror(report, isMirrorSilent(report, this.#nowMs) ? silentMs : undefined),
        ];
      }),
    ];
  }

  #captureRows(): Row[] {
    const { owner, lag, failures } = this.#cluster;
    const texts = this.#texts;
    const { capture: title, captured } = texts.rows;
    // `owner` is the watcher that captures this cluster. It may not have reported its progress (`capture`) yet.
    if (owner === undefined) return [[title, texts.notWatched]];
    const { capture } = owner;
    const watchedBy = texts.watchedBy(owner.watcher.slice(0, 8), formatTime(owner.since));
    if (capture === undefined) return [[title, watchedBy]];
    const isFailed = failures.some(({ of }) => of === 'capture');
    const cause = isFailed ? texts.errorBelow : oneLine(capture.waitsFor ?? texts.etcd);
    const state: Row = [title, capture.watching ? texts.watching(watchedBy) : texts.waitsFor(cause, watchedBy)];
    const { revision, timeline, watching, at } = capture;
    if (revision === undefined) return [state];
    const upToDate = watching ? texts.upToDate : texts.headUnknown;
    const behind = lag === undefined || lag.revisions === 0 ? upToDate : texts.behindEtcd(lag.revisions, lag.seconds);
    const ago = formatAgo(at, this.#nowMs, this.#language);
    return [state, [captured, texts.captured({ revision, timeline, behind, ago })]];
  }

  /**
   * Describes the captured changes that are waiting in the NATS stream to be uploaded. The stream's size alone would be misleading, because
   * the newest message stays in the stream even after its upload.
   */
  #describeBacklog(): string {
    const { backlog, events } = this.#cluster;
    if (backlog === undefined || backlog.messages === 0) return this.#texts.nothing;
    return this.#texts.inStream(backlog.messages, events?.bytes);
  }

  /**
   * Counts the leases whose TTL is not in the backups yet. `ttlsAsked` counts the TTLs that are still being requested from etcd, and
   * `ttlsWaiting` counts those that are waiting in the NATS stream. `ttlsWaiting` is a few seconds old, so it is ignored when the stream is
   * empty.
   */
  #ttlRows(): Row[] {
    const { owner, backlog } = this.#cluster;
    const { ttlsAsked = 0, ttlsWaiting = 0 } = owner?.capture ?? {};
    const inStream = backlog === undefined || backlog.messages === 0 ? 0 : ttlsWaiting;
    return ttlsAsked + inStream === 0 ? [] : [[this.#texts.rows.ttls, this.#texts.ttls(ttlsAsked, inStream)]];
  }

  /**
   * Describes the most recent full snapshot and delta. The repository's contents take precedence over the results of the daemon's tasks,
   * because the repository shows which backups exist now.
   */
  #lastBackupRows(): Row[] {
    const { repository } = this.#cluster;
    const texts = this.#texts;
    const inRepository = { full: repository?.newestFull, delta: repository?.newestDelta };
    return (['full', 'delta'] as const).map((kind): Row => {
      const lastTask = this.#cluster.last[kind];
      const failed = lastTask?.ok === false ? texts.failedBefore(this.#formatWhen(lastTask.finishedAt)) : '';
      const stored = inRepository[kind] ?? (lastTask?.ok === true ? uploadedBy(lastTask) : undefined);
      // If the last task failed and the repository was not read, earlier backups may exist. The row then refers to `list` instead of saying
      // that there are none.
      const noBackupText = failed !== '' && repository === undefined ? texts.seeList : texts.noneYet;
      const text =
        stored === undefined ? noBackupText : texts[kind](stored.revision, stored.bytes, this.#formatWhen(stored.time));
      return [texts.last(this.#taskName(kind)), `${failed}${text}`];
    });
  }

  #failureRows(): Row[] {
    return this.#cluster.failures.map((failure): Row => {
      const { of, at, attempts = 1 } = failure;
      const cause = describeCause(failure).cause[this.#language];
      return [
        this.#texts.rows.error,
        this.#texts.failure({ kind: this.#taskName(of), at: this.#formatWhen(at), attempts, cause }),
      ];
    });
  }

  #deletionRows(): Row[] {
    const { alarms = [], unreported = 0 } = this.#cluster.deletions ?? {};
    const texts = this.#texts;
    const rows = alarms.slice(0, ALARMS_MAX).map((alarm): Row => {
      const tenant = alarm.registryPrefix === undefined ? '' : ` (${alarm.registryPrefix})`;
      const [what, at] = [deletionInWords(alarm)[this.#language] + tenant, this.#formatWhen(alarm.at)];
      const until = alarm.pinnedUntil && formatTime(alarm.pinnedUntil);
      return [texts.rows.deleted, alarm.backAt === undefined ? texts.gone(what, at, until) : texts.back(what, at)];
    });
    // `unreported` counts further deletions that raised no alarm because of the hourly limit.
    const more = alarms.length - rows.length + unreported;
    return more === 0 ? rows : [...rows, [texts.rows.deleted, texts.moreDeletions(more)]];
  }

  #repositoryRows(): Row[] {
    const { repository } = this.#cluster;
    if (repository === undefined) return [];
    const { restorable, incomplete } = repository;
    const { rows, range, stored, incompleteFulls } = this.#texts;
    return [
      ...(restorable === undefined ? [] : [[rows.range, range(restorable)] satisfies Row]),
      [rows.stored, `${stored(repository)}${incomplete === 0 ? '' : incompleteFulls(incomplete)}`],
    ];
  }

  #taskName(kind: string): string {
    return this.#texts.kinds[kind] ?? kind;
  }

  #outcome(lastTask: LastDone): string {
    return this.#texts.outcome(lastTask.ok, this.#formatWhen(lastTask.finishedAt));
  }

  #formatWhen(time: string | undefined): string {
    return time === undefined ? this.#texts.unknownTime : this.#texts.at(time, this.#nowMs);
  }
}

/** Returns the backup that a task uploaded, or undefined for a delta task that had nothing to upload. */
function uploadedBy({ summary, finishedAt }: LastDone): { revision: number; bytes: number; time: string } | undefined {
  const { revision = 0, bytes = 0 } = readOverview(summary);
  return revision === 0 ? undefined : { revision, bytes, time: finishedAt };
}
