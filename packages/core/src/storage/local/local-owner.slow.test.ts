import { chownSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { LocalStore } from './local-store.ts';

const SERVICE_USER = 12_345;

test('what root writes into the store of a service belongs to the service', async (context) => {
  context.skip(process.getuid?.() !== 0, 'only root can give a folder to another user');
  const root = mkdtempSync(join(tmpdir(), 'etcd-ops-test-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  chownSync(root, SERVICE_USER, SERVICE_USER);
  await new LocalStore(root).put('prod/retention/pin.json', Buffer.from('{}'));
  const owners = readdirSync(root, { recursive: true }).map((path) => statSync(join(root, String(path))).uid);
  expect(owners).toEqual([SERVICE_USER, SERVICE_USER, SERVICE_USER]);
});
