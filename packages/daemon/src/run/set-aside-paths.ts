import { readdirSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { privateStorePath } from '@etcd-ops/bus';

export const SET_ASIDE = '.set-aside-';

export function setAsidePath(stateDir: string): string {
  return `${privateStorePath(stateDir)}${SET_ASIDE}${Date.now()}`;
}

export function hasSetAside(stateDir: string): boolean {
  const store = privateStorePath(stateDir);
  try {
    return readdirSync(dirname(store)).some((name) => name.startsWith(basename(store) + SET_ASIDE));
  } catch {
    return false;
  }
}
