import type { JsonObject, JsonValue } from './stored-object.ts';

export interface FieldChange {
  path: string;
  /** The old value, which is absent if the field did not exist. */
  before?: string;
  after?: string;
}

/** Recognizes a number that was parsed with `JSON.rawJSON` to keep its digits. TypeScript's library does not declare this function yet. */
const { isRawJSON } = JSON as unknown as { isRawJSON: (value: unknown) => boolean };

const TEXT_MAX = 200;
/** The fields to ignore. API servers rewrite managedFields with every change, to record which client owns which field. */
const NOISE = new Set(['metadata.managedFields']);

/** Returns all fields that differ between two documents. List items with names, such as containers, are compared by name. */
export function fieldChanges(before: JsonValue | undefined, after: JsonValue | undefined): FieldChange[] {
  const changes: FieldChange[] = [];
  compare('', before, after, changes);
  return changes;
}

function compare(
  path: string,
  before: JsonValue | undefined,
  after: JsonValue | undefined,
  changes: FieldChange[],
): void {
  if (NOISE.has(path) || before === after) return;
  const [oldParts, newParts] = [partsOf(before), partsOf(after)];
  // If either value has no parts, or only one is a list, the two are compared as a whole.
  if (oldParts === undefined || newParts === undefined || Array.isArray(before) !== Array.isArray(after)) {
    let [left, right] = [textOf(before), textOf(after)];
    // Only quotes distinguish the text "1" from the number 1.
    if (left === right && typeof before === 'string') left = JSON.stringify(before);
    else if (left === right && typeof after === 'string') right = JSON.stringify(after);
    if (left !== right) {
      changes.push({
        path,
        ...(left === undefined ? {} : { before: shortened(left) }),
        ...(right === undefined ? {} : { after: shortened(right) }),
      });
    }
    return;
  }
  for (const name of new Set([...oldParts.keys(), ...newParts.keys()])) {
    compare(path === '' ? name : `${path}.${name}`, oldParts.get(name), newParts.get(name), changes);
  }
}

/** Returns the fields of an object or the items of a list, by name. Returns undefined for a value that has neither. */
function partsOf(value: JsonValue | undefined): Map<string, JsonValue> | undefined {
  if (typeof value !== 'object' || value === null || isRawJSON(value)) return undefined;
  if (!Array.isArray(value)) return new Map(Object.entries(value));
  const names = value.map(listItemName);
  const areNamed = names.every((name) => name !== undefined) && new Set(names).size === names.length;
  return new Map(value.map((one, index) => [areNamed ? names[index]! : String(index), withoutName(one)]));
}

function listItemName(item: JsonValue): string | undefined {
  return typeof item === 'object' && item !== null && !Array.isArray(item) && typeof item['name'] === 'string'
    ? item['name']
    : undefined;
}

/** Returns only the value of a list item such as `{ name: DB_POOL, value: "40" }`, so that the item is compared as a single setting. */
function withoutName(item: JsonValue): JsonValue {
  if (listItemName(item) === undefined) return item;
  const { name: _, ...rest } = item as JsonObject;
  const [only, ...others] = Object.keys(rest);
  return only === 'value' && others.length === 0 ? rest['value']! : rest;
}

function textOf(value: JsonValue | undefined): string | undefined {
  if (value === undefined) return undefined;
  return typeof value === 'string'
    ? value
    : JSON.stringify(value, (_name, one: unknown) => (typeof one === 'bigint' ? String(one) : one));
}

function shortened(text: string): string {
  return text.length > TEXT_MAX ? `${text.slice(0, TEXT_MAX).toWellFormed()}…` : text;
}
