import { z } from 'zod';
import type { EtcdKeys } from '../etcd-keys.ts';
import { MIRRORS_PREFIX } from './key-mapping.ts';

/** Names of differing keys in the record; their number counts all. */
export const NAMED_MAX = 100;

const comparedSchema = z.object({
  version: z.literal(1),
  atMs: z.number().int().min(0),
  /** Of the source. */
  revision: z.number().int().min(0),
  /** Number of keys at the target. */
  keys: z.number().int().min(0),
  /** Number of keys that differed. */
  differences: z.number().int().min(0),
  /** Some of them, as `keyText` prints keys. */
  named: z.array(z.object({ key: z.string(), difference: z.string() })).max(NAMED_MAX),
});

/** Result of the last scheduled comparison: a key at the target beside the checkpoint. */
export type Compared = z.infer<typeof comparedSchema>;

function comparedKey(name: string): Buffer {
  return Buffer.from(`${MIRRORS_PREFIX}${name}/compared`);
}

/** Returns undefined when nothing was compared yet, or by a later version. */
export async function readCompared(keys: EtcdKeys, name: string): Promise<Compared | undefined> {
  const [found] = await keys.read([comparedKey(name)]);
  if (found === undefined) return undefined;
  try {
    return comparedSchema.safeParse(JSON.parse(found.value.toString())).data;
  } catch {
    return undefined;
  }
}

export async function writeCompared(keys: EtcdKeys, name: string, compared: Compared): Promise<void> {
  const value = Buffer.from(JSON.stringify(compared));
  await keys.write([], [{ key: comparedKey(name), value, lease: 0n }]);
}
