import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { clusterSpecSchema, type ClusterSpec } from '@etcd-ops/bus';
import type { StoreSpec } from '@etcd-ops/core';
import { vi } from 'vitest';
import { claimStateDirOf, type Claim } from '../claim-state-dir.ts';
import { findStateDir } from '../find-state-dir.ts';
import { formerStateDir, repositoryName, stateDirName, userStateRoot } from '../state-directory.ts';

/** What a daemon's state directory has: a backlog, data that was set aside, and a fence file. */
export const FILES = {
  'nats/jetstream/1.blk': 'backlog',
  'nats/jetstream.set-aside-1-backlog/1.blk': 'set aside',
  'fenced-0123456789ab.json': 'fence',
};

export function writeFiles(directory: string, files: Record<string, string>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
}

/** Reads all files below a directory, except for locks. */
export function readFiles(directory: string): Record<string, string> {
  const paths = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && !entry.name.includes('daemon.lock'))
    .map(({ parentPath, name }) => join(parentPath, name));
  return Object.fromEntries(paths.map((path) => [relative(directory, path), readFileSync(path, 'utf8')]));
}

/** A user who backs up the cluster `prod` to a store. */
export function stateUser(store: StoreSpec, environment: Record<string, string>) {
  const spec: ClusterSpec = clusterSpecSchema.parse({
    version: 1,
    name: 'prod',
    endpoints: ['http://etcd.invalid:1'],
    store,
  });
  const repository = repositoryName(store, spec.name);
  const logger = { info: vi.fn<(...call: unknown[]) => void>(), warn: vi.fn<(...call: unknown[]) => void>() };
  return {
    spec,
    logger,
    former: formerStateDir(repository),
    target: join(userStateRoot(environment), stateDirName(repository, environment)),
    find: () => findStateDir(repository, { environment }),
    claim: (options: Partial<Pick<Claim, 'role' | 'given' | 'register'>> = {}) =>
      claimStateDirOf(spec, { given: undefined, role: 'daemon', logger, environment, ...options }),
  };
}
