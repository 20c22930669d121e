import type { RequestOptions } from 'node:https';
import { expect, test } from 'vitest';
import { KubeUser } from './kube-user.ts';
import { chooseContext } from './kubeconfig.ts';

const CONTENT = {
  'current-context': 'prod',
  contexts: [
    { name: 'prod-2', context: { cluster: 'b', user: 'a' } },
    { name: 'prod', context: { cluster: 'a', user: 'b' } },
    { name: 'stale', context: { cluster: 'gone', user: 'a' } },
  ],
  clusters: [
    { name: 'b', cluster: { server: 'https://b.invalid/', 'insecure-skip-tls-verify': 'false' } },
    { name: 'a', cluster: { server: 'a.invalid', 'certificate-authority': 'ca.crt' } },
  ],
  users: [
    { name: 'a', user: { token: 'of a' } },
    { name: 'b', user: { token: 'of b', as: 'tenant', 'as-groups': ['shop'] } },
  ],
};
const choose = (name?: string) =>
  chooseContext({ path: '/kube/config', content: CONTENT, lineOf: () => undefined }, name);

test.for([
  [
    undefined,
    { server: 'https://a.invalid', 'certificate-authority': '/kube/ca.crt' },
    { Authorization: 'Bearer of b', 'Impersonate-User': ['tenant'], 'Impersonate-Group': ['shop'] },
  ],
  ['prod-2', { server: 'https://b.invalid' }, { Authorization: 'Bearer of a' }],
] as const)('the context %s reaches its own cluster as its own user', async ([name, cluster, headers]) => {
  const [context, request]: [ReturnType<typeof choose>, RequestOptions] = [choose(name), {}];
  await new KubeUser(context, { isAttended: false, environment: {} }).authorize(request);
  expect(context.cluster).toMatchObject({ ...cluster, 'insecure-skip-tls-verify': false });
  expect(request.headers).toEqual(headers);
});

test.for(['pro', 'stale'])('no other cluster stands in for that of the context %s', (name) => {
  expect(() => choose(name)).toThrow(expect.objectContaining({ code: 'CONFIG_INVALID' }));
});
