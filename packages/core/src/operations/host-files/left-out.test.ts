import { mkdirSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { tempDir } from '@etcd-ops/local-servers';
import { expect, test } from 'vitest';
import { HOST_FILE_BYTES_MAX } from './host-file.ts';
import { isExcluded } from './left-out.ts';
import { readHostFiles } from './read-host-files.ts';

test.each([
  ['*.log', '/etc/kubernetes/audit/today.log', true],
  ['*.log', '/etc/kubernetes/today.log.conf', false],
  ['tmp/', '/etc/kubernetes/tmp', true],
  ['tmp', '/etc/kubernetes/not-tmp', false],
  ['./pki/old-*', '/srv/.kube/pki/old-ca.key', true],
  ['/etc/kubernetes/tmp', '/etc/kubernetes/tmp', true],
  ['/tmp', '/etc/kubernetes/tmp', false],
  ['/etc/**/*.bak', '/etc/kubernetes/pki/ca.bak', true],
  ['a[1]', '/etc/a[1]', true],
])('%s leaves out %s: %s', (pattern, path, isLeftOut) => {
  expect(isExcluded(path, [pattern])).toBe(isLeftOut);
});

test("copies of etcd's data and excluded files are left out, however large", async () => {
  await using root = tempDir();
  const large = ['tmp/kubeadm-backup-etcd-2026-11-20-06-00-00/etcd/member/snap/db', 'old/member/snap/db', 'audit.log'];
  const kept = ['member/notes', 'pki/ca.key', 'tmp/kubeadm-backup-manifests-2026-11-20-06-00-00/etcd.yaml'];
  for (const name of [...large, ...kept]) {
    mkdirSync(dirname(root.file(name)), { recursive: true });
    writeFileSync(root.file(name), '');
  }
  for (const name of large) truncateSync(root.file(name), HOST_FILE_BYTES_MAX + 1);
  await expect(readHostFiles([root.path])).rejects.toThrow(/audit\.log/);
  const files = (await readHostFiles([root.path], ['*.log'])).filter(({ type }) => type === 'file');
  expect(files.map(({ path }) => `/${path.toString()}`)).toEqual(kept.map((name) => root.file(name)));
});
