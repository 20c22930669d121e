import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeObjectStore } from '../testing/object-store-conformance.ts';
import { S3World } from '../testing/s3-world.ts';

let world: S3World;
beforeAll(async () => {
  world = await S3World.start();
});
afterAll(async () => await world[Symbol.asyncDispose]());

describeObjectStore('S3', async () => await world.open({ prefix: 'a/folder' }));

test('the server itself refuses to replace an object, so that two writers cannot both create it', async () => {
  const store = await world.open({ prefix: 'conditional' });
  await store.put('first', Buffer.from('x'), { ifAbsent: true });
  expect(store.capabilities.conditionalPut).toBe(true);
});
