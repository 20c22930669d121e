import { TAGGED_PIN_MS } from '@etcd-ops/actions/backup';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import {
  apiEndpoint,
  clusterSpecSchema,
  fleetAnswerSchema,
  fleetRequestSchema,
  liveRequestSchema,
  NodeWatch,
  pinAnswerSchema,
  pinRequestSchema,
  settingsAnswerSchema,
  settingsRequestSchema,
  viewAnswerSchema,
  viewRequestSchema,
  withWait,
  type ApiEndpoint,
  type ClusterSpec,
  type FleetAnswer,
  type FleetRequest,
  type LiveRequest,
  type SettingsAnswer,
  type ViewRequest,
} from '@etcd-ops/bus';
import { listingCacheOf, readRetentionRecords, repeatEvery, responseTimeout } from '@etcd-ops/core';
import { isSameRetention, type IdentityLoader, type ServiceContext } from '@etcd-ops/service-kit';
import { specOf } from '../accept-request.ts';
import type { ReadPart } from '../reads/read-parts.ts';
import { pageTimeoutMs, type ReadSessions, type Waiting } from '../reads/read-sessions.ts';
import { changePin } from './change-pin.ts';
import type { ClusterViews } from './cluster-views.ts';
import { isChange, type LiveClusters } from './live-clusters.ts';
import { memberPools } from './member-pools.ts';
import { ApplyReview } from './apply-review.ts';
import { OpenAlarms } from './open-alarms.ts';
import { LeaseReadings } from './lease-readings.ts';
import { FleetReader } from './read-fleet.ts';
import { RepositoryReader } from './read-repository.ts';
import { RepositoryReadings } from './repository-readings.ts';

const VALUE_LENGTH_MAX = 4_096;

/** Lists the settings of a cluster by their path, and marks those that have their default value. */
function listSettings(spec: ClusterSpec, restoreRoots: readonly string[]): SettingsAnswer {
  const { version, name, endpoints, store, managedBy = 'file' } = spec;
  // A spec with only the required fields gets the default for every other field.
  const defaults = new Map(flatten(clusterSpecSchema.parse({ version, name, endpoints, store })));
  const { version: _, managedBy: _by, ...given } = spec;
  const settings = flatten(given).map(([path, value]) => {
    const isRequired = ['name', 'endpoints', 'store'].includes(path.split('.')[0]!);
    return {
      name: path,
      value: value.slice(0, VALUE_LENGTH_MAX),
      isDefault: !isRequired && defaults.get(path) === value,
    };
  });
  return { cluster: name, managedBy, restoreRoots: [...restoreRoots], settings };
}

/** Lists the leaves of an object as pairs of a dotted path and a text, such as `['proof.enabled', 'true']`. */
function flatten(value: object, prefix = ''): [string, string][] {
  return Object.entries(value).flatMap(([name, inner]: [string, unknown]): [string, string][] => {
    const path = `${prefix}${name}`;
    if (typeof inner === 'object' && inner !== null && !Array.isArray(inner)) return flatten(inner, `${path}.`);
    const isText = typeof inner === 'string';
    const isPlainList = Array.isArray(inner) && inner.every((one) => typeof one !== 'object');
    return [[path, isText ? inner : isPlainList ? inner.join(', ') : JSON.stringify(inner)]];
  });
}

const compress = promisify(gzip);
const PINS_TIMEOUT_MS = 10_000;
const NODE_CHECK_PERIOD_MS = 5_000;

/** A function that handles an `etcdops.fleet` request within this process, without NATS. */
export type ReadFleet = (request: FleetRequest) => Promise<FleetAnswer>;

interface ConsoleContext {
  context: ServiceContext;
  identitiesAtHand: IdentityLoader;
  restoreRoots: readonly string[];
  /** Stops the background inspections and repairs of repositories when it is aborted. */
  stop: AbortSignal;
}

/** Creates the endpoints `etcdops.fleet`, `.settings` and `.pin`, which the console needs in addition to those of the command line. */
export function createConsoleApi({ context, identitiesAtHand, restoreRoots, stop }: ConsoleContext): {
  endpoints: ApiEndpoint[];
  readFleet: ReadFleet;
} {
  const alarms = new OpenAlarms(async (cluster) => {
    const store = await context.openStore(specOf(context, cluster).store);
    const { pins } = await readRetentionRecords(store, cluster, { signal: responseTimeout(PINS_TIMEOUT_MS) });
    return pins.map(({ record }) => record);
  });
  const repositories = new RepositoryReadings(() => new RepositoryReader(context, identitiesAtHand, stop), stop);
  // Inspect the repository right after a change of the spec, because the inspection is what records a changed retention policy. Otherwise,
  // for an idle cluster, the warning about a pending retention change would appear or disappear ten minutes late.
  const unsubscribe = context.clusters.subscribe((change) => {
    if (change.kind === 'changed' && !isSameRetention(change.spec.retention, change.previous.retention)) {
      repositories.forget(change.spec.name);
    }
    if (change.kind === 'removed') repositories.remove(change.spec.name);
  });
  stop.addEventListener('abort', unsubscribe, { once: true });
  const fleet = new FleetReader(context, () => context.clusters.all(), alarms, {
    repositories,
    leases: new LeaseReadings(context),
  });
  void fleet.reconcile(stop);
  const applyReview = new ApplyReview(context, stop);
  const natsNodes = new NodeWatch();
  const clusterNames = (): string[] => context.clusters.all().map(({ name }) => name);
  void repeatEvery(() => natsNodes.look(context, clusterNames()), {
    everyMs: NODE_CHECK_PERIOD_MS,
    atOnce: true,
    signal: stop,
  });
  const readFleet: ReadFleet = async ({ after, confirm }) => ({
    ...(await fleet.page(after, confirm)),
    ...(await applyReview.read()),
    ...(natsNodes.degraded && { degradedNodes: natsNodes.degraded }),
  });
  const endpoints = [
    apiEndpoint({
      name: 'fleet',
      description: 'Lists a summary of each cluster',
      request: fleetRequestSchema,
      answer: fleetAnswerSchema,
      handler: readFleet,
    }),
    apiEndpoint({
      name: 'settings',
      description: 'Shows the settings of a cluster, and which of them are defaults',
      request: settingsRequestSchema,
      answer: settingsAnswerSchema,
      handler: async ({ cluster }) => {
        const settings = listSettings(specOf(context, cluster), restoreRoots);
        // Search NATS for the instances of this service that run on the etcd members' hosts. If the search fails, return the settings
        // without those instances.
        const pools = await memberPools(context, cluster).catch(() => []);
        return pools.length === 0 ? settings : { ...settings, memberPools: pools };
      },
    }),
    apiEndpoint({
      name: 'pin',
      description: 'Pins a point in time, which protects its backups from automatic deletion, or releases a pin',
      request: pinRequestSchema,
      answer: pinAnswerSchema,
      timeoutOf: ({ tag }) => (tag === undefined ? undefined : TAGGED_PIN_MS),
      handler: async (request, { signal }) => {
        const identities = await identitiesAtHand(request.cluster);
        const answer = await changePin(request, { context, identities, signal });
        // The pins have changed, so drop everything that is cached about them.
        listingCacheOf(await context.openStore(specOf(context, request.cluster).store), request.cluster).expire();
        alarms.forget(request.cluster);
        repositories.forget(request.cluster);
        return answer;
      },
    }),
  ];
  return { endpoints, readFleet };
}

/**
 * Serves `etcdops.view`, through which the web console browses backups. Any instance of this service may answer the console's first
 * request. The reply's field `reader` identifies a NATS subject of the instance that answered. The console sends further requests to that
 * subject, so that they reach the instance that already has the revision open.
 */
export function createViewsApi(sessions: ReadSessions, views: ClusterViews): ApiEndpoint[] {
  const reader = `view.${sessions.reader}`;
  const endpoint = {
    description: 'Reads backups for the pages of the console',
    request: withWait(viewRequestSchema),
    timeoutOf: pageTimeoutMs,
    answer: viewAnswerSchema,
    handler: async ({ wait, ...request }: ViewRequest & Waiting) =>
      await sessions.begin('view', () => partsOf(request), { wait }),
  };
  async function* partsOf(request: ViewRequest): AsyncGenerator<ReadPart, void, undefined> {
    const view = await views.read(request);
    yield { facts: { reader } };
    yield await gzippedPart(view);
  }
  return [
    apiEndpoint<ViewRequest & Waiting, unknown>({ ...endpoint, name: 'view' }),
    apiEndpoint<ViewRequest & Waiting, unknown>({ ...endpoint, name: 'view-here', subject: reader }),
  ];
}

/** Serves `etcdops.live`, through which the web console reads and edits running clusters. */
export function createLiveApi(sessions: ReadSessions, clusters: LiveClusters): ApiEndpoint {
  async function* partsOf(request: LiveRequest, signal: AbortSignal): AsyncGenerator<ReadPart, void, undefined> {
    yield await gzippedPart(await clusters.answer(request, signal));
  }
  return apiEndpoint<LiveRequest & Waiting, unknown>({
    name: 'live',
    description: 'Reads and edits running clusters for the pages of the console',
    request: withWait(liveRequestSchema),
    timeoutOf: pageTimeoutMs,
    answer: viewAnswerSchema,
    handler: async ({ wait, ...request }) =>
      await sessions.begin('view', ({ signal }) => partsOf(request, signal), {
        isChange: isChange(request.call),
        wait,
      }),
  });
}

async function gzippedPart(answer: unknown): Promise<ReadPart> {
  return { list: 'parts', entry: {}, bytes: { json: await compress(JSON.stringify(answer)) } };
}
