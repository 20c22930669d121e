import { existsSync, writeFileSync } from 'node:fs';
import { copyFile, writeFile } from 'node:fs/promises';
import { connectBus, inboxPrefix, type Bus } from '@etcd-ops/bus';
import { findVersitygw, missingBinary, tempDir } from '@etcd-ops/test-kit';
import { findNatsCli, runNats } from '../fleet/nats-cli.ts';
import { docker } from './docker.ts';

export const IMAGE = 'etcd-ops:test';
export const S3_IMAGE = 'etcd-ops-s3:test';
const BUILD_TIMEOUT_MS = 180_000;
const LOG_CHARACTERS_MAX = 40_000;
const PROFILES = ['observe', 's3', 'console'].flatMap((name) => ['--profile', name]);

/** One project of docker-compose.yml with its own volumes and port; it is removed, including volumes, when its scope ends. */
export interface ComposeProject extends AsyncDisposable {
  /**
   * Runs `docker compose ...`.
   * @throws Error with its output when it fails.
   */
  run(args: readonly string[], timeoutMs?: number): Promise<string>;
  /** Runs a command in a running container. */
  exec(service: string, ...command: string[]): Promise<string>;
  containers(service: string): Promise<string[]>;
  inspect(container: string): Promise<Inspected>;
  /** SIGKILL. */
  kill(container: string): Promise<void>;
  /** Connects from the host, as users do. */
  connect(): Promise<Bus>;
  /** Returns the answer to `nats req` of the official command line on the host; undefined where it is not installed. */
  natsRequest(subject: string, request: object): Promise<unknown>;
  /** Runs `work`; adds the containers' latest output to a failure. */
  explaining<Result>(work: () => Promise<Result>): Promise<Result>;
}

export interface Inspected {
  Config: { User: string };
  HostConfig: { ReadonlyRootfs: boolean; CapDrop: string[] | null; Memory: number };
  State: { Status: string; ExitCode: number; OOMKilled: boolean };
  NetworkSettings: { Networks: Record<string, { IPAddress: string }> };
}

/**
 * Builds the image; with warm layers this takes seconds. Returns the reason when it takes too long.
 * @throws Error when it cannot be built.
 */
export async function buildImage(): Promise<string | undefined> {
  const { timedOut, exitCode, stderr } = await docker(['compose', 'build', 'nats-config'], {
    timeoutMs: BUILD_TIMEOUT_MS,
    environment: environment(),
  });
  if (timedOut) {
    return `the image was not built within ${BUILD_TIMEOUT_MS / 1000} s; its layers are kept for the next run`;
  }
  if (exitCode !== 0) throw new Error(`the image cannot be built: ${stderr.slice(-4_000)}`);
  return undefined;
}

/** Makes the image of the S3 server from the program that other tests use, so that no registry is needed; returns why it cannot. */
export async function buildS3Image(): Promise<string | undefined> {
  const program = findVersitygw();
  if (program === undefined) return missingBinary('versitygw', '1');
  await using context = tempDir('etcd-ops-s3-image-');
  await copyFile(program, context.file('versitygw'));
  await writeFile(
    context.file('Dockerfile'),
    'FROM debian:bookworm-slim\nCOPY --chmod=0755 versitygw /usr/local/bin/\n',
  );
  const { exitCode, stderr } = await docker(['build', '-t', S3_IMAGE, context.path], { timeoutMs: BUILD_TIMEOUT_MS });
  return exitCode === 0 ? undefined : stderr.slice(-4_000);
}

export function composeProject(
  name: string,
  files: string | readonly string[] = 'docker-compose.yml',
  variables = environment(),
): ComposeProject {
  const project = ['compose', '-p', name, ...[files].flat().flatMap((file) => ['-f', file])];
  const scratch = tempDir('etcd-ops-compose-');
  const compose = async (args: readonly string[], timeoutMs = 60_000): Promise<string> => {
    const output = await docker([...project, ...args], {
      timeoutMs,
      environment: variables,
    });
    if (output.exitCode !== 0) {
      throw new Error(`docker compose ${args.join(' ')}: exit code ${output.exitCode}, ${output.stderr.slice(-4_000)}`);
    }
    return output.stdout;
  };
  const access = async (): Promise<{ url: string; nkeyFile: string; inboxPrefix: string }> => {
    const nkeyFile = scratch.file('operator-ops.nk');
    if (!existsSync(nkeyFile)) {
      const seed = await compose(['run', '--rm', '-T', '--no-deps', '--entrypoint', 'cat', 'apply', SEED_PATH]);
      writeFileSync(nkeyFile, seed, { mode: 0o600 });
    }
    const address = (await compose(['port', 'nats', '4222'])).trim();
    return { url: `nats://${address}`, nkeyFile, inboxPrefix: inboxPrefix('operator-ops') };
  };
  const exec = (service: string, ...command: string[]): Promise<string> => compose(['exec', '-T', service, ...command]);
  return {
    run: compose,
    exec,
    containers: async (service) => (await compose(['ps', '-aq', service])).split('\n').filter((id) => id !== ''),
    inspect: async (container) => {
      const { stdout } = await docker(['inspect', container]);
      return (JSON.parse(stdout) as [Inspected])[0];
    },
    async kill(container) {
      const { exitCode, stderr } = await docker(['kill', container]);
      if (exitCode !== 0) throw new Error(stderr);
    },
    connect: async () => connectBus({ ...(await access()), name: 'operator' }),
    async natsRequest(subject, request) {
      const path = findNatsCli();
      if (path === undefined) return undefined;
      const { url, nkeyFile, inboxPrefix: inbox } = await access();
      const cli = { path, url, home: scratch.file('home') };
      const as = ['--nkey', nkeyFile, '--inbox-prefix', inbox];
      const { text } = await runNats(cli, ...as, 'req', '--raw', subject, JSON.stringify(request));
      const json = /^\{.*\}$/m.exec(text)?.[0];
      if (json === undefined) throw new Error(text);
      return JSON.parse(json) as unknown;
    },
    async explaining(work) {
      try {
        return await work();
      } catch (cause) {
        const state = await compose(['ps', '-a', '--format', '{{.Name}} {{.Status}}']).catch(String);
        const logs = await compose(['logs', '--no-color', '--tail', '15']).catch(String);
        const said = cause instanceof Error ? cause.message : String(cause);
        throw new Error(`${said}\n${state}\n${logs.slice(-LOG_CHARACTERS_MAX)}`, { cause });
      }
    },
    async [Symbol.asyncDispose]() {
      await docker([...project, ...PROFILES, 'down', '-v', '--timeout', '5'], {
        timeoutMs: 90_000,
        environment: variables,
      });
      await scratch.remove();
    },
  };
}

const SEED_PATH = '/users/operator-ops/user.nk';

/** An empty port means any free one. */
function environment(): NodeJS.ProcessEnv {
  return {
    ETCD_OPS_IMAGE: IMAGE,
    ETCD_OPS_S3_IMAGE: S3_IMAGE,
    ETCD_OPS_NATS_PORT: '',
    ETCD_OPS_PROMETHEUS_PORT: '',
    ETCD_OPS_CONSOLE_PORT: '',
  };
}
