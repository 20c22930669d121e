import { setFlagsFromString } from 'node:v8';
import type { Bus } from '@etcd-ops/bus';
import { consolePages } from '@etcd-ops/console';
import {
  createGateway,
  FleetLines,
  gatewaySettings,
  listenFor,
  RemoteReads,
  type FleetConnection,
  type Gateway,
  type GatewaySettings,
} from '@etcd-ops/gateway';
import {
  etcdOpsVersion,
  retry,
  runMain,
  whenAborted,
  type ConnectAs,
  type Service,
  type ServiceContext,
} from '@etcd-ops/service-kit';
import { describeWithDetails } from '@etcd-ops/texts/failures';
import { addWriter } from './add-writer.ts';
import { auditLog } from './audit-log.ts';
import { openSignIn } from './open-sign-in.ts';

/** Implements `etcd-ops service gateway`, which serves the console of a fleet to signed-in users. Never returns. */
export async function runGateway(): Promise<never> {
  // Limit the growth of the heap. By default, V8 lets the heap double between two garbage collections. When the gateway lists a thousand
  // clusters, that default costs 20 MB within seconds.
  setFlagsFromString('--heap-growing-percent=25');
  return await runMain({
    name: 'gateway',
    settings: gatewaySettings,
    create: createGatewayService,
    // The gateway's NATS user may not read the cluster specs. It gets all information about clusters from the restorer service.
    readsClusters: false,
  });
}

/**
 * Creates the gateway service. It is stateless, because users, revoked sessions and the audit log are kept in NATS. Any number of replicas
 * may therefore run.
 */
function createGatewayService(
  { ops: bus, logger }: ServiceContext,
  settings: GatewaySettings,
  connectAs: ConnectAs,
): Service {
  let address: string | undefined;
  return {
    name: 'gateway',
    async run(signal) {
      await using opened = new AsyncDisposableStack();
      const signIn = await openSignIn(settings.gatewayAccessFile, bus, opened);
      const lines = new FleetLines(bus);
      const location = `nats://${bus.nc.getServer()}`;
      const flags = ['--nats', location];
      const fleet: FleetConnection = { bus, absence: 'WRITER_MISSING', lines, flags, nats: { servers: [location] } };
      opened.defer(async () => await fleet.writer?.close());
      const { failure } = await addWriter(fleet, connectWriter(settings, connectAs), { signal });
      const create = async (): Promise<Gateway> =>
        await createGateway({
          signIn,
          audit: auditLog({ hasUsers: true, bus }),
          version: etcdOpsVersion(),
          pages: consolePages(),
          reads: new RemoteReads({ bus, lines, location, flags }),
          fleet,
          describeFailure: (language, error) => describeWithDetails(error, language),
          onFault: (error) => logger.warn('console-fault', { error }),
          onCertificateFailure: (error) => logger.warn('console-certificate-refused', { error }),
        });
      // Wait for the restorer service. Some console roles are limited to clusters with certain labels, and only that service can supply the
      // labels.
      const onRetry = ({ error }: { error: unknown }): void => logger.warn('console-waits', { error });
      const gateway = opened.use(await retry(create, { signal, onRetry }));
      address = await listenFor(gateway, signIn!.config);
      logger.info('console-served', { address });
      await Promise.race([whenAborted(signal), failure]);
    },
    health: () => ({
      live: true,
      ready: address !== undefined && bus.connected,
      detail: address === undefined ? 'starting' : bus.connected ? `serving ${address}` : 'connecting to NATS',
    }),
  };
}

/** Opens the second NATS connection, whose user may reach live etcd clusters. Without that user, the console shows only backups. */
async function connectWriter(settings: GatewaySettings, connectAs: ConnectAs): Promise<Bus | undefined> {
  const access = {
    nkeyFile: settings.gatewayWriterNkeyFile,
    credsFile: settings.gatewayWriterCredsFile,
    user: settings.gatewayWriterUser,
    passwordFile: settings.gatewayWriterPasswordFile,
    tokenFile: settings.gatewayWriterTokenFile,
  };
  if (Object.values(access).every((value) => value === undefined)) return undefined;
  return await connectAs({ name: 'gateway-writer', ...access });
}
