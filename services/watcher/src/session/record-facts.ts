import { storedQuota } from '@etcd-ops/core';
import { findCompactRevision, readMemberQuota, type MemberStatus } from '@etcd-ops/etcd-client';
import { FactsRecorder } from '../capture/facts-recorder.ts';
import type { Tools } from '../resume/session-tools.ts';

/** Starts recording the facts of a session's member, from the captured point on. */
export function recordFacts(
  { timeline, revision }: { timeline: number; revision: number },
  { spec, context, member, claim, telemetry }: Tools<'spec' | 'context' | 'member' | 'claim' | 'telemetry'>,
): FactsRecorder {
  let status: MemberStatus | undefined;
  return new FactsRecorder({
    cluster: spec.name,
    timeline,
    revision,
    deltaPeriodMs: spec.snapshots.deltaPeriodMs,
    sample: async (known, signal) => {
      // In this order, because a size from before a defragmentation must not stand for a revision after it.
      const compaction = await findCompactRevision(member, known, { signal });
      status = await member.status({ signal });
      return { ...compaction, databaseBytes: status.dbBytes };
    },
    describeMember: async () => ({
      memberId: (status?.memberId ?? 0n).toString(16),
      ...storedQuota(await readMemberQuota(member.endpoint, await context.etcd.accessOf(spec), status)),
    }),
    openStore: async () => (claim.isHeld ? await context.openStore(spec.store) : undefined),
    clock: context.clock,
    logger: telemetry.logger,
  });
}
