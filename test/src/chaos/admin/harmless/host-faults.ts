import type { S3Bucket } from '../../../fixture/index.ts';
import { ACTIVE, STANDBY, type HostStage } from './host-stage.ts';
import { LEASE_MS, NOTIFY_MS, OUTAGE_MS, PROBE_MS, RULE_MS } from './limits.ts';
import { limitsOn, RULES, WEBHOOK } from './observers.ts';
import { REFUSED_UPLOADS } from './refusal.ts';
import type { Fault } from './stage.ts';
import { WORKSTATION } from './workstation.ts';

/** The other machines learn of stopped backups from the lease in the bucket. */
const FROM_THE_LEASE = { ...limitsOn(STANDBY, LEASE_MS), ...limitsOn(WORKSTATION, LEASE_MS) };

/** The real faults of hosts. If no daemon is left to call the webhook, the oracle's restores check that the heartbeat stops. */
export const HOST_FAULTS = {
  'all-daemons-die': {
    strike: ({ hosts }) => Promise.all(hosts.map((host) => host.stopDaemon('SIGKILL'))),
    clusters: ['prod'],
    warnsMs: { ...limitsOn(ACTIVE, 0), ...FROM_THE_LEASE },
  },
  'all-daemons-hang': {
    strike: ({ hosts }) => Promise.resolve(hosts.forEach((host) => host.freezeDaemon())),
    clusters: ['prod'],
    warnsMs: { ...limitsOn(ACTIVE, 0), ...FROM_THE_LEASE },
  },
  'store-refuses': {
    ...REFUSED_UPLOADS,
    clusters: ['prod'],
    warnsMs: { ...limitsOn(ACTIVE, 0), ...FROM_THE_LEASE, [WEBHOOK]: NOTIFY_MS, [RULES]: RULE_MS },
  },
  'quorum-is-lost': {
    strike: ({ hosts, active }) =>
      Promise.all(hosts.filter(({ etcd }) => etcd !== active().etcd).map((host) => host.stopMember())),
    repair: ({ hosts }) =>
      Promise.all(hosts.filter(({ isMemberDown }) => isMemberDown).map((host) => host.startMember())),
    clusters: ['prod'],
    // The daemon counts from its next query of the members, which may be ten seconds away.
    warnsMs: { ...limitsOn(ACTIVE, OUTAGE_MS), [WEBHOOK]: OUTAGE_MS + 10_000 },
  },
  'delta-is-deleted': loss((s3) => s3.bucket.remove(newest(s3, /^prod\/.*\/delta\//, 3))),
  'full-is-cut': loss((s3) => {
    const key = newest(s3, /^prod\/.*\/full\/.*\.db.*\.age$/);
    s3.bucket.write(key, { body: s3.bucket.object(key)!.body.subarray(0, 100), modifiedAtMs: Date.now() });
  }),
} satisfies Record<string, Fault<HostStage>>;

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
    isRepairedByDaemon: true,
    clusters: ['prod'],
    warnsMs: { ...limitsOn(ACTIVE, PROBE_MS), [WEBHOOK]: PROBE_MS + NOTIFY_MS, [RULES]: PROBE_MS + RULE_MS },
  };
}
