import { z } from 'zod';
import type { Provider } from './ciphers.ts';
import type { EncryptionRule, Transformer } from './encryption-config.ts';

/** An error in an EncryptionConfiguration. It never quotes a value from the file, because that value could be a secret. */
export interface RulesFault {
  /**
   * The type of error:
   * - `kind`: the file is not an EncryptionConfiguration.
   * - `secret`: an encryption key is not base64, or has an invalid length.
   * - `field`: another field is invalid.
   */
  fault: 'kind' | 'field' | 'secret';
  path: readonly PropertyKey[];
}

const PROVIDERS = ['aescbc', 'aesgcm', 'secretbox'] as const satisfies Provider[];

function keysSchema(lengths: readonly number[]) {
  // Go's base64 decoder ignores line breaks.
  const secret = z
    .string()
    .transform((text) => text.replaceAll(/\s/g, ''))
    .pipe(z.base64())
    .transform((text) => Buffer.from(text, 'base64'))
    .refine(({ length }) => lengths.includes(length));
  return z.object({ keys: z.array(z.object({ name: z.string().min(1), secret })).min(1) }).nullish();
}

const providerSchema = z
  .object({
    aescbc: keysSchema([16, 24, 32]),
    aesgcm: keysSchema([16, 24, 32]),
    secretbox: keysSchema([32]),
    kms: z.unknown().optional(),
    identity: z.unknown().optional(),
  })
  // Each provider entry must set exactly one of these fields.
  .refine((provider) => Object.values(provider).filter((one) => one !== undefined && one !== null).length === 1);

const configSchema = z.object({
  // API servers before 1.13 used the kind `EncryptionConfig`.
  kind: z.enum(['EncryptionConfiguration', 'EncryptionConfig']),
  resources: z
    .array(z.object({ resources: z.array(z.string()).min(1), providers: z.array(providerSchema).min(1) }))
    .min(1),
});

/** Reads the parsed YAML or JSON of an API server's `--encryption-provider-config`. */
export function readEncryptionRules(document: unknown): EncryptionRule[] | RulesFault {
  const parsed = configSchema.safeParse(document);
  if (parsed.success) {
    return parsed.data.resources.map(({ resources, providers }) => ({
      resources,
      transformers: providers.flatMap(toTransformers),
    }));
  }
  const { path } = parsed.error.issues[0]!;
  if (path.length === 0 || path[0] === 'kind') return { fault: 'kind', path };
  return { fault: path.at(-1) === 'secret' ? 'secret' : 'field', path };
}

function toTransformers(given: z.infer<typeof providerSchema>): Transformer[] {
  const keys = PROVIDERS.flatMap((provider) => given[provider]?.keys.map((key) => ({ provider, ...key })) ?? []);
  if (keys.length > 0) return keys;
  // A `kms` field that is null counts as absent.
  return [(given.kms ?? undefined) === undefined ? 'plain' : 'kms'];
}
