import { expect, test } from 'vitest';
import { defaultHttpHost } from './default-http-host.ts';

test.for([
  ['a host', {}, '/etc/hostname', '127.0.0.1'],
  ['a host with an empty variable', { KUBERNETES_SERVICE_HOST: '' }, '', '127.0.0.1'],
  ['a pod', { KUBERNETES_SERVICE_HOST: '10.96.0.1' }, '', '0.0.0.0'],
  ['Docker', {}, '/.dockerenv', '0.0.0.0'],
  ['Podman', {}, '/run/.containerenv', '0.0.0.0'],
  ['the image under another runtime', {}, '/usr/local/bin/etcd-ops-ready', '0.0.0.0'],
] as const)('the address of the metrics in %s', ([, environment, file, host]) => {
  expect(defaultHttpHost(environment, (path) => path === file)).toBe(host);
});
