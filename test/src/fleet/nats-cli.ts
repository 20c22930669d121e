import { execFile } from 'node:child_process';
import { findBinary } from '@etcd-ops/test-kit';

/** Returns the official command line, built by the tests' bootstrap or found on PATH; undefined when there is none. */
export function findNatsCli(): string | undefined {
  return findBinary('nats', '0');
}

export interface NatsOutput {
  exitCode: number;
  /** Both output streams: headers and times are on standard error. */
  text: string;
}

/** Runs the NATS CLI against a server. Its contexts and history are kept below `home`. */
export function runNats(cli: { path: string; url: string; home: string }, ...args: string[]): Promise<NatsOutput> {
  const env = { ...process.env, HOME: cli.home, XDG_CONFIG_HOME: cli.home, NO_COLOR: '1' };
  return new Promise((resolve) => {
    execFile(
      cli.path,
      ['-s', cli.url, '--timeout', '20s', ...args],
      { env, timeout: 60_000 },
      (error, stdout, stderr) => {
        const exitCode = error === null ? 0 : typeof error.code === 'number' ? error.code : -1;
        resolve({ exitCode, text: `${stdout}\n${stderr}` });
      },
    );
  });
}
