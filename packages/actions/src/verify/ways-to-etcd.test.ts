import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { waysToEtcd } from './ways-to-etcd.ts';

test("the program of the host's etcd is suggested, but neither k3s nor the etcd of an ordinary pod", async () => {
  await using proc = tempDir();
  const start = (pid: string, name: string, network: string): void => {
    mkdirSync(proc.file(pid, 'ns'), { recursive: true });
    writeFileSync(proc.file(pid, 'comm'), `${name}\n`);
    symlinkSync(network, proc.file(pid, 'ns', 'net'));
  };
  start('self', 'node', 'net:[1]');
  start('10', 'k3s-server', 'net:[1]');
  start('11', 'etcd', 'net:[2]');
  expect(waysToEtcd(proc.path).en).toMatch(/^`etcd-ops setup`/);
  expect(waysToEtcd(proc.file('none'))).toEqual(waysToEtcd(proc.path));
  start('12', 'etcd', 'net:[1]');
  expect(waysToEtcd(proc.path).en).toContain(`--etcd-binary ${proc.file('12', 'exe')} `);
});
