import { setTimeout as delay } from 'node:timers/promises';
import { eventually } from '@etcd-ops/test-kit';
import { SERVICE_NAMES } from '../../world/service-process.ts';
import { BACKUP_MACHINE, LASTING, type FleetStage } from './fleet-stage.ts';
import { newest, OF_LOSS, OF_REFUSAL, REFUSAL_RULE_MS, refuseUploads } from './host-faults.ts';
import { WAIT } from './host-stage.ts';
import { LEASE_MS, NOTIFY_MS, PROBE_MS, RULE_MS, UNSTORED_MS } from './limits.ts';
import { limitsOn, RULES, WEBHOOK } from './observers.ts';
import { WATCHER_KEY_ID } from './services.ts';
import type { Fault } from './stage.ts';
import { WORKSTATION } from './workstation.ts';

/** A watcher in a crash loop lives this long. It is too short for its requests to time out, so it records no failure. */
const LIFE_MS = 10_000;
const OF_NO_CAPTURE = ['not-stored', 'not-captured', 'service-missing', 'no-daemon', 'EtcdOpsNotCaptured'];
const WITHOUT_CAPTURE = {
  ids: OF_NO_CAPTURE,
  clusters: LASTING,
  limitsMs: {
    ...limitsOn(BACKUP_MACHINE, UNSTORED_MS),
    ...limitsOn(WORKSTATION, LEASE_MS),
    [WEBHOOK]: UNSTORED_MS + NOTIFY_MS,
    [RULES]: UNSTORED_MS + RULE_MS.problem,
  },
};

/** The real faults of a fleet. */
export const FLEET_FAULTS = {
  'all-services-die': {
    strike: ({ services }) => Promise.all(SERVICE_NAMES.map((name) => services.stop(name, 'SIGKILL'))),
    ids: [...OF_NO_CAPTURE, 'EtcdOpsServiceDown'],
    clusters: LASTING,
    limitsMs: { ...limitsOn(BACKUP_MACHINE, 0), ...limitsOn(WORKSTATION, LEASE_MS), [RULES]: RULE_MS.down },
    mayNotKnow: [`the console on ${BACKUP_MACHINE}`],
  },
  'watcher-hangs': {
    async strike(fleet) {
      await startStalledWatcher(fleet);
      fleet.services.freeze('watcher');
    },
    ...WITHOUT_CAPTURE,
    // A frozen process does not answer Prometheus either.
    ids: [...OF_NO_CAPTURE, 'EtcdOpsServiceDown'],
  },
  'watcher-keeps-crashing': {
    async strike(fleet) {
      await startStalledWatcher(fleet);
      const over = new AbortController();
      const crashing = keepCrashing(fleet, over.signal);
      fleet.owned.defer(async () => {
        over.abort();
        await crashing;
      });
    },
    ...WITHOUT_CAPTURE,
  },
  'fleet-store-refuses': {
    strike: ({ s3 }) => refuseUploads(s3),
    ids: OF_REFUSAL,
    clusters: [LASTING[0]],
    limitsMs: {
      ...limitsOn(BACKUP_MACHINE, 0),
      ...limitsOn(WORKSTATION, LEASE_MS),
      [WEBHOOK]: NOTIFY_MS,
      [RULES]: REFUSAL_RULE_MS,
    },
  },
  'fleet-full-is-deleted': {
    strike({ s3, oracle }) {
      oracle.noteDeletion();
      return Promise.resolve(s3.bucket.remove(newest(s3, /^busy-1\/.*\/full\/.*\.db(?:\.zst|\.gz)?$/)));
    },
    ids: OF_LOSS,
    clusters: [LASTING[0]],
    limitsMs: {
      ...limitsOn(BACKUP_MACHINE, PROBE_MS),
      [WEBHOOK]: PROBE_MS + NOTIFY_MS,
      [RULES]: PROBE_MS + RULE_MS.problem,
    },
  },
} satisfies Record<string, Fault<FleetStage>>;

/**
 * Replaces the watcher with one that the store never answers. That stalls the start of each capture for 15 s, after which it would run
 * without the store. It returns when the captures have begun to start, because the limit of `not-stored` counts from then.
 */
async function startStalledWatcher({ services, s3 }: FleetStage): Promise<void> {
  await services.stop('watcher', 'SIGKILL');
  const isOfWatcher = ({ headers }: Pick<(typeof s3.server.seen)[number], 'headers'>): boolean =>
    headers['authorization']?.includes(WATCHER_KEY_ID) === true;
  s3.server.faults.add({
    matches: isOfWatcher,
    times: Infinity,
    effect: { kind: 'hold', until: new Promise(() => undefined) },
  });
  const before = s3.server.seen.length;
  await services.start('watcher');
  const hasBegun = (cluster: string): boolean =>
    s3.server.seen.slice(before).some((request) => isOfWatcher(request) && request.url.includes(cluster));
  await eventually(() => LASTING.every(hasBegun), WAIT);
}

async function keepCrashing({ services }: FleetStage, signal: AbortSignal): Promise<void> {
  while (await delay(LIFE_MS, true, { signal }).catch(() => false)) {
    await services.stop('watcher', 'SIGKILL');
    // The end of the round may kill the process during its start.
    await services.start('watcher').catch(() => undefined);
  }
}
