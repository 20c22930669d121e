import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DescribedProblem } from '@etcd-ops/health';
import type { Notification } from '@etcd-ops/bus';
import { openStore, readInventory, type FullEntry, type ObjectStore } from '@etcd-ops/core';
import type { Fleet } from '@etcd-ops/http-api';
import { createAuthority, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { parseDocument } from 'yaml';
import { enterUi, type RunningUi } from '../../console/start-ui.ts';
import { Keys, runCliOk, startS3Bucket, startWebhook, untilRestorable, UserShell } from '../../fixture/index.ts';
import { configOf } from '../../init/init-machines.ts';
import { expectHealthy } from '../../observe/expect-healthy.ts';

export type Installation = Awaited<ReturnType<typeof install>>;

export interface ClusterStatus {
  problems: DescribedProblem[];
  retention: object;
  schedules: object;
  destinations?: { name: string }[];
}

/** Sets a host up with `init`, for an etcd with TLS, a bucket and a webhook. Its daemon also serves the console. */
export async function install(owned: AsyncDisposableStack) {
  const scratch = owned.use(tempDir());
  const authority = createAuthority(scratch.path, 'etcd');
  const client = authority.issue('client');
  const etcd = owned.use(await startEtcd({ tls: { ...authority.issue('member'), clientCertAuth: true } }));
  const keys = new Keys(etcd, authority.issue('application'));
  await keys.putAll(Array.from({ length: 200 }, (_, n) => [`/shop/${n}`, 'in stock']));
  const s3 = owned.use(await startS3Bucket());
  // The host has a key of its own, so that the test still reads the bucket when that one is withdrawn.
  s3.server.accounts = [...s3.server.accounts, { accessKeyId: 'FIRST', secretAccessKey: s3.secret }];
  const bucket = await openStore(s3.spec);
  owned.defer(async () => await bucket.close?.());
  const webhook = owned.use(await startWebhook());
  const shell = new UserShell(scratch.file('host'));
  const config = configOf(shell);
  let daemon: RunningUi | undefined;
  owned.defer(async () => await daemon?.[Symbol.asyncDispose]());

  const host = {
    scratch,
    authority,
    etcd,
    keys,
    s3,
    webhook,
    shell,
    store: bucket as ObjectStore,
    printedByInit: '',
    recoveryKeyFile: join(shell.home, 'prod-recovery-key.txt'),

    async run(...words: string[]): Promise<string> {
      return (await runCliOk(words, shell.options())).stdout;
    },

    /** Without systemd, the manual has the daemon stopped for a change, and started afterwards. */
    async whileStopped<T>(work: () => T | Promise<T>): Promise<T> {
      await daemon?.command.stop();
      try {
        return await work();
      } finally {
        daemon = await enterUi(shell.start(['snapshot', '--config', config, '--ui', '--ui-port', '0']));
      }
    },

    async init(flags: readonly string[], env: Record<string, string> = {}): Promise<void> {
      const words = ['init', '--yes', '--config', config, ...flags];
      host.printedByInit = (await host.whileStopped(() => runCliOk(words, shell.options({ env })))).stdout;
    },

    /** Edits the file of settings, and restarts the daemon. Null removes a line. */
    async edit(settings: Record<string, string | number | null>): Promise<void> {
      const file = parseDocument(readFileSync(config, 'utf8'));
      for (const [name, value] of Object.entries(settings)) {
        const path = file.hasIn(['snapshot', name]) ? ['snapshot', name] : [name];
        if (value === null) file.deleteIn(path);
        else file.setIn(path, value);
      }
      await host.whileStopped(() => writeFileSync(config, String(file)));
    },

    async storeWrite(value: string): Promise<void> {
      await untilRestorable(host.store, 'prod', await keys.put('/last-change', value));
    },

    async newestFull(): Promise<FullEntry> {
      return (await readInventory(host.store, 'prod')).timelines.at(-1)!.fulls.at(-1)!;
    },

    async status(from = shell): Promise<ClusterStatus> {
      const { stdout } = await runCliOk(['status', '-o', 'json'], from.options());
      const { problems, clusters } = JSON.parse(stdout) as { problems: DescribedProblem[]; clusters: [ClusterStatus] };
      return { ...clusters[0], problems: [...problems, ...clusters[0].problems] };
    },

    async expectHealthy(): Promise<void> {
      await expectHealthy({ targets: [daemon!.command], run: (words) => shell.run(words) });
    },

    async askConsole(): Promise<Fleet> {
      return await daemon!.ask<Fleet>('fleet');
    },

    /** Returns a line for each event that the webhook has got. The calls of the heartbeat have no body. */
    heard(): string[] {
      return webhook.calls
        .flatMap(({ body }) => (body === '' ? [] : (JSON.parse(body) as Notification).happenings))
        .map(({ what, problem, text }) => `${problem ? `${problem.id} ${problem.state}` : what}: ${text}`);
    },
  };
  await host.init(
    [
      ...['--role', 'host', '--cluster-name', 'prod', '--notify-url', webhook.url],
      ...['--bucket', 's3://backups', '--store-endpoint', s3.spec.endpoint, '--endpoints', etcd.endpoint],
      ...['--cacert', client.caFile, '--cert', client.certFile, '--key', client.keyFile],
    ],
    { ...s3.variables, AWS_ACCESS_KEY_ID: 'FIRST' },
  );
  return host;
}
