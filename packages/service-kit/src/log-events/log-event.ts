/** The values that each type of field accepts. An `error` is whatever was thrown, which the logger converts to an object. */
interface FieldValues {
  string: string;
  number: number;
  boolean: boolean;
  object: object;
  'string[]': readonly string[];
  'object[]': readonly object[];
  error: unknown;
}

/** The type of each field, by its name. A type that ends in `?` marks a field that may be absent. */
export type FieldTypes = Readonly<Record<string, keyof FieldValues | `${keyof FieldValues}?`>>;

/**
 * A log event: its level (the highest level, if it varies), its message, its fields, and an explanation for operators. `runbook` is a
 * section of docs/operations. Operators search and count by the names of events and fields, so these names must never change.
 */
export type LogEvent = readonly [
  level: 'fatal' | 'error' | 'warn' | 'info' | 'debug',
  message: string,
  fields: FieldTypes,
  meaning?: string,
  runbook?: string,
];

export type LogEvents = Readonly<Record<string, LogEvent>>;

type ValueOf<Type> = FieldValues[(Type extends `${infer Base}?` ? Base : Type) & keyof FieldValues];

/** The object that a call passes for these declared fields. */
export type FieldsOf<Types> = {
  [Name in keyof Types as Types[Name] extends `${string}?` ? never : Name]: ValueOf<Types[Name]>;
} & {
  [Name in keyof Types as Types[Name] extends `${string}?` ? Name : never]?: ValueOf<Types[Name]> | undefined;
};
