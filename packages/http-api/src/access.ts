import { z } from 'zod';
import { timeSchema } from '@etcd-ops/actions/browse/schemas';

/**
 * What a request needs: `see` covers states, names of keys and sizes, `read` values, `read-secrets` values of Kubernetes Secrets, `operate`
 * tasks such as backups, `write` changes of keys, and `admin` users and settings.
 */
export const rightSchema = z.enum(['see', 'read', 'read-secrets', 'operate', 'write', 'admin']);
export type Right = z.infer<typeof rightSchema>;

export const roleSchema = z.enum(['viewer', 'reader', 'operator', 'admin']);
export type Role = z.infer<typeof roleSchema>;

export const sessionQuerySchema = z.object({
  cluster: z.string().min(1).max(200).exactOptional().describe('Whose rights are listed; absent: those of any cluster'),
});

export const sessionSchema = z.object({
  isSignedIn: z.boolean(),
  user: z.string().exactOptional().describe('Absent for the link of `etcd-ops ui`, which belongs to no user'),
  rights: z.array(rightSchema),
  ways: z.array(z.enum(['link', 'password', 'oidc'])).describe('How to sign in'),
  provider: z.string().exactOptional().describe('Name of the OpenID Connect provider'),
  endsAt: timeSchema.exactOptional().describe('When the session ends in any case'),
  commandPrefix: z.string().exactOptional().describe('The words that replace `etcd-ops` in advised commands'),
  hasFleet: z.literal(true).exactOptional().describe('This server shows a fleet: `/fleet` lists its clusters'),
});
export type SessionFacts = z.infer<typeof sessionSchema>;

export const signInSchema = z.strictObject({
  user: z.string().min(1).max(200),
  password: z.string().min(1).max(1_000),
});
export type SignIn = z.infer<typeof signInSchema>;

export const signOutQuerySchema = z.object({
  everywhere: z.stringbool().default(false).describe('Ends all sessions of the user'),
});
