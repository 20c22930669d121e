import type { S3Bucket } from '../../../fixture/index.ts';
import { ACTIVE, STANDBY, type HostStage } from './host-stage.ts';
import { LEASE_MS, NOTIFY_MS, PROBE_MS, RULE_MS, UNSTORED_MS } from './limits.ts';
import { limitsOn, RULES, WEBHOOK } from './observers.ts';
import type { Fault } from './stage.ts';
import { WORKSTATION } from './workstation.ts';

const OF_NO_DAEMON = ['no-daemon', 'not-stored', 'EtcdOpsServiceDown'];
export const OF_REFUSAL = ['backup-fails', 'not-stored', 'not-captured', 'no-daemon', 'store.write'];
export const OF_LOSS = [
  'backups-lost',
  'no-backup',
  'newest-not-restorable',
  'damaged',
  'gap',
  'backup.whole',
  'backup.full',
];
/** `backup-fails` turns into `not-stored` just before its alert would fire, and the rule then waits anew. */
export const REFUSAL_RULE_MS = UNSTORED_MS + RULE_MS.problem;
/** The other machines learn of stopped backups from the lease in the bucket. */
const FROM_THE_LEASE = { ...limitsOn(STANDBY, LEASE_MS), ...limitsOn(WORKSTATION, LEASE_MS) };

/** The real faults of hosts. If no daemon is left to call the webhook, the oracle's restores check that the heartbeat stops. */
export const HOST_FAULTS = {
  'all-daemons-die': {
    strike: ({ hosts }) => Promise.all(hosts.map((host) => host.stopDaemon('SIGKILL'))),
    ids: OF_NO_DAEMON,
    clusters: ['prod'],
    limitsMs: { ...limitsOn(ACTIVE, 0), ...FROM_THE_LEASE, [RULES]: RULE_MS.down },
    mayNotKnow: [`the console on ${ACTIVE}`],
  },
  'all-daemons-hang': {
    strike: ({ hosts }) => Promise.resolve(hosts.forEach((host) => host.freezeDaemon())),
    ids: OF_NO_DAEMON,
    clusters: ['prod'],
    limitsMs: { ...limitsOn(ACTIVE, 0), ...FROM_THE_LEASE, [RULES]: RULE_MS.down },
    mayNotKnow: [`the console on ${ACTIVE}`],
  },
  'store-refuses': {
    strike: ({ s3 }) => refuseUploads(s3),
    ids: OF_REFUSAL,
    clusters: ['prod'],
    limitsMs: { ...limitsOn(ACTIVE, 0), ...FROM_THE_LEASE, [WEBHOOK]: NOTIFY_MS, [RULES]: REFUSAL_RULE_MS },
  },
  'delta-is-deleted': loss((s3) => s3.bucket.remove(newest(s3, /^prod\/.*\/delta\//, 3))),
  'full-is-cut': loss((s3) => {
    const key = newest(s3, /^prod\/.*\/full\/.*\.db.*\.age$/);
    s3.bucket.write(key, { body: s3.bucket.object(key)!.body.subarray(0, 100), modifiedAtMs: Date.now() });
  }),
} satisfies Record<string, Fault<HostStage>>;

export function refuseUploads({ server }: S3Bucket): Promise<void> {
  const effect = { kind: 'refuse', status: 403, code: 'AccessDenied' } as const;
  return Promise.resolve(server.faults.add({ matches: ({ method }) => method === 'PUT', times: Infinity, effect }));
}

/** Returns the key of the newest object of a kind, or of an earlier one. */
export function newest({ bucket }: S3Bucket, kind: RegExp, rank = 1): string {
  const key = bucket
    .keys()
    .filter((one) => kind.test(one))
    .at(-rank);
  if (key === undefined) throw new Error(`The bucket has too few objects that match ${kind}.`);
  return key;
}

/** The daemon repairs a loss with a new full snapshot. After that, only the daemon still knows of the loss. */
function loss(damage: (s3: S3Bucket) => unknown): Fault<HostStage> {
  return {
    strike({ s3, oracle }) {
      oracle.noteDeletion();
      return Promise.resolve(damage(s3));
    },
    ids: OF_LOSS,
    clusters: ['prod'],
    limitsMs: { ...limitsOn(ACTIVE, PROBE_MS), [WEBHOOK]: PROBE_MS + NOTIFY_MS, [RULES]: PROBE_MS + RULE_MS.problem },
  };
}
