import {
  EtcdOpsError,
  findHiddenNewer,
  Warning,
  type HiddenNewer,
  type Inventory,
  type ObjectStore,
  type RestorePlan,
} from '@etcd-ops/core';
import { describeChanges } from './describe-changes.ts';
import { ALLOW_VERSIONS } from './explain-by-versions.ts';

interface Options {
  /** True if the user specified one timeline of the cluster. Backups of other timelines are then ignored. */
  only: boolean;
  allowOlder: boolean | undefined;
  signal: AbortSignal | undefined;
}

/**
 * Refuses to restore "the newest state" if newer backups were deleted, and still exist as old object versions in a versioned bucket.
 * @returns a warning instead of refusing, if the request allows an older state or the bucket's object versions cannot be listed.
 */
export async function refuseHiddenNewer(
  store: ObjectStore,
  inventory: Inventory,
  plan: RestorePlan,
  { allowOlder, ...options }: Options,
): Promise<Warning[]> {
  const found = await findHiddenNewer(store, inventory, plan, options);
  if (found.kind === 'none') return [];
  if (found.kind === 'unknown') return [new Warning('versionsNotSeen', { code: found.code })];
  if (allowOlder === true) return [new Warning('newerHidden', { timeline: found.timeline, revision: found.revision })];
  throw newerHiddenError(plan, found);
}

const UNREADABLE_VERSIONS = {
  en: 'The bucket keeps the deleted backups as old object versions, but those versions cannot be read',
  zh: '该 bucket 以历史版本的形式保留着已删除的备份，但无法读取这些版本',
};

function newerHiddenError(
  { timeline, revision }: RestorePlan,
  hidden: Extract<HiddenNewer, { kind: 'hidden' }>,
): EtcdOpsError {
  const described = hidden.changes && describeChanges(hidden.changes);
  const remedy = described?.remedy ?? ALLOW_VERSIONS;
  const versions =
    described === undefined
      ? UNREADABLE_VERSIONS
      : {
          en: `The bucket keeps old object versions, which show that ${described.what.en}`,
          zh: `该 bucket 的历史版本显示，${described.what.zh}`,
        };
  const laterTimeline = hidden.timeline === timeline ? undefined : hidden.timeline;
  const hiddenUpTo = {
    en: `revision ${hidden.revision}${laterTimeline === undefined ? '' : ` of timeline ${laterTimeline}`}`,
    zh: `${laterTimeline === undefined ? '' : `时间线 ${laterTimeline} 的`} revision ${hidden.revision}`,
  };
  return new EtcdOpsError('NEWEST_NOT_RESTORABLE', {
    message: {
      en: `Revision ${revision} of timeline ${timeline} is the newest that can be restored, but deleted backups reach ${hiddenUpTo.en}. ${versions.en}`,
      zh: `最新只能恢复到时间线 ${timeline} 的 revision ${revision}，但已被删除的备份到达${hiddenUpTo.zh}。${versions.zh}`,
    },
    remedy: (say) => ({
      en: `${remedy.en} To accept the older state without the deleted backups, give ${say.option('allow-older')} to \`restore\` or \`ensure\`.`,
      zh: `${remedy.zh}若接受较旧的状态，请给 \`restore\` 或 \`ensure\` 加上 --allow-older。`,
    }),
    facts: {
      revision,
      timeline,
      capturedTo: hidden.revision,
      laterTimeline,
      versions: described === undefined ? 'unreadable' : 'changed',
      storeAsOf: described?.asOf,
    },
  });
}
