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
 * The heartbeat of a mirror process: a key at the target with a lease that the process renews. It needs no synchronised clocks and no
 * revisions, and it also vanishes from a target that takes no more writes.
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

/** Decodes a heartbeat. One that this version cannot read still shows that its process runs. */
function decode(value: Buffer): SignOfLife {
  return signSchema.safeParse(tryParseJson(value.toString())).data ?? { version: 1, isStalled: false };
}
