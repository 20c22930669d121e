import { z } from 'zod';
import { timeSchema } from '@etcd-ops/actions/browse/schemas';

/**
 * The permissions that a request may need:
 * - `see` allows viewing status, key names and sizes.
 * - `read` allows reading values, and `read-secrets` allows reading the values of Kubernetes Secrets.
 * - `operate` allows starting tasks such as backups.
 * - `write` allows changing keys.
 * - `admin` allows access to users and settings.
 */
export const rightSchema = z.enum(['see', 'read', 'read-secrets', 'operate', 'write', 'admin']);
export type Right = z.infer<typeof rightSchema>;

export const roleSchema = z.enum(['viewer', 'reader', 'operator', 'admin']);
export type Role = z.infer<typeof roleSchema>;

export const sessionQuerySchema = z.object({
  cluster: z
    .string()
    .min(1)
    .max(200)
    .exactOptional()
    .describe(
      'The cluster whose permissions are listed. If no cluster is given, every permission that the user has for at least one cluster is listed',
    ),
  renew: z
    .enum(['true', 'false'])
    .exactOptional()
    .describe('With `false`, the request does not restart the idle timeout'),
});

export const sessionSchema = z.object({
  isSignedIn: z.boolean(),
  user: z
    .string()
    .exactOptional()
    .describe('The user name. It is absent for the one-time link of `etcd-ops ui`, which has no user'),
  rights: z.array(rightSchema),
  ways: z.array(z.enum(['link', 'password', 'oidc'])).describe('The available sign-in methods'),
  provider: z.string().exactOptional().describe('Name of the OpenID Connect provider'),
  endsAt: timeSchema.exactOptional().describe('The latest time at which the session ends'),
  idleSeconds: z.number().exactOptional().describe('The session also ends after this time without a request'),
  isLimited: z.literal(true).exactOptional().describe("The user's roles apply only to clusters with certain labels"),
  rolesDigest: z.string().exactOptional().describe("Changes when the user's roles or their labels change"),
  commandPrefix: z.string().exactOptional().describe('The prefix that replaces `etcd-ops` in suggested commands'),
  savedFlags: z
    .object({
      cluster: z.string(),
      flags: z.array(z.string()).describe('The flags and their values, as a list of arguments'),
      config: z.string().exactOptional().describe('The path of the file, unless commands find the file by themselves'),
    })
    .exactOptional()
    .describe("The flags that this machine's configuration file sets for a cluster, and that commands can omit here"),
  hasFleet: z
    .literal(true)
    .exactOptional()
    .describe(
      'Set if this server shows a fleet (a multi-cluster installation). The route `/fleet` then lists the clusters',
    ),
});
export type SessionFacts = z.infer<typeof sessionSchema>;

export const signInSchema = z.strictObject({
  user: z.string().min(1).max(200),
  password: z.string().min(1).max(1_000),
});
export type SignIn = z.infer<typeof signInSchema>;

export const signOutQuerySchema = z.object({
  everywhere: z.stringbool().default(false).describe('Signs the user out on all devices'),
});
