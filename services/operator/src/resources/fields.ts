import { z } from 'zod';

export const GROUP = 'etcd-ops.io';
export const VERSION = 'v1alpha1';
export const API_VERSION = `${GROUP}/${VERSION}`;

/** Rules that the API server checks in CEL, as `[rule, message]`, for `.meta()`. */
export function rules(...all: readonly (readonly [string, string])[]): Record<string, unknown> {
  return { 'x-kubernetes-validations': all.map(([rule, message]) => ({ rule, message })) };
}

/** A CEL expression for the number of these fields that are set. */
export function countOf(...fields: readonly string[]): string {
  return `(${fields.map((field) => `(has(self.${field}) ? 1 : 0)`).join(' + ')})`;
}

/** A DNS label (RFC 1123), as namespaces and Services are named. */
export const labelSchema = z
  .string()
  .max(63)
  .regex(/^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/);
/** A DNS subdomain, as most other objects are named. */
export const objectNameSchema = z
  .string()
  .max(253)
  .regex(/^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/);
/** Kubernetes refuses keys that are `.` or begin with `..`. */
const secretKeySchema = z
  .string()
  .max(253)
  .regex(/^\.?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$/);

/** A reference has no namespace: a resource can use only the Secrets beside it. */
export const secretNameSchema = objectNameSchema.describe('A Secret in the namespace of this resource.');

export function secretValueSchema(usualKey: string) {
  return z.object({
    secretName: secretNameSchema,
    key: secretKeySchema.default(usualKey).describe('The key in that Secret.'),
  });
}
export type SecretValue = z.infer<ReturnType<typeof secretValueSchema>>;

export const durationSchema = z
  .string()
  .max(32)
  .regex(
    /^(0|([0-9]+(\.[0-9]+)? ?(ms|s|m|h|d|w|(sec|second|min|minute|hour|day|week)s?) ?|[0-9]{1,3} ?(mo|y|(month|year)s?) ?)+)$/,
  );
export const timeSchema = z.iso.datetime({ offset: true });
export const countSchema = z.int().min(0);
export const revisionSchema = z.int().min(1);

export const recipientsSchema = z
  .array(
    z
      .string()
      .max(4096)
      .regex(/^age1[0-9a-z]+$/),
  )
  .min(1)
  .max(10);

const conditionSchema = z.object({
  type: z.string(),
  status: z.enum(['True', 'False', 'Unknown']),
  reason: z.string(),
  message: z.string(),
  lastTransitionTime: timeSchema,
  observedGeneration: countSchema.optional(),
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
  /** 1: only with `-o wide`. */
  priority?: 1;
}

/** What the definition of a kind is made of. */
export interface Kind {
  kind: string;
  plural: string;
  description: string;
  spec: z.ZodType;
  status: z.ZodType;
  columns: readonly Column[];
}

export function conditionColumn(name: string, type: string, field: 'status' | 'reason' | 'message'): Column {
  return { name, type: 'string', jsonPath: `.status.conditions[?(@.type=="${type}")].${field}` };
}

/** Path of all resources of a kind, or of one. */
export function pathOf({ plural }: Kind, one?: Pick<Metadata, 'namespace' | 'name'>): string {
  if (one === undefined) return `/apis/${API_VERSION}/${plural}`;
  return `/apis/${API_VERSION}/namespaces/${one.namespace}/${plural}/${one.name}`;
}

/** Identifies a resource among those of its kind. */
export function keyOf({ namespace, name }: Pick<Metadata, 'namespace' | 'name'>): string {
  return `${namespace}/${name}`;
}

export function ownerReference({ apiVersion, kind, metadata: { name, uid } }: Resource<unknown, unknown>) {
  return { apiVersion, kind, name, uid };
}
