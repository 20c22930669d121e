import { existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { tempDir } from '@etcd-ops/test-kit';
import { startS3Bucket, startWebhook, type CliResult } from '../../fixture/index.ts';
import { Oracle } from '../oracle/oracle.ts';
import { Host, type HostOptions } from './host.ts';
import { DELTA_PERIOD_MS } from './periods.ts';

export type Site = Awaited<ReturnType<typeof startSite>>;

interface SiteOptions {
  host?: Partial<HostOptions>;
  /** A program that runs the oracle's commands. */
  through?: readonly string[];
}

/** Starts a bucket, a webhook receiver, the production host without backups, and the oracle that watches them. */
export async function startSite(owned: AsyncDisposableStack, options: SiteOptions = {}) {
  const scratch = owned.use(tempDir('etcd-ops-admin-'));
  const s3 = owned.use(await startS3Bucket());
  const webhook = owned.use(await startWebhook());
  const host = owned.use(
    await Host.boot({ name: 'production', disk: scratch.file('production'), variables: s3.variables, ...options.host }),
  );
  const safe = { recoveryKey: '' };
  const oracle = owned.use(
    await Oracle.start({
      keys: host.keys,
      s3,
      webhook,
      deltaPeriodMs: DELTA_PERIOD_MS,
      recoveryKey: () => safe.recoveryKey,
      through: options.through,
    }),
  );

  /** Runs `init` on production. A recovery key that a successful run has written goes into the safe. */
  const init = async (...flags: string[]): Promise<CliResult> => {
    const keyFile = scratch.file('recovery-key.txt');
    const result = await host.run([
      ...['init', '--yes', '--role', 'host', '--no-start-service', '--cluster-name', 'prod'],
      ...['--bucket', 's3://backups', '--store-endpoint', s3.spec.endpoint, '--endpoints', host.etcd.endpoint],
      ...['--notify-url', `${webhook.url}/notify`, '--heartbeat-url', `${webhook.url}/heartbeat`],
      ...['--recovery-key-file', keyFile, ...flags],
    ]);
    if (result.exitCode === 0 && existsSync(keyFile)) {
      safe.recoveryKey = await readFile(keyFile, 'utf8');
      await rm(keyFile);
    }
    return result;
  };
  /** An earlier image of the production host's disk, and the recovery key that the settings on that disk refer to. */
  const image = { disk: scratch.file('image'), recoveryKey: '' };
  return { owned, scratch, s3, webhook, host, clones: [] as Host[], safe, image, oracle, init };
}
