import { z } from 'zod';

export const GROUP = 'etcd-ops.io';
export const VERSION = 'v1alpha1';
export const API_VERSION = `${GROUP}/${VERSION}`;

/** Returns the argument for `.meta()` that adds CEL validation rules for the API server. Each rule is given as `[rule, message]`. */
export function rules(...all: readonly (readonly [string, string])[]): Record<string, unknown> {
  return { 'x-kubernetes-validations': all.map(([rule, message]) => ({ rule, message })) };
}

/** Returns a CEL expression that counts how many of the given fields are set. */
export function countOf(...fields: readonly string[]): string {
  return `(${fields.map((field) => `(has(self.${field}) ? 1 : 0)`).join(' + ')})`;
}

/**
 * A string that must match a pattern. The pattern becomes a CEL rule with a message, because the API server would otherwise report only the
 * regular expression.
 */
export function textMatching(pattern: RegExp, lengthMax: number, message: string) {
  return z
    .string()
    .max(lengthMax)
    .regex(pattern)
    .meta(rules([`self.matches(r'${pattern.source}')`, message]));
}

/** A DNS label (RFC 1123), which is the format of the names of namespaces and Services. */
export const labelSchema = textMatching(
  /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/,
  63,
  'write a name of lower-case letters, digits and dashes',
);
/** A DNS subdomain, which is the format of the names of most Kubernetes objects. */
export const objectNameSchema = textMatching(
  /^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/,
  253,
  'write a name of lower-case letters, digits, dashes and dots',
);
/** A key in a Secret. Kubernetes refuses keys that are `.` or begin with `..`. */
const secretKeySchema = textMatching(
  /^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$/,
  253,
  'write a key of letters, digits, dashes, underscores and dots',
);

/** The name of a Secret. It has no namespace, because a resource can use only the Secrets in its own namespace. */
export const secretNameSchema = objectNameSchema.describe('A Secret in the namespace of this resource.');

export function secretValueSchema(usualKey: string) {
  return z.object({
    secretName: secretNameSchema,
    key: secretKeySchema.default(usualKey).describe('The key in that Secret.'),
  });
}
export type SecretValue = z.infer<ReturnType<typeof secretValueSchema>>;

export const durationSchema = textMatching(
  /^(0|([0-9]+(\.[0-9]+)? ?(ms|s|m|h|d|w|(sec|second|min|minute|hour|day|week)s?) ?|[0-9]{1,3} ?(mo|y|(month|year)s?) ?)+)$/,
  32,
  'write a duration such as 30s or 1d12h, with the units ms, s, m, h, d, w, mo and y',
);
export const timeSchema = z.iso.datetime({ offset: true });
export const countSchema = z.int().min(0);
export const revisionSchema = z.int().min(1);

export const generationSchema = countSchema
  .optional()
  .describe('The generation of the spec that this status describes.');

export const recipientsSchema = z
  .array(textMatching(/^age1[0-9a-z]+$/, 4096, 'write a public age key, which begins with age1'))
  .min(1)
  .max(10);

const conditionSchema = z.object({
  type: z.string().describe('The type of the condition.'),
  status: z.enum(['True', 'False', 'Unknown']).describe('Whether the condition is met.'),
  reason: z.string().describe('A machine-readable reason for the status, in one word.'),
  message: z.string().describe('A human-readable explanation of the status.'),
  lastTransitionTime: timeSchema.describe('When the status last changed.'),
  observedGeneration: generationSchema,
});
export type Condition = z.infer<typeof conditionSchema>;

export const conditionsSchema = z
  .array(conditionSchema)
  .meta({ 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['type'] });

export interface Metadata {
  name: string;
  namespace: string;
  uid: string;
  resourceVersion: string;
  generation?: number;
  creationTimestamp?: string;
  deletionGracePeriodSeconds?: number;
  deletionTimestamp?: string;
  labels?: Record<string, string>;
  annotations?: Record<string, string>;
  finalizers?: string[];
  ownerReferences?: { apiVersion: string; kind: string; name: string; uid: string; controller?: boolean }[];
}

/** A resource as the API server returns it: checked against its definition, and with the defaults filled in. */
export interface Resource<Spec, Status> {
  apiVersion: string;
  kind: string;
  metadata: Metadata;
  spec: Spec;
  status?: Status;
}

export interface Column {
  name: string;
  type: 'string' | 'integer' | 'date';
  jsonPath: string;
  /** With priority 1, kubectl shows the column only with `-o wide`. */
  priority?: 1;
}

/** The parts from which the CustomResourceDefinition of one resource kind, such as EtcdBackup, is generated. */
export interface Kind {
  kind: string;
  plural: string;
  description: string;
  spec: z.ZodType;
  status: z.ZodType;
  columns: readonly Column[];
  /**
   * Columns that are printed after the age column and the `-o wide` columns. They come last because scripts rely on the column positions of
   * earlier releases.
   */
  laterColumns?: readonly Column[];
}

export function conditionColumn(name: string, type: string, field: 'status' | 'reason' | 'message'): Column {
  return { name, type: 'string', jsonPath: `.status.conditions[?(@.type=="${type}")].${field}` };
}

/**
 * The column that shows how long ago the status was updated. If the operator is down, this age grows while the other columns keep their
 * outdated values.
 */
export const OBSERVED_COLUMN: Column = { name: 'Observed', type: 'date', jsonPath: '.status.observedAt' };

/** Returns the API path of a collection in one namespace, or in all namespaces if none is given. */
export function collectionPath(apiVersion: string, plural: string, namespace: string | undefined): string {
  return `/apis/${apiVersion}${namespace === undefined ? '' : `/namespaces/${namespace}`}/${plural}`;
}

export function pathOf({ plural }: Kind, { namespace, name }: Pick<Metadata, 'namespace' | 'name'>): string {
  return `${collectionPath(API_VERSION, plural, namespace)}/${name}`;
}

/** Identifies a resource among those of its kind. */
export function keyOf({ namespace, name }: Pick<Metadata, 'namespace' | 'name'>): string {
  return `${namespace}/${name}`;
}

export function ownerReference({ apiVersion, kind, metadata: { name, uid } }: Resource<unknown, unknown>) {
  return { apiVersion, kind, name, uid };
}
