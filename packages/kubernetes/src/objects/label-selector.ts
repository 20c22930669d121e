export type Labels = Readonly<Record<string, unknown>>;

const KEY = String.raw`((?:[a-z0-9][a-z0-9.-]*/)?[A-Za-z0-9][\w.-]*)`;
const VALUE = String.raw`(?:[A-Za-z0-9][\w.-]*)?`;
/** The three forms of a requirement: `key` or `!key`, then `key=value` with its other operators, and `key in (a,b)`. */
const EXISTS = new RegExp(String.raw`^(!?)\s*${KEY}$`);
const COMPARED = new RegExp(String.raw`^${KEY}\s*(==?|!=|<|>)\s*(${VALUE})$`);
const IN_SET = new RegExp(String.raw`^${KEY}\s+(in|notin)\s*\(([^()]*)\)$`);
const ONE_VALUE = new RegExp(`^${VALUE}$`);
const TEXT_LENGTH_MAX = 4_096;

/**
 * Parses the argument of `kubectl -l`, such as `app=web,tier!=db`, `env in (a,b)` or `!canary`. As in labels.Requirement.Matches of
 * k8s.io/apimachinery, `!=` and `notin` also match objects without the label.
 * @returns undefined if the text is not a valid selector.
 */
export function parseLabelSelector(text: string): ((labels: Labels) => boolean) | undefined {
  if (text.length > TEXT_LENGTH_MAX) return undefined;
  // Commas inside parentheses separate values, not requirements.
  const tests = text.split(/,(?![^()]*\))/).map((part) => parseRequirement(part.trim()));
  if (!tests.every((test) => test !== undefined)) return undefined;
  return (labels) => tests.every((test) => test(labels));
}

function parseRequirement(text: string): ((labels: Labels) => boolean) | undefined {
  const [, negation, testedKey] = EXISTS.exec(text) ?? [];
  if (testedKey !== undefined) return (labels) => Object.hasOwn(labels, testedKey) === (negation === '');
  const [, key, operator, written] = COMPARED.exec(text) ?? IN_SET.exec(text) ?? [];
  if (key === undefined || written === undefined) return undefined;
  if (operator === '<' || operator === '>') {
    if (!/^\d+$/.test(written)) return undefined;
    const sign = operator === '<' ? -1 : 1;
    return ({ [key]: value }) =>
      typeof value === 'string' && /^\d+$/.test(value) && Math.sign(Number(value) - Number(written)) === sign;
  }
  // An equality is treated as a set with one value.
  const values: unknown[] = written.split(',').map((value) => value.trim());
  if (!values.every((value) => ONE_VALUE.test(value as string))) return undefined;
  const isWanted = operator !== '!=' && operator !== 'notin';
  return (labels) => values.includes(labels[key]) === isWanted;
}
