import { randomBytes } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { Server } from 'node:https';
import { stretched } from '@etcd-ops/core';
import { ProgressMemory } from '@etcd-ops/service-kit/progress';
import type { SavedFlags } from '@etcd-ops/texts';
import fastify, { type FastifyInstance, type FastifyRequest } from 'fastify';
import { serializerCompiler, validatorCompiler } from 'fastify-type-provider-zod';
import type { Reads } from '@etcd-ops/actions/browse';
import { ClusterLabels } from '../fleet/cluster-labels.ts';
import { RemoteLive } from '../fleet/remote-live.ts';
import type { LiveCluster } from '@etcd-ops/actions/live';
import { auditRoutes, RecentActions, storedActions } from './audit-routes.ts';
import { recordActions, type Audit } from './audit.ts';
import { basePathOf, withoutBase } from './base-path.ts';
import { describeApi } from './describe-api.ts';
import { clusterRoutes } from './cluster-routes.ts';
import { fleetRoutes, type FleetConnection } from './fleet-routes.ts';
import { guard, type Access } from './guard.ts';
import { keptTextRoutes } from './kept-text-routes.ts';
import { LinkAccess } from './link-access.ts';
import { followTlsFiles, readTlsPair } from './listen.ts';
import { liveAdminRoutes } from './live-admin-routes.ts';
import { liveRoutes, type LiveClusters } from './live-routes.ts';
import { translateWarnings } from './local-warnings.ts';
import { languageOf, problemOf, problemPage, type DescribeFailure } from './problems.ts';
import { HttpProblem } from './refusal.ts';
import type { DeclaredRoute } from './route-access.ts';
import { taskRoutes } from './task-routes.ts';
import { rollbackRoutes } from './rollback-routes.ts';
import { undeleteRoutes } from './undelete-routes.ts';
import { verdictRoutes, type ReadVerdict } from './verdict-routes.ts';
import { routes } from './routes.ts';
import { servePages } from './serve-pages.ts';
import { sessionRoutes } from './session-routes.ts';
import { snapshotRoutes } from './snapshot-routes.ts';
import { SignInAccess, type SignInOptions } from './sign-in-access.ts';
import type { KubeTarget } from '../undo/kube-target.ts';
import { PlanSeal } from '../undo/plan-seal.ts';

export interface GatewayOptions {
  reads: Reads;
  /** The fleet from which `reads` gets its data. It is undefined if repositories or files are read directly. */
  fleet?: FleetConnection | undefined;
  /** The running clusters that this process connects to. The connections are closed with the server. */
  live?: ReadonlyMap<string, LiveCluster>;
  /** The Kubernetes API server through which this process restores deleted objects. */
  kubeTarget?: KubeTarget | undefined;
  /** The flags that the pages omit from suggested commands. The commands in API responses keep all their flags. */
  savedFlags?: SavedFlags | undefined;
  readVerdict?: ReadVerdict | undefined;
  version: string;
  /** The directory of the built pages. Without it, only the API is served. */
  pages?: string | undefined;
  /** The sign-in settings. Without them, a browser has access only if it runs on this machine and has opened a one-time link. */
  signIn?: SignInOptions | undefined;
  audit?: Audit | undefined;
  describeFailure: DescribeFailure;
  /** Called for failures that are bugs of this program. */
  onFault: (error: unknown) => void;
  /** Called when a renewed TLS certificate cannot be used. It is called only once for each distinct error. */
  onCertificateFailure?: (error: unknown) => void;
}

export interface Gateway extends AsyncDisposable {
  app: FastifyInstance;
  /** Returns the path of a new one-time link, including its secret. */
  newLink(): string;
  rights: readonly DeclaredRoute[];
}

/** The maximum size of the request headers. It is large because URLs contain etcd keys, which may be long. */
const HEADER_BYTES_MAX = 512 * 1024;
/**
 * The time in which a client must send a whole request, so that anonymous clients cannot keep unfinished requests in memory. The largest
 * body, of 4 MiB, arrives in time at 300 kbit/s. The response may take any time (Node's documentation of `server.requestTimeout`).
 * The headers must arrive within one minute, which is Node's default. A client that misses either limit gets 408 and is disconnected.
 */
const REQUEST_TIMEOUT_MS = 120_000;
const TIMEOUT_CHECK_MS = 5_000;
const SECRET_BYTES = 32;

/** Creates the HTTP server of the web console, without listening. It logs no requests, because URLs contain etcd keys. */
export async function createGateway(options: GatewayOptions): Promise<Gateway> {
  const {
    reads,
    fleet,
    live: directClusters = new Map(),
    version,
    pages,
    signIn,
    audit,
    describeFailure,
    onFault,
  } = options;
  // Everything in `opened` is closed if the setup fails. Otherwise it is handed to the returned gateway.
  await using opened = new AsyncDisposableStack();
  opened.use(reads);
  for (const cluster of directClusters.values()) opened.use(cluster);
  const links = opened.use(new LinkAccess());
  // A grant can select clusters by their labels.
  const labels =
    fleet === undefined || signIn === undefined ? undefined : opened.use(await ClusterLabels.open(fleet.lines));
  const access: Access =
    signIn === undefined
      ? links
      : opened.use(await SignInAccess.open({ labelsOf: (cluster) => labels?.of(cluster), ...signIn }));
  const live = liveClusters(directClusters, fleet);
  // The seal encrypts the digests of planned undeletes and rollbacks, which browsers send back to confirm a plan.
  const seal = new PlanSeal(access.secret ?? randomBytes(SECRET_BYTES).toString('hex'));
  const base = basePathOf(signIn?.config.url);
  const app = await createApp(signIn?.config, { opened, onFailure: options.onCertificateFailure });
  app.decorateRequest('problemOf', function (this: FastifyRequest, error: unknown) {
    const problem = problemOf(error, languageOf(this.headers['accept-language']), describeFailure);
    if (problem.code === 'FAULT') onFault(error);
    return problem;
  });
  app.setErrorHandler(async (error, request, reply) => {
    const problem = request.problemOf(error);
    request.problemCode = problem.code;
    // A browser that navigates to a page gets the error as HTML.
    if (request.headers.accept?.startsWith('text/html') === true) {
      return reply
        .code(problem.status)
        .type('text/html')
        .serializer(String)
        .send(problemPage(problem, languageOf(request.headers['accept-language']), base));
    }
    return reply.code(problem.status).type('application/problem+json').serializer(JSON.stringify).send(problem);
  });
  app.setNotFoundHandler(() => {
    throw new HttpProblem('NOT_FOUND');
  });
  translateWarnings(app);
  const recent = new RecentActions();
  recordActions(app, (line, kind) => {
    recent.add(line);
    audit?.(line, kind);
  });
  const rights = await guard(app, access);
  // On the host of a daemon (`nearby`), the settings of the cluster are loaded before any of its routes runs.
  app.addHook('preHandler', async ({ params, routeOptions }) => {
    const { cluster } = (params ?? {}) as { cluster?: string };
    if (cluster !== undefined && routeOptions.config.isWithoutDaemon !== true) await fleet?.nearby?.prepare(cluster);
  });
  await describeApi(app, version);
  await access.addRoutes(app);
  await app.register(sessionRoutes(access, fleet?.lines, options.savedFlags), { prefix: '/api/v1' });
  await app.register(routes(reads), { prefix: '/api/v1' });
  await app.register(keptTextRoutes(), { prefix: '/api/v1' });
  const trail = fleet === undefined || signIn === undefined ? recent : storedActions(fleet.bus);
  await app.register(auditRoutes(trail), { prefix: '/api/v1' });
  await app.register(snapshotRoutes(reads), { prefix: '/api/v1/clusters/:cluster/moments/:moment' });
  await app.register(undeleteRoutes({ reads, clusters: live, seal, kubeTarget: options.kubeTarget }), {
    prefix: '/api/v1/clusters/:cluster/moments/:moment',
  });
  await app.register(rollbackRoutes(live, seal), { prefix: '/api/v1/clusters/:cluster/moments/:moment' });
  await app.register(verdictRoutes(options.readVerdict), { prefix: '/api/v1/clusters/:cluster' });
  if (fleet !== undefined) {
    const fleetOptions = { ...fleet, reads, describeFailure, progress: opened.use(new ProgressMemory(fleet.bus)) };
    await app.register(taskRoutes(fleetOptions), { prefix: '/api/v1' });
    await app.register(fleetRoutes(fleetOptions), { prefix: '/api/v1' });
    await app.register(clusterRoutes(fleetOptions), { prefix: '/api/v1/clusters/:cluster' });
  }
  await app.register(liveRoutes(live, reads), { prefix: '/api/v1/clusters/:cluster/live' });
  await app.register(liveAdminRoutes(live), { prefix: '/api/v1/clusters/:cluster/live' });
  // The list has the API requests that the first page needs, so that the browser can preload them.
  if (pages !== undefined) {
    await servePages(
      app,
      pages,
      ['/api/v1/session?', fleet === undefined ? '/api/v1/clusters?' : '/api/v1/fleet?'],
      base,
    );
  }
  const resources = opened.move();
  return {
    app,
    rights,
    newLink: () => links.newLink(),
    [Symbol.asyncDispose]: async () => await resources.disposeAsync(),
  };
}

/**
 * Returns access to the running clusters. If this process has no direct connection to a cluster, it sends its requests through the fleet's
 * restorer service. That requires the NATS connection `fleet.writer`, which may be set later.
 */
function liveClusters(
  directClusters: ReadonlyMap<string, LiveCluster>,
  fleet: FleetConnection | undefined,
): LiveClusters {
  const { flags = [], absence = 'CLUSTER_NOT_REACHED' } = fleet ?? {};
  const remote = (cluster: string): RemoteLive | undefined => {
    const writer = fleet?.writer;
    return writer === undefined ? undefined : new RemoteLive(cluster, { writer, flags });
  };
  return {
    get: (cluster) => directClusters.get(cluster) ?? fleet?.nearby?.live(cluster) ?? remote(cluster),
    flagsOf: (cluster) => directClusters.get(cluster)?.flags ?? fleet?.nearby?.flags(cluster)?.etcd ?? [],
    commandUses: (cluster) => {
      if (fleet?.nearby?.flags(cluster) !== undefined) return 'endpoints';
      // Says how a printed command reaches the cluster: through NATS, through etcd's endpoints, or not at all.
      return fleet?.nats !== undefined ? 'nats' : directClusters.has(cluster) ? 'endpoints' : undefined;
    },
    absence,
  };
}

async function createApp(
  config: SignInOptions['config'] | undefined,
  { opened, onFailure }: { opened: AsyncDisposableStack; onFailure: GatewayOptions['onCertificateFailure'] },
): Promise<FastifyInstance> {
  const { tls, proxies = [] } = config ?? {};
  const pair = tls === undefined ? undefined : await readTlsPair(tls);
  const base = basePathOf(config?.url);
  const settings = {
    rewriteUrl: ({ url = '/' }: IncomingMessage) => withoutBase(url, base),
    logger: false,
    forceCloseConnections: true,
    requestTimeout: stretched(REQUEST_TIMEOUT_MS),
    // Trust only the configured proxies, because other senders could forge the address and protocol of a request.
    trustProxy: proxies.length > 0 && proxies,
    routerOptions: { maxParamLength: 1_000, ignoreTrailingSlash: true },
  };
  const http = { maxHeaderSize: HEADER_BYTES_MAX, connectionsCheckingInterval: TIMEOUT_CHECK_MS };
  const app = (pair === undefined
    ? fastify({ ...settings, http })
    : fastify({ ...settings, https: { ...http, ...pair } })) as unknown as FastifyInstance;
  opened.defer(async () => await app.close());
  if (tls !== undefined && pair !== undefined) {
    opened.use(followTlsFiles(app.server as unknown as Server, tls, pair, { onFailure }));
  }
  app.setValidatorCompiler(validatorCompiler);
  app.setSerializerCompiler(serializerCompiler);
  return app;
}
