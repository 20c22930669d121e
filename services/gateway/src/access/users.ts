import { z } from 'zod';
import { grantSchema } from './grants.ts';

export const userNameSchema = z
  .string()
  .trim()
  .min(1)
  .max(200)
  .regex(/^[^\p{C}]+$/u, 'has invisible characters')
  .transform((name) => name.normalize('NFC'));

export const userSchema = z.object({
  /** This is the hash that `hashPassword` returns. */
  password: z.string(),
  /** Sessions that began before it are over. */
  passwordChangedAt: z.iso.datetime(),
  grants: z.array(grantSchema),
});
export type User = z.infer<typeof userSchema>;

/** Local users by name: in a file for a single machine, in NATS for a fleet. */
export interface Users {
  find(name: string): Promise<User | undefined>;
  list(): Promise<Map<string, User>>;
  save(name: string, user: User): Promise<void>;
  /** Returns false if there is no such user. */
  remove(name: string): Promise<boolean>;
}
