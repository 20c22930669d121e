import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Bus, connectBus, flushEvents, type FlushOptions, inboxPrefix } from '@etcd-ops/bus';
import { firstFailure, isEtcdOpsError, type UnstoredChanges } from '@etcd-ops/core';
import {
  inboxRole,
  localDaemon,
  natsAccess,
  type NatsOptions,
  opsOptions,
  requestOptions,
  UnflushedMark,
} from '@etcd-ops/daemon';

/** How to connect to a daemon or fleet: the state directory of a daemon with a private NATS server, or else the NATS options. */
export interface CapturedBy {
  stateDir?: string | undefined;
  /** A state directory that this user may not read, so that it is unknown which cluster its daemon backs up. */
  forbiddenStateDir?: string | undefined;
  nats?: Readonly<Record<string, unknown>> | undefined;
}

const CLIENT_NAME = 'etcd-ops flush';

/** Asks a daemon or fleet to upload a cluster's backlog. The result says why changes may be missing, and is undefined if none are known. */
export async function requestFlush(
  { stateDir, nats }: CapturedBy,
  cluster: string,
  flush: FlushOptions,
): Promise<UnstoredChanges | undefined> {
  try {
    if (nats !== undefined) {
      await using bus = await connectAs('operator', nats);
      // A fleet may have a second NATS user for the account OPS.
      await using ops = opsOptions(nats) && (await connectAs('operator-ops', requestOptions(nats)));
      return await flushEvents(bus, cluster, { ...flush, ops });
    }
    if (stateDir === undefined) return undefined;
    // Without this file, no daemon is running. A daemon that stopped with a backlog has left a mark with the time.
    if (!existsSync(join(stateDir, 'nats.json'))) {
      const leftAt = new UnflushedMark(stateDir, cluster).read();
      const reason = 'the daemon stopped before its last delta was stored';
      return leftAt === undefined ? undefined : { reason, unreachable: stateDir, leftAt };
    }
    await using bus = await connectBus({ ...(await localDaemon(stateDir)), name: CLIENT_NAME });
    return await flushEvents(bus, cluster, flush);
  } catch (thrown) {
    const error = firstFailure(thrown);
    if (!isEtcdOpsError(error) || error.code === 'CANCELLED') throw error;
    return { reason: error.message, unreachable: stateDir ?? 'NATS' };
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
