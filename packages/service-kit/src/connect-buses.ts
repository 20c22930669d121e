import { connectBus, inboxPrefix, type Bus, type BusOptions } from '@etcd-ops/bus';
import type { BaseSettings } from './config/base-settings.ts';
import type { Logger } from './logger.ts';
import { orCancelled } from './or-cancelled.ts';
import type { Redaction } from './redaction.ts';
import { retry } from './retry.ts';

/** The suffix of the connection's name when a service connects to the NATS account OPS, which carries requests from users. */
const OPS_SUFFIX = '-ops';

export interface Buses extends AsyncDisposable {
  /** The NATS connection over which the services communicate with each other. */
  bus: Bus;
  /**
   * The connection to the OPS account of NATS, which carries requests from users. If no OPS account is configured, this is the same
   * connection as `bus`.
   */
  ops: Bus;
}

export interface ConnectBusesOptions {
  name: string;
  logger: Logger;
  redaction: Redaction;
  signal: AbortSignal;
}

/** Connects with the given settings, and waits while NATS is down. Throws CONFIG_INVALID or CANCELLED. */
export async function connectBuses(settings: BaseSettings, options: ConnectBusesOptions): Promise<Buses> {
  await using opened = new AsyncDisposableStack();
  const open = async (who: NatsUser): Promise<Bus> => {
    const bus = await connect(who, settings, options);
    opened.defer(() => bus.close());
    return bus;
  };
  const { natsTokenFile, natsUser, natsPasswordFile, natsCredsFile, natsNkeyFile } = settings;
  const coreUser = {
    tokenFile: natsTokenFile,
    user: natsUser,
    passwordFile: natsPasswordFile,
    credsFile: natsCredsFile,
    nkeyFile: natsNkeyFile,
  };
  const bus = await open({ ...coreUser, name: options.name });
  if (crossesPodsInPlainText(settings.natsUrl, bus.nc.info)) options.logger.warn('nats-without-tls', {});
  const opsUser = configuredOpsUser(settings);
  const buses = {
    bus,
    ops: opsUser === undefined ? bus : await open({ ...opsUser, name: `${options.name}${OPS_SUFFIX}` }),
  };
  // Until here, a failure closes what has been opened. From here on, the caller closes the connections.
  const kept = opened.move();
  return { ...buses, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

/** Returns whether NATS is a Kubernetes Service that offers no TLS. The client uses TLS whenever the server offers it. */
function crossesPodsInPlainText(url: string, info: Bus['nc']['info']): boolean {
  return /\.svc\b/.test(url) && info?.tls_required !== true && info?.tls_available !== true;
}

/** A user of NATS, with its secret in a file. */
export interface NatsUser {
  name: string;
  /** The URL of the NATS server. The default is the server that the service uses for its main connection. */
  url?: string | undefined;
  tokenFile: string | undefined;
  user: string | undefined;
  passwordFile: string | undefined;
  credsFile: string | undefined;
  nkeyFile: string | undefined;
}

/** Opens an additional NATS connection for a service, as a different user. The caller closes it. */
export type ConnectAs = (user: NatsUser) => Promise<Bus>;

function configuredOpsUser(settings: BaseSettings): Omit<NatsUser, 'name'> | undefined {
  const user = {
    url: settings.natsOpsUrl,
    tokenFile: settings.natsOpsTokenFile,
    user: settings.natsOpsUser,
    passwordFile: settings.natsOpsPasswordFile,
    credsFile: settings.natsOpsCredsFile,
    nkeyFile: settings.natsOpsNkeyFile,
  };
  return Object.values(user).every((value) => value === undefined) ? undefined : user;
}

/** Connects to NATS as one user, and retries while NATS is down. */
export async function connect(who: NatsUser, settings: BaseSettings, options: ConnectBusesOptions): Promise<Bus> {
  const { name, url = settings.natsUrl, tokenFile, user, passwordFile, credsFile, nkeyFile } = who;
  const access: BusOptions = {
    url: url.split(',').map((one) => one.trim()),
    name,
    inboxPrefix: inboxPrefix(name),
    onSecret: (secret) => options.redaction.add(secret),
    ...(tokenFile === undefined ? {} : { tokenFile }),
    ...(user === undefined ? {} : { user }),
    ...(passwordFile === undefined ? {} : { passwordFile }),
    ...(credsFile === undefined ? {} : { credsFile }),
    ...(nkeyFile === undefined ? {} : { nkeyFile }),
    ...tlsOptions(settings),
  };
  const connecting = retry(() => connectBus(access), {
    signal: options.signal,
    onRetry: ({ error, delayMs }) => options.logger.warn('nats-awaited', { error, delayMs, user: name }),
  });
  return await orCancelled(connecting, options.signal);
}

function tlsOptions({ natsCaFile, natsCertFile, natsKeyFile }: BaseSettings): Pick<BusOptions, 'tls'> {
  const tls = {
    ...(natsCaFile === undefined ? {} : { caFile: natsCaFile }),
    ...(natsCertFile === undefined ? {} : { certFile: natsCertFile }),
    ...(natsKeyFile === undefined ? {} : { keyFile: natsKeyFile }),
  };
  return Object.keys(tls).length === 0 ? {} : { tls };
}
