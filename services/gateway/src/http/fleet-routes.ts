import type { Bus } from '@etcd-ops/bus';
import { fleetSchema, type Fleet } from '@etcd-ops/http-api';
import type { FastifyRequest } from 'fastify';
import type { FastifyPluginAsyncZod } from 'fastify-type-provider-zod';
import type { Describe, Wording } from '../fleet/describe-fleet.ts';
import type { FleetLines } from '../fleet/fleet-lines.ts';
import type { NatsReach } from '../fleet/nats-command.ts';
import type { NearbyClusters } from '../fleet/nearby-clusters.ts';
import type { CommandReach } from '../fleet/restore-request.ts';
import { FleetResponseCache } from '../fleet/written-fleet.ts';
import { acceptsGzip } from './accepts-gzip.ts';
import { answer } from './answers.ts';
import { languageOf, type DescribeFailure } from './problems.ts';
import type { RefusalCode } from './refusal.ts';
import { clusterScope } from './cluster-scope.ts';

/** The running fleet behind a gateway. */
export interface FleetConnection {
  bus: Bus;
  /** The NATS connection that may request reads and writes on running clusters. It is absent by default, and may be set later. */
  writer?: Bus | undefined;
  /** The error to return if a request needs access to a running etcd, but the NATS connection `writer` is not set. */
  absence?: RefusalCode;
  /** The cached status reports of all clusters. */
  lines: FleetLines;
  /** The flags that a printed command needs to connect to the same NATS, such as `--nats nats://...`. */
  flags: readonly string[];
  /** The connection settings for a printed `nats` command. They are absent for a daemon's private NATS. */
  nats?: NatsReach | undefined;
  /** Direct access to the stores and endpoints of a daemon's clusters. It is set if the console runs on the same host as that daemon. */
  nearby?: NearbyClusters | undefined;
}

/**
 * Returns the connection flags for a command that the console prints. These are the flags for the cluster's store if it is known, and
 * otherwise the flags for NATS.
 */
export function commandReach(
  { flags, nats, nearby }: Pick<FleetConnection, 'flags' | 'nats' | 'nearby'>,
  cluster: string,
): CommandReach {
  const store = nearby?.flags(cluster)?.store;
  return store === undefined ? { flags, nats } : { flags: store };
}

export interface FleetRoutesOptions extends FleetConnection {
  describeFailure: DescribeFailure;
}

/** Routes of the pages about running clusters. */
export function fleetRoutes(options: FleetRoutesOptions): FastifyPluginAsyncZod {
  const { lines } = options;
  const responseCache = new FleetResponseCache();
  return async (app) => {
    app.get(
      '/fleet',
      {
        config: { needs: 'see', values: 'none', clusters: 'permitted' },
        schema: answer('Lists the state of every cluster, worst first', fleetSchema),
      },
      async (request, reply) => {
        const { headers } = request;
        const isCompressed = acceptsGzip(request);
        const body = await responseCache.of(await lines.read(), wordingFor(headers, options), {
          narrow: clusterScope(request).narrow,
          isCompressed,
        });
        if (isCompressed) void reply.header('content-encoding', 'gzip');
        // The body is already serialised JSON that matches the schema.
        return await reply.type('application/json').send(body as unknown as Fleet);
      },
    );
  };
}

export function wordingFor(
  headers: FastifyRequest['headers'],
  { describeFailure, flags }: FleetRoutesOptions,
): Wording {
  return { describe: describeFor(headers, describeFailure), language: languageOf(headers['accept-language']), flags };
}

/** Describes errors in the language of a request. */
export function describeFor(headers: FastifyRequest['headers'], describeFailure: DescribeFailure): Describe {
  const language = languageOf(headers['accept-language']);
  return (error) => describeFailure(language, error);
}
