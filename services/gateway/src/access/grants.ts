import { roleSchema, type Right, type Role } from '@etcd-ops/http-api';
import { z } from 'zod';

export type Labels = Readonly<Record<string, string>>;

/** A role for the clusters with all of these labels; without labels, for every cluster. */
export const grantSchema = z.strictObject({
  role: roleSchema,
  clusters: z.record(z.string(), z.string()).exactOptional(),
  /** Also shows values of Kubernetes Secrets; an admin always sees them. */
  secrets: z.boolean().exactOptional(),
});
export type Grant = z.infer<typeof grantSchema>;

/** `see` covers status and metadata, and `read` the stored keys and values. `operate` starts tasks, and `write` changes keys. */
const RIGHTS: Readonly<Record<Role, readonly Right[]>> = {
  viewer: ['see'],
  reader: ['see', 'read'],
  operator: ['see', 'read', 'operate', 'write'],
  admin: ['see', 'read', 'read-secrets', 'operate', 'write', 'admin'],
};

/** Whether the session may do this. `labels` are those of the cluster; undefined if the request is about no cluster in particular. */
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
