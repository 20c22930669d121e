import { setTimeout as delay } from 'node:timers/promises';
import { eventually } from '@etcd-ops/test-kit';
import { SERVICE_NAMES } from '../../world/service-process.ts';
import { BACKUP_MACHINE, LASTING, type FleetStage } from './fleet-stage.ts';
import { newest } from './host-faults.ts';
import { WAIT } from './host-stage.ts';
import { LEASE_MS, NOTIFY_MS, PROBE_MS, RULE_MS } from './limits.ts';
import { limitsOn, RULES, WEBHOOK } from './observers.ts';
import { DELTA_PERIOD_MS } from '../periods.ts';
import { REFUSED_UPLOADS } from './refusal.ts';
import { WATCHER_KEY_ID } from './services.ts';
import type { Fault } from './stage.ts';
import { WORKSTATION } from './workstation.ts';

/** A watcher in a crash loop lives this long. It is too short for its requests to time out, so it records no failure. */
const LIFE_MS = 10_000;
/** Version 0.11 reports a stalled capture after this time. */
const STALL_MS = 180_000 + 3 * DELTA_PERIOD_MS;
const WITHOUT_CAPTURE = {
  clusters: LASTING,
  warnsMs: {
    ...limitsOn(BACKUP_MACHINE, STALL_MS),
    ...limitsOn(WORKSTATION, LEASE_MS),
    [WEBHOOK]: STALL_MS + NOTIFY_MS,
  },
};

/** The real faults of a fleet. */
export const FLEET_FAULTS = {
  'all-services-die': {
    strike: ({ services }) => Promise.all(SERVICE_NAMES.map((name) => services.stop(name, 'SIGKILL'))),
    clusters: LASTING,
    warnsMs: { ...limitsOn(BACKUP_MACHINE, 0), ...limitsOn(WORKSTATION, LEASE_MS) },
  },
  'watcher-hangs': {
    async strike(fleet) {
      await startStalledWatcher(fleet);
      fleet.services.freeze('watcher');
    },
    ...WITHOUT_CAPTURE,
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
    ...REFUSED_UPLOADS,
    clusters: [LASTING[0]],
    warnsMs: {
      ...limitsOn(BACKUP_MACHINE, 0),
      ...limitsOn(WORKSTATION, LEASE_MS),
      [WEBHOOK]: NOTIFY_MS,
      [RULES]: RULE_MS,
    },
  },
  'fleet-full-is-deleted': {
    strike({ s3, oracle }) {
      oracle.noteDeletion();
      return Promise.resolve(s3.bucket.remove(newest(s3, /^busy-1\/.*\/full\/.*\.db(?:\.zst|\.gz)?$/)));
    },
    isRepairedByDaemon: true,
    clusters: [LASTING[0]],
    warnsMs: {
      ...limitsOn(BACKUP_MACHINE, PROBE_MS),
      [WEBHOOK]: PROBE_MS + NOTIFY_MS,
      [RULES]: PROBE_MS + RULE_MS,
    },
  },
} satisfies Record<string, Fault<FleetStage>>;

/**
 * Replaces the watcher with one that the store never answers. That stalls the start of each capture for 15 s, after which it would run
 * without the store. It returns when the captures have begun to start, because the time for the warning counts from then.
 */
async function startStalledWatcher({ services, s3 }: FleetStage): Promise<void> {
  services.isWatcherStalled = true;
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
