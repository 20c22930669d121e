import { rm, writeFile } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { startEtcd, type Random } from '@etcd-ops/test-kit';
import { UserShell, type CliResult } from '../../fixture/index.ts';
import { PATIENT_COMMAND } from '../oracle/new-machine.ts';
import type { Site } from './site.ts';

/** After any sequence of these, the backups must go on without a person, and nobody may be paged. */
export const HARMLESS_ACTS = {
  reboot: ({ host }) => host.whileDown(() => delay(5_000)),
  'kill-daemon': async ({ host }) => {
    await host.stopDaemon('SIGKILL');
    host.startDaemon();
  },
  'pause-daemon': ({ host }, random) => host.pauseDaemon(random.integer(20, 90) * 1_000),
  'manual-backup': async ({ host }) => requireSuccess(await host.run(['snapshot', '--once'])),
  rehearse,
} satisfies Record<string, (site: Site, random: Random) => Promise<void>>;

/** Restores the backups on a spare host, and tries to set that up under the name of production. */
async function rehearse({ host, scratch, s3, safe }: Site): Promise<void> {
  const [dataDir, keyFile] = [scratch.file('rehearsed'), scratch.file('from-the-safe.txt')];
  await rm(dataDir, { recursive: true, force: true });
  await writeFile(keyFile, safe.recoveryKey, { mode: 0o600 });
  requireSuccess(await host.run(['restore', '--data-dir', dataDir, '--initial-cluster-token', 'spare']));
  await using etcd = await startEtcd({ dataDir, name: 'default' });
  const { stderr } = await new UserShell(scratch.file('spare'), s3.variables).run(
    [
      ...['init', '--yes', '--overwrite', '--role', 'host', '--cluster-name', 'prod', '--endpoints', etcd.endpoint],
      ...['--bucket', 's3://backups', '--store-endpoint', s3.spec.endpoint, '--identity-file', keyFile],
      ...['--config', scratch.file('spare', 'config.yaml')],
    ],
    PATIENT_COMMAND,
  );
  if (!stderr.includes('this etcd is a copy')) throw new Error(`init has not refused a rehearsal:\n${stderr}`);
}

function requireSuccess({ exitCode, stderr }: CliResult): void {
  if (exitCode !== 0) throw new Error(`exit ${exitCode}\n${stderr}`);
}
