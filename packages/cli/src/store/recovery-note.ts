import { createHash } from 'node:crypto';
import { readFile, rm } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { readHostRecovery, recoveryFactsOf } from '@etcd-ops/health/recovery';
import type { RecoveryFacts } from '@etcd-ops/health';
import { isRecent, parseRecord, type HostRecord } from '@etcd-ops/actions/hosts';
import { makeDirectories, writeFileAtomic } from '@etcd-ops/core';
import { processEnvironment } from '@etcd-ops/service-kit';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { describeStore } from './locations.ts';

/** How long etcd may keep responding after a recovery has recorded that it is stopping etcd. */
const STOPPING_MS = 30_000;

/**
 * Saves a local copy of the progress record that a recovery keeps on the hosts, so that `status` can show it without ssh. The recovery
 * itself does not need this copy. Without a record, or once the recovery is done, the copy is deleted.
 */
export async function saveRecoveryNote(repository: RepositoryOptions, record: HostRecord | undefined): Promise<void> {
  const path = notePath(repository);
  try {
    if (record === undefined || record.step === 'done') return await rm(path, { force: true });
    await makeDirectories(dirname(path), 0o700);
    await writeFileAtomic(path, Buffer.from(JSON.stringify(record)));
  } catch {
    // An unwritable home directory must not stop a recovery.
  }
}

/**
 * Returns the unfinished recovery of a cluster that this machine has started, or takes part in.
 * @param seenAt When etcd last responded. If etcd responded after this recovery stopped it, another machine has continued the recovery.
 */
export async function findRecovery(repository: RepositoryOptions, seenAt = ''): Promise<RecoveryFacts | undefined> {
  const hostRecovery = await readHostRecovery(repository.clusterName, Date.now());
  const record = await readFile(notePath(repository), 'utf8')
    .then((text) => parseRecord(text, ''))
    .catch(() => undefined);
  // The record that a recovery keeps on this host takes precedence over the note of the machine that started it.
  if (hostRecovery !== undefined || record === undefined) return hostRecovery;
  const facts = recoveryFactsOf(record);
  const hasAnswered = Date.parse(seenAt) > Date.parse(record.updatedAt!) + STOPPING_MS;
  // A recovery that has stopped etcd stays relevant until etcd responds again. Any other is shown only while its record is recent.
  return (facts.stopped === 'etcd' ? !hasAnswered : isRecent(record, Date.now())) ? facts : undefined;
}

function notePath(repository: RepositoryOptions): string {
  const stateHome = processEnvironment()['XDG_STATE_HOME'] || join(homedir(), '.local', 'state');
  const storeHash = createHash('sha256')
    .update(describeStore({ ...repository }))
    .digest('hex')
    .slice(0, 16);
  return join(stateHome, 'etcd-ops', 'recoveries', `${repository.clusterName}-${storeHash}.json`);
}
