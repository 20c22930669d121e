import { writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { Identities } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/local-servers';
import { startMinio, type LocalMinio } from '@etcd-ops/test-kit';
import { startAlertReceiver } from './alert-receiver.ts';
import { startRealFleet, type RealFleet, type RealFleetOptions } from './real-fleet.ts';

const BUCKET = 'fleet';
const COUNTS = { scheduler: 1, watcher: 1, uploader: 1, 'garbage-collector': 1, maintainer: 1, restorer: 1 };
/** The services size their buffers by their container's memory limit. This flag reports the limit of deploy/compose.yaml to them. */
const MEMORY_FLAG = '--import=data:text/javascript,process.constrainedMemory=()=>400*2**20';

export interface ShippedFleetOptions extends Pick<RealFleetOptions, 'etcds' | 'clusters' | 'checkout' | 'signal'> {
  etcdOf?: NonNullable<RealFleetOptions['etcdOf']>;
  /** A folder in which the services write CPU profiles when they stop. */
  profile?: string | undefined;
  /** The address at which the services reach MinIO. */
  endpoint: string;
}

/** Starts MinIO with the bucket of `startShippedFleet`. */
export async function startBucket(): Promise<LocalMinio> {
  await using stack = new AsyncDisposableStack();
  const minio = stack.use(await startMinio());
  await minio.mc('mb', `minio/${BUCKET}`);
  stack.move();
  return minio;
}

/** Starts the six services as deploy/compose.yaml does, with encrypted backups in S3 and a webhook, but as plain processes. */
export async function startShippedFleet(minio: LocalMinio, options: ShippedFleetOptions): Promise<RealFleet> {
  const { endpoint, profile, ...rest } = options;
  await using stack = new AsyncDisposableStack();
  const keyFile = stack.use(tempDir('etcd-ops-scale-')).file('key.txt');
  const key = await Identities.generate();
  await writeFile(keyFile, key.keyFileText(), { mode: 0o600 });
  const { url } = stack.use(await startAlertReceiver());
  // A container does not inherit this variable, with which the services would read a file of certificates before each request.
  delete process.env['AWS_CA_BUNDLE'];
  const credentials = { directory: minio.root.directory };
  const fleet = stack.use(
    await startRealFleet({
      ...rest,
      counts: COUNTS,
      spec: {
        store: { provider: 'S3', bucket: BUCKET, endpoint, region: 'us-east-1', credentials },
        encryption: { recipients: [...key.recipients] },
      },
      env: {
        restorer: { ETCD_OPS_IDENTITY_FILE: keyFile },
        scheduler: { ETCD_OPS_SCHEDULER_NOTIFICATIONS: JSON.stringify({ webhook: { url } }) },
      },
      nodeFlags: [MEMORY_FLAG, ...(profile === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${resolve(profile)}`])],
    }),
  );
  const kept = stack.move();
  return { ...fleet, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

/** Prints the versions of the servers, and the warnings of the services. */
export async function printConditions({ etcds, nats, services }: RealFleet): Promise<void> {
  for (const [text, count] of await services.complaints()) console.log(`warned ${count} times: ${text}`);
  console.log(`etcd ${etcds[0]!.version}, NATS ${nats.version}`);
}
