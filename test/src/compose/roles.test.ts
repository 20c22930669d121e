import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROLES } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { ROOT } from './docker.ts';

const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const names = ROLES.map(({ name }) => name).toSorted();

test('the secret of each NATS role has a volume, and its folder in the image belongs to the services’ user', () => {
  const { services } = parse(read('deploy/compose.yaml'), { merge: true, maxAliasCount: -1 }) as {
    services: { 'nats-config': { volumes: string[] } };
  };
  const volumes = services['nats-config'].volumes.filter((volume) => volume.startsWith('user-'));
  expect(volumes.toSorted()).toEqual(names.map((name) => `user-${name}:/users/${name}`).toSorted());
  const [, folders] = /cd \/users && mkdir ([a-z -]+)/.exec(read('deploy/Dockerfile'))!;
  expect(folders!.trim().split(' ').toSorted()).toEqual(names);
});

test('only the containers that decrypt, and the job that repairs permissions, mount the private key', () => {
  const { services } = parse(read('deploy/compose.yaml'), { merge: true, maxAliasCount: -1 }) as {
    services: Record<string, { volumes: string[] }>;
  };
  const withKey = Object.keys(services).filter((name) => services[name]!.volumes.some((one) => one.includes('/keys:')));
  expect(withKey).toEqual(['prepare', 'restorer', 'cli']);
});
