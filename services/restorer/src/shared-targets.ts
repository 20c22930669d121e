import { resolve } from 'node:path';
import { readQueuedRestores, type RestoreTask } from '@etcd-ops/bus';
import { stretched, withTimeout } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';

const COMPARED_MAX = 64;
/** Timeout for reading the queue, so that a slow NATS server does not prevent the client from receiving its job id. */
const READ_MS_MAX = 1_000;

/**
 * Returns a warning for each other queued restore that writes to one of this task's directories. Call it after the task is queued, so that
 * at least one of two simultaneous requests detects the conflict. Neither request is refused, because the other restore may fail, or may
 * run on a different host.
 */
export async function findSharedTargets(task: RestoreTask, { ops, clock }: ServiceContext): Promise<string[]> {
  const reading = readQueuedRestores(ops, task.pool, COMPARED_MAX).catch(() => []);
  const queued = (await withTimeout(reading, stretched(READ_MS_MAX), { clock })) ?? [];
  const own = foldersOf(task);
  return queued
    .filter(({ id, refusal }) => id !== task.id && refusal === undefined)
    .flatMap((other) => {
      const shared = foldersOf(other).find((folder) => own.includes(folder));
      return shared === undefined
        ? []
        : [
            `The job ${other.id} also restores into ${shared}. If both jobs use the same disk, only one can succeed. Check the results of both jobs, or cancel one of them.`,
          ];
    });
}

function foldersOf({ dataDirs }: RestoreTask): string[] {
  return dataDirs.flatMap(({ dataDir, walDir = dataDir }) => [resolve(dataDir), resolve(walDir)]);
}
