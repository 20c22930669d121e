import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { privateStorePath } from '@etcd-ops/bus';
import { EtcdOpsError, orError } from '@etcd-ops/core';
import { fakeDisk } from '@etcd-ops/core/testing';
import { createLogger } from '@etcd-ops/service-kit';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { onUsableStore } from './private-store.ts';
import { readSetAsideProblems } from './set-aside.ts';

const logger = createLogger({ level: 'silent', name: 'test' });

interface Scene {
  failures: number;
  code?: 'STATE_DIR_LOCKED';
  freeMib?: number;
  refusesWrites?: boolean;
  keepsFailing?: string;
}

test.for<[string, string, Scene]>([
  ['fails twice', 'opens in place', { failures: 2 }],
  ['fails three times', 'opens aside', { failures: 3 }],
  ['fails, as an empty one does', 'fails in place', { failures: 4 }],
  ['fails on a full disk', 'fails in place', { failures: 3, freeMib: 15 }],
  ['fails on a disk that refuses writes', 'fails in place', { failures: 3, refusesWrites: true }],
  ['is in use', 'fails in place', { failures: 1, code: 'STATE_DIR_LOCKED' }],
  ['ends each daemon', 'opens aside', { failures: 0, keepsFailing: 'It takes no writes' }],
  ['ends each daemon on a full disk', 'opens in place', { failures: 0, keepsFailing: 'It ended', freeMib: 15 }],
])('a store that %s: %s', async ([, expected, scene]) => {
  const { failures, code = 'BUS_FAILED', freeMib = 16, keepsFailing } = scene;
  await using dir = tempDir();
  using _disk = fakeDisk(() => freeMib * 2 ** 20);
  const store = privateStorePath(dir.path);
  mkdirSync(store, { recursive: true });
  writeFileSync(join(store, 'changes'), '');
  if (scene.refusesWrites === true) mkdirSync(dir.file('disk-probe'));
  let starts = 0;
  const open = async (): Promise<object> => {
    mkdirSync(join(store, 'streams'), { recursive: true });
    if (++starts <= failures) throw new EtcdOpsError(code, { message: 'It fails' });
    return {};
  };
  const opened = await orError(() => onUsableStore({ stateDir: dir.path, logger, keepsFailing }, open));
  const [problem] = await readSetAsideProblems(dir.path);
  expect(`${opened instanceof Error ? 'fails' : 'opens'} ${problem === undefined ? 'in place' : 'aside'}`).toBe(
    expected,
  );
  expect(existsSync(join(problem?.id === 'nats-set-aside' ? problem.facts.path : store, 'changes'))).toBe(true);
  expect(readdirSync(dirname(store))).toHaveLength(problem === undefined ? 1 : 2);
  expect(problem?.facts ?? {}).not.toHaveProperty('isBacklog');
});
