import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { billOfMaterials } from './bill-of-materials.ts';

const release = { version: '1.2.3', node: '24.21.0', nats: '2.15.3', time: new Date(1_800_000_000_000) };

test('it lists the libraries of the program and its Node, the same each time', (context) => {
  const cwd = join(import.meta.dirname, '..', '..');
  const words = ['sbom', '--sbom-format', 'cyclonedx', '--prod', '--filter', '@etcd-ops/cli'];
  const print = () => spawnSync('pnpm', words, { cwd, encoding: 'utf8', maxBuffer: 16 * 1024 * 1024 });
  const { status, stdout, error } = print();
  if (error !== undefined) return context.skip('no pnpm on PATH');
  expect(status).toBe(0);
  const printed = billOfMaterials(stdout, release);
  expect(billOfMaterials(print().stdout, release)).toBe(printed);
  const { metadata, components, dependencies } = JSON.parse(printed) as {
    metadata: { component: { purl: string } };
    components: { name: string; version: string }[];
    dependencies: { ref: string; dependsOn: string[] }[];
  };
  expect(metadata.component.purl).toBe('pkg:npm/etcd-ops@1.2.3');
  expect(components).toContainEqual(expect.objectContaining({ name: 'node', version: '24.21.0' }));
  expect(components).toContainEqual(expect.objectContaining({ name: 'nats-server', version: '2.15.3' }));
  const names = components.map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(['nats', 'etcd3', 'grpc-js', 'client-s3', 'ali-oss', 'zod']));
  expect(names).toEqual(expect.arrayContaining(['storage-blob', 'identity', 'google-auth-library']));
  expect(names).not.toContain('vitest');
  expect(dependencies.find(({ ref }) => ref === 'pkg:npm/etcd-ops@1.2.3')?.dependsOn).toContain(
    'pkg:generic/node@24.21.0',
  );
});
