import { describe, expect, it } from 'vitest';
import { storeSpec } from './store-spec.ts';

/** Values of the flags when none is given. */
const defaults = {
  storageProvider: 'OSS',
  bucket: 'bak-bucket',
  clusterName: 'prod',
  storeAddressing: 'auto',
  storeChecksums: 'auto',
  storeInsecureSkipVerify: false,
} as unknown as Parameters<typeof storeSpec>[0];

describe('OSS', () => {
  it('needs only the bucket: the rest comes with the credentials', () => {
    expect(storeSpec(defaults)).toEqual({ provider: 'OSS', bucket: 'bak-bucket' });
  });

  it.for([
    ['path', 'path'],
    ['host', 'virtual'],
    ['cname', 'cname'],
  ] as const)('--store-addressing %s', ([storeAddressing, addressing]) => {
    expect(storeSpec({ ...defaults, storeAddressing })).toMatchObject({ addressing });
  });
});

it('S3 does not support a custom domain for a bucket', () => {
  expect(() => storeSpec({ ...defaults, storageProvider: 'S3', storeAddressing: 'cname' })).toThrow(
    expect.objectContaining({ code: 'CONFIG_INVALID', message: expect.stringContaining('cname') }),
  );
});

it('a provider gets no setting of another, and a wrong one of its own is named by its flag', () => {
  const given = { ...defaults, storeAddressing: 'path', storeAccount: 'Acme' } as const;
  expect(storeSpec({ ...given, storageProvider: 'GCS' })).toEqual({ provider: 'GCS', bucket: 'bak-bucket' });
  expect(() => storeSpec({ ...given, storageProvider: 'ABS' }, 'to-')).toThrow('--to-store-account cannot be used');
  const endpoint = { ...defaults, storageProvider: 'ABS', storeEndpoint: 'https://host/acme?sig=1' } as const;
  expect(() => storeSpec(endpoint)).toThrow('the only allowed path is /<account>');
});
