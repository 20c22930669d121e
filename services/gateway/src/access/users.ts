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
  /** The hash of the password, as `hashPassword` returns it. */
  password: z.string(),
  /** When the password last changed. Sessions that began earlier are invalid. */
  passwordChangedAt: z.iso.datetime(),
  grants: z.array(grantSchema),
});
export type User = z.infer<typeof userSchema>;

/** The store of local users. It is a file on a single machine, and NATS in a fleet. */
export interface Users {
  find(name: string): Promise<User | undefined>;
  list(): Promise<Map<string, User>>;
  save(name: string, user: User): Promise<void>;
  /** Removes a user. Returns false if the user does not exist. */
  remove(name: string): Promise<boolean>;
}
