import { MemoryEtcd } from '@etcd-ops/etcd-client/testing';
import { expect, test } from 'vitest';
import { momentSource } from './key-sources.ts';
import { resolveKinds } from './resolve-kinds.ts';

const etcd = new MemoryEtcd();
const DEFINED = {
  'mills.a.io': { kind: 'Mill', shortNames: ['ml'], categories: ['all'] },
  'mills.a.io.b.io': { kind: 'Mill' },
  'services.b.io': { kind: 'Service', categories: ['serving'] },
};
for (const [name, names] of Object.entries(DEFINED)) {
  const definition = { apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition', spec: { names } };
  etcd.set({ [`/registry/apiextensions.k8s.io/customresourcedefinitions/${name}`]: JSON.stringify(definition) });
}
const moments = [momentSource(async () => etcd.moment(etcd.revision))];
const resolve = (word: string) => resolveKinds([word], { sources: { moments }, registryPrefixes: undefined });

test.for([
  ['ml/one', 'mills.a.io/one'],
  ['Mill', 'mills.a.io mills.a.io.b.io'],
  ['mills.a.io', 'mills.a.io'],
  ['services', 'services'],
  ['serving', 'services.b.io'],
] as const)('the word %s means the kinds %s', async ([word, kinds]) => {
  expect((await resolve(word)).join(' ')).toBe(kinds);
});

test('`all` has only the custom kinds of that category', async () => {
  expect((await resolve('all')).filter((kind) => kind.includes('.io'))).toEqual(['mills.a.io']);
});

test.for(['mil', 'ml.b.io', 'deploy/', 'deploy/shop/web'])(
  '%s is refused, and not taken for all or no objects',
  async (word) => {
    await expect(resolve(word)).rejects.toMatchObject({ code: 'USAGE' });
  },
);
