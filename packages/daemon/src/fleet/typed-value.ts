import { STORE_PROVIDERS } from '@etcd-ops/core';
import type { z } from 'zod';
import { parseBoolean, parseBytes, parseCount, parseDuration } from '@etcd-ops/values';

/**
 * Converts a text to the type that the schema expects, with the parsers of the flags. Returns undefined where the text cannot represent
 * such a value.
 * @throws ValueError that describes a valid value.
 */
export function typedValue(issue: z.core.$ZodIssue, text: string): unknown {
  const key = issue.path.findLast((part) => typeof part === 'string') ?? '';
  switch (issue.code) {
    case 'invalid_type':
      if (issue.expected === 'boolean') return parseBoolean(text);
      return ['number', 'int'].includes(issue.expected) ? numberOf(key, text) : undefined;
    case 'invalid_value':
      return sameWord(issue.values, text);
    case 'invalid_union':
      if (key === 'provider') return sameWord(STORE_PROVIDERS, text);
      return key.endsWith('Ms') ? numberOf(key, text) : undefined;
    default:
      return undefined;
  }
}

/** Field names end in their unit. */
function numberOf(key: string, text: string): number {
  if (/^\d+$/.test(text)) return parseCount(text);
  if (/Ms$|^windowsMs$/.test(key)) return parseDuration(text);
  return /bytes/i.test(key) ? parseBytes(text) : parseCount(text);
}

/** Ignores case, as flags do. */
function sameWord(words: readonly unknown[], text: string): unknown {
  return words.find((word) => typeof word === 'string' && word.toLowerCase() === text.toLowerCase());
}
