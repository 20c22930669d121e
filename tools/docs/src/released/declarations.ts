import { MESSAGES, ROLES } from '@etcd-ops/bus';
import { ERROR_CODES } from '@etcd-ops/core';
import { accessConfigSchema, createGateway, FileUsers, type FleetConnection } from '@etcd-ops/gateway';
import { resourceDefinitions } from '@etcd-ops/operator';
import { environmentName, LOG_EVENTS } from '@etcd-ops/service-kit';
import { declaredMetrics } from '../declared-metrics.ts';
import { SERVICE_SETTINGS } from '../settings-page.ts';
import type { Declarations, JsonSchema } from './interfaces.ts';

interface Definition {
  spec: { names: { kind: string }; versions: { schema: { openAPIV3Schema: JsonSchema } }[] };
}

/** Returns the public interfaces that this checkout declares. */
export async function readDeclarations(): Promise<Declarations> {
  const definitions = Object.values(resourceDefinitions()) as Definition[];
  return {
    messages: MESSAGES,
    roles: ROLES,
    routes: await readRoutes(),
    resources: Object.fromEntries(
      definitions.map(({ spec }) => [
        spec.names.kind,
        { anyOf: spec.versions.map((one) => one.schema.openAPIV3Schema) },
      ]),
    ),
    variables: Object.fromEntries(
      SERVICE_SETTINGS.map(([service, { shape }]) => [service, Object.keys(shape).map((key) => environmentName(key))]),
    ),
    logEvents: Object.values(LOG_EVENTS).flatMap((events) => Object.keys(events)),
    metrics: declaredMetrics().flatMap(({ metrics }) => metrics),
    errors: ERROR_CODES,
  };
}

/**
 * Returns the gateway's routes. The gateway has all routes only with a fleet and sign-in configured. It never listens here, so neither has
 * to work.
 */
async function readRoutes(): Promise<Declarations['routes']> {
  const subscribe = () => ({ closed: Promise.resolve(), unsubscribe: () => undefined });
  await using gateway = await createGateway({
    reads: new Proxy({} as never, { get: () => async () => undefined }),
    fleet: {
      lines: { read: async () => ({ atMs: 0, clusters: [] }) },
      flags: [],
      bus: { nc: { subscribe } },
    } as unknown as FleetConnection,
    signIn: { config: accessConfigSchema.parse({}), users: new FileUsers('/nowhere/users.json') },
    version: '0.0.0',
    onFault: () => undefined,
    describeFailure: (_language, { message, remedy }) => ({ message, why: message, remedy }),
  });
  await gateway.app.ready();
  return gateway.app.swagger().paths as Declarations['routes'];
}
