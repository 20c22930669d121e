import type { FullTask } from '@etcd-ops/bus';
import type { ObjectStore } from '@etcd-ops/core';
import type { EtcdCluster } from '@etcd-ops/etcd-client';
import { packingOf, systemClock } from '@etcd-ops/service-kit';
import { randomUUID } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { runFullTask } from '../full-task.ts';
import { KeptFulls } from '../kept-fulls.ts';
import { createUploaderMetrics } from '../metrics.ts';
import { Spool } from '../spool.ts';
import { CLUSTER, logger, type UploaderFixture } from './uploader-fixture.ts';

export function fullTask(): FullTask {
  return {
    version: 1,
    id: randomUUID(),
    kind: 'full',
    cluster: CLUSTER,
    pool: 'any',
    cause: 'request',
    createdAt: new Date().toISOString(),
  };
}

export type FullParts = Pick<UploaderFixture, 'spec' | 'bus' | 'context'> & { store: ObjectStore };

export function worldParts({ spec, bus, context, store }: UploaderFixture): FullParts {
  return { spec, bus, context, store };
}

export async function runFull(
  fixture: FullParts,
  etcd: EtcdCluster,
  signal = new AbortController().signal,
  task = fullTask(),
): Promise<void> {
  await using spool = await Spool.open(fixture.context.spoolDir);
  const { spec, bus, store } = fixture;
  const metrics = createUploaderMetrics(fixture.context.metrics);
  const context = { signal, progress: () => undefined };
  await runFullTask(task, {
    spec,
    bus,
    store,
    etcd,
    packing: await packingOf(store, spec),
    spool,
    kept: new KeptFulls(),
    spoolBytesMax: 2 ** 30,
    deltaObjectBytesMax: 2 ** 25,
    logger,
    metrics,
    clock: systemClock,
    context,
  });
}

export async function spooledFiles(fixture: UploaderFixture): Promise<string[]> {
  const root = fixture.context.spoolDir;
  return readdirSync(root).flatMap((name) => readdirSync(join(root, name)));
}
