import type { S3Client } from '@aws-sdk/client-s3';
import { expect, test } from 'vitest';
import { readBucketFacts } from './s3-bucket-facts.ts';

/** Returns the lifecycle read from these rules; all other settings are empty. */
async function lifecycleOf(Rules: object[]): Promise<unknown> {
  const client = { send: async () => ({ Rules }) } as unknown as S3Client;
  return (await readBucketFacts(async (_, work) => await work(client, 'b', {}))).lifecycle;
}
const rule = { Status: 'Enabled', ID: 'r', Expiration: { Days: 7 } };

test('rules for tagged objects do not affect a repository', async () => {
  const Tag = { Key: 'team', Value: 'x' };
  const And = { Prefix: 'prod/', Tags: [Tag] };
  expect(
    await lifecycleOf([
      { ...rule, Filter: { Tag } },
      { ...rule, Filter: { And } },
    ]),
  ).toEqual([]);
});

test('rules include sizes and dates, and of several transitions the one to an archive', async () => {
  const Date_ = new Date('2027-01-31T00:00:00Z');
  const And = { Prefix: 'prod/', ObjectSizeGreaterThan: 1000 };
  const Transitions = [
    { Days: 30, StorageClass: 'STANDARD_IA' },
    { Days: 90, StorageClass: 'GLACIER' },
  ];
  expect(
    await lifecycleOf([
      { Status: 'Enabled', ID: 'dated', Filter: { And }, Expiration: { Date: Date_ } },
      { Status: 'Enabled', ID: 'moves', Filter: { ObjectSizeLessThan: 5 }, Transitions },
      { ...rule, Status: 'Disabled' },
    ]),
  ).toEqual([
    { id: 'dated', prefix: 'prod/', bytesAbove: 1000, expireByDate: '2027-01-31' },
    { id: 'moves', prefix: '', bytesBelow: 5, moveAfterDays: 90, storageClass: 'GLACIER' },
  ]);
});

test('a default event hold is noticed', async () => {
  const Rule = { DefaultRetention: { Mode: 'COMPLIANCE', DefaultEventHold: { Days: 30 } } };
  const send = async () => ({ ObjectLockConfiguration: { ObjectLockEnabled: 'Enabled', Rule } });
  const { objectLock } = await readBucketFacts(async (_, work) => await work({ send } as unknown as S3Client, 'b', {}));
  expect(objectLock).toEqual({ enabled: true, defaultMode: 'compliance', hasDefaultHold: true });
});
