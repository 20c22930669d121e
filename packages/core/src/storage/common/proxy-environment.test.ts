import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { expect, test } from 'vitest';
import { proxyEnvironment } from './proxy-environment.ts';

const HTTPS_PROXY = 'http://proxy.example.com:3128';

test.for([
  ['', 'https://s3.example.com', true],
  ['example.com', 'https://s3.example.com', false],
  ['example.com', 'https://example.com', false],
  ['example.com', 'https://an-example.com', true],
  ['.example.com', 'https://s3.example.com', false],
  ['*.example.com', 'https://s3.example.com', false],
  ['other.example.com , S3.Example.com', 'https://s3.example.com', false],
  ['other.example.com s3.example.com', 'https://s3.example.com', false],
  ['s3.example.com:9000', 'https://s3.example.com:9000', false],
  ['s3.example.com:9000', 'https://s3.example.com', true],
  ['s3.example.com:443', 'https://s3.example.com', false],
  ['*', 'https://s3.example.com', false],
  ['10.0.0.0/8,.svc', 'https://10.1.2.3:9000', false],
  ['10.0.0.0/8,.svc', 'https://11.1.2.3:9000', true],
  ['10.0.0.0/8,.svc', 'https://minio.minio.svc:9000', false],
  ['10.0.0.1-10.0.0.9', 'https://10.0.0.9', false],
  ['10.0.0.9-10.0.0.1', 'https://10.0.0.5', true],
  ['10.0.0.9-10.0.0.1,10.0.0.5', 'https://10.0.0.5', false],
  ['fd00::9-fd00::1', 'https://[fd00::5]', true],
  ['fd00::/8', 'https://[fd00::12]:9000', false],
  ['10.0.0.0/99', 'https://10.1.2.3', true],
  ['', 'https://localhost:9000', false],
  ['', 'https://127.0.0.1:9000', false],
  ['', 'https://[::1]:9000', false],
] as const)('NO_PROXY %j, %s: through the proxy %s', ([NO_PROXY, endpoint, proxied]) => {
  expect(proxyEnvironment(endpoint, { HTTPS_PROXY, NO_PROXY })).toEqual(proxied ? { https_proxy: HTTPS_PROXY } : {});
});

test('each scheme has its variable, lower case takes precedence, and a proxy without a scheme uses HTTP', () => {
  const env = { http_proxy: 'inner:3128', HTTP_PROXY: 'http://outer:3128' };
  expect(proxyEnvironment('http://s3.example.com', env)).toEqual({ http_proxy: 'http://inner:3128' });
  expect(proxyEnvironment('https://s3.example.com', env)).toEqual({});
});

test('an invalid proxy loses its password, which the error would quote', () => {
  expect(proxyEnvironment('https://store.invalid', { HTTPS_PROXY: 'http://me:s3cret@[proxy' })).toEqual({
    https_proxy: 'http://[proxy',
  });
});

test.for(['HTTPS_PROXY', 'ALL_PROXY'])(
  'a SOCKS proxy in %s causes a notice without its password, unless the host needs no proxy',
  (name) => {
    const notices: unknown[] = [];
    const note = (notice: unknown): void => void notices.push(notice);
    subscribe('etcd-ops:notice', note);
    const env = { [name]: 'socks5://me:s3cret@proxy:1080', NO_PROXY: 'near.invalid' };
    const chosen = ['https://near.invalid', 'https://far.invalid'].map((endpoint) => proxyEnvironment(endpoint, env));
    unsubscribe('etcd-ops:notice', note);
    expect(chosen).toEqual([{}, {}]);
    expect(notices).toMatchObject([{ en: expect.stringMatching(`^${name} .*far.invalid`) }]);
    expect(JSON.stringify(notices)).not.toContain('s3cret');
  },
);
