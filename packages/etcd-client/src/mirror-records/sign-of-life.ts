import { tryParseJson } from '@etcd-ops/core';
import { z } from 'zod';
import type { EtcdKeys } from '../etcd-keys.ts';
import { MIRRORS_PREFIX } from './key-mapping.ts';

const signSchema = z.object({
  version: z.literal(1),
  isStalled: z.boolean(),
  /** The last failure of a stalled mirror. */
  failure: z.string().optional(),
});

/**
 * The heartbeat of a mirror process: a key at the target with a lease that the process renews. A lease needs no synchronised clocks, and
 * renewing it creates no revisions. The key expires even if the target rejects writes.
 */
export type SignOfLife = z.infer<typeof signSchema>;

export function signOfLifePrefix(name: string): string {
  return `${MIRRORS_PREFIX}${name}/alive/`;
}

/** Reads the heartbeats of a mirror, one for each running process. */
export async function readSignsOfLife(keys: EtcdKeys, name: string): Promise<SignOfLife[]> {
  const signs: SignOfLife[] = [];
  for await (const page of keys.scan(Buffer.from(signOfLifePrefix(name)))) {
    for (const { value, lease } of page) if (lease !== 0n) signs.push(decode(value));
  }
  return signs;
}

/** Decodes a heartbeat. Even a heartbeat that this version cannot parse shows that its process is running. */
function decode(value: Buffer): SignOfLife {
  return signSchema.safeParse(tryParseJson(value.toString())).data ?? { version: 1, isStalled: false };
}
