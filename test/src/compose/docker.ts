import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ETCD_IMAGE, pinnedImage } from '../deploy/pinned-images.ts';

export const ROOT = join(import.meta.dirname, '..', '..', '..');
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;

export interface Output {
  exitCode: number;
  stdout: string;
  stderr: string;
  timedOut: boolean;
}

/** Runs docker; never throws. */
export function docker(
  args: readonly string[],
  options: { timeoutMs?: number; environment?: NodeJS.ProcessEnv } = {},
): Promise<Output> {
  const { timeoutMs = 60_000, environment = {} } = options;
  const env = { ...process.env, ...environment };
  return new Promise((resolve) => {
    execFile(
      'docker',
      args,
      { cwd: ROOT, env, timeout: timeoutMs, maxBuffer: OUTPUT_BYTES_MAX },
      (error, stdout, stderr) => {
        const exitCode = error === null ? 0 : typeof error.code === 'number' ? error.code : -1;
        const timedOut = error?.killed === true;
        const said = timedOut ? `${stderr}\nnot within ${timeoutMs} ms` : stderr;
        resolve({ exitCode, stdout, stderr: said, timedOut });
      },
    );
  });
}

/**
 * Images that docker-compose.yml pulls from registries. The tools are not needed here, and those of the profile `observe` only where it is
 * tested.
 */
const BASE_IMAGES = [...['node', 'debian', 'nats'].map(pinnedImage), ETCD_IMAGE];
const PULL_TIMEOUT_MS = 30_000;

/** Returns why the compose file cannot be tested here; undefined when it can. */
export async function whyNoCompose(): Promise<string | undefined> {
  if (!existsSync(join(ROOT, 'docker-compose.yml'))) return 'no docker-compose.yml in this copy';
  const engine = await docker(['version', '--format', '{{.Server.Version}}'], { timeoutMs: 5_000 });
  if (engine.exitCode !== 0) return 'no Docker engine answers';
  const compose = await docker(['compose', 'version', '--short'], { timeoutMs: 5_000 });
  if (compose.exitCode !== 0 || !/^v?2\./.test(compose.stdout)) return 'no Docker Compose 2';
  for (const image of BASE_IMAGES) {
    const missing = await missingImage(image);
    if (missing !== undefined) return missing;
  }
  return undefined;
}

/** Returns why the image is missing; undefined when it exists or could be pulled. */
export async function missingImage(image: string): Promise<string | undefined> {
  const found = await docker(['image', 'inspect', '--format', 'found', image], { timeoutMs: 5_000 });
  if (found.exitCode === 0) return undefined;
  const pulled = await docker(['pull', '-q', image], { timeoutMs: PULL_TIMEOUT_MS });
  return pulled.exitCode === 0 ? undefined : `the image ${image} is not there and cannot be pulled`;
}
