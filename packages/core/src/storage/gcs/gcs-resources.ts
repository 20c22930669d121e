import { tryParseJson } from '../../base/lenient-json.ts';
import { definedOnly } from '../common/lifecycle-rules.ts';
import { wholeSeconds } from '../common/list-page.ts';
import type { BucketFacts, LifecycleRule, ObjectLock } from '../common/object-store.ts';
import { describeAnswer, WrongAnswer, type WireAnswer } from '../common/wrong-answer.ts';
import type { RemoteObject, RemoteVersion } from '../remote/remote-bucket.ts';

/** The fields that etcd-ops uses from the Objects and Buckets resources of the JSON API. 64-bit numbers are strings. */
export interface GcsObject {
  name: string;
  size?: string;
  generation: string;
  timeCreated: string;
  /** Set only for a noncurrent generation. */
  timeDeleted?: string;
  crc32c?: string;
  md5Hash?: string;
  retention?: { mode?: string; retainUntilTime?: string };
  /** When the object's own retention or the bucket's retention policy expires, whichever is later. */
  retentionExpirationTime?: string;
  temporaryHold?: boolean;
  eventBasedHold?: boolean;
}

interface GcsObjects {
  items?: GcsObject[];
  nextPageToken?: string;
}

export interface GcsBucketResource {
  versioning?: { enabled?: boolean };
  retentionPolicy?: { retentionPeriod?: string; isLocked?: boolean };
  objectRetention?: { mode?: string };
  defaultEventBasedHold?: boolean;
  lifecycle?: { rule?: GcsRule[] };
}

interface GcsRule {
  action: { type: string; storageClass?: string };
  condition?: {
    age?: number;
    createdBefore?: string;
    isLive?: boolean;
    numNewerVersions?: number;
    matchesPrefix?: string[];
    matchesSuffix?: string[];
  } & Record<string, unknown>;
}

/** The fields that listings request. Omitting the others reduces a page to a fifth of its size. */
export const LISTED_FIELDS = 'kind,nextPageToken,items(name,size,generation,timeCreated,timeDeleted,md5Hash)';

export function jsonOf({ body }: WireAnswer): Record<string, unknown> | undefined {
  return (tryParseJson(new TextDecoder().decode(body)) as Record<string, unknown> | null) ?? undefined;
}

interface Resources {
  object: GcsObject;
  objects: GcsObjects;
  bucket: GcsBucketResource;
}

/** @throws WrongAnswer unless the response is a resource of this kind. */
export function resourceOf<Kind extends keyof Resources>(answer: WireAnswer, kind: Kind): Resources[Kind] {
  const resource = jsonOf(answer);
  if (resource?.['kind'] === `storage#${kind}`) return resource as unknown as Resources[Kind];
  throw new WrongAnswer(`${resource === undefined ? describeAnswer(answer) : 'other JSON'} instead of storage#${kind}`);
}

/** Uses the creation time of the object, because `updated` also changes when a lock is set. The generation serves as the ETag. */
export function objectOf({ name, size = '0', timeCreated, generation }: GcsObject): RemoteObject {
  const [bytes, createdAtMs] = [Number(size), Date.parse(timeCreated)];
  if (
    typeof name !== 'string' ||
    !Number.isSafeInteger(bytes) ||
    Number.isNaN(createdAtMs) ||
    !/^\d+$/.test(generation)
  ) {
    throw new WrongAnswer('an object without name, size, time or generation');
  }
  return { key: name, bytes, modifiedAtMs: wholeSeconds(createdAtMs), etag: generation };
}

/** Converts the generations in a listing to versions. */
export function versionsOf(items: readonly GcsObject[]): RemoteVersion[] {
  return items.map((item): RemoteVersion => {
    const { key, bytes, etag } = objectOf(item);
    // fake-gcs-server writes the year 1 for a time that is not set.
    const endedAtMs = Date.parse(item.timeDeleted ?? '');
    return {
      key,
      bytes,
      versionId: etag,
      createdAtMs: Date.parse(item.timeCreated),
      // Use the generation number to order versions from the same millisecond. The listing order is not enough, because Google lists the
      // oldest generation first, and a page may end between the two versions.
      ordinal: Number(etag),
      isCurrent: !(endedAtMs > 0),
      isDeleteMarker: false,
      ...(endedAtMs > 0 ? { endedAtMs } : {}),
      ...(item.md5Hash === undefined ? {} : { contentTag: item.md5Hash }),
    };
  });
}

/** Returns an object's lock, if any. It can come from a hold on the object, from the object's retention, or from the bucket's policy. */
export function lockOf(object: GcsObject): ObjectLock | undefined {
  const legalHold = object.temporaryHold === true || object.eventBasedHold === true;
  // A missing time gives 0.
  const ownMs = Date.parse(object.retention?.retainUntilTime ?? '') || 0;
  const latestMs = Date.parse(object.retentionExpirationTime ?? '') || 0;
  if (ownMs <= 0 && latestMs <= 0) return legalHold ? { legalHold } : undefined;
  // The later time does not come from the object's own retention, so it comes from the bucket's policy.
  if (ownMs < latestMs) return { retainUntilMs: latestMs, legalHold, ofBucket: true };
  return { retainUntilMs: ownMs, mode: object.retention?.mode === 'Locked' ? 'compliance' : 'governance', legalHold };
}

/**
 * Sets the mode of a lock that comes from the bucket's retention policy. If the bucket's metadata cannot be read, the mode is assumed to be
 * `governance`, which is the weaker of the two modes.
 */
export function lockOfPolicy(lock: ObjectLock, bucket: GcsBucketResource | undefined): ObjectLock {
  const mode = bucket?.retentionPolicy?.isLocked === true ? 'compliance' : 'governance';
  // If the bucket also allows retention per object, the lock of this object can still be extended.
  return { ...lock, mode, ofBucket: bucket?.objectRetention?.mode !== 'Enabled' };
}

export function factsOf(bucket: GcsBucketResource): BucketFacts {
  const { versioning, retentionPolicy, objectRetention, defaultEventBasedHold, lifecycle } = bucket;
  const policy = retentionPolicy && {
    defaultMode: retentionPolicy.isLocked === true ? ('compliance' as const) : ('governance' as const),
    defaultDays: Math.ceil(Number(retentionPolicy.retentionPeriod) / 86_400),
  };
  return {
    unreadable: [],
    versioning: versioning?.enabled === true ? 'on' : 'off',
    objectLock: {
      enabled: policy !== undefined || objectRetention?.mode === 'Enabled',
      ...policy,
      ...(defaultEventBasedHold === true && { hasDefaultHold: true }),
    },
    lifecycle: (lifecycle?.rule ?? []).flatMap(rulesOf),
  };
}

/** Lifecycle conditions that never match a current backup. They apply only to noncurrent generations or objects with a custom time. */
const NOT_FOR_BACKUPS = ['daysSinceNoncurrentTime', 'noncurrentTimeBefore', 'daysSinceCustomTime', 'customTimeBefore'];

/** Converts a lifecycle rule. Unlike in S3, it has no name and may have several prefixes. Source: "Object Lifecycle Management". */
function rulesOf({ action, condition = {} }: GcsRule, index: number): LifecycleRule[] {
  const { age, createdBefore, isLive, numNewerVersions = 0, matchesPrefix = [''] } = condition;
  // One rule for each prefix, named by its position in the list.
  const withEffect = (effect: object | undefined): LifecycleRule[] =>
    matchesPrefix.map((prefix) => definedOnly({ id: String(index + 1), prefix, ...effect }));
  // Rules that delete old generations.
  const noncurrentDays = condition['daysSinceNoncurrentTime'];
  if (action.type === 'Delete' && typeof noncurrentDays === 'number') {
    return withEffect({ expireVersionsAfterDays: noncurrentDays });
  }
  if (action.type === 'Delete' && isLive === false && numNewerVersions === 0) {
    return withEffect({ expiresAllVersions: true });
  }
  // Skip other rules that never apply to a current backup.
  if (isLive === false || numNewerVersions > 0 || NOT_FOR_BACKUPS.some((name) => name in condition)) return [];
  // A rule with neither an age nor a date applies at once.
  const days = age ?? (createdBefore === undefined ? 0 : undefined);
  const effect = {
    Delete: { expireAfterDays: days, expireByDate: createdBefore },
    // Every storage class of Cloud Storage can be read immediately, so a transition costs money but does not delay a restore.
    SetStorageClass: { storageClass: action.storageClass },
    AbortIncompleteMultipartUpload: { abortUploadsAfterDays: days },
  }[action.type];
  return withEffect(effect);
}
