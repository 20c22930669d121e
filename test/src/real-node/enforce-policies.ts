import { setTimeout as delay } from 'node:timers/promises';
import type { NodeHost } from './node-host.ts';
import { policyRules, type ClusterNetwork } from './policy-rules.ts';

const INTERVAL_MS = 700;

/** Keeps the node's firewall in step with the network policies. The disposal fails if the firewall has refused any rules. */
export function enforcePolicies(host: NodeHost, get: <Answer>(path: string) => Promise<Answer>): AsyncDisposable {
  // Version 0 is answered from the API server's cache.
  const list = async <Items>(path: string): Promise<Items> =>
    (await get<{ items: Items }>(`${path}?resourceVersion=0`)).items;
  const read = async (): Promise<ClusterNetwork> => ({
    pods: await list('/api/v1/pods'),
    namespaces: await list('/api/v1/namespaces'),
    policies: await list('/apis/networking.k8s.io/v1/networkpolicies'),
  });
  const ending = new AbortController();
  const follow = async (): Promise<void> => {
    let applied = '';
    while (!ending.signal.aborted) {
      // The last rules stay in force while the API server is unreachable.
      const rules = await read().then(policyRules, () => undefined);
      if (rules !== undefined && rules !== applied) {
        await host.shell('iptables-restore --wait', { input: rules });
        applied = rules;
      }
      await delay(INTERVAL_MS);
    }
  };
  const following = follow();
  following.catch((error: unknown) => console.error('Network policies are no longer enforced.', error));
  return {
    async [Symbol.asyncDispose]() {
      ending.abort();
      await following;
    },
  };
}
