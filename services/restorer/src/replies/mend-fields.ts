import { nearestName, tryParseJson } from '@etcd-ops/core';
import { withShownTimes } from '@etcd-ops/texts';
import { z } from 'zod';
import type { Fields } from './loose-fields.ts';
import { typedTimeOf } from './reply-times.ts';

/** A request whose fields each fit their schema. */
export interface MendedFields {
  fields: Fields;
  /** A sentence for each change. */
  notes: string[];
  /** The fields that are missing from it, so that it may mean something else. */
  leftOut: string[];
}

type Shape = Readonly<Record<string, z.ZodType>>;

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
/** Matches a PEM block, a key of age, and a URL with a user. */
const SECRET_VALUE = /-----BEGIN|AGE-SECRET-KEY|:\/\/[^/@]*@/i;
const NAME_LENGTH_MAX = 40;

/** Corrects the spelling of names and the types of values, and leaves out all else that does not fit, or that may be a secret. */
export function mendFields(given: Fields, shape: Shape): MendedFields {
  const { fields, notes, leftOut }: MendedFields = { fields: {}, notes: [], leftOut: [] };
  for (const [typed, value] of Object.entries(given)) {
    const name = fieldMeant(typed, shape);
    const isFree = name === typed || (name !== undefined && !(name in given) && !(name in fields));
    const isSecret = SECRET_NAME.test(`${typed} ${name}`) || SECRET_VALUE.test(JSON.stringify(value));
    const fitting = isFree && !isSecret ? valueMeant(name, value, shape[name]!) : undefined;
    if (name === undefined || fitting === undefined) {
      leftOut.push(name ?? typed);
      const why = isSecret ? ', because a reply repeats no secret' : '';
      notes.push(`The field ${typed.slice(0, NAME_LENGTH_MAX)} is left out${why}.`);
      continue;
    }
    fields[name] = fitting;
    if (name !== typed) notes.push(`The field ${typed} is taken as ${name}.`);
    if (fitting !== value) {
      notes.push(
        `The value of ${name} is taken as ${typeof fitting === 'string' ? fitting : JSON.stringify(fitting)}.`,
      );
    }
  }
  return { fields, notes, leftOut };
}

/** Returns the one name that is nearest to a mistyped one. Of two that are equally near, neither is taken. */
export function nameMeant(typed: string, known: readonly string[]): string | undefined {
  if (known.includes(typed)) return typed;
  const words = known.map(plain);
  const nearest = nearestName(plain(typed), words);
  const found = known.filter((name) => plain(name) === nearest);
  return found.length === 1 && nearest === nearestName(plain(typed), words.toReversed()) ? found[0] : undefined;
}

function plain(name: string): string {
  return name.toLowerCase().replaceAll(/[\s_-]/g, '');
}

function fieldMeant(typed: string, shape: Shape): string | undefined {
  const known = Object.keys(shape);
  const name = [typed, SYNONYMS.get(plain(typed))].find((one) => one !== undefined && known.includes(one));
  // A word such as `noSafeBump` is near to its opposite.
  return name ?? (/^(?:no|un(?!t))/i.test(typed) ? undefined : nameMeant(typed, known));
}

function valueMeant(name: string, value: unknown, schema: z.ZodType): unknown {
  return formsOf(name, value, schema).find((form) => form !== undefined && schema.safeParse(form).success);
}

function formsOf(name: string, value: unknown, schema: z.ZodType): unknown[] {
  if (typeof value !== 'string' && typeof value !== 'number') return [value];
  const text = String(value);
  const time = typedTimeOf(name, text);
  if (time !== undefined) {
    // `10 minutes ago` would be another moment by the time that the correction is sent.
    const instant = new Date(time.timeMs).toISOString();
    return [time.isAbsolute ? value : undefined, withShownTimes(instant, time.zone), instant];
  }
  const choices = z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }).enum?.map(String) ?? [];
  // A near number, such as the version 3.3 for 3.4, is no slip of the keys.
  const choice = /\d/.test(text) ? undefined : nameMeant(text, choices);
  const json = text.toLowerCase().replace(/^yes$/, 'true').replace(/^no$/, 'false');
  return [value, text, tryParseJson(json), choice, [text]];
}
