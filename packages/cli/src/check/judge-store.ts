import type { BucketFacts, EtcdOpsError, LifecycleRule } from '@etcd-ops/core';
import { formatBytes } from '@etcd-ops/messages';
import { fail, ok, skip, warn, type CheckFinding } from './check-finding.ts';
import { judgeClock } from './judge-clock.ts';

/** Results of the steps with a probe object; an error takes the place of a failed step, and the steps after it are left out. */
export interface ProbeFacts {
  key: string;
  write: true | EtcdOpsError;
  read?: 'same' | 'other' | EtcdOpsError;
  list?: boolean | EtcdOpsError;
  /** Whether a second conditional put was refused and changed nothing. */
  conditional?: boolean | EtcdOpsError;
  remove?: true | EtcdOpsError;
  /** From the modification time that the store gave the object. */
  clockAheadMs?: number;
}

export interface StoreFacts {
  description: string;
  /** The key prefix of the repository in the bucket, including the folder of the store. */
  prefix: string;
  list: true | EtcdOpsError;
  /** Undefined: the probe was not requested. */
  probe?: ProbeFacts | undefined;
  bucket?: BucketFacts | EtcdOpsError | undefined;
  /** Only for a local store. */
  freeBytes?: number | undefined;
  /** The largest of the newest objects, as an estimate for the next one. */
  newestFullBytes?: number | undefined;
}

export function judgeStore(facts: StoreFacts): CheckFinding[] {
  const { description, list, probe, bucket } = facts;
  const reach =
    list === true
      ? ok({ id: 'store.list', what: description, why: 'its objects can be listed' })
      : failure({ id: 'store.list', what: description, what2: 'they cannot be listed' }, list);
  if (list !== true) return [reach];
  const clockAheadMs = (isFacts(bucket) ? bucket.clockAheadMs : undefined) ?? probe?.clockAheadMs;
  return [
    reach,
    ...(probe === undefined
      ? [skip({ id: 'store.write', what: 'write, read, delete', why: 'not tried (--no-probe)' })]
      : judgeProbe(probe)),
    ...(facts.freeBytes === undefined ? [] : [judgeSpace(facts.freeBytes, facts.newestFullBytes)]),
    ...(bucket === undefined ? [] : judgeBucket(bucket, facts.prefix)),
    judgeClock({ id: 'store.clock', what: 'clock of the store', aheadMs: clockAheadMs, code: 'STORE_CLOCK_SKEW' }),
  ];
}

function isFacts(bucket: StoreFacts['bucket']): bucket is BucketFacts {
  return bucket !== undefined && !(bucket instanceof Error);
}

function failure({ id, what, what2 }: { id: string; what: string; what2: string }, error: EtcdOpsError): CheckFinding {
  const { message, remedy, code } = error;
  return fail({ id, what, why: `${what2}: ${message}`, remedy, code });
}

function judgeProbe({ key, write, read, list, conditional, remove }: ProbeFacts): CheckFinding[] {
  if (write !== true) {
    return [failure({ id: 'store.write', what: 'write', what2: 'an object cannot be written' }, write)];
  }
  return [
    ok({ id: 'store.write', what: 'write', why: 'an object can be written' }),
    ...(read === undefined ? [] : [judgeRead(read)]),
    ...(list === undefined ? [] : [judgeSeen(list)]),
    ...(conditional === undefined ? [] : [judgeConditional(conditional)]),
    ...(remove === undefined ? [] : [judgeRemove(remove, key)]),
  ];
}

function judgeRead(read: NonNullable<ProbeFacts['read']>): CheckFinding {
  const about = { id: 'store.read', what: 'read' };
  if (read === 'same') return ok({ ...about, why: 'what was written is read' });
  if (read !== 'other') return failure({ ...about, what2: 'an object cannot be read' }, read);
  return fail({
    ...about,
    why: 'what is read is not what was written',
    remedy: 'Do not use this store for backups: something between it and this host changes the data.',
    code: 'STORE_UNSAFE',
  });
}

function judgeSeen(list: boolean | EtcdOpsError): CheckFinding {
  const about = { id: 'store.consistent', what: 'consistent list' };
  if (list === true) return ok({ ...about, why: 'what was written is listed at once' });
  if (list !== false) return failure({ ...about, what2: 'listing failed after a write' }, list);
  return fail({
    ...about,
    why: 'what was written is not listed',
    remedy: 'etcd-ops needs a store that lists an object as soon as it is written.',
    code: 'STORE_UNSAFE',
  });
}

function judgeConditional(conditional: boolean | EtcdOpsError): CheckFinding {
  const about = { id: 'store.conditional', what: 'conditional put' };
  if (conditional === true) return ok({ ...about, why: 'an object that exists is not replaced' });
  if (conditional !== false) return failure({ ...about, what2: 'it fails' }, conditional);
  return warn({
    ...about,
    why: 'the store ignores it: etcd-ops can only check before each put whether the object exists',
    remedy: 'Let only one etcd-ops write to this repository at a time, or use a store that supports it.',
    code: 'STORE_UNSAFE',
  });
}

function judgeRemove(remove: true | EtcdOpsError, key: string): CheckFinding {
  const about = { id: 'store.delete', what: 'delete' };
  if (remove === true) return ok({ ...about, why: 'an object can be deleted' });
  const { message, code } = remove;
  return warn({
    ...about,
    why: `${key} could not be deleted: ${message}`,
    remedy:
      'Retention needs the right to delete; without it, delete the probes (check-*) and old backups by other means.',
    code,
  });
}

function judgeSpace(freeBytes: number, newestFullBytes: number | undefined): CheckFinding {
  const about = { id: 'store.space', what: 'free space' };
  const free = `${formatBytes(freeBytes)} free`;
  if (newestFullBytes === undefined) {
    return ok({ ...about, why: `${free}; there is no full snapshot to compare it with` });
  }
  const why = `${free}, the newest full has ${formatBytes(newestFullBytes)}`;
  const remedy = 'Free space there, or keep less (`etcd-ops gc plan`).';
  if (freeBytes < newestFullBytes) return fail({ ...about, why, remedy, code: 'DISK_FAILED' });
  return freeBytes < 3 * newestFullBytes ? warn({ ...about, why, remedy, code: 'DISK_FAILED' }) : ok({ ...about, why });
}

function judgeBucket(bucket: BucketFacts | EtcdOpsError, prefix: string): CheckFinding[] {
  if (bucket instanceof Error) {
    return [
      skip({ id: 'store.settings', what: 'settings of the bucket', why: `they cannot be read: ${bucket.message}` }),
    ];
  }
  const { versioning, objectLock, lifecycle, unreadable } = bucket;
  return [
    ...(versioning === undefined ? [] : [judgeVersioning(versioning)]),
    ...(objectLock === undefined ? [] : [judgeLock(objectLock)]),
    ...(lifecycle === undefined ? [] : judgeLifecycle(lifecycle, prefix)),
    ...unreadable.map((why) => skip({ id: 'store.settings', what: 'settings of the bucket', why })),
  ];
}

function judgeVersioning(versioning: NonNullable<BucketFacts['versioning']>): CheckFinding {
  const why = {
    on: 'on: deleted and replaced objects remain as older versions, and cost money, until a lifecycle rule removes them',
    off: 'off',
    suspended: 'suspended: existing older versions remain',
  }[versioning];
  return ok({ id: 'store.versioning', what: 'versioning', why });
}

function judgeLock({ enabled, defaultMode, defaultDays }: NonNullable<BucketFacts['objectLock']>): CheckFinding {
  const about = { id: 'store.lock', what: 'object lock' };
  if (!enabled) return ok({ ...about, why: 'off' });
  if (defaultDays === undefined) {
    return ok({ ...about, why: 'on, without a default: only objects that are locked individually' });
  }
  return ok({
    ...about,
    why: `on: ${defaultMode ?? 'locked'} for ${defaultDays} days; retention removes nothing younger`,
  });
}

/** Lists lifecycle rules that delete or move objects of the repository: rules for a part of it, or for a prefix that contains it. */
function judgeLifecycle(rules: readonly LifecycleRule[], prefix: string): CheckFinding[] {
  const about = { id: 'store.lifecycle', what: 'lifecycle rules' };
  const meeting = rules.filter((rule) => prefix.startsWith(rule.prefix) || rule.prefix.startsWith(prefix));
  const findings = meeting.flatMap((rule): CheckFinding[] => {
    const name = `rule ${JSON.stringify(rule.id)}${rule.prefix === '' ? '' : ` for ${rule.prefix}`}${sizesOf(rule)}`;
    const expires = timeOf(rule.expireAfterDays, rule.expireByDate);
    if (expires !== undefined) {
      return [
        fail({
          ...about,
          why: `${name} deletes objects ${expires}: it removes fulls before the deltas that need them, and clusters without changes lose every backup`,
          remedy: 'Remove the rule, and let retention delete old backups (`etcd-ops gc plan`).',
          code: 'STORE_UNSAFE',
        }),
      ];
    }
    const moves = timeOf(rule.moveAfterDays, rule.moveByDate);
    if (moves === undefined) return [];
    return [
      warn({
        ...about,
        why: `${name} moves objects to ${rule.storageClass ?? 'another class'} ${moves}: archived objects cannot be read immediately`,
        remedy: 'Use only storage classes with immediate access, or test a restore from this one.',
        code: 'STORE_UNSAFE',
      }),
    ];
  });
  return findings.length > 0 ? findings : [ok({ ...about, why: 'none deletes or moves backups' })];
}

function timeOf(days: number | undefined, date: string | undefined): string | undefined {
  if (days !== undefined) return `after ${days} days`;
  return date === undefined ? undefined : `by the date ${date}`;
}

function sizesOf({ bytesAbove, bytesBelow }: LifecycleRule): string {
  const bounds = [
    bytesAbove === undefined ? '' : ` above ${formatBytes(bytesAbove)}`,
    bytesBelow === undefined ? '' : ` below ${formatBytes(bytesBelow)}`,
  ];
  return bounds.join('');
}
