import { randomBytes } from 'node:crypto';

/**
 * Returns a new initial cluster token, which gives the restored cluster a new id. If the id stayed the same, a surviving member of the old
 * cluster could join the restored cluster.
 */
export function newClusterToken(): string {
  return `restored-${randomBytes(4).toString('hex')}`;
}
