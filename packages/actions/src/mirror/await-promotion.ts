import { EtcdOpsError, monotonicMs, systemClock } from '@etcd-ops/core';
import { hasReachedEnd } from '@etcd-ops/etcd-client/mirror-records';
import type { LocalizedText } from '@etcd-ops/texts';
import type { LoadedMirror } from './mirror-context.ts';

const POLL_MS = 200;
/** If the checkpoint stands still for this long, the mirror process may have stopped. A running one polls for requests every second. */
const UNATTENDED_MS = 5_000;

/**
 * Waits until a mirror is promoted. The request and the mirror's checkpoint are keys in the target cluster. If the mirror
 * process was lost together with the source, this process copies the remaining changes itself (`source.catchUp`). If the target already has
 * the requested revision, nothing more is copied.
 */
export async function awaitPromotion(context: LoadedMirror): Promise<void> {
  const { target, source, waitMs, signal, name } = context;
  if (source.catchUp !== undefined) {
    await source.catchUp(target.checkpoint!);
    return void (await target.load());
  }
  const deadline = monotonicMs() + waitMs;
  // `isJudged` is set once promoting without the mirror has been tried at this checkpoint. It is tried again only at the deadline.
  let lastAdvance = { revision: target.checkpointRevision, atMs: monotonicMs(), isJudged: false };
  while (target.requests.promotedMs === undefined) {
    const nowMs = monotonicMs();
    if (target.checkpointRevision !== lastAdvance.revision) {
      lastAdvance = { revision: target.checkpointRevision, atMs: nowMs, isJudged: false };
    }
    const isOverdue = nowMs >= deadline;
    if (nowMs - lastAdvance.atMs >= UNATTENDED_MS && (!lastAdvance.isJudged || isOverdue)) {
      lastAdvance.isJudged = true;
      if (await promoteWithoutMirror(context, { isOverdue })) return;
    }
    if (isOverdue) {
      throw new EtcdOpsError('ETCD_TIMEOUT', {
        message: `The mirror ${name} did not reach the requested revision within the time that --wait allows; the mirror is at revision ${target.checkpoint?.revision}`,
        facts: { ofMirror: 'end-not-reached', position: target.checkpoint?.revision },
        remedy: `If \`etcd-ops mirror\` is running, the mirror is promoted as soon as it reaches that revision. If no mirror process is running, add --from-repository. If the source is lost, promote the mirror at its current revision: \`etcd-ops mirror promote ${target.checkpoint?.revision}\`. \`etcd-ops mirror resume\` cancels the promotion.`,
      });
    }
    await systemClock.sleep(POLL_MS, signal);
    await target.load();
  }
}

/**
 * Marks the mirror as promoted if the target has reached the requested revision. No mirror process is needed for this. In two cases, this
 * is done only after --wait has expired: the target must still be compared with the source (`mustCompare`), or the next revision is only
 * partly written (`part`).
 */
async function promoteWithoutMirror(context: LoadedMirror, { isOverdue }: { isOverdue: boolean }): Promise<boolean> {
  const { target, source, onProgress } = context;
  const { checkpoint, requests } = target;
  // During the initial copy, the target has no complete revision.
  if (checkpoint === undefined || checkpoint.copying === true) return false;
  // `latest` stands for the source's current revision, if the source still responds.
  const head = requests.promoteAt === 'latest' ? await source.liveHead(checkpoint) : undefined;
  const goal =
    head === undefined ? requests : { ...requests, promoteAt: head.revision, promoteTimeline: head.timeline };
  const isConsistent = checkpoint.mustCompare !== true && checkpoint.part === undefined;
  if (!hasReachedEnd(goal, checkpoint) || !(isConsistent || isOverdue)) {
    if (!isOverdue) onProgress?.(waiting(checkpoint.revision));
    return false;
  }
  const promoted = { ...requests, promotedMs: systemClock.now() };
  // The write fails if the mirror process has moved the checkpoint in the meantime.
  if ((await target.writeRequests(promoted, { isAtCheckpoint: true })) !== 'done') return false;
  onProgress?.({
    en: `no mirror process responded, so mirroring ends and the target cluster is promoted as it is: keys whose lease has expired are missing${isConsistent ? '' : ', and other keys may differ from the source'}`,
    zh: `没有镜像进程响应，目标已按现状提升：租约已过期的 key 不在其中${isConsistent ? '' : '，其他 key 也可能与源不一致'}`,
  });
  return true;
}

function waiting(revision: number): LocalizedText {
  return {
    en: `the target cluster is at revision ${revision}; waiting for the mirror to copy more changes. If no mirror process is running, add --from-repository, or promote at this revision with \`mirror promote ${revision}\``,
    zh: `目标停在 revision ${revision}，正在等待镜像。若没有镜像在运行，请加上 --from-repository，或用 \`mirror promote ${revision}\` 在该处结束`,
  };
}
