import { randomBytes } from 'node:crypto';

/** Returns a new initial cluster token, which gives the restored cluster a new id. With the old id, a surviving member would join it. */
export function newClusterToken(): string {
  return `restored-${randomBytes(4).toString('hex')}`;
}
