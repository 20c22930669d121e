import {
  closeTimeline,
  openDispute,
  readDisplacedHost,
  withdrawDispute,
  type ObjectStore,
  type WriterEntry,
} from '@etcd-ops/core';
import type { StoredEnd } from '../evidence/stored-end.ts';
import type { FenceRule, FenceState, FenceStep } from '../fence-rules.ts';
import type { FenceFiles, Fencing } from './fence-files.ts';

interface FenceTarget {
  store: ObjectStore;
  cluster: string;
  files: FenceFiles;
  /** The state for which the rule was found. */
  state: FenceState;
  /** What the fence file gets if the rule writes it. The rule decides `reason` and `disputes`. */
  content: Omit<Fencing, 'reason'> & Partial<Pick<Fencing, 'reason'>>;
  /** Only the rules for a dispute need this field and the next. */
  end?: StoredEnd | undefined;
  readOther?: () => Promise<WriterEntry | undefined>;
}

/** Applies a rule of `fence-rules.ts` to the fence file. No other code writes or removes that file. */
export async function applyFenceRule(rule: FenceRule, target: FenceTarget): Promise<void> {
  const { first: requiredStep, to } = rule;
  const { files, state, content, end } = target;
  // Run the step before changing the file. If the step fails, the same rule then matches again at the next review.
  if (requiredStep !== undefined && !(await runStep(requiredStep, target))) return;
  if (to === 'free') return await files.release();
  // A rule that changes neither the state nor the reason leaves the file as it is.
  const reason = rule.reason ?? (to === state ? undefined : content.reason);
  if (reason === undefined) return;
  const disputes = to === 'disputing' ? (content.disputes ?? end!.timeline) : undefined;
  await files.fence({ ...content, reason, disputes });
}

/** Returns false if the step is impossible, in which case the fence must not change. */
async function runStep(step: FenceStep, target: FenceTarget): Promise<boolean> {
  const { store, cluster, files, end, content } = target;
  switch (step) {
    case 'open-dispute':
      return await joinDispute(target);
    case 'withdraw-dispute':
      await withdrawDispute(store, cluster, content.disputes!);
      break;
    case 'forget-own-writes':
      await files.forgetOwnWrites();
      break;
    case 'prepare-to-resume':
      // If etcd has compacted the last backed-up revision, a divergence would go unnoticed, so the timeline is ended.
      if (end?.rows === 'unknown') await closeTimeline(store, cluster, end);
      await files.updateState({ isOutdated: true });
  }
  return true;
}

/**
 * Records the dispute in the repository. Returns false if a third host already has a dispute about the same backups, or if the repository
 * has none of this host's backups left.
 */
async function joinDispute({ store, cluster, files, end, readOther }: FenceTarget): Promise<boolean> {
  const wrote = (await files.readState())?.wrote;
  if (wrote === undefined) return false;
  const parties = { host: wrote.host, rival: (await readOther!())!.record.host, timeline: end!.timeline };
  const displaced = await readDisplacedHost(store, cluster, parties.timeline);
  return displaced === undefined ? await openDispute(store, cluster, parties, wrote) : displaced.host === wrote.host;
}
