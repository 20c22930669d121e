import { tryParseJson } from '@etcd-ops/core';
import { z } from 'zod';
import type { EtcdKeys } from '../etcd-keys.ts';
import { MIRRORS_PREFIX } from './key-mapping.ts';

/** Maximum number of differing keys that the record names. `differences` still counts all of them. */
export const NAMED_MAX = 100;

const comparedSchema = z.object({
  version: z.literal(1),
  atMs: z.number().int().min(0),
  /** The revision of the source that was compared. */
  revision: z.number().int().min(0),
  /** Number of keys at the target. */
  keys: z.number().int().min(0),
  /** Number of keys that differed. */
  differences: z.number().int().min(0),
  /** A sample of the differing keys, formatted by `keyText`. */
  named: z.array(z.object({ key: z.string(), difference: z.string() })).max(NAMED_MAX),
});

/** The result of the last scheduled comparison between a mirror's source etcd and its target etcd. It is stored in a key in the target. */
export type Compared = z.infer<typeof comparedSchema>;

function comparedKey(name: string): Buffer {
  return Buffer.from(`${MIRRORS_PREFIX}${name}/compared`);
}

/** Reads a mirror's last comparison. Returns undefined if there is none, or if this version cannot decode it. */
export async function readCompared(keys: EtcdKeys, name: string): Promise<Compared | undefined> {
  const [found] = await keys.read([comparedKey(name)]);
  if (found === undefined) return undefined;
  return comparedSchema.safeParse(tryParseJson(found.value.toString())).data;
}

export async function writeCompared(keys: EtcdKeys, name: string, compared: Compared): Promise<void> {
  const value = Buffer.from(JSON.stringify(compared));
  await keys.write([], [{ key: comparedKey(name), value, lease: 0n }]);
}
