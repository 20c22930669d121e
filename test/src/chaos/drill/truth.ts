import { eventually } from '@etcd-ops/test-kit';
import { struckBy } from './draw-round.ts';
import { ask, readAll } from './etcd-gateway.ts';
import { FIRST_PAIRS } from './first-data.ts';
import type { Host } from './host.ts';
import type { Site } from './site.ts';

const SETTLE_MS_MAX = 60_000;

export interface MemberTruth {
  host: Host;
  isVoter: boolean;
  /** Its etcd runs as this member, and can reach the others. */
  isConnected: boolean;
  /** Whether it holds the data with which the round began; undefined when that cannot be seen. */
  isSound: boolean | undefined;
}

export interface Truth {
  hasQuorum: boolean;
  members: MemberTruth[];
  alarms: string[];
}

/**
 * Returns the state of the cluster once elections are over. Who runs and who is cut off is known from the faults, and not from timeouts,
 * so that a slow machine changes nothing.
 */
export async function settledTruth(site: Site): Promise<Truth> {
  return await eventually(async () => await observe(site), { timeoutMs: SETTLE_MS_MAX, intervalMs: 300 });
}

async function observe(site: Site): Promise<Truth> {
  const awake = site.hosts.filter(({ isAwake, isForeign }) => isAwake && !isForeign);
  // An etcd that starts without a quorum accepts connections, and answers none.
  const statuses = await Promise.all(
    awake.map(({ directUrl }) => ask(directUrl, 'maintenance/status', {}, 2_000).catch(() => undefined)),
  );
  const statusOf = (host: Host): (typeof statuses)[number] => statuses[awake.indexOf(host)];
  const leader = awake.find(
    (host) => !host.isIsolated && statusOf(host)?.leader === (statusOf(host)?.header.member_id ?? ''),
  );
  const linked = awake.filter(({ isIsolated }) => !isIsolated);
  const witness = leader ?? linked.find((host) => statusOf(host) !== undefined && statusOf(host)!.isLearner !== true);
  // From etcd 3.5 on, the list needs no quorum unless the request asks for one.
  const listed = witness && (await ask(witness.directUrl, 'cluster/member/list')).members;
  const members: MemberTruth[] = [];
  for (const host of site.hosts) {
    const entry = listed?.find(({ peerURLs }) => peerURLs.includes(host.peerUrl));
    if (listed !== undefined && entry === undefined) continue;
    const id = statusOf(host)?.header.member_id;
    const isConnected = linked.includes(host) && (id === undefined || entry === undefined || id === entry.ID);
    members.push({ host, isVoter: entry?.isLearner !== true, isConnected, isSound: await isSound(site, host) });
  }
  const voters = members.filter(({ isVoter }) => isVoter);
  const hasQuorum = voters.filter(({ isConnected }) => isConnected).length * 2 > voters.length;
  for (const { host, isConnected } of members) {
    const wanted = hasQuorum && isConnected ? leader && statusOf(leader)!.leader : undefined;
    const isSettled = statusOf(host)?.leader === wanted && !(hasQuorum && leader === undefined);
    if (!isSettled) {
      throw new Error(`${host.name} has not settled on ${hasQuorum ? 'a' : 'no'} leader:\n${host.log().slice(-600)}`);
    }
  }
  const { alarms = [] } = hasQuorum ? await ask(leader!.directUrl, 'maintenance/alarm', { action: 'GET' }) : {};
  return { hasQuorum, members, alarms: alarms.map(({ alarm }) => alarm) };
}

async function isSound(site: Site, host: Host): Promise<boolean | undefined> {
  if (host.isForeign) return undefined;
  const found = host.isAwake ? await readAll(host.directUrl, 2_000).catch(() => undefined) : undefined;
  // A member that has just joined is empty until the leader's database arrives.
  if (found !== undefined && found.pairs.size > 0) return hasFirstPairs(found.pairs);
  return host.hasFirstDisk ? !struckBy(site.round, 'damaged', 'behind').includes(host.name) : undefined;
}

export function hasFirstPairs(pairs: ReadonlyMap<string, string>): boolean {
  return [...FIRST_PAIRS].every(([key, value]) => pairs.get(key) === value);
}
