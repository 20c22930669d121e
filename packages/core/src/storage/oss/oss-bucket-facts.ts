import { isEtcdOpsError } from '../../base/errors.ts';
import { z } from 'zod';
import { definedOnly, worstTransition } from '../common/lifecycle-rules.ts';
import type { BucketFacts, LifecycleRule } from '../common/object-store.ts';
import type { OssCalls } from './oss-calls.ts';
import { readObjectWorm } from './oss-versions.ts';
import type { RequestOptions } from '../remote/remote-bucket.ts';

/** A bucket-wide retention policy, which OSS calls WORM (write once, read many). */
interface Worm {
  days: number;
  /** The policy is locked, so it can no longer be withdrawn. */
  enabled: boolean;
}

/** Reads the bucket's retention policy, if it has one. An unlocked policy already protects objects, but can still be withdrawn. */
export async function readWorm(calls: OssCalls, bucket: string, { signal }: RequestOptions): Promise<Worm | undefined> {
  const expected = ['NoSuchWORMConfiguration'] as const;
  const found = await calls.run(
    { operation: 'GetBucketWorm', action: 'Asking for the retention policy of', key: bucket, signal, expected },
    async (sdk) => await sdk.getBucketWorm(bucket),
  );
  if (found === 'NoSuchWORMConfiguration') return undefined;
  if (found.state !== 'Locked' && found.state !== 'InProgress') return undefined;
  return { days: Number(found.days ?? 0), enabled: found.state === 'Locked' };
}

/** Reads the bucket's settings. Settings that the credentials have no permission to read are omitted, and listed in `unreadable`. */
export async function ossBucketFacts(calls: OssCalls, bucket: string, options: RequestOptions): Promise<BucketFacts> {
  const unreadable: string[] = [];
  const readIfPermitted = async <T>(fact: string, read: () => Promise<T>): Promise<T | undefined> => {
    try {
      return await read();
    } catch (error) {
      if (!isEtcdOpsError(error, 'STORE_DENIED')) throw error;
      unreadable.push(`${fact}: ${error.message}`);
      return undefined;
    }
  };
  const versioning = await readIfPermitted('versioning', async () => await readVersioning(calls, bucket, options));
  const objectLock = await readIfPermitted('retention policy', async () => {
    const worm = await readWorm(calls, bucket, options);
    // Locks on individual objects require versioning, and cannot be combined with a bucket-wide policy.
    const isPerObject = worm === undefined && versioning !== 'off';
    return (isPerObject ? await readObjectWorm(calls, bucket, options) : undefined) ?? lockOf(worm);
  });
  const lifecycle = await readIfPermitted('lifecycle rules', async () => await readLifecycle(calls, bucket, options));
  return {
    ...(versioning === undefined ? {} : { versioning }),
    ...(objectLock === undefined ? {} : { objectLock }),
    ...(lifecycle === undefined ? {} : { lifecycle }),
    unreadable,
  };
}

function lockOf(worm: Worm | undefined): NonNullable<BucketFacts['objectLock']> {
  return worm === undefined ? { enabled: false } : { enabled: true, defaultMode: 'compliance', defaultDays: worm.days };
}

async function readVersioning(
  calls: OssCalls,
  bucket: string,
  { signal }: RequestOptions,
): Promise<NonNullable<BucketFacts['versioning']>> {
  const { versionStatus } = await calls.run(
    { operation: 'GetBucketVersioning', action: 'Asking for the versioning of', key: bucket, signal },
    async (sdk) => await sdk.getBucketVersioning(bucket),
  );
  if (versionStatus === 'Enabled') return 'on';
  return versionStatus === 'Suspended' ? 'suspended' : 'off';
}

const count = z.coerce.number().optional();
const day = z
  .string()
  .transform((date) => date.slice(0, 10))
  .optional();
const actionSchema = z.object({ days: count, createdBeforeDate: day, date: day, storageClass: z.string().optional() });
/** Accepts one element or a list, because the SDK does not wrap a single element in a list. */
const actions = z.preprocess((value) => (value === undefined ? [] : [value].flat()), z.array(actionSchema));
const ruleSchema = z.object({
  id: z.string().default(''),
  prefix: z.string().default(''),
  status: z.string().optional(),
  tag: z.unknown().optional(),
  filter: z.object({ objectSizeGreaterThan: count, objectSizeLessThan: count }).optional(),
  expiration: actions,
  transition: actions,
  abortMultipartUpload: actions,
  noncurrentVersionExpiration: z.object({ noncurrentDays: count }).optional(),
});

async function readLifecycle(calls: OssCalls, bucket: string, { signal }: RequestOptions): Promise<LifecycleRule[]> {
  const expected = ['NoSuchLifecycle'] as const;
  const found = await calls.run(
    { operation: 'GetBucketLifecycle', action: 'Asking for the lifecycle rules of', key: bucket, signal, expected },
    async (sdk) => await sdk.getBucketLifecycle(bucket),
  );
  if (found === 'NoSuchLifecycle') return [];
  return (
    z
      .array(ruleSchema)
      .parse(found.rules ?? [])
      // Our objects have no tags, so rules for tagged objects do not affect them.
      .filter(({ status, tag }) => status !== 'Disabled' && tag === undefined)
      .map(
        ({
          id,
          prefix,
          filter,
          expiration: [expiration],
          transition,
          abortMultipartUpload: [abort],
          noncurrentVersionExpiration,
        }) => {
          // Of several transitions, report the one that hurts a restore most.
          const worst = worstTransition(transition.map((action) => ({ ...action, storageClass: action.storageClass })));
          return definedOnly({
            id,
            prefix,
            bytesAbove: filter?.objectSizeGreaterThan,
            bytesBelow: filter?.objectSizeLessThan,
            expireAfterDays: expiration?.days,
            expireByDate: expiration?.createdBeforeDate ?? expiration?.date,
            moveAfterDays: worst?.days,
            moveByDate: worst?.createdBeforeDate ?? worst?.date,
            storageClass: worst?.storageClass,
            expireVersionsAfterDays: noncurrentVersionExpiration?.noncurrentDays,
            abortUploadsAfterDays: abort?.days,
          });
        },
      )
  );
}
