import { QUOTA_SHARE_HIGH } from '@etcd-ops/actions/health';
import type { LastDone } from '@etcd-ops/bus';
import { ERROR_CODES, EtcdOpsError, type ErrorCode } from '@etcd-ops/core';
import { formatAgo, formatAhead, formatTime, type Language, oneLine, renderTable } from '@etcd-ops/texts';
import { describeFailureIn } from '@etcd-ops/texts/failures';
import { SERVICES } from '@etcd-ops/texts/parse';
import { alarmRows } from './alarm-rows.ts';
import type { RepositoryStatus } from './repository-status.ts';
import type { ClusterStatus, Status } from './cluster-status.ts';
import { STATUS_TEXTS_EN } from './status-texts-en.ts';
import { STATUS_TEXTS_ZH } from './status-texts-zh.ts';
import type { StatusTexts } from './status-texts.ts';
import type { EtcdHealth } from './etcd-health.ts';

type Row = [what: string, value: string];

const STATUS_TEXTS: Readonly<Record<Language, StatusTexts>> = { en: STATUS_TEXTS_EN, zh: STATUS_TEXTS_ZH };

/** A mirror reports every few seconds. */
const MIRROR_SILENT_MS = 60_000;

/** Renders a sentence for each missing service and one for those of unknown state, then a table for each cluster. */
export function renderStatus(
  { daemon, services = {}, clusters }: Status,
  nowMs: number,
  language: Language = 'en',
): string {
  const texts = STATUS_TEXTS[language];
  const missing = Object.keys(services).filter((name) => services[name] === false);
  const unknown = daemon.running ? SERVICES.filter((name) => services[name] === undefined) : [];
  const tables = clusters.map((cluster) => {
    const rows = new StatusRows(cluster, nowMs, language);
    return renderTable([cluster.cluster, ''], daemon.running ? rows.live() : rows.stored());
  });
  return [
    ...(daemon.running ? [] : [texts.daemonSilent]),
    ...(missing.length === 0 ? [] : [missing.map(texts.serviceMissing).join('\n')]),
    ...(unknown.length === 0 ? [] : [texts.servicesUnknown(unknown)]),
    ...tables,
  ].join('\n\n');
}

/** The rows of one cluster, in one language. */
class StatusRows {
  readonly #cluster: ClusterStatus;
  readonly #nowMs: number;
  readonly #language: Language;
  readonly #texts: StatusTexts;

  constructor(cluster: ClusterStatus, nowMs: number, language: Language) {
    this.#cluster = cluster;
    this.#nowMs = nowMs;
    this.#language = language;
    this.#texts = STATUS_TEXTS[language];
  }

  /** Everything that a running daemon and the repository report. */
  live(): Row[] {
    const { etcd, position, next = {}, last } = this.#cluster;
    // A restorer of an older version reports only the position.
    const stored = this.#cluster.durable ?? (position && { ...position, at: position.updatedAt });
    const { rows, nothingYet, revisionOf } = this.#texts;
    const durable =
      stored === undefined ? nothingYet : revisionOf(stored.revision, stored.timeline, this.#at(stored.at));
    return [
      ...alarmRows(this.#cluster.deletions, this.#language, (time) => this.#at(time)),
      ...healthRows(etcd, this.#texts),
      ...this.#capture(),
      [rows.durable, durable],
      [rows['waiting in NATS'], this.#waiting()],
      ...this.#ttls(),
      ...this.#lastStored(),
      ...Object.entries(last)
        .filter(([kind]) => kind !== 'full' && kind !== 'delta')
        .map(([kind, done]): Row => [`${rows.last}${this.#kind(kind)}`, this.#outcome(done)]),
      ...this.#destinations(),
      ...this.#mirrors(),
      ...Object.entries(next).map(([kind, time]): Row => [`${rows.next}${this.#kind(kind)}`, this.#ahead(time)]),
      ...this.#failures(),
      ...this.#repository(),
    ];
  }

  /** What is known without a daemon. */
  stored(): Row[] {
    return [...this.#lastStored(), ...this.#repository()];
  }

  #capture(): Row[] {
    const { owner, lag, failures } = this.#cluster;
    const texts = this.#texts;
    const { capture: title, captured } = texts.rows;
    if (owner === undefined) return [[title, texts.notWatched]];
    const { capture } = owner;
    const by = texts.watchedBy(owner.watcher.slice(0, 8), formatTime(owner.since));
    if (capture === undefined) return [[title, by]];
    // Failures have a separate row.
    const isFailed = failures.some(({ of }) => of === 'capture');
    const cause = isFailed ? texts.errorBelow : oneLine(capture.waitsFor ?? texts.etcd);
    const state: Row = [title, capture.watching ? texts.watching(by) : texts.waitsFor(cause, by)];
    const { revision, timeline, watching, at } = capture;
    if (revision === undefined) return [state];
    const upToDate = watching ? texts.upToDate : texts.headUnknown;
    const behind = lag === undefined || lag.revisions === 0 ? upToDate : texts.behindEtcd(lag.revisions, lag.seconds);
    return [state, [captured, texts.captured({ revision, timeline, behind, ago: this.#ago(at) })]];
  }

  /** The stream keeps its last message even after that is stored. */
  #waiting(): string {
    const { backlog, events } = this.#cluster;
    if (backlog === undefined || backlog.messages === 0) return this.#texts.nothing;
    return this.#texts.inStream(backlog.messages, events?.bytes);
  }

  /**
   * Counts TTLs that are not stored yet, because a restore has only stored ones. The watcher's count for the stream is some seconds old, so
   * it is ignored when the stream is empty.
   */
  #ttls(): Row[] {
    const { owner, backlog } = this.#cluster;
    const { ttlsAsked = 0, ttlsWaiting = 0 } = owner?.capture ?? {};
    const inStream = backlog === undefined || backlog.messages === 0 ? 0 : ttlsWaiting;
    return ttlsAsked + inStream === 0 ? [] : [[this.#texts.rows['lease TTLs'], this.#texts.ttls(ttlsAsked, inStream)]];
  }

  /** Prefers the repository to the results of the last tasks, because it shows what exists now. */
  #lastStored(): Row[] {
    const { repository } = this.#cluster;
    const found = { full: repository?.newestFull, delta: repository?.newestDelta };
    return (['full', 'delta'] as const).map((kind): Row => {
      const done = this.#cluster.last[kind];
      const failed = done?.ok === false ? this.#texts.failedBefore(this.#at(done.finishedAt)) : '';
      const stored = found[kind] ?? (done?.ok === true ? resultOf(done) : undefined);
      const describe = this.#texts[kind];
      // When the repository was not read, the failure of the last task reveals nothing about earlier backups.
      const unknown = failed !== '' && repository === undefined ? this.#texts.seeList : this.#texts.noneYet;
      const text = stored === undefined ? unknown : describe(stored.revision, stored.bytes, this.#at(stored.time));
      return [`${this.#texts.rows.last}${this.#kind(kind)}`, `${failed}${text}`];
    });
  }

  #destinations(): Row[] {
    const { rows, nothingCopied, copied } = this.#texts;
    return (this.#cluster.destinations ?? []).map(({ name, store, last, behindMs = 0 }): Row => {
      const copy = last === undefined ? nothingCopied : copied(this.#outcome(last), behindMs);
      return [`${rows.destination}${name}`, `${copy}; ${store}`];
    });
  }

  #mirrors(): Row[] {
    return (this.#cluster.mirrors ?? []).map((report): Row => {
      const silentMs = this.#nowMs - Date.parse(report.at);
      const text = this.#texts.mirror(report, silentMs > MIRROR_SILENT_MS ? silentMs : undefined);
      return [`${this.#texts.rows.mirror}${report.name}`, text];
    });
  }

  #failures(): Row[] {
    const { failures } = this.#cluster;
    const { rows, noError, attempts: tries, comma, colon } = this.#texts;
    if (failures.length === 0) return [[rows['last error'], noError]];
    return failures.flatMap((failure): Row[] => {
      const { of, at, code, attempts = 1 } = failure;
      const { message, remedy, details } = failureIn(this.#language, failure);
      const head = `${this.#kind(of)}${comma}${this.#at(at)}${attempts === 1 ? '' : tries(attempts)}`;
      return [
        [rows.ERROR, `${head}${colon}${message} (${code})`],
        [rows.do, remedy],
        ...(details === undefined ? [] : [[rows.details, details] satisfies Row]),
      ];
    });
  }

  #repository(): Row[] {
    const { repository, repositoryError } = this.#cluster;
    const texts = this.#texts;
    const { rows } = texts;
    if (repositoryError !== undefined) return [[rows.repository, texts.unreadable(repositoryError.message)]];
    if (repository === undefined) return [];
    const { restorable, lost = [] } = repository;
    const until = restorable?.toTime === undefined ? '' : `${texts.comma}${this.#at(restorable.toTime)}`;
    const troubles = texts.troubles(repository);
    return [
      [rows.restorable, restorable === undefined ? texts.nothingRestorable : `${texts.range(restorable)}${until}`],
      ...this.#proofs(repository),
      [rows.stored, texts.stored(repository)],
      ...(troubles === '' ? [] : [[rows.BEWARE, troubles] satisfies Row]),
      ...lost.map(texts.lost).flatMap(({ what, remedy }): Row[] => [
        [rows.ALARM, what],
        [rows.do, remedy],
      ]),
    ];
  }

  #proofs({ proven, restoreMs, recovery, failedProofs }: RepositoryStatus): Row[] {
    const { rows, range, restoreTakes, recoveryTakes, comma, colon } = this.#texts;
    const takes = restoreMs === undefined ? '' : restoreTakes(restoreMs);
    return [
      ...(proven === undefined
        ? []
        : [[rows.proven, `${range(proven)}${comma}${this.#at(proven.provedAt)}${takes}`] satisfies Row]),
      ...(recovery === undefined
        ? []
        : [
            [
              rows.recovery,
              `${recoveryTakes(recovery.recoveryMs)}${comma}${this.#at(recovery.measuredAt)}`,
            ] satisfies Row,
          ]),
      ...failedProofs.map(({ full, provedAt, problem }): Row => {
        return [rows['PROOF FAILED'], `${full}${comma}${this.#at(provedAt)}${colon}${problem}`];
      }),
    ];
  }

  #kind(kind: string): string {
    return this.#texts.kinds[kind] ?? kind;
  }

  #outcome(done: LastDone): string {
    return this.#texts.outcome(done.ok, this.#at(done.finishedAt));
  }

  #at(time: string | undefined): string {
    return time === undefined ? this.#texts.unknownTime : this.#texts.dated(formatTime(time), this.#ago(time));
  }

  #ago(time: string): string {
    return formatAgo(time, this.#nowMs, this.#language);
  }

  #ahead(time: string): string {
    return this.#texts.dated(formatTime(time), formatAhead(time, this.#nowMs, this.#language));
  }
}

/** A translation is followed by the original, as in the errors of commands: it has details for which the translation has no parameters. */
function failureIn(
  language: Language,
  failure: ClusterStatus['failures'][number],
): { message: string; remedy: string; details?: string } {
  const { facts = {}, remedy } = failure;
  const message = oneLine(failure.message);
  if (!Object.hasOwn(ERROR_CODES, failure.code)) return { message, remedy };
  const code = failure.code as ErrorCode;
  const translated = describeFailureIn(language, EtcdOpsError.relayed(code, { message, facts }));
  if (translated === undefined) return { message, remedy };
  const original = remedy === ERROR_CODES[code].remedy ? message : `${message.replace(/\.$/, '')}. ${remedy}`;
  // Older services send no facts, and most translations need them.
  if (failure.facts === undefined) {
    return { message, remedy: translated.remedy, ...(original === message ? {} : { details: remedy }) };
  }
  return { message: translated.message, remedy: translated.remedy, details: original };
}

/** Returns undefined for a delta task that had nothing to store. */
function resultOf({ summary, finishedAt }: LastDone): { revision: number; bytes: number; time: string } | undefined {
  const { revision, bytes } = summary;
  if (typeof revision !== 'number' || revision === 0) return undefined;
  return { revision, bytes: typeof bytes === 'number' ? bytes : 0, time: finishedAt };
}

function healthRows(etcd: EtcdHealth | undefined, texts: StatusTexts): [what: string, value: string][] {
  if (etcd === undefined) return [];
  const { alarms, databaseBytes, quotaBytes, notes = [] } = etcd;
  const share = quotaBytes === undefined ? 0 : databaseBytes / quotaBytes;
  const space = {
    bytes: databaseBytes,
    quotaBytes,
    percent: Math.floor(share * 100),
    isHigh: share >= QUOTA_SHARE_HIGH,
  };
  return [
    ...alarms.map(({ kind, member }): [string, string] => [texts.rows.ALARM, texts.alarm(kind, member)]),
    ...notes.map((note): [string, string] => [texts.rows.members, note]),
    [texts.rows['etcd database'], texts.space(space)],
  ];
}
