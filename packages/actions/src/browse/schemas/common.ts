import { z } from 'zod';

export const revisionSchema = z.int().min(0).describe('A revision of etcd');
export const timeSchema = z.iso.datetime().describe('A time in UTC');
/** Text, or all bytes as `\x2f` if they are not text: the form that every command accepts. */
export const keySchema = z
  .string()
  .min(1)
  .max(262_144)
  .describe('A key: text, or all its bytes as \\x2f if it is not text');

/** `48210377@2`: a revision and its timeline. Its keys never change, so an address with it stays valid. */
export const momentIdSchema = z
  .string()
  .regex(/^\d{1,15}@\d{1,9}$/)
  .describe('A revision with its timeline: 48210377@2');
