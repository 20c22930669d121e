import {
  applyProtect,
  planProtect,
  previewProtect,
  type Protected,
  type ProtectPlan,
} from '@etcd-ops/actions/versions';
import {
  formatCount,
  formatNumberOf,
  formatTime,
  ownText,
  revisionOfTimeline,
  type LocalizedText,
} from '@etcd-ops/texts';
import { identitiesOf } from '../options/packing-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { confirm } from '../output/confirm.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { sayWarnings } from '../output/own-warnings.ts';
import { flushCaptured } from '../store/flush-captured.ts';
import { openChosenStore } from '../store/chosen-store.ts';
import { protectionLines } from './render-protection.ts';
import { resolvePoint } from './run-pin.ts';
import type { ProtectOptions } from './protect-flags.ts';

/**
 * Runs `etcd-ops protect`: extends the object locks on the backups that a restore point needs.
 * @throws EtcdOpsError of `planProtect`; the store's refusal, after all other locks were extended.
 */
export async function runProtect(options: ProtectOptions, word: string | undefined): Promise<void> {
  using cancel = cancelOnSignal();
  const { clusterName: cluster, until: untilMs, lockMode: mode } = options;
  // --timeline alone selects the newest state of that timeline.
  const pointText = word ?? (options.timeline === undefined ? undefined : 'latest');
  const point = pointText === undefined ? undefined : await resolvePoint(pointText, options);
  const context = {
    store: await openChosenStore(options),
    identities: await identitiesOf(options),
    flush: () => flushCaptured(options, { upTo: point, signal: cancel.signal }),
    signal: cancel.signal,
  };
  const plan = await planProtect({ cluster, point, untilMs, mode }, context);
  sayWarnings(plan.point?.warnings ?? []);
  if (!options.plan && plan.changes.length > 0) await confirm({ what: describeLocking(plan), yes: options.yes });
  const outcome = await (options.plan ? previewProtect : applyProtect)(plan, context);
  if (options.output === 'json') emitJson(outcome.result);
  else emitText([ownText(describeOutcome(outcome)), ...protectionLines(outcome.protection)].join('\n'));
  if (outcome.failure !== undefined) throw outcome.failure;
}

function describeLocking({ changes }: ProtectPlan): LocalizedText {
  const until = formatTime(new Date(changes.reduce((most, one) => Math.max(most, one.retainUntilMs), 0)).toISOString());
  const isIrreversible = changes.some(({ mode }) => mode === 'compliance');
  return {
    en: `${formatNumberOf(changes.length, 'object')} will be locked, at most until ${until}.${isIrreversible ? ' This cannot be undone, and you pay for the storage until the locks expire.' : ''}`,
    zh: `将锁定 ${formatCount(changes.length)} 个对象，最晚至 ${until}。${isIrreversible ? '任何人都无法撤销，到期前须一直支付其存储费用。' : ''}`,
  };
}

function describeOutcome({ result: { plan: isPlan, point, locks, sufficient } }: Protected): LocalizedText {
  const position = point && revisionOfTimeline(point.revision, point.timeline);
  const [count, alreadyLocked] = [formatCount(locks.length), formatCount(sufficient)];
  const latest = locks
    .map(({ until }) => until)
    .toSorted()
    .at(-1);
  const until = latest === undefined ? undefined : formatTime(latest);
  return {
    en: `${isPlan ? 'Locks to extend' : 'Locks extended'}${position ? ` for revision ${position.en}` : ''}: ${count}${until ? `, at most until ${until}` : ''}. Already locked long enough: ${alreadyLocked}.`,
    zh: `${position ? `revision ${position.zh}：` : ''}${isPlan ? '将延长' : '已延长'} ${count} 个对象的锁定${until ? `，最晚至 ${until}` : ''}。无需延长的有 ${alreadyLocked} 个。`,
  };
}
