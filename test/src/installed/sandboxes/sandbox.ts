import type { StoreSpec } from '@etcd-ops/core';
import { storeFlags, type Provider, type Site } from './site.ts';

/** An installation of etcd-ops that backs up the etcd of a site into each of its stores. */
export interface Installation extends AsyncDisposable {
  /** Where this process finds the local store. */
  backups: string;
  /** Restores the newest state where the administrator would, and returns where this process finds the data directory. */
  restore: (provider: Provider) => Promise<string>;
  log: () => Promise<string>;
}

/** One way in which we ship etcd-ops, with the restrictions that it runs under. */
export interface Sandbox {
  /** Returns the reason why it cannot run here. */
  missing: () => Promise<string | undefined>;
  /** Returns the address at which it reaches this machine. */
  address: () => Promise<string>;
  install: (site: Site) => Promise<Installation>;
}

/** Returns the arguments of a restore that `startEtcd` can boot. */
export function restoreArguments(store: StoreSpec, dataDir: string): string[] {
  const member = ['--name=m1', '--initial-cluster=m1=http://127.0.0.1:2380'];
  return ['restore', '--no-bump', ...storeFlags(store), `--data-dir=${dataDir}`, ...member];
}
