import { resolve } from 'node:path';
import { readQueuedRestores, type RestoreTask } from '@etcd-ops/bus';
import { stretched, withTimeout } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';

const COMPARED_MAX = 64;
/** A slow NATS must not cost the caller the id of its job. */
const READ_MS_MAX = 1_000;

/**
 * Warns of other queued restores into a folder of this one. Call it after the task is queued, so that of two simultaneous requests at least
 * one sees the other. It refuses neither, because the other may fail, or run on another host of the pool.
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
            `The job ${other.id} also restores into ${shared}. On one disk only one of the two can succeed, so follow both, or cancel one.`,
          ];
    });
}

function foldersOf({ dataDirs }: RestoreTask): string[] {
  return dataDirs.flatMap(({ dataDir, walDir = dataDir }) => [resolve(dataDir), resolve(walDir)]);
}
