import { expect, test } from 'vitest';
import { ImitatedS3 } from '../testing/imitated-s3.ts';
import { S3Bucket } from './s3-bucket.ts';
import { configuredAddress } from './s3-configured.ts';
import { inRegion } from './s3-region.ts';

const region = 'eu-west-1';
const redirect = (named: string) =>
  ({
    kind: 'foreign-answer',
    answer: { status: 301, headers: { 'x-amz-bucket-region': named }, body: Buffer.alloc(0) },
  }) as const;

test.each(['an error', 'a redirection', 'a HEAD', 'the search for the style'])(
  'the region is learned once from %s',
  async (way) => {
    await using service = await ImitatedS3.start({ region });
    const { server } = service;
    const spec = service.spec(way === 'the search for the style' ? { endpoint: 'http://s3.example.invalid' } : {});
    const bucket = new S3Bucket(spec, { HTTP_PROXY: server.endpoint });
    if (way === 'a redirection') {
      server.faults.add({ times: 1, effect: redirect(region) });
    }
    await (way === 'a HEAD'
      ? bucket.stat('a', {})
      : Promise.all(['a', 'b'].map((key) => bucket.put(key, Buffer.from('x'), {}))));
    server.seen.length = 0;
    expect(await bucket.put('c', Buffer.from('x'), {})).toBe('created');
    expect(server.seen).toHaveLength(1);
  },
);

test.each([
  [region, 2],
  ['other.invalid/', 1],
])('endless redirections to %s end after %i requests', async (named, count) => {
  await using service = await ImitatedS3.start();
  service.server.faults.add({ times: Infinity, effect: redirect(named) });
  await expect(new S3Bucket(service.spec(), {}).listPage('', {})).rejects.toThrow('failed');
  expect(service.server.seen).toHaveLength(count);
});

test('AWS_DEFAULT_REGION counts where nothing else gives a region', async () => {
  await using service = await ImitatedS3.start({ region });
  const files = { filepath: service.directory, configFilepath: service.directory };
  const environment = { AWS_DEFAULT_REGION: region };
  expect(await configuredAddress(environment, undefined, files)).toEqual({ region });
  expect(await configuredAddress({ ...environment, AWS_REGION: 'x' }, undefined, files)).toEqual({ region: 'x' });
  service.server.faults.add({ times: 1, effect: { kind: 'refuse', status: 400, code: 'InvalidRegion' } });
  expect((await new S3Bucket(service.spec(), environment).listPage('', {})).objects).toEqual([]);
});

test.each([
  ['https://s3.amazonaws.com', 'https://s3.eu-west-1.amazonaws.com'],
  ['https://s3.dualstack.us-east-2.amazonaws.com', 'https://s3.dualstack.eu-west-1.amazonaws.com'],
  ['https://s3.us-east-2.example.invalid', 'https://s3.us-east-2.example.invalid'],
])('in another region, %s is %s', (endpoint, moved) => {
  expect(inRegion({ endpoint, region: undefined, forcePathStyle: undefined }, region).endpoint).toBe(moved);
});
