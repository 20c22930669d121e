import { expect, test } from 'vitest';
import { optionsOfStore } from '../store/options-of-store.ts';
import { withSavedConnection } from './reach-target.ts';

const TARGET = { ...optionsOfStore({ provider: 'S3', bucket: 'new' }), clusterName: 'prod' };
const CONNECTION = { storeEndpoint: 'https://one.example', storeCredentialsFile: '/keys.json' };
const FIRST = { ...TARGET, ...CONNECTION, bucket: 'old', storeFolder: 'etcd' };
const SAVED = { ...FIRST, savedByInit: Object.keys(FIRST) };

test('a target gets the connection that init saved, but not one of flags', () => {
  expect(withSavedConnection(TARGET, SAVED)).toEqual({ ...TARGET, ...CONNECTION });
  expect(withSavedConnection(TARGET, FIRST)).toBeUndefined();
  expect(withSavedConnection(TARGET, { ...FIRST, savedByInit: ['storeCredentialsFile'] })).toBeUndefined();
});

test.for([
  { storeEndpoint: 'https://two.example' },
  { storeRegion: 'eu-west-1' },
  { storeProfile: 'far' },
  { storageProvider: 'OSS' },
] as const)('the saved credentials do not go to a target with %o', (own) => {
  expect(withSavedConnection({ ...TARGET, ...own }, SAVED)).toBeUndefined();
});
