import type { TempDir } from '@etcd-ops/local-servers';

/** The access key for all servers. Garage accepts only keys of this form, and the other servers accept any key. */
export const ACCESS_KEY = `GK${'0a'.repeat(12)}`;
export const SECRET_KEY = '0b'.repeat(32);

/** The environment in which one S3 server is set up. Its processes are stopped and its files deleted when the store is disposed. */
export interface StoreSite {
  directory: TempDir;
  /** The S3 interface listens on this port of 127.0.0.1. */
  port: number;
  /** Runs a program until it exits, and returns its output. */
  run: (program: string, args: string[], env?: Record<string, string>) => Promise<string>;
  /** Starts a program that keeps running. */
  serve: (program: string, args: string[], env?: Record<string, string>) => Promise<void>;
}

export interface StoreServer {
  /** Returns the path of the fetched program, or of the folder with its programs. */
  find: () => string | undefined;
  start: (path: string, site: StoreSite) => Promise<void>;
}
