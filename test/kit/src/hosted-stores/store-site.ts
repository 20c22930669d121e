import type { TempDir } from '@etcd-ops/local-servers';

/** Garage accepts only keys of this form, and the other servers accept any. */
export const ACCESS_KEY = `GK${'0a'.repeat(12)}`;
export const SECRET_KEY = '0b'.repeat(32);

/** The place in which one S3 server is set up. Its processes and files go when the store is disposed of. */
export interface StoreSite {
  directory: TempDir;
  /** The S3 interface listens on this port of 127.0.0.1. */
  port: number;
  /** Runs a program to its end, and returns its output. */
  run: (program: string, args: string[], env?: Record<string, string>) => Promise<string>;
  /** Starts a program that keeps running. */
  serve: (program: string, args: string[], env?: Record<string, string>) => Promise<void>;
}

export interface StoreServer {
  /** Returns the path of the fetched program, or of the folder with its programs. */
  find: () => string | undefined;
  start: (path: string, site: StoreSite) => Promise<void>;
}
