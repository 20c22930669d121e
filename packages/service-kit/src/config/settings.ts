import { rule } from '@etcd-ops/core';
import { parseBytes } from '@etcd-ops/texts/parse';
import { z } from 'zod';

/**
 * Building blocks for settings schemas. Environment variables are strings, so each of these schemas parses a string. Each also accepts an
 * already typed value when it is called from code.
 */

export function integerSetting(options: { min: number; max: number; default: number }) {
  return wholeNumber(options).default(options.default);
}

/** A setting that limits the number of concurrent tasks. If it is unset, the limit depends on the sizes of the tasks. */
export function concurrencySetting(max: number, { min = 1 } = {}) {
  return wholeNumber({ min, max }).optional();
}

/** A size in bytes, optionally with a Kubernetes unit such as `Gi`. */
export function quantitySetting() {
  return z
    .string()
    .regex(
      /^\d+(?:\.\d+)?(?:[kMGT]|[KMGT]i)?$/,
      rule({ en: 'must be a size such as 64Gi', zh: '必须是 64Gi 这样的大小' }),
    )
    .transform(parseBytes)
    .optional();
}

function wholeNumber(options: { min: number; max: number }) {
  return z
    .union([
      z.number(),
      z
        .string()
        .trim()
        .regex(/^-?\d+$/, rule({ en: 'must be a whole number', zh: '必须是整数' }))
        .transform(Number),
    ])
    .pipe(z.number().int().min(options.min).max(options.max));
}

export function booleanSetting(options: { default: boolean }) {
  return z
    .union([
      z.boolean(),
      z.enum(['true', 'false', '1', '0', 'yes', 'no']).transform((text) => ['true', '1', 'yes'].includes(text)),
    ])
    .default(options.default);
}

/** Comma-separated names; spaces around them are ignored. */
export function listSetting() {
  return z
    .union([
      z.array(z.string()),
      z.string().transform((text) =>
        text
          .split(',')
          .map((item) => item.trim())
          .filter((item) => item !== ''),
      ),
    ])
    .default([]);
}
