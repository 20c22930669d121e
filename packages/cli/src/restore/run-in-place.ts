import {
  applyInPlace,
  checkNewerData,
  openStoppedMember,
  parseOwner,
  planMemberDirectories,
  planInPlace,
  previewInPlace,
  refuseOtherCluster,
  withWarnings,
} from '@etcd-ops/actions/restore';
import { formatInitialCluster } from '@etcd-ops/core';
import { ownText } from '@etcd-ops/texts';
import { noteIdleFlags } from '../options/idle-flags.ts';
import { memberFlags } from '../options/member-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { emitText } from '../output/emit.ts';
import { withProgress } from '../output/progress-line.ts';
import { emitPlan, emitReport } from './report.ts';
import { planSource } from './restore-source.ts';
import { previewOptions } from './run-restore.ts';
import type { RestoreOptions } from './restore-flags.ts';

const MEMBERSHIP_FLAGS = {
  options: ['name', 'initialCluster', 'initialClusterToken', 'initialAdvertisePeerUrls'],
  because: { en: '--replace keeps the membership', zh: '--replace 会保留原有的成员信息' },
};

const NEXT = {
  en: 'Next: start etcd as before. Delete the old data once you no longer need it.',
  zh: '下一步：照常启动 etcd。旧数据不再需要时即可删除。',
};

/**
 * Runs `restore --replace`: replaces the data of a stopped single-member etcd with a state from the backups. It asks for no confirmation,
 * because the flag is explicit and the old data is kept.
 */
export async function runInPlace(options: RestoreOptions): Promise<void> {
  const { output, verbose, plan: isPreview } = options;
  const owner = options.owner === undefined ? undefined : parseOwner(options.owner);
  const given = planMemberDirectories({ ...options, initialCluster: initialClusterOf(options) });
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  await using old = await openStoppedMember(given.members[0]!, { isPreview });
  // The dry-run option `plan` is turned off. With it, only some of the backups would be read, but `planInPlace` needs all of them.
  const { bumpRevision = 0, markCompacted } = options;
  await using source = await planSource(
    { ...options, markCompacted: markCompacted || bumpRevision > 0, plan: false },
    signal,
    { etcdRevision: old.revision },
  );
  const planned = planInPlace(source, old, given);
  if (!options.allowOtherCluster) refuseOtherCluster(source, old);
  const restore = withWarnings(planned.restore, await checkNewerData(source, old, signal));
  const inPlace = { ...planned, restore };
  const { directories } = inPlace;
  if (inPlace.membership !== undefined) {
    noteIdleFlags(options, MEMBERSHIP_FLAGS);
  }
  if (isPreview) {
    const forecast = await previewInPlace(inPlace, previewOptions(options, signal));
    return emitPlan(forecast, directories, options);
  }
  const { report, movedTo } = await withProgress(options.progress, (onProgress) =>
    applyInPlace(inPlace, { owner, sha256: options.verify === 'sha256' }, { signal, onProgress }),
  );
  emitReport(report, restore, { startFiles: [], movedTo, output, verbose });
  if (output === 'table') {
    emitText(`\n${ownText(NEXT)}`);
  }
}

/** Returns the initial cluster. As in etcd, --name alone is enough for a single member. */
function initialClusterOf({ name, initialCluster, initialAdvertisePeerUrls }: RestoreOptions): string {
  if (initialCluster !== memberFlags.initialCluster.defaultValue) {
    return initialCluster;
  }
  return formatInitialCluster([{ name, peerUrls: initialAdvertisePeerUrls ?? ['http://localhost:2380'] }]);
}
