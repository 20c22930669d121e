import { expect, test } from 'vitest';
import { clusterSpecSchema } from './cluster-spec.ts';

const S3 = { provider: 'S3', bucket: 'off-site', prefix: 'etcd/' };

function problems(...destinations: object[]): string[] {
  const spec = { version: 1, name: 'c', endpoints: ['10.0.0.1:2379'], store: { provider: 'Local', bucket: '/b' } };
  const parsed = clusterSpecSchema.safeParse({ ...spec, destinations });
  return parsed.success ? [] : parsed.error.issues.map(({ path, message }) => `${path.join('.')}: ${message}`);
}

test('a destination gets its default values', () => {
  const spec = { version: 1, name: 'c', endpoints: ['a:1'], store: { provider: 'Local', bucket: '/b' } };
  const { destinations } = clusterSpecSchema.parse({ ...spec, destinations: [{ name: 'far', store: S3 }] });
  expect(destinations).toMatchObject([{ periodMs: 300_000, retention: { maxBackups: 240, graceMs: 900_000 } }]);
  expect(clusterSpecSchema.parse(spec)).not.toHaveProperty('destinations');
});

test("names and locations are unique and differ from the cluster's own", () => {
  const near = { name: 'near', store: { provider: 'Local', bucket: '/near' } };
  expect(problems(near, { name: 'far', store: S3 })).toEqual([]);
  expect(problems(near, { name: 'near', store: S3 })).toEqual([
    'destinations: each destination must have a unique name',
  ]);
  expect(problems({ name: 'one', store: S3 }, { name: 'two', store: { ...S3, prefix: 'etcd' } })).toEqual([
    'destinations: two destinations have the same location',
  ]);
  expect(problems(near, { name: 'own', store: { provider: 'Local', bucket: '/b/' } })).toEqual([
    "destinations.1.store: must not be the same location as the cluster's primary store",
  ]);
});

test('unknown fields and invalid names are refused', () => {
  expect(problems({ name: 'far', store: S3, retentoin: {} })).toHaveLength(1);
  for (const name of ['', 'a.b', 'a b', '-a', 'x'.repeat(41)]) expect(problems({ name, store: S3 })).toHaveLength(1);
});
