import { expect, it } from 'vitest';
import { parseOssEndpoint } from './oss-endpoint.ts';

const bucket = 'bak-bucket';

it.for([
  ['oss-cn-hangzhou.aliyuncs.com', 'https://oss-cn-hangzhou.aliyuncs.com', 'cn-hangzhou', 'virtual'],
  ['https://oss-cn-beijing.aliyuncs.com/', 'https://oss-cn-beijing.aliyuncs.com', 'cn-beijing', 'virtual'],
  ['http://oss-us-west-1.aliyuncs.com', 'http://oss-us-west-1.aliyuncs.com', 'us-west-1', 'virtual'],
  ['oss-cn-shenzhen-internal.aliyuncs.com', 'https://oss-cn-shenzhen-internal.aliyuncs.com', 'cn-shenzhen', 'virtual'],
  [
    'oss-cn-hangzhou-finance.aliyuncs.com',
    'https://oss-cn-hangzhou-finance.aliyuncs.com',
    'cn-hangzhou-finance',
    'virtual',
  ],
  ['bak-bucket.oss-cn-beijing.aliyuncs.com', 'https://oss-cn-beijing.aliyuncs.com', 'cn-beijing', 'virtual'],
  ['oss-accelerate.aliyuncs.com', 'https://oss-accelerate.aliyuncs.com', undefined, 'virtual'],
  ['oss.example.com:8443', 'https://oss.example.com:8443', undefined, 'virtual'],
  ['http://127.0.0.1:9000', 'http://127.0.0.1:9000', undefined, 'path'],
  ['http://[::1]:9000', 'http://[::1]:9000', undefined, 'path'],
  ['http://localhost:9000', 'http://localhost:9000', undefined, 'path'],
] as const)('%s', ([given, url, region, addressing]) => {
  expect(parseOssEndpoint(given, { bucket })).toEqual({ url, region, addressing });
});

it("accepts a configured region, with or without the product's prefix", () => {
  expect(parseOssEndpoint(undefined, { bucket, region: 'oss-cn-beijing' })).toEqual({
    url: 'https://oss-cn-beijing.aliyuncs.com',
    region: 'cn-beijing',
    addressing: 'virtual',
  });
  expect(parseOssEndpoint('oss-accelerate.aliyuncs.com', { bucket, region: 'cn-beijing' }).region).toBe('cn-beijing');
});

it.for([
  ['oss-cn-beijing.aliyuncs.com', undefined, 'cn-beijing'],
  ['oss-cn-beijing.aliyuncs.com', 'cn-beijing-finance-1', 'cn-beijing-finance-1'],
  ['oss-accelerate.aliyuncs.com', undefined, 'cn-hangzhou'],
  [undefined, undefined, 'cn-hangzhou'],
] as const)('beside a default region, %s with the region %s is signed for %s', ([given, region, signed]) => {
  expect(parseOssEndpoint(given, { bucket, region, defaultRegion: 'cn-hangzhou' }).region).toBe(signed);
});

it('uses a custom domain for the bucket when configured', () => {
  const url = 'https://backups.example.com';
  expect(parseOssEndpoint(url, { bucket, addressing: 'cname' })).toEqual({
    url,
    region: undefined,
    addressing: 'cname',
  });
  const own = 'https://bak-bucket.example.com';
  expect(parseOssEndpoint(own, { bucket, addressing: 'cname' }).url).toBe(own);
});

it.for([
  'https://id:secret@oss-cn-hangzhou.aliyuncs.com',
  'ftp://oss-cn-hangzhou.aliyuncs.com',
  'https://oss-cn-hangzhou.aliyuncs.com/bucket',
  'oss cn',
  '',
])('refuses %j without quoting it', (given) => {
  expect(() => parseOssEndpoint(given, { bucket })).toThrow(
    expect.objectContaining({ code: 'CONFIG_INVALID', message: expect.not.stringContaining('secret') }),
  );
});

it('names the missing setting when there is no endpoint or region', () => {
  expect(() => parseOssEndpoint(undefined, { bucket })).toThrow(
    expect.objectContaining({ code: 'CONFIG_INVALID', message: expect.stringContaining('bak-bucket') }),
  );
});
