import {
  GetBucketLifecycleConfigurationCommand,
  GetBucketVersioningCommand,
  GetObjectLockConfigurationCommand,
  type LifecycleRule as S3LifecycleRule,
  type S3Client,
} from '@aws-sdk/client-s3';
import { describeError, isEtcdOpsError } from '../../base/errors.ts';
import type { BucketFacts, LifecycleRule } from '../common/object-store.ts';
import { definedOnly, worstTransition } from '../common/lifecycle-rules.ts';
import { readS3Failure } from './s3-errors.ts';

type Work<Result> = (client: S3Client, bucket: string, options: { abortSignal?: AbortSignal }) => Promise<Result>;
/** Runs a request with the bucket's client, and converts its failure. `what` names the action in the error. */
type Ask = <Result>(what: string, work: Work<Result>) => Promise<Result>;

/** The error codes for an absent bucket setting. A server that does not support the request is assumed not to have the setting. */
const NOT_SET = [
  'NoSuchLifecycleConfiguration',
  'ObjectLockConfigurationNotFoundError',
  'NotImplemented',
  'MethodNotAllowed',
];

/** Reads a bucket's versioning, object lock and lifecycle rules. Each read may fail alone, because few credentials permit all three. */
export async function readBucketFacts(ask: Ask): Promise<BucketFacts> {
  const unreadable: string[] = [];
  async function readSetting<Value>(what: string, work: Work<Value>): Promise<Value | undefined> {
    try {
      return await ask(`Reading the ${what} of the bucket`, work);
    } catch (error) {
      if (isEtcdOpsError(error, 'CANCELLED')) throw error;
      unreadable.push(`${what}: ${describeError(error)}`);
      return undefined;
    }
  }
  const [versioning, objectLock, lifecycle] = await Promise.all([
    readSetting('versioning', readVersioning),
    readSetting('object lock', readObjectLock),
    readSetting('lifecycle rules', readLifecycle),
  ]);
  return {
    // The list is sorted, because the responses arrive in any order.
    unreadable: unreadable.toSorted().toReversed(),
    ...(versioning === undefined ? {} : { versioning }),
    ...(objectLock === undefined ? {} : { objectLock }),
    ...(lifecycle === undefined ? {} : { lifecycle }),
  };
}

async function readVersioning(client: S3Client, Bucket: string, options: { abortSignal?: AbortSignal }) {
  const { Status } = await client.send(new GetBucketVersioningCommand({ Bucket }), options);
  if (Status === 'Enabled') return 'on' as const;
  return Status === 'Suspended' ? ('suspended' as const) : ('off' as const);
}

async function readObjectLock(client: S3Client, Bucket: string, options: { abortSignal?: AbortSignal }) {
  const answer = await unlessNotSet(
    async () => await client.send(new GetObjectLockConfigurationCommand({ Bucket }), options),
  );
  const { ObjectLockEnabled, Rule } = answer?.ObjectLockConfiguration ?? {};
  const { Mode, Days, Years, DefaultEventHold } = Rule?.DefaultRetention ?? {};
  const days = Days ?? (Years === undefined ? undefined : Years * 365);
  return {
    enabled: ObjectLockEnabled === 'Enabled',
    ...(Mode === undefined
      ? {}
      : { defaultMode: Mode === 'COMPLIANCE' ? ('compliance' as const) : ('governance' as const) }),
    ...(days === undefined ? {} : { defaultDays: days }),
    ...(DefaultEventHold === undefined ? {} : { hasDefaultHold: true }),
  };
}

async function readLifecycle(
  client: S3Client,
  Bucket: string,
  options: { abortSignal?: AbortSignal },
): Promise<LifecycleRule[]> {
  const answer = await unlessNotSet(
    async () => await client.send(new GetBucketLifecycleConfigurationCommand({ Bucket }), options),
  );
  return (answer?.Rules ?? []).filter((rule) => rule.Status === 'Enabled' && !hasTag(rule)).map(ruleOf);
}

/** Our objects have no tags, so rules for tagged objects do not affect them. */
function hasTag({ Filter }: S3LifecycleRule): boolean {
  return Filter?.Tag !== undefined || (Filter?.And?.Tags ?? []).length > 0;
}

function ruleOf(rule: S3LifecycleRule): LifecycleRule {
  const transitions = (rule.Transitions ?? []).map((found) => ({ ...found, storageClass: found.StorageClass }));
  const transition = worstTransition(transitions);
  const { ObjectSizeGreaterThan: bytesAbove, ObjectSizeLessThan: bytesBelow } = rule.Filter?.And ?? rule.Filter ?? {};
  return definedOnly({
    id: rule.ID ?? '',
    prefix: rule.Filter?.Prefix ?? rule.Filter?.And?.Prefix ?? rule.Prefix ?? '',
    bytesAbove,
    bytesBelow,
    expireAfterDays: rule.Expiration?.Days,
    expireByDate: dayOf(rule.Expiration?.Date),
    moveAfterDays: transition?.Days,
    moveByDate: dayOf(transition?.Date),
    storageClass: transition?.storageClass,
    expireVersionsAfterDays: rule.NoncurrentVersionExpiration?.NoncurrentDays,
    // A lifecycle rule that keeps the newest noncurrent versions never permanently removes a deleted backup. A backup is written only once,
    // so its single version is always the newest noncurrent version.
    expiresAllVersions: (rule.NoncurrentVersionExpiration?.NewerNoncurrentVersions ?? 0) > 0 ? false : undefined,
    abortUploadsAfterDays: rule.AbortIncompleteMultipartUpload?.DaysAfterInitiation,
  });
}

function dayOf(date: Date | undefined): string | undefined {
  return date?.toISOString().slice(0, 10);
}

async function unlessNotSet<Answer>(ask: () => Promise<Answer>): Promise<Answer | undefined> {
  try {
    return await ask();
  } catch (error) {
    if (NOT_SET.includes(readS3Failure(error).reason)) return undefined;
    throw error;
  }
}
