import { KeyMapping } from '@etcd-ops/etcd-client/mirror-records';
import type { Logger } from '@etcd-ops/service-kit';
import { expect, test } from 'vitest';
import { SourceSurvey } from './source-survey.ts';

/** Returns the warnings before a first copy of these values, and how many of them were read. */
async function survey(values: readonly string[], toPrefix = '/copy/'): Promise<{ warnings: object[]; read: number }> {
  const result = { warnings: [] as object[], read: 0 };
  const logger = { warn: (_event: string, facts: object) => result.warnings.push(facts) } as unknown as Logger;
  await new SourceSurvey(new KeyMapping('/registry/', toPrefix), logger).beforeFirstCopy({
    async *range() {
      for (const value of values) {
        yield { key: Buffer.from(`/registry/${result.read++}`), value: Buffer.from(value), lease: 0n };
      }
    },
  });
  return result;
}

const many = (value: string): string[] => Array.from({ length: 2_000 }, () => value);

test.each(['aesgcm:v1', 'kms:v1', 'kms:v2'])('finds %s behind many other objects, and warns once', async (provider) => {
  const { warnings } = await survey([...many('k8s\0'), ...many(`k8s:enc:${provider}:name:`)]);
  expect(warnings).toEqual([{ key: '/registry/2000', provider: provider.replace('aesgcm:v1', 'aesgcm') }]);
});

test('values that stay readable are no reason to warn, or to read everything twice', async () => {
  expect((await survey(['k8s:enc:aescbc:v1:key1:', 'k8s:enc:secretbox:v1:key1:'])).warnings).toEqual([]);
  expect(await survey(many('k8s:enc:aesgcm:v1:key1:'), '/registry/')).toEqual({ warnings: [], read: 1 });
  expect(await survey(many('other'))).toEqual({ warnings: [], read: 1_000 });
});

test('warns of a prefix that no key has', async () => {
  expect((await survey([])).warnings).toEqual([{ prefix: '/registry/' }]);
});
