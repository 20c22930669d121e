import { nearestName, tryParseJson } from '@etcd-ops/core';
import { withShownTimes } from '@etcd-ops/texts';
import { z } from 'zod';
import type { Fields } from './loose-fields.ts';
import { typedTimeOf } from './reply-times.ts';

/** A corrected request, in which every field is valid according to its schema. */
export interface MendedFields {
  fields: Fields;
  /** One sentence for each correction, to be shown to the user. */
  notes: string[];
  /** The fields that were dropped. Without them, the request may mean something other than the user intended. */
  leftOut: string[];
}

type Shape = Readonly<Record<string, z.ZodType>>;

/** Maps a common wrong name, in its normalised form, to the field that it means. */
const SYNONYMS = new Map(
  Object.entries({
    cluster: ['clustername', 'name'],
    time: ['at', 'when', 'date', 'timestamp'],
    revision: ['rev'],
    dataDir: ['dir', 'directory', 'path'],
    allMembers: ['all'],
    id: ['job', 'jobid', 'taskid', 'requestid'],
    short: ['brief', 'summary'],
    keys: ['key'],
  }).flatMap(([field, words]) => words.map((word) => [word, field] as const)),
);
const SECRET_NAME = /password|token/i;
/** Matches a PEM block, an age private key, and a URL that contains credentials. */
const SECRET_VALUE = /-----BEGIN|AGE-SECRET-KEY|:\/\/[^/@]*@/i;
const NAME_LENGTH_MAX = 40;

/** Corrects misspelled field names and wrong value types. It drops all other invalid fields, and any field that may contain a secret. */
export function mendFields(given: Fields, shape: Shape): MendedFields {
  const { fields, notes, leftOut }: MendedFields = { fields: {}, notes: [], leftOut: [] };
  for (const [typedName, value] of Object.entries(given)) {
    const name = fieldMeant(typedName, shape);
    // A field is not renamed to a name that the request already uses.
    const isNameFree = name === typedName || (name !== undefined && !(name in given) && !(name in fields));
    const isSecret = SECRET_NAME.test(`${typedName} ${name}`) || SECRET_VALUE.test(JSON.stringify(value));
    const validValue = isNameFree && !isSecret ? valueMeant(name, value, shape[name]!) : undefined;
    if (name === undefined || validValue === undefined) {
      leftOut.push(name ?? typedName);
      const why = isSecret ? ', because replies never include secrets' : '';
      notes.push(`The field ${typedName.slice(0, NAME_LENGTH_MAX)} was removed${why}.`);
      continue;
    }
    fields[name] = validValue;
    if (name !== typedName) notes.push(`The field ${typedName} was renamed to ${name}.`);
    if (validValue !== value) {
      notes.push(
        `The value of ${name} was changed to ${typeof validValue === 'string' ? validValue : JSON.stringify(validValue)}.`,
      );
    }
  }
  return { fields, notes, leftOut };
}

/** Returns the known name that is most similar to a mistyped name. If two names are equally similar, it returns undefined. */
export function nameMeant(typed: string, known: readonly string[]): string | undefined {
  if (known.includes(typed)) return typed;
  const words = known.map(normalizeName);
  const nearest = nearestName(normalizeName(typed), words);
  const found = known.filter((name) => normalizeName(name) === nearest);
  // A search of the reversed list gives a different name if two names are equally similar.
  return found.length === 1 && nearest === nearestName(normalizeName(typed), words.toReversed()) ? found[0] : undefined;
}

function normalizeName(name: string): string {
  return name.toLowerCase().replaceAll(/[\s_-]/g, '');
}

function fieldMeant(typed: string, shape: Shape): string | undefined {
  const known = Object.keys(shape);
  const name = [typed, SYNONYMS.get(normalizeName(typed))].find((one) => one !== undefined && known.includes(one));
  // Do not guess which field a negated name such as `noBump` means, because the most similar field, `bump`, does the opposite.
  // The lookahead exempts `until`.
  return name ?? (/^(?:no|un(?!t))/i.test(typed) ? undefined : nameMeant(typed, known));
}

function valueMeant(name: string, value: unknown, schema: z.ZodType): unknown {
  return candidateValues(name, value, schema).find((form) => form !== undefined && schema.safeParse(form).success);
}

/** Returns the values that the user may have meant, the most likely first. */
function candidateValues(name: string, value: unknown, schema: z.ZodType): unknown[] {
  if (typeof value !== 'string' && typeof value !== 'number') return [value];
  const text = String(value);
  const time = typedTimeOf(name, text);
  if (time !== undefined) {
    // Use an absolute time, because `10 minutes ago` would mean a different time when the corrected request is sent.
    const instant = new Date(time.timeMs).toISOString();
    return [time.isAbsolute ? value : undefined, withShownTimes(instant, time.zone), instant];
  }
  const choices = z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }).enum?.map(String) ?? [];
  // Do not guess for numbers. A similar number, such as version 3.3 instead of 3.4, is unlikely to be a typo.
  const choice = /\d/.test(text) ? undefined : nameMeant(text, choices);
  const json = text.toLowerCase().replace(/^yes$/, 'true').replace(/^no$/, 'false');
  // Try the value as it is, as text, as a JSON number or boolean, as the nearest allowed choice, and as a list of one.
  return [value, text, tryParseJson(json), choice, [text]];
}
