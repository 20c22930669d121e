import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Bus, connectBus, flushEvents, type FlushOptions, inboxPrefix } from '@etcd-ops/bus';
import { isEtcdOpsError, type UnstoredChanges } from '@etcd-ops/core';
import { inboxRole, localDaemon, natsAccess, type NatsOptions, opsOptions, requestOptions } from '@etcd-ops/daemon';
import { ownText } from '@etcd-ops/texts';
import { writeStderr } from '../output/say.ts';

/** The state directory of a daemon with a private NATS, or else the flags that lead to a NATS. */
export interface CapturedBy {
  stateDir?: string | undefined;
  nats?: Readonly<Record<string, unknown>> | undefined;
}

const CLIENT_NAME = 'etcd-ops flush';

/** A command may flush many times, and tells of each writer that does not answer only once. */
const reported = new Set<string>();

/** Connects to a daemon or fleet and flushes a cluster. If it does not answer, the user is told, and the command goes on. */
export async function requestFlush(
  { stateDir, nats }: CapturedBy,
  cluster: string,
  flush: FlushOptions,
): Promise<UnstoredChanges | undefined> {
  try {
    if (nats !== undefined) {
      await using bus = await connectAs('operator', nats);
      await using ops = opsOptions(nats) && (await connectAs('operator-ops', requestOptions(nats)));
      return await flushEvents(bus, cluster, { ...flush, ops });
    }
    // A daemon that is stopped flushes, and then removes this file.
    if (stateDir === undefined || !existsSync(join(stateDir, 'nats.json'))) return undefined;
    await using bus = await connectBus({ ...(await localDaemon(stateDir)), name: CLIENT_NAME });
    return await flushEvents(bus, cluster, flush);
  } catch (error) {
    if (!isEtcdOpsError(error) || error.code === 'CANCELLED') throw error;
    const place = stateDir ?? 'NATS';
    const note = ownText({
      en: `The newest changes of ${cluster} may still wait in ${place}, and are then missing here (${error.message}). A daemon or fleet stores them once it runs again.`,
      zh: `${cluster} 最新的变更可能仍在 ${place} 中等待，因而不在此结果中（${error.message}）。守护进程或多集群服务恢复运行后会保存它们。`,
    });
    if (!reported.has(place)) writeStderr(`etcd-ops: ${note}\n`);
    reported.add(place);
    return undefined;
  }
}

async function connectAs(usualRole: string, options: NatsOptions): Promise<Bus> {
  const role = inboxRole(options, usualRole);
  return await connectBus({
    ...natsAccess(options)!,
    name: CLIENT_NAME,
    ...(role && { inboxPrefix: inboxPrefix(role) }),
  });
}
