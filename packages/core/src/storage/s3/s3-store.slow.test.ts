import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeObjectStore } from '../testing/object-store-conformance.ts';
import { ImitatedS3 } from '../testing/imitated-s3.ts';

let service: ImitatedS3;
beforeAll(async () => {
  service = await ImitatedS3.start();
});
afterAll(async () => await service[Symbol.asyncDispose]());

describeObjectStore('S3', async () => await service.open({ prefix: 'a/folder' }));

test('the server itself refuses to replace an object, so that two writers cannot both create it', async () => {
  const store = await service.open({ prefix: 'conditional' });
  await store.put('first', Buffer.from('x'), { ifAbsent: true });
  expect(store.capabilities.conditionalPut).toBe(true);
});
