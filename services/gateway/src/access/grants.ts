import { roleSchema, type Right, type Role } from '@etcd-ops/http-api';
import { z } from 'zod';

export type Labels = Readonly<Record<string, string>>;

/** A role on the clusters that have all of these labels. Without labels, the role applies to every cluster. */
export const grantSchema = z.strictObject({
  role: roleSchema,
  clusters: z.record(z.string(), z.string()).exactOptional(),
  /** Whether the user may also read the values of Kubernetes Secrets. An admin always may. */
  secrets: z.boolean().exactOptional(),
});
export type Grant = z.infer<typeof grantSchema>;

/**
 * The permissions of each role. `see` allows viewing status and metadata, and `read` allows reading keys and values. `operate` allows
 * starting tasks, and `write` allows changing keys.
 */
const RIGHTS: Readonly<Record<Role, readonly Right[]>> = {
  viewer: ['see'],
  reader: ['see', 'read'],
  operator: ['see', 'read', 'operate', 'write'],
  admin: ['see', 'read', 'read-secrets', 'operate', 'write', 'admin'],
};

/** Returns whether the grants include a permission. `labels` are the cluster's, or undefined if the request is not about one cluster. */
export function areGranted(grants: readonly Grant[], right: Right, labels: Labels | undefined): boolean {
  return grants.some((grant) => includesRight(grant, right) && appliesTo(grant, labels));
}

export function highestRole(grants: readonly Grant[], labels: Labels | undefined): Role | undefined {
  return roleSchema.options.findLast((role) => grants.some((grant) => grant.role === role && appliesTo(grant, labels)));
}

function includesRight({ role, secrets }: Grant, right: Right): boolean {
  return RIGHTS[role].includes(right) || (right === 'read-secrets' && secrets === true && role !== 'viewer');
}

function appliesTo({ clusters = {} }: Grant, labels: Labels | undefined): boolean {
  return labels === undefined || Object.entries(clusters).every(([key, value]) => labels[key] === value);
}
