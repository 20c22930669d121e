import { afterEach, expect, test, vi } from 'vitest';
import { apiOfProgram, clientEnvironment } from './clients.ts';
import { refusePastTarget } from './past-target.ts';

const ADDRESSES = {
  kubeconfig: '/past/kubeconfig',
  cacheDirectory: '/past/cache',
  etcd: { endpoints: ['https://past.invalid'] },
  etcdTimeout: undefined,
};

afterEach(() => void vi.unstubAllEnvs());

test.for([
  'kubectl get pods --kubeconfig live',
  '/usr/bin/kubectl --server=live get pods',
  'oc -s live get pods',
  'helm list --kube-apiserver live',
  'helm list --kubeconfig=live',
  'k9s --kubeconfig live',
  'etcdctl --endpoints=live del a',
  'etcdctl --discovery-srv live del a',
])('%s would leave the past, and is refused', (line) => {
  expect(() => apiOfProgram(line.split(' '))).toThrow('to another cluster');
});

test.for([
  ['kubectl apply --server-side', 'kubernetes'],
  ['kubectl exec web -- run --server a', 'kubernetes'],
  ['etcdctl get a', 'etcd'],
  ['script --server a', undefined],
] as const)('%s uses the API %s', ([line, api]) => {
  expect(apiOfProgram(line.split(' '))).toBe(api);
});

test('no variable or exported function leads a program to the running cluster, and all others stay', () => {
  const names = [
    'KUBECONFIG KUBECACHEDIR KUBERC KUBERNETES_MASTER KUBERNETES_SERVICE_HOST KUBERNETES_PORT',
    'HELM_KUBEAPISERVER HELM_DRIVER_SQL_CONNECTION_STRING ETCD_OPS_KUBECONFIG',
    'ETCDCTL_ENDPOINTS ETCDCTL_DISCOVERY_SRV ETCDCTL_USER ETCD_OPS_ENDPOINTS BASH_FUNC_kubectl%%',
  ].flatMap((line) => line.split(' '));
  const live = {
    ...Object.fromEntries(names.map((name) => [name, 'live'])),
    'BASH_FUNC_k%%': '() { kubectl --server live; }',
    HELM_DRIVER: 'sql',
  };
  const others = { HOME: '/home', HELM_NAMESPACE: 'shop', 'BASH_FUNC_ll%%': '() { ls -l; }' };
  const environment = clientEnvironment({ ...live, ...others }, ADDRESSES);
  expect(Object.entries(live).filter(([name, value]) => environment[name] === value)).toEqual([]);
  expect(environment).toMatchObject(others);
  expect(clientEnvironment({ HELM_DRIVER: 'configmap' }, ADDRESSES)).toMatchObject({ HELM_DRIVER: 'configmap' });
});

test.for([
  [{ kubeconfig: '/past/kubeconfig' }, true],
  [{ endpoints: ['https://live.invalid', 'https://past.invalid'] }, true],
  [{ kubeconfig: '/live', endpoints: ['https://past.invalid'] }, false],
  [{ endpoints: ['https://live.invalid'] }, false],
] as const)('an undo into %j is refused as one into the past: %s', ([target, isRefused]) => {
  for (const [name, value] of Object.entries(clientEnvironment({}, ADDRESSES))) vi.stubEnv(name, value);
  const outcome = expect(() => refusePastTarget('undelete', target));
  (isRefused ? outcome : outcome.not).toThrow();
});
