import { connectBus, inboxPrefix, type Bus } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { inboxRole, natsAccess, type NatsOptions } from './nats-access.ts';
import { type OpsOptions, requestOptions } from './ops-options.ts';
import type { NatsAccess } from './start-daemon.ts';

/**
 * Connects to the services of a fleet that answer operators' requests.
 * @throws EtcdOpsError USAGE without --nats, BUS_UNREACHABLE.
 */
export async function connectRequests(options: NatsOptions & OpsOptions): Promise<Bus> {
  const asked = requestOptions(options);
  const access = natsAccess(asked);
  if (access === undefined) {
    throw new EtcdOpsError('USAGE', {
      message: { en: 'No NATS server was specified with --nats', zh: '--nats 没有指明服务器' },
    });
  }
  const role = inboxRole(asked, 'operator-ops');
  return await connectTo({ ...access, ...(role === undefined ? {} : { inboxPrefix: inboxPrefix(role) }) });
}

export async function connectTo(access: NatsAccess): Promise<Bus> {
  return await connectBus({ ...access, name: 'etcd-ops change' });
}
