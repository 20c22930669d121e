import { z } from 'zod';

export const revisionSchema = z.int().min(0).describe('An etcd revision');
export const timeSchema = z.iso.datetime().describe('A time in UTC');
/** A key as text, or with every byte escaped like `\x2f` if it is not text. Every command accepts this form. */
export const keySchema = z
  .string()
  .min(1)
  .max(262_144)
  .describe('A key as text, or with every byte escaped like \\x2f if it is not text');

/**
 * The id of a point in time, such as `48210377@2`: a revision and its timeline. The keys at that point never change, so a URL with this id
 * stays valid.
 */
export const momentIdSchema = z
  .string()
  .regex(/^\d{1,15}@\d{1,9}$/)
  .describe('A revision and the number of its backup history (timeline), for example 48210377@2');

/** The most keys that a list shows if all are requested. A browser cannot draw many more. */
export const LISTED_KEYS_MAX = 10_000;
