import { issueText } from '@etcd-ops/core';
import { checkClusterSpec, clusterSpecFields, type ClusterSpec } from '@etcd-ops/bus';
import { scheduleProblems } from '@etcd-ops/service-kit/schedules';
import type { z } from 'zod';
import type { LocalizedText } from '@etcd-ops/texts';

/** A mistake that a schema cannot detect: an invalid schedule, or a value in an unknown format. */
export interface SpecFault {
  path: readonly PropertyKey[];
  message: LocalizedText;
}

/** A valid cluster spec, or its mistakes. `issues` has those of the zod schema, and `schedules` all others, mostly invalid schedules. */
export type ReadSpec =
  | { spec: ClusterSpec }
  | { spec?: never; issues: readonly z.core.$ZodIssue[]; schedules: readonly SpecFault[] };

/** Reads a cluster's spec, and reports all mistakes at once. Schedules and conflicts are checked even if another field is invalid. */
export function readSpecOrFaults(schema: z.ZodType<ClusterSpec>, value: unknown): ReadSpec {
  const parsed = schema.safeParse(value);
  if (parsed.success) {
    const schedules = scheduleProblems(parsed.data);
    return schedules.length === 0 ? { spec: parsed.data } : { issues: [], schedules };
  }
  const { issues } = parsed.error;
  const reported = new Set(issues.map(({ path }) => path.join('.')));
  const isUnreported = ({ path }: { path: readonly PropertyKey[] }): boolean => !reported.has(path.join('.'));
  return {
    issues: [...issues, ...storeConflictIssues(value).filter(isUnreported)],
    schedules: scheduleProblems(extractSchedules(value)).filter(isUnreported),
  };
}

/** Returns all mistakes of a spec that could not be read. */
export function faultsOf({ issues, schedules }: Exclude<ReadSpec, { spec: ClusterSpec }>): SpecFault[] {
  return [...issues.map((issue) => ({ path: issue.path, message: issueText(issue) })), ...schedules];
}

type Schedules = Parameters<typeof scheduleProblems>[0];

/** Returns the schedule fields that are valid, and defaults in place of the invalid fields. */
function extractSchedules(value: unknown): Schedules {
  const { snapshots, proof, defrag, timezone } = clusterSpecFields.shape;
  const given = asObject(value);
  const readSection = (name: string, defaults: { schedule: string; enabled?: boolean }) => {
    const { schedule, enabled } = asObject(given[name]);
    return {
      schedule: typeof schedule === 'string' ? schedule : defaults.schedule,
      enabled: typeof enabled === 'boolean' ? enabled : (defaults.enabled ?? true),
    };
  };
  // Parsing `undefined` yields the defaults of a section.
  return {
    snapshots: readSection('snapshots', snapshots.parse(undefined)),
    proof: readSection('proof', proof.parse(undefined)),
    defrag: readSection('defrag', defrag.parse(undefined)),
    timezone: timezone.safeParse(given['timezone']).data ?? 'UTC',
  };
}

/** Checks for conflicts between the cluster's stores. The check requires that each store is valid by itself. */
function storeConflictIssues(value: unknown): z.core.$ZodIssue[] {
  const { shape } = clusterSpecFields;
  const given = asObject(value);
  const store = shape.store.safeParse(given['store']);
  const destinations = shape.destinations.safeParse(given['destinations']);
  if (!store.success || !destinations.success || destinations.data === undefined) return [];
  // `checkClusterSpec` is a zod check. It is called with a context of its own, to which it adds the issues.
  const context = {
    value: { store: store.data, destinations: destinations.data },
    issues: [] as z.core.$ZodRawIssue[],
  };
  checkClusterSpec(context);
  return context.issues.map((issue) => ({ path: [], message: '', ...issue }) as z.core.$ZodIssue);
}

function asObject(value: unknown): Record<string, unknown> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
}
