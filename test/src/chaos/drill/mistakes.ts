import { eventually } from '@etcd-ops/test-kit';
import { MISTAKES, struckBy, type Round } from './draw-round.ts';
import { ask, servingCluster } from './etcd-gateway.ts';
import type { Host } from './host.ts';

interface Site {
  round: Round;
  hosts: readonly Host[];
  initialCluster: string;
}

/** etcd refuses a change of members until all of them have been connected for five seconds. */
const PATIENCE = { timeoutMs: 120_000, intervalMs: 300 };

/** Simulates the mistakes that an operator can make on a member. */
export async function makeMistakes(site: Site): Promise<void> {
  for (const kind of MISTAKES) {
    for (const name of struckBy(site.round, kind)) {
      await MAKE[kind](
        site.hosts.find((host) => host.name === name)!,
        site,
      );
    }
  }
}

const MAKE: Record<(typeof MISTAKES)[number], (host: Host, site: Site) => Promise<void>> = {
  async forced(host) {
    // Isolate the host. Otherwise a member that connects to it would get the reply that the member was removed, and would stop.
    host.isIsolated = true;
    await host.kill();
    await host.start('--force-new-cluster');
    await awaitServing(host);
  },
  async removed(host, site) {
    const ID = await idOf(host);
    host.isIsolated = true;
    await changeMembers(site, host, (url) => ask(url, 'cluster/member/remove', { ID }), false);
  },
  async rejoined(host, site) {
    const ID = await idOf(host);
    await host.wipe();
    await changeMembers(site, host, (url) => ask(url, 'cluster/member/remove', { ID }), false);
    await changeMembers(site, host, (url) => ask(url, 'cluster/member/add', { peerURLs: [host.peerUrl] }), true);
    await startForeign(host, site.initialCluster);
    await eventually(async () => (await fetch(`${host.peerUrl}/members`)).ok, PATIENCE);
  },
  async alone(host) {
    await host.wipe();
    await startForeign(host, `${host.name}=${host.peerUrl}`);
    await awaitServing(host);
  },
};

async function startForeign(host: Host, initialCluster: string): Promise<void> {
  host.membership = { initialCluster, token: 'by-hand', state: 'new' };
  host.isForeign = true;
  await host.start();
}

async function idOf({ directUrl }: Host): Promise<string> {
  return (await eventually(() => ask(directUrl, 'maintenance/status'), PATIENCE)).header.member_id;
}

async function awaitServing({ directUrl }: Host): Promise<void> {
  await eventually(async () => (await servingCluster(directUrl)) !== undefined, PATIENCE);
}

/** Changes the membership, and checks the result in the member list, because a request that timed out may still have been applied. */
async function changeMembers(
  { hosts }: Site,
  host: Host,
  change: (url: string) => Promise<unknown>,
  isListed: boolean,
): Promise<void> {
  const { directUrl } = hosts.find((other) => other !== host)!;
  await eventually(async () => {
    await change(directUrl).catch(() => undefined);
    const { members } = await ask(directUrl, 'cluster/member/list');
    return members.some(({ peerURLs }) => peerURLs.includes(host.peerUrl)) === isListed;
  }, PATIENCE);
}
