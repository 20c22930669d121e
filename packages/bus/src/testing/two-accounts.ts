import { natsOrSkip, startNats, type TestNats } from '@etcd-ops/test-kit';
import { connectBus, type Bus } from '../connection.ts';
import { renderAccounts } from '../rights/render-config.ts';
import { inboxPrefix } from '../rights/roles.ts';

const password = (role: string): string => `password-of-${role}`;

/** The accounts and permissions of deploy/nats. */
const TWO_ACCOUNTS = {
  config: renderAccounts({ credentialOf: ({ name }) => ({ password: JSON.stringify(password(name)) }) }),
  access: { user: 'operator', pass: password('operator') },
};

export function startTwoAccounts(version: string): Promise<TestNats> {
  return startNats({ ...TWO_ACCOUNTS, version });
}

export function twoAccountsOrSkip(context: Parameters<typeof natsOrSkip>[0], version: string): Promise<TestNats> {
  return natsOrSkip(context, version, TWO_ACCOUNTS);
}

/** Connects as one of the roles. */
export function connectAs(server: { url: string }, role: string, requestTimeoutMs = 10_000): Promise<Bus> {
  return connectBus({
    url: server.url,
    name: role,
    user: role,
    pass: password(role),
    inboxPrefix: inboxPrefix(role),
    requestTimeoutMs,
  });
}

/** Permission errors of a connection, such as `publish etcdops.restore`; the list grows as they arrive. */
export function refusalsOf(bus: Bus): string[] {
  const refused: string[] = [];
  void (async () => {
    for await (const status of bus.nc.status()) {
      const { permissionContext: context } = status as { permissionContext?: { operation: string; subject: string } };
      if (context !== undefined) refused.push(`${context.operation} ${context.subject}`);
    }
  })();
  return refused;
}
