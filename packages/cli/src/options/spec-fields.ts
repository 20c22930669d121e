import { resolve } from 'node:path';
import type { ClusterSpec, ClusterSpecInput } from '@etcd-ops/bus';
import { SPEC_DEFAULTS } from '@etcd-ops/texts/parse';
import { flagName, type Flags } from './define-command.ts';
import type { Flag, SpecField } from './flag.ts';

/** The words that turn a schedule off. Several are accepted, because other settings use different words for "off". */
const NEVER = /^(?:never|off|none|false)$/i;

type Values = Record<string, unknown>;

/** Links a flag to a field of a cluster's spec, and uses the default of that field as the flag's default. */
export function fieldWithDefault<Field extends keyof typeof SPEC_DEFAULTS>(field: Field) {
  return { field, default: SPEC_DEFAULTS[field] };
}

/** Like `fieldWithDefault`, for a field that is absent unless the flag is given. The code that reads the field applies the default. */
export function fieldShowingDefault(field: keyof typeof SPEC_DEFAULTS) {
  const shown = String(SPEC_DEFAULTS[field]);
  return { field, defaultText: { en: shown, zh: shown } };
}

export function isPathFlag({ completes }: Flag): boolean {
  return completes !== undefined;
}

/**
 * Converts the options of the flags that have a `field` to a partial spec, without validating it. Paths become absolute. Boolean flags that
 * have their default value are omitted, and so are empty groups of fields, because older services reject unknown fields.
 */
export function fieldsOfOptions(flags: Flags, options: object): Partial<ClusterSpecInput> {
  const spec: Values = {};
  const set = (field: SpecField, value: unknown): void => {
    const [name, subfield] = field.split('.') as [string, string?];
    spec[name] = subfield === undefined ? value : { ...(spec[name] as Values | undefined), [subfield]: value };
  };
  for (const [key, flag] of Object.entries(flags)) {
    const { field, off, kind, defaultValue } = flag;
    const value = (options as Values)[key];
    if (field === undefined || value === undefined || (kind === 'boolean' && value === defaultValue)) continue;
    const normalized = typeof value === 'string' && NEVER.test(value) ? 'never' : value;
    // `off` describes a value, such as `never`, that sets a different field to turn the feature off.
    if (off !== undefined && normalized === off.value) {
      set(off.field, off.to);
      continue;
    }
    if (off?.otherwise !== undefined) set(off.field, off.otherwise);
    set(field, isPathFlag(flag) ? absolute(value as string | string[]) : value);
  }
  return spec;
}

function absolute(paths: string | string[]): string | string[] {
  return Array.isArray(paths) ? paths.map((path) => resolve(path)) : resolve(paths);
}

/** The inverse of `fieldsOfOptions`. */
export function optionsOfFields(flags: Flags, spec: ClusterSpec): Values {
  const get = (field: SpecField): unknown =>
    field.split('.').reduce<unknown>((group, name) => (group as Values | undefined)?.[name], spec);
  const options: Values = {};
  for (const [key, { field, off, defaultValue }] of Object.entries(flags)) {
    if (field === undefined) continue;
    options[key] = off !== undefined && get(off.field) === off.to ? off.value : get(field);
    // `fieldsOfOptions` omits a switch that has its default value, so restore that default.
    if (defaultValue === true) options[key] ??= true;
  }
  return options;
}

/** Returns the flag of a field for an error message, or the field itself if none of these flags sets it. */
export function flagOfField(flags: Flags, field: string): string {
  const key = Object.keys(flags).find((one) => flags[one]!.field === field);
  return key === undefined ? field : `--${flagName(key)}`;
}
