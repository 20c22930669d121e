import { expect, test } from 'vitest';
import { collectKeys, type ReadableMoment, type RangeSelection } from './collect-keys.ts';
import { PlanMemory, type PlanShare } from './plan-memory.ts';

const MIB = 1024 ** 2;
const EVERYTHING: RangeSelection = { ranges: [{}], isSelected: () => true, registryPrefixes: ['/registry'] };

/** The budget is an eighth of a small memory limit. */
const limited = (budget: number): PlanShare =>
  new PlanMemory(() => ({ processBytes: 8 * budget, heapBytes: 256 * MIB })).begin();

/** Returns a backed-up state with ten keys of the same value, which counts how many keys were read. */
function momentOf(value: Buffer, prefix = 'k'): ReadableMoment & { read: number } {
  return {
    read: 0,
    async *range() {
      for (let index = 0; index < 10; index++) {
        this.read++;
        yield {
          key: Buffer.from(`${prefix}${index}`),
          value,
          createRevision: 2,
          modRevision: 2,
          version: 1,
          lease: 0n,
        };
      }
    },
    get: () => Promise.resolve(undefined),
    async *versions() {},
  };
}

test('counts all keys that do not fit into memory, to say how to split them', async () => {
  const moment = momentOf(Buffer.alloc(2 * MIB));
  await expect(collectKeys(moment, EVERYTHING, { memory: limited(5 * MIB) })).rejects.toMatchObject({
    code: 'LIMIT_EXCEEDED',
    message: expect.stringContaining('more than 5 MiB of memory') as string,
    remedy: expect.stringContaining('into 7 or more parts') as string,
  });
  expect(moment.read).toBe(10);
  expect(await collectKeys(moment, EVERYTHING)).toHaveLength(10);
});

test('counts what small keys and decoded objects take besides their bytes', async () => {
  await expect(collectKeys(momentOf(Buffer.alloc(1)), EVERYTHING, { memory: limited(2_000) })).rejects.toThrow(
    'memory',
  );
  const object = Buffer.from(
    JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', data: { text: 'x'.repeat(10_000) } }),
  );
  const memoryMax = 16 * object.length + 10_000;
  expect(await collectKeys(momentOf(object), EVERYTHING, { memory: limited(memoryMax) })).toHaveLength(10);
  const objects = momentOf(object, '/registry/configmaps/shop/c');
  await expect(collectKeys(objects, EVERYTHING, { memory: limited(memoryMax) })).rejects.toThrow('memory');
});

test('takes the record of a Helm release from before `helm uninstall` marked it', async () => {
  const recordOf = (status: string): Buffer =>
    Buffer.from(JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { labels: { owner: 'helm', status } } }));
  const moment: ReadableMoment = {
    ...momentOf(recordOf('uninstalling'), '/registry/secrets/shop/sh.helm.release.v1.news.v'),
    async *versions(key) {
      for (const value of ['uninstalling', 'deployed', 'pending-install'].map(recordOf)) {
        yield { revision: 2, sub: 0, put: { key, value, createRevision: 2, modRevision: 2, version: 1, lease: 0n } };
      }
    },
  };
  expect((await collectKeys(moment, EVERYTHING))[0]!.value).toEqual(recordOf('deployed'));
});

test('takes no value of an earlier object of the same name for one that is being deleted', async () => {
  const valueOf = (metadata: object): Buffer =>
    Buffer.from(JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata }));
  const marked = valueOf({ deletionTimestamp: '2026-11-20T06:00:00Z' });
  const moment: ReadableMoment = {
    ...momentOf(marked, '/registry/secrets/shop/a'),
    async *versions(key) {
      for (const value of [marked, undefined, valueOf({ uid: 'earlier' })]) {
        yield {
          revision: 2,
          sub: 0,
          put: value && { key, value, createRevision: 2, modRevision: 2, version: 1, lease: 0n },
        };
      }
    },
  };
  expect((await collectKeys(moment, EVERYTHING))[0]!.value).toEqual(marked);
});
