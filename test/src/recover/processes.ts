import {
  quietVariablesFor,
  programMain,
  SERVICE_NODE_FLAGS,
  serviceEnvironment,
  serviceMain,
  spawnGuarded,
  toolsDirectory,
  type GuardedProcess,
  type TempDir,
} from '@etcd-ops/test-kit';

/** Starts `snapshot` with short periods. Nothing but the test changes the cluster. */
export async function startSnapshotDaemon(flags: readonly string[], scratch: TempDir): Promise<GuardedProcess> {
  const quiet = ['--defrag-schedule', 'never', '--proof-schedule', 'never'];
  const own = ['--state-dir', scratch.file('daemon'), '--http', '127.0.0.1:0', '--delta-snapshot-period', '500ms'];
  return await start([programMain(), 'snapshot', ...flags, ...own, ...quiet], {});
}

/** Starts the restorer of one host, which writes below `root`. */
export async function startRestorer(
  natsUrl: string,
  { pool, root, scratch }: { pool: string; root: string; scratch: TempDir },
): Promise<GuardedProcess> {
  return await start(serviceMain('restorer'), {
    ETCD_OPS_NATS_URL: natsUrl,
    ETCD_OPS_STATE_DIR: scratch.file(`state-${pool}`),
    ETCD_OPS_SPOOL_DIR: scratch.file(`spool-${pool}`),
    ETCD_OPS_HTTP_HOST: '127.0.0.1',
    ETCD_OPS_HTTP_PORT: '0',
    ETCD_OPS_RESTORE_ROOTS: root,
    ETCD_OPS_RESTORE_POOL: pool,
  });
}

async function start(command: readonly string[], settings: Record<string, string>): Promise<GuardedProcess> {
  const tools = { ETCD_OPS_TOOLS_DIR: toolsDirectory() };
  const env = {
    PATH: process.env['PATH'],
    HOME: '/nonexistent',
    ...serviceEnvironment(),
    ...tools,
    ...quietVariablesFor(command.slice(1)),
    ...settings,
  };
  return await spawnGuarded(process.execPath, [...SERVICE_NODE_FLAGS, ...command], { env });
}
