import { expect, test } from 'vitest';
import type { KeySource } from './key-sources.ts';
import { NamedKeys } from './named-keys.ts';
import { selectKeys, type KeysRequest } from './select-keys.ts';

function sourceOf(names: readonly string[]): KeySource {
  return async function* ({ ranges, isSelected }) {
    for (const name of names) {
      const key = Buffer.from(name);
      const isInRange = ranges.some(
        ({ from, to }) => (from === undefined || key.compare(from) >= 0) && (to === undefined || key.compare(to) < 0),
      );
      if (isInRange && isSelected?.(name) !== false) yield { key, value: async () => Buffer.from('k8s\0') };
    }
  };
}

async function explainEmpty(request: KeysRequest, keys: readonly string[]): Promise<unknown> {
  const sources = { moments: [sourceOf(keys)] };
  const named = await NamedKeys.of(request, await selectKeys(request, { sources }));
  return await named.explainMissing(sources, { isEmpty: true });
}

test.each([
  [{ kind: ['secrets'] }, '/kubernetes.io', '/kubernetes.io,/openshift.io'],
  [{ namespace: ['default'] }, '/tenants/a', '/tenants/a'],
  [{ kind: ['secrets'], registryPrefix: ['/tenants/b'] }, '/registry', '/registry'],
])('an empty answer to %j names the prefix %s of the data', async (request, prefix, flag) => {
  await expect(explainEmpty(request, [`${prefix}/namespaces/default`])).rejects.toMatchObject({
    remedy: `Add --registry-prefix ${flag}.`,
  });
});

test.each([
  [undefined, ['/registry/namespaces/default', '/tenants/a/namespaces/default']],
  [['/openshift.io'], ['/kubernetes.io/namespaces/default']],
  [undefined, ['/app/a']],
])('an empty answer below %j is accepted beside %j', async (registryPrefix, keys) => {
  expect(await explainEmpty({ kind: ['secrets'], registryPrefix }, keys)).toEqual([]);
});
