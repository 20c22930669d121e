import {
  createPin,
  EtcdOpsError,
  readDisplacedHost,
  removePins,
  type ObjectStore,
  type PinRecord,
  type RestoreTarget,
} from '@etcd-ops/core';
import type { IdentityOptions } from '../options/packing-options.ts';
import { emitFacts, emitJson, emitText } from '../output/emit.ts';
import { noteRows } from '../output/own-warnings.ts';
import { formatBytes, formatCount, formatTime, numberOf, ownText, revisionOfTimeline } from '@etcd-ops/texts';
import { resolveMoment } from '@etcd-ops/actions/moment';
import { openChosenStore, type ChosenStoreOptions } from '../store/chosen-store.ts';
import { readMomentWord } from '../store/read-moment-word.ts';
import { wantedPin, type PinWords } from '../options/wanted-pin.ts';
import { growingBackups } from '../store/flush-captured.ts';

interface PinOptions extends ChosenStoreOptions, IdentityOptions, PinWords {
  timeline?: number;
  output: 'table' | 'json';
}

/** Runs `etcd-ops pin`: pins a restore point. */
export async function runPin(options: PinOptions, point: string): Promise<void> {
  const { clusterName: cluster, output } = options;
  const requestedPin = wantedPin(options);
  const { name, reason } = requestedPin;
  const store = await openChosenStore(options);
  const target = await resolvePoint(point, options);
  // `growingBackups` lets the daemon upload its backlog, so that a very recent point in time can be pinned.
  const resolved = await resolveMoment(growingBackups(store, options), target);
  const pinning = { ...requestedPin, cluster, target, plan: resolved.plan, inventory: resolved.backups.inventory };
  const { record, plan, warnings } = await createPin(store, pinning);
  const bytes = plan.bytesToFetch;
  if (output === 'json') {
    const { id, timeline, revision, full, time, createdAt } = record;
    const facts = { id, name, cluster, timeline, revision, full, time, reason, createdAt, until: record.until };
    emitJson({ ...facts, deltas: plan.deltas.length, bytes, warnings });
    return;
  }
  const [deltas, size] = [numberOf(plan.deltas.length, 'delta'), formatBytes(bytes)];
  emitFacts({ en: 'pinned', zh: '已固定' }, [
    ['pin', name === undefined ? record.id : `${name} (${record.id})`],
    ['revision', revisionOfTimeline(record.revision, record.timeline)],
    [
      { en: 'keeps', zh: '保留的对象' },
      { en: `${plan.full.key} and ${deltas.en}, ${size}`, zh: `${plan.full.key} 及 ${deltas.zh}，${size}` },
    ],
    [
      { en: 'until', zh: '期限' },
      record.until === undefined ? { en: 'you run unpin', zh: '直到用 unpin 解除' } : formatTime(record.until),
    ],
    [{ en: 'reason', zh: '原因' }, record.reason],
    ...noteRows(warnings),
  ]);
}

/** Runs `etcd-ops unpin`: removes the pin from restore points, so that the retention policy can delete them again. */
export async function runUnpin(
  options: ChosenStoreOptions & { output: 'table' | 'json' },
  ids: readonly string[],
): Promise<void> {
  const store = await openChosenStore(options);
  const removed = await removePins(store, { cluster: options.clusterName, ids });
  if (options.output === 'json') {
    const pins = removed.map(({ id, record }) => ({ id, timeline: record?.timeline, revision: record?.revision }));
    // The first pin's fields are at the top level. The list is added only if several pins were given.
    emitJson({ ...pins[0], ...(ids.length > 1 && { pins }) });
    return;
  }
  for (const { id, record } of removed) await reportRemoval(store, options.clusterName, id, record);
}

async function reportRemoval(
  store: ObjectStore,
  cluster: string,
  id: string,
  record: PinRecord | undefined,
): Promise<void> {
  const detail = record === undefined ? '' : `: revision ${formatCount(record.revision)} (${record.reason})`;
  emitText(
    ownText({
      en: `The pin ${id} was removed${detail}. The retention policy applies again to the backups that the pin protected.`,
      zh: `已解除固定 ${id}${detail}。保留策略重新生效。`,
    }),
  );
  // Removing the pin of a dispute settles it in favour of the displaced host.
  const displaced = record?.dispute && (await readDisplacedHost(store, cluster, record.dispute.timeline));
  if (displaced === undefined) return;
  emitText(
    ownText({
      en: `The daemon on ${displaced.host}, whose history diverged, becomes active within about three minutes. Until then, a restore still asks you which host's history to restore.`,
      zh: `历史已分叉的 ${displaced.host} 上的守护进程约三分钟内接管。在此之前，恢复时仍会要求选择。`,
    }),
  );
}

/**
 * Matches an argument that names a full snapshot instead of a time. Such a name contains a timeline directory, the word `full`, an
 * extension or a 20-digit revision.
 */
const NAME_OF_FULL = /(?:^|\/)t\d{8}|full|\.[a-z]{2,4}$|\d{20}/i;

/** Parses the point in time that is passed to `pin`, `protect` or `gc --before`. */
export async function resolvePoint(
  point: string,
  options: ChosenStoreOptions & { timeline?: number },
): Promise<RestoreTarget> {
  const timelineFilter = options.timeline === undefined ? {} : { timeline: options.timeline };
  if (NAME_OF_FULL.test(point)) return { kind: 'snapshot', key: point };
  const word = await readMomentWord(point, options);
  if (word.kind === 'time') return { kind: 'time', timeMs: word.timeMs, ...timelineFilter };
  if (word.kind === 'revision') return { ...timelineFilter, ...word };
  if (word.kind === 'snapshot') return word;
  if (word.kind === 'latest') return { kind: 'latest', ...timelineFilter };
  throw new EtcdOpsError('USAGE', {
    message: {
      en: 'Only backups can be pinned, protected or removed, not the live cluster',
      zh: '只能固定、保护或删除备份，而不是运行中的集群',
    },
    remedy: { en: 'To select the newest backed-up state, use latest.', zh: '最新已备份的状态请写 latest。' },
  });
}
