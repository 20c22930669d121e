import { EtcdOpsError } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { recoverCommand } from '../recover/recover-command.ts';
import { explainFleetPaths } from './fleet-paths.ts';

const cluster = {
  store: { bucket: 'backups', storeCredentialsFile: '/no-fleet/s3.json' },
  etcd: { cacert: import.meta.filename, cert: '/no-fleet/client.crt', key: '/no-fleet/client.key' },
};

test.for<[string, string[], string[] | undefined]>([
  ['/no-fleet/s3.json', [], ['--store-credentials-file']],
  ['/no-fleet/client.key', [], ['--cert', '--key']],
  ['/no-fleet/s3.json', ['storeCredentialsFile'], undefined],
  ['/another/file', [], undefined],
])('a failure at %s with the options %j advises %j', ([path, given, flags]) => {
  const error = new EtcdOpsError('SECRET_UNREADABLE', { message: `Cannot read ${path}` });
  const { code, remedy } = explainFleetPaths(error, cluster, { command: recoverCommand, settings: new Set(given) });
  expect([code, /local copy or mount with (.*?)\./.exec(remedy)?.[1]?.split(', ')]).toEqual([error.code, flags]);
});
