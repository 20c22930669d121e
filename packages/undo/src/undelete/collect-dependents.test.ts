import type { Moment } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { findDependentRanges } from './collect-dependents.ts';
import { decodeKey, type SavedObject } from './decode-key.ts';

function stored(path: string, ...owners: string[]) {
  const metadata = { uid: path, ownerReferences: owners.map((uid) => ({ uid })) };
  const value = Buffer.from(JSON.stringify({ apiVersion: 'v1', kind: 'Any', metadata }));
  return { key: Buffer.from(`/registry/${path}`), value, modRevision: 1, lease: 0n };
}

test('dependents go with their last owner, also through another dependent', async () => {
  const cert = 'example.com/certs/team/www';
  const pairs = [
    stored('configmaps/team/chain', 'secrets/team/tls'),
    stored('configmaps/team/shared', cert, 'deployments/team/stays'),
    stored('secrets/team/free'),
    stored('secrets/team/tls', cert),
  ];
  const moment = {
    keys: async function* () {
      yield* pairs;
    },
    get: async (key: Buffer) => pairs.find((one) => one.key.equals(key)),
  } as unknown as Moment;
  const registryPrefixes = ['/registry'];
  const owner = decodeKey(stored(cert), registryPrefixes, undefined) as SavedObject;
  const ranges = await findDependentRanges([owner], { moment, known: new Set(), registryPrefixes });
  expect(ranges.map(({ from }) => Buffer.from(from!).toString())).toEqual([
    '/registry/secrets/team/tls',
    '/registry/configmaps/team/chain',
  ]);
});
