import { describe, expect, test } from 'vitest';
import { regionOfEndpoint, s3Targets, type S3Target } from './s3-targets.ts';

const HTTP_PROXY = 'http://proxy.example.com:3128';

function targetsOf(
  endpoint: string | undefined,
  { bucket = 'backups', forcePathStyle, env = {} }: { bucket?: string; forcePathStyle?: boolean; env?: object } = {},
): S3Target[] {
  return s3Targets({ endpoint, forcePathStyle, region: undefined }, { bucket, env: { ...env } });
}

/** `path https://host` or `host https://host`, with a suffix for connections through a proxy. */
function told(targets: readonly S3Target[]): string[] {
  return targets.map(({ endpoint = 'Amazon', pathStyle, proxyEnv }) => {
    const through = Object.keys(proxyEnv).length > 0 ? ' by proxy' : '';
    return `${pathStyle ? 'path' : 'host'} ${endpoint}${through}`;
  });
}

test.for([
  [undefined, 'backups', ['host Amazon']],
  [undefined, 'back.ups', ['path Amazon']],
  ['https://s3.eu-central-1.amazonaws.com', 'backups', ['host https://s3.eu-central-1.amazonaws.com']],
  ['https://backups.s3.eu-central-1.amazonaws.com', 'backups', ['host https://s3.eu-central-1.amazonaws.com']],
  ['https://s3.cn-north-1.amazonaws.com.cn', 'backups', ['host https://s3.cn-north-1.amazonaws.com.cn']],
  ['https://s3.oss-cn-hangzhou.aliyuncs.com', 'backups', ['host https://s3.oss-cn-hangzhou.aliyuncs.com']],
  ['https://nyc3.digitaloceanspaces.com', 'backups', ['host https://nyc3.digitaloceanspaces.com']],
  ['https://storage.googleapis.com', 'backups', ['host https://storage.googleapis.com']],
  ['http://127.0.0.1:9000', 'backups', ['path http://127.0.0.1:9000']],
  ['http://[::1]:9000', 'backups', ['path http://[::1]:9000']],
  ['http://minio:9000', 'backups', ['path http://minio:9000']],
  ['http://minio.minio:9000', 'backups', ['path http://minio.minio:9000', 'host http://minio.minio:9000']],
  ['https://minio.example.com', 'backups', ['path https://minio.example.com', 'host https://minio.example.com']],
  [
    'https://backups.s3.example.com',
    'backups',
    ['host https://s3.example.com', 'path https://backups.s3.example.com', 'host https://backups.s3.example.com'],
  ],
] as const)('%s, bucket %s', ([endpoint, bucket, expected]) => {
  expect(told(targetsOf(endpoint, { bucket }))).toEqual(expected);
});

test('a configured style is the only one tried', () => {
  const endpoint = 'https://minio.example.com';
  expect(told(targetsOf(endpoint, { forcePathStyle: true }))).toEqual([`path ${endpoint}`]);
  expect(told(targetsOf(endpoint, { forcePathStyle: false }))).toEqual([`host ${endpoint}`]);
});

test('a proxy comes first, and the direct connection remains', () => {
  const env = { HTTP_PROXY, HTTPS_PROXY: HTTP_PROXY, NO_PROXY: 'inside.example.com' };
  const amazon = 'https://s3.eu-central-1.amazonaws.com';
  expect(told(targetsOf(amazon, { env }))).toEqual([`host ${amazon} by proxy`, `host ${amazon}`]);
  expect(told(targetsOf('http://minio:9000', { env }))).toEqual([
    'path http://minio:9000 by proxy',
    'path http://minio:9000',
  ]);
  expect(told(targetsOf('http://127.0.0.1:9000', { env }))).toEqual(['path http://127.0.0.1:9000']);
  expect(told(targetsOf('https://s3.inside.example.com', { env }))).toHaveLength(2);
});

/** The rule of the first release, which supported no proxy and only one way per bucket. */
function firstRelease(endpoint: string | undefined, bucket: string, forced: boolean | undefined): S3Target {
  const { hostname } = new URL(endpoint ?? 'https://s3.amazonaws.com');
  const bare = hostname === 'localhost' || /^[\d.]+$|^\[/.test(hostname) || !hostname.includes('.');
  return { endpoint, pathStyle: forced ?? (bucket.includes('.') || (endpoint !== undefined && bare)), proxyEnv: {} };
}

describe('endpoints that worked with the first release still work', () => {
  const endpoints = [
    undefined,
    ...['https://s3.eu-central-1.amazonaws.com', 'https://s3.amazonaws.com', 'https://s3.cn-north-1.amazonaws.com.cn'],
    ...['https://bucket.vpce-0a1b.s3.eu-west-1.vpce.amazonaws.com', 'https://s3.oss-cn-hangzhou.aliyuncs.com'],
    ...['https://fra1.digitaloceanspaces.com', 'https://storage.googleapis.com', 'https://s3.example.com'],
    ...['http://minio.minio:9000', 'http://minio:9000', 'http://10.0.0.7:9000', 'http://[fd00::7]:9000'],
    ...['http://localhost:9000', 'https://storage.example.com', 'https://backups.example.com'],
  ];
  const settings = [undefined, true, false].flatMap((forced) =>
    ['backups', 'back.ups', 'storage', 'minio', 'fra1', 'bucket'].flatMap((bucket) =>
      [{}, { HTTP_PROXY, HTTPS_PROXY: HTTP_PROXY }].map((env) => ({ forced, bucket, env })),
    ),
  );
  test.for(endpoints)('%s', (endpoint) => {
    for (const { forced, bucket, env } of settings) {
      const targets = targetsOf(endpoint, { bucket, env, ...(forced === undefined ? {} : { forcePathStyle: forced }) });
      expect(targets).toContainEqual(firstRelease(endpoint, bucket, forced));
    }
  });
});

test.for([
  ['https://s3.eu-central-1.amazonaws.com', 'eu-central-1'],
  ['https://s3-us-west-2.amazonaws.com', 'us-west-2'],
  ['https://s3.dualstack.us-gov-west-1.amazonaws.com', 'us-gov-west-1'],
  ['https://s3.cn-north-1.amazonaws.com.cn', 'cn-north-1'],
  ['https://bucket.vpce-0a1b.s3.eu-west-1.vpce.amazonaws.com', 'eu-west-1'],
  ['https://s3.amazonaws.com', undefined],
  ['https://s3.eu-central-1.example.com', undefined],
] as const)('the region of %s is %s', ([endpoint, region]) => {
  expect(regionOfEndpoint(endpoint)).toBe(region);
});
