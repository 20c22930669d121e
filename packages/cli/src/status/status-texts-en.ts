import { describeLoss, remedyOfLoss } from '@etcd-ops/actions/check';
import { formatBytes, formatCount, formatDuration, formatLag, formatNumberOf, formatSpan } from '@etcd-ops/texts';
import type { StatusTexts } from './status-texts.ts';

/** Consequences of a missing service. */
const WORK_OF: Readonly<Record<string, string>> = {
  scheduler: 'no schedule is followed',
  watcher: 'no change is captured',
  uploader: 'no full and no delta is stored',
  'garbage-collector': 'old backups stay, and destinations get no copies',
  restorer: 'nothing is restored, proved or merged',
  maintainer: 'nothing is defragmented, and no member is asked for witnesses',
};

function differing(count: number): string {
  return `; ${formatNumberOf(count, 'KEY').toUpperCase()} DIFFERED: \`etcd-ops mirror status\` names them`;
}

export const STATUS_TEXTS_EN: StatusTexts = {
  rows: {
    capture: 'capture',
    captured: 'captured',
    durable: 'durable',
    'waiting in NATS': 'waiting in NATS',
    'lease TTLs': 'lease TTLs',
    last: 'last ',
    next: 'next ',
    destination: 'destination ',
    mirror: 'mirror ',
    'last error': 'last error',
    ERROR: 'ERROR',
    do: '  do',
    details: '  details',
    repository: 'repository',
    restorable: 'restorable',
    proven: 'proven',
    recovery: 'recovery',
    stored: 'stored',
    'PROOF FAILED': 'PROOF FAILED',
    BEWARE: 'BEWARE',
    ALARM: 'ALARM',
    members: 'members',
    'etcd database': 'etcd database',
  },
  kinds: {},
  comma: ', ',
  colon: ': ',
  dated: (time, distance) => `${time} (${distance})`,
  daemonSilent: 'The daemon does not answer: this is what the repository shows.',
  serviceMissing: (service) =>
    `NO ${service.toUpperCase()} RUNS: ${WORK_OF[service] ?? 'its work is not done'}. Start one: etcd-ops service ${service}`,
  servicesUnknown: (services) => `It is unknown whether these services run: ${services.join(', ')}.`,
  notWatched: 'no watcher captures this cluster',
  watchedBy: (watcher, since) => `by ${watcher} since ${since}`,
  watching: (by) => `watching, ${by}`,
  waitsFor: (what, by) => `WAITING, ${what}; ${by}`,
  errorBelow: 'for the error below to be resolved',
  etcd: 'for etcd',
  upToDate: 'up to date with etcd',
  headUnknown: 'the current revision of etcd is unknown',
  behindEtcd: (revisions, seconds) => `${formatCount(revisions)} behind etcd, for ${seconds} s`,
  captured: ({ revision, timeline, behind, ago }) =>
    `revision ${formatCount(revision)} of timeline ${timeline}; ${behind}, as of ${ago}`,
  revisionOf: (revision, timeline, at) => `revision ${formatCount(revision)} of timeline ${timeline}, ${at}`,
  nothingYet: 'nothing yet',
  noneYet: 'none yet',
  nothing: 'nothing',
  inStream: (messages, bytes) =>
    `${formatNumberOf(messages, 'message')} not in a delta yet${bytes === undefined ? '' : `; the stream takes ${formatBytes(bytes)}`}`,
  ttls: (asked, waiting) => {
    const parts = [
      ...(asked === 0 ? [] : [`${formatCount(asked)} still to be read from etcd`]),
      ...(waiting === 0 ? [] : [`${formatCount(waiting)} waiting in NATS`]),
    ];
    return `${formatCount(asked + waiting)} not durable yet: ${parts.join(', ')}`;
  },
  seeList: 'see `etcd-ops list`',
  failedBefore: (at) => `FAILED ${at}; before that: `,
  full: (revision, bytes, at) => `revision ${formatCount(revision)}, ${formatBytes(bytes)}, ${at}`,
  delta: (revision, bytes, at) => `to revision ${formatCount(revision)}, ${formatBytes(bytes)}, ${at}`,
  outcome: (isOk, at) => `${isOk ? 'done' : 'FAILED'} ${at}`,
  nothingCopied: 'nothing copied yet',
  copied: (outcome, behindMs) =>
    `copy ${outcome}${behindMs === 0 ? '' : `; ${formatDuration(behindMs)} behind the store`}`,
  mirror: ({ state, target, behindRevisions, lagMs, delayMs = 0, compared }, silentMs) => {
    const behind = [
      ...(behindRevisions === undefined ? [] : [formatNumberOf(behindRevisions, 'revision')]),
      ...(lagMs === undefined ? [] : [formatLag(lagMs, 'en')]),
    ];
    const wanted = delayMs === 0 ? '' : ` (${formatSpan(delayMs, 'en')} on purpose)`;
    const differ = compared === undefined || compared.differences === 0 ? '' : differing(compared.differences);
    const silent = silentMs === undefined ? '' : `NO REPORT for ${formatSpan(silentMs, 'en')}; before that: `;
    return `${silent}${state}${behind.length === 0 ? '' : `, ${behind.join(', ')} behind${wanted}`}; ${target}${differ}`;
  },
  noError: 'none at present',
  attempts: (count) => `, ${count} attempts`,
  unreadable: (message) => `CANNOT BE READ: ${message}`,
  nothingRestorable: 'NOTHING',
  range: ({ from, to, timeline }) => `revisions ${formatCount(from)} to ${formatCount(to)} of timeline ${timeline}`,
  recoveryTakes: (ms) => `${formatDuration(ms)} from the start of a test restore to the first write`,
  restoreTakes: (ms) => `; a restore takes ${formatDuration(ms)}`,
  stored: ({ fulls, deltas, bytes, store }) =>
    `${formatNumberOf(fulls, 'full')}, ${formatNumberOf(deltas, 'delta')}, ${formatBytes(bytes)} in ${store}`,
  troubles: ({ gaps, damaged, incomplete }) => {
    const found = [
      [gaps, 'gap'],
      [damaged, 'damaged object'],
      [incomplete, 'incomplete full'],
    ] as const;
    const parts = found.flatMap(([count, what]) => (count === 0 ? [] : [formatNumberOf(count, what)]));
    return parts.length === 0 ? '' : `${parts.join(', ')}; \`etcd-ops list\` names them`;
  },
  lost: (lost) => ({ what: describeLoss(lost), remedy: remedyOfLoss(lost) }),
  unknownTime: 'at an unknown time',
  alarm: (kind, member) => {
    const remedies: Readonly<Record<string, string>> = {
      NOSPACE: ': etcd refuses writes. Make room with `etcd-ops recover space`',
      CORRUPT:
        ': find the damaged member with `etcd-ops members --hash`, and replace it with `etcd-ops recover member`',
    };
    return `${kind} at ${member}${remedies[kind] ?? ''}`;
  },
  space: ({ bytes, quotaBytes, percent, isHigh }) => {
    const quota = quotaBytes === undefined ? '' : ` of ${formatBytes(quotaBytes)} quota (${percent} %)`;
    const high = isHigh ? '; AT 100 % ETCD REFUSES WRITES: compact and defragment, or raise --quota-backend-bytes' : '';
    return `${formatBytes(bytes)}${quota}${high}`;
  },
};
