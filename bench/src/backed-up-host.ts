import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Identities } from '@etcd-ops/core';
import { LiveEtcd } from './live-etcd.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const COMMAND = join(ROOT, 'bin', 'etcd-ops');
const KEYS = 50;
const FIRST_BACKUP_TIMEOUT_MS = 120_000;

export interface BackedUpHost extends AsyncDisposable {
  /** With these environment variables, a command finds the saved settings and the daemon. */
  environment: Record<string, string>;
}

/** Starts an etcd with 50 keys, and a daemon that backs it up with settings like those that `init` saves. All files are in `folder`. */
export async function startBackedUpHost(folder: string): Promise<BackedUpHost> {
  await mkdir(folder, { recursive: true });
  await using running = new AsyncDisposableStack();
  const etcd = running.use(await LiveEtcd.start(join(folder, 'etcd')));
  for (let index = 0; index < KEYS; index++) {
    const body = JSON.stringify({ key: btoa(`/bench/${index}`), value: btoa('v'.repeat(100)) });
    await (await fetch(`${etcd.endpoint}/v3/kv/put`, { method: 'POST', body })).text();
  }
  await saveSettings(folder, etcd.endpoint);
  const environment = { XDG_CONFIG_HOME: folder, XDG_STATE_HOME: folder, ETCD_OPS_SYSTEM_ROOT: folder };
  const env = { ...process.env, ...environment };
  const daemon = spawn(COMMAND, ['snapshot'], { env, stdio: 'ignore' });
  const ended = once(daemon, 'exit');
  running.defer(async () => {
    daemon.kill('SIGTERM');
    await ended;
  });
  await waitUntilHealthy(env);
  const servers = running.move();
  return { environment, [Symbol.asyncDispose]: () => servers.disposeAsync() };
}

async function saveSettings(folder: string, endpoint: string): Promise<void> {
  const secrets = join(folder, 'etcd-ops', 'config.secrets');
  await mkdir(secrets, { recursive: true });
  const key = await Identities.generate();
  await writeFile(join(secrets, 'identity'), key.keyFileText(), { mode: 0o600 });
  const lines = [
    `bucket: ${join(folder, 'backups')}`,
    'cluster-name: bench',
    `endpoints: ${endpoint}`,
    `encryption-recipients: ${key.recipients.join()}`,
    `identity-file: ${join(secrets, 'identity')}`,
    'preset: recommended',
    'snapshot:',
    '  standby: true',
    `  state-dir: ${join(folder, 'state')}`,
  ];
  await writeFile(join(folder, 'etcd-ops', 'config.yaml'), `${lines.join('\n')}\n`);
}

async function waitUntilHealthy(env: NodeJS.ProcessEnv): Promise<void> {
  const deadline = performance.now() + FIRST_BACKUP_TIMEOUT_MS;
  while (performance.now() < deadline) {
    await sleep(2_000);
    const status = await promisify(execFile)(COMMAND, ['status'], { env }).catch(() => undefined);
    if (status?.stdout.includes('all is well') === true) return;
  }
  throw new Error('The daemon has not taken its first backup in time');
}
