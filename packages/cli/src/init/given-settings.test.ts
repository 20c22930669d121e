import { expect, test } from 'vitest';
import { readCommandLine } from '../command-line/command-line.ts';
import { findCommand } from '../commands/find-command.ts';
import { setCurrentCall } from '../options/call.ts';
import type { InitOptions } from '../options/init-options.ts';
import { takeGivenSettings } from './given-settings.ts';
import type { InitContext } from './init-context.ts';
import { SettingsDraft } from './settings-draft.ts';

const CONNECTION = { storeEndpoint: 'https://store.invalid', storeCredentialsFile: '/saved/credentials' };

/** Returns the keys of the saved connection that remain after `init --bucket`. */
async function findKeptConnection(location: Record<string, string>, bucket: string): Promise<string[]> {
  const earlier = new Map(Object.entries({ ...location, ...CONNECTION }).map(([key, text]) => [key, [text]]));
  const draft = new SettingsDraft('/saved/config.yaml', earlier, '/scratch');
  const line = await readCommandLine(await findCommand('init'), ['--bucket', bucket], {});
  if (line.kind === 'help') throw new Error(`${bucket} asks for help`);
  setCurrentCall(line);
  takeGivenSettings({ given: line.options as InitOptions, draft } as InitContext);
  return Object.keys(CONNECTION).filter((key) => draft.values.has(key));
}

test.for<[Record<string, string>, string]>([
  [{ bucket: 's3://old' }, 'oss://new'],
  [{ bucket: 's3a://old' }, 'oss://new'],
  [{ bucket: 's3n://old' }, '/var/backups/new'],
  [{ bucket: 'S3://old' }, 'gs://new'],
  [{ bucket: 'azure://old' }, 's3://new'],
  [{ bucket: 'gcs://old' }, 's3://new'],
  [{ bucket: 'old', storageProvider: 'S3' }, 'oss://new'],
])('a move from %j to %s removes the saved endpoint and credentials', async ([location, bucket]) => {
  expect(await findKeptConnection(location, bucket)).toEqual([]);
});

test.for<[Record<string, string>, string]>([
  [{ bucket: 's3://old' }, 's3a://new'],
  [{ bucket: 's3a://old' }, 's3://new'],
  [{ bucket: 'old', storageProvider: 'S3' }, 's3://new'],
  [{ bucket: 'scheme-forgotten' }, 's3://scheme-forgotten'],
  [{ bucket: 'minio://unsupported' }, 's3://unsupported'],
])('a change from %j to %s keeps the saved endpoint and credentials', async ([location, bucket]) => {
  expect(await findKeptConnection(location, bucket)).toEqual(Object.keys(CONNECTION));
});
