import { listIn, objectIn } from '../objects/object-facts.ts';
import type { JsonValue } from '../objects/stored-object.ts';

export type JsonPath = (value: JsonValue) => JsonValue[];

const NAME_CHARACTER = String.raw`(?:\\.|[^\s.,[\]$@{}])`;
/** Matches one step. The groups are `..`, `.field`, `[?(filter)]`, `[subscript]` and a `field` without a dot. `$` and `@` add no step. */
const STEP = new RegExp(
  String.raw`\s*(?:(\.\.)|\.(${NAME_CHARACTER}*)|\[\?\((.*?)\)\]|\[([^\]]*)\]|(${NAME_CHARACTER}+)|[$@])\s*`,
  'y',
);
const COMPARISON = /^([^!<>=]+)(==|!=|<=?|>=?)(.+)$/;
const QUOTED = /^(["'])(.*)\1$/s;

/**
 * Compiles the JSONPath of a printer column. An unsupported path selects nothing. No JSONPath library is used, for two reasons. Kubernetes
 * has its own dialect (k8s.io/client-go/util/jsonpath), which allows escaped dots in names. The usual libraries also evaluate filters as
 * scripts.
 */
export function compileJsonPath(path: string): JsonPath {
  const steps: JsonPath[] = [];
  for (let at = 0; at < path.length;) {
    STEP.lastIndex = at;
    const [whole, descent, field, filter, brackets, bareField] = STEP.exec(path) ?? [];
    if (whole === undefined) return () => [];
    at += whole.length;
    const name = field ?? bareField ?? '';
    if (descent !== undefined) steps.push(withDescendants);
    else if (filter !== undefined) steps.push(filterStep(filter));
    else if (brackets !== undefined) steps.push(bracketStep(brackets));
    else if (name !== '') steps.push(name === '*' ? childrenOf : fieldStep(name.replaceAll('\\', '')));
  }
  return (root) => steps.reduce((values, step) => values.flatMap((value) => step(value)), [root]);
}

function fieldStep(name: string): JsonPath {
  return (value) => (Object.hasOwn(objectIn(value), name) ? [objectIn(value)[name]!] : []);
}

function childrenOf(value: JsonValue): JsonValue[] {
  return Array.isArray(value) ? value : Object.values(objectIn(value));
}

function withDescendants(value: JsonValue): JsonValue[] {
  return [value, ...childrenOf(value).flatMap(withDescendants)];
}

/** Compiles a subscript such as `[0]`, `[-1]`, `[1:3]`, `[*]` or `['name']`, or a comma-separated list of these. */
function bracketStep(content: string): JsonPath {
  const parts = content.split(',').map((written): JsonPath => {
    const part = written.trim();
    const name = QUOTED.exec(part)?.[2];
    if (name !== undefined) return compileJsonPath(`.${name}`);
    // For `[-1]`, the end of the slice would be 0, which must become "up to the end".
    if (/^-?\d+$/.test(part)) return (value) => listIn(value).slice(Number(part), Number(part) + 1 || undefined);
    const [from, to] = part === '*' ? [] : part.split(':').map((bound) => (bound === '' ? undefined : Number(bound)));
    return (value) => listIn(value).slice(from, to);
  });
  return (value) => parts.flatMap((part) => part(value));
}

/** Compiles a filter such as `@.type=="Ready"`, which selects the matching items of a list. */
function filterStep(filter: string): JsonPath {
  const [, left = filter, operator, right = ''] = COMPARISON.exec(filter) ?? [];
  const [selectLeft, selectRight] = [operandOf(left.trim()), operandOf(right.trim())];
  return (value) =>
    listIn(value).filter((item) => {
      const [leftValue] = selectLeft(item);
      // A filter without an operator only tests that the field exists.
      if (operator === undefined || leftValue === undefined) return leftValue !== undefined;
      const [rightValue] = selectRight(item);
      if (
        leftValue === null ||
        rightValue === null ||
        typeof leftValue !== typeof rightValue ||
        rightValue === undefined
      ) {
        return false;
      }
      // Equal values satisfy `==`, `<=` and `>=`.
      if (leftValue === rightValue) return operator !== '!=' && operator.endsWith('=');
      return operator === '!=' || operator.startsWith(leftValue < rightValue ? '<' : '>');
    });
}

/** Compiles one side of a comparison: a string, a boolean, a number or a path. */
function operandOf(text: string): JsonPath {
  const quoted = QUOTED.exec(text)?.[2];
  if (quoted !== undefined) return () => [quoted];
  if (text === 'true' || text === 'false') return () => [text === 'true'];
  return /^[+-]?\d/.test(text) ? () => [Number(text)] : compileJsonPath(text);
}
