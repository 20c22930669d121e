import { expect, it } from 'vitest';
import { policyRules, type NetworkPolicy, type Pod } from './policy-rules.ts';

const pod = (namespace: string, app: string, podIP: string, phase = 'Running'): Pod => ({
  metadata: { name: app, namespace, labels: { app } },
  spec: { containers: [{ ports: [{ name: 'client', containerPort: 2379 }] }] },
  status: { phase, podIP },
});
const pods = [
  pod('ops', 'watcher', '10.244.0.2'),
  pod('shop', 'etcd', '10.244.0.3'),
  pod('shop', 'job', '10.244.0.4', 'Succeeded'),
];
const namespaces = ['ops', 'shop'].map((name) => ({ metadata: { name, labels: { team: name } } }));

/** Returns the rules of one chain, without the first one, which admits answers. */
function rulesOf(chain: string, namespace: string, spec: NetworkPolicy['spec']): string[] {
  const lines = policyRules({ pods, namespaces, policies: [{ metadata: { name: 'one', namespace }, spec }] });
  return lines
    .split('\n')
    .flatMap((line) => (line.startsWith(`-A ${chain} `) ? line.slice(chain.length + 4) : []))
    .slice(1);
}

it('drops all traffic of a pod with an empty policy, and that of addresses without a running pod', () => {
  expect(rulesOf('Egress', 'ops', { podSelector: {}, policyTypes: ['Egress'] })).toEqual([
    '-s 10.244.0.3 -j RETURN',
    '-s 10.244.0.0/24 -j DROP',
  ]);
});

it('admits pods of other namespaces only by a selector of namespaces, at the number of a named port', () => {
  const admitted = (peer: object): string[] =>
    rulesOf('Ingress', 'shop', {
      podSelector: { matchExpressions: [{ key: 'app', operator: 'NotIn', values: ['web'] }] },
      policyTypes: ['Ingress'],
      ingress: [{ from: [peer], ports: [{ port: 'client' }] }],
    }).filter((rule) => rule.startsWith('-d 10.244.0.3'));
  expect(admitted({ podSelector: { matchLabels: { app: 'watcher' } } })).toEqual([]);
  expect(admitted({ namespaceSelector: { matchLabels: { team: 'ops' } } })).toEqual([
    '-d 10.244.0.3 -s 10.244.0.2 -p TCP --dport 2379:2379 -j RETURN',
  ]);
});

it('leaves the exceptions out of a block of addresses', () => {
  const egress = [{ to: [{ ipBlock: { cidr: '10.0.0.0/8', except: ['10.244.0.0/16'] } }] }];
  expect(rulesOf('Egress', 'ops', { podSelector: {}, policyTypes: ['Egress'], egress })[0]).toBe(
    '-s 10.244.0.2 -d 10.0.0.0/8 -m iprange ! --dst-range 10.244.0.0-10.244.255.255 -j RETURN',
  );
});
