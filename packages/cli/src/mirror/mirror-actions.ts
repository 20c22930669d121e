import { randomBytes } from 'node:crypto';
import { EtcdOpsError, systemClock } from '@etcd-ops/core';
import { MirrorTarget, readCompared, readLeaseRecords, type Orders, type Skip } from '@etcd-ops/actions';
import { promoted } from '@etcd-ops/mirror';
import { processEnvironment } from '@etcd-ops/service-kit';
import type { MirrorAction } from '../options/mirror-options.ts';
import { languageOf, UsageError } from '@etcd-ops/messages';
import { parseCount } from '@etcd-ops/values';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { say } from '../output/say.ts';
import { describeChanges, type ClientChanges } from './client-changes.ts';
import { compareMirror } from './compare-mirror.ts';
import type { MirrorCommandOptions } from './mirror-command-options.ts';
import { headOf, liveHeadOf, order, timelineOf, type MirrorContext } from './mirror-context.ts';
import { openTarget } from './open-target.ts';
import { orderSkip } from './order-skip.ts';
import { promoteMirror } from './promote-mirror.ts';
import { refuseStrayFlags } from './refuse-stray-flags.ts';
import { runMirror } from './run-mirror.ts';
import { emitMirror } from './show-mirror.ts';

/** Runs one of the actions of `etcd-ops mirror`. All but `run` only need the target: the mirror itself reads its orders there. */
export async function runMirrorCommand(
  options: MirrorCommandOptions,
  action: MirrorAction,
  detail: string | undefined,
): Promise<void> {
  if (detail !== undefined && action !== 'skip' && action !== 'promote') throw unexpected(action, detail);
  refuseStrayFlags(options, action);
  if (action === 'run') return await runMirror(options);
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  await using opened = await openTarget(options, signal);
  const { mirrorName: name = options.clusterName } = options;
  const target = new MirrorTarget(opened.keys, { name, signal, deadlineMs: 10_000 });
  const targetRevision = await target.load();
  const context: MirrorContext = { options, name, target, keys: opened.keys, signal };
  if (target.checkpoint === undefined && action !== 'status') throw unknownMirror(name);
  const isOrder = action === 'pause' || action === 'skip' || options.repair;
  if (isOrder && target.orders.promotedMs !== undefined) throw promoted(name);
  if (action === 'compare') {
    if (!options.repair) return await compareMirror(options, { ...context, targetRevision });
    await order(context, (orders) => ({ ...orders, repair: newRepair() }));
  }
  if (action === 'pause') await order(context, (orders) => ({ ...orders, paused: true }));
  if (action === 'resume') await resume(context);
  const note = action === 'skip' ? await orderSkip(context, await skipOf(context, detail)) : undefined;
  const changes =
    action === 'promote' ? await promoteMirror(context, givenRevision(options, detail, ['latest'])) : undefined;
  await show(context, changes);
  if (note !== undefined) say(note);
  if (changes === undefined) return;
  process.stderr.write(`${describeChanges(changes, languageOf(processEnvironment()))}\n`);
}

/** Takes a promoted target back only with --replace: what its clients wrote since is then lost. */
async function resume(context: MirrorContext): Promise<void> {
  const { target, options, name } = context;
  if (target.orders.promotedMs === undefined) return await order(context, withoutHalt);
  if (!options.replace) throw promoted(name);
  await order(context, () => ({ version: 1, repair: newRepair() }));
}

function newRepair(): string {
  return randomBytes(8).toString('hex');
}

/** Also withdraws a promotion that has not arrived: until then, it suspends the delay. */
function withoutHalt(orders: Orders): Orders {
  const { paused: _, promoteAt: __, promoteTimeline: ___, ...others } = orders;
  return others;
}

async function skipOf(context: MirrorContext, detail: string | undefined): Promise<Skip> {
  const { deletionsBelow } = context.options;
  const revision = givenRevision(context.options, detail);
  if ((revision === undefined) === (deletionsBelow === undefined)) {
    throw new UsageError([
      {
        message: {
          en: 'skip needs a revision, or --deletions-below',
          zh: 'skip 需要一个 revision 或 --deletions-below',
        },
        remedy: {
          en: 'Write `mirror skip 184467`, or `mirror skip --deletions-below /config/`. `etcd-ops history` shows revisions.',
          zh: '请写 `mirror skip 184467` 或 `mirror skip --deletions-below /config/`；`etcd-ops history` 可查看 revision。',
        },
      },
    ]);
  }
  if (revision !== undefined) return { revision, timeline: await timelineOf(context, revision) };
  const beforeMs = systemClock.now();
  const upTo = await liveHeadOf(context);
  return { deletionsBelow: deletionsBelow!, beforeMs, ...(upTo === undefined ? {} : { upTo }) };
}

/** The revision behind the action, or that of --revision; undefined for neither and for one of the `words`. */
function givenRevision(
  { revision, time }: MirrorCommandOptions,
  detail: string | undefined,
  words: readonly string[] = [],
): number | undefined {
  if (detail === undefined || words.includes(detail)) return revision;
  if (revision === undefined && time === undefined) return revisionOf(detail);
  throw new UsageError([
    {
      message: { en: 'Two moments are named', zh: '给出了两个时刻' },
      remedy: {
        en: `Leave out either "${detail}" or the flag.`,
        zh: `请去掉 "${detail}" 或该选项。`,
      },
    },
  ]);
}

function revisionOf(detail: string): number {
  if (/^[\d,]+$/.test(detail)) return parseCount(detail);
  throw new UsageError([
    {
      message: { en: `"${detail}" is not a revision`, zh: `"${detail}" 不是 revision` },
      remedy: { en: 'Write a number, such as 184467.', zh: '请写一个数字，如 184467。' },
    },
  ]);
}

async function show(context: MirrorContext, changes: ClientChanges | undefined): Promise<void> {
  const { target, options, name, keys } = context;
  await target.load();
  emitMirror(
    {
      name,
      checkpoint: target.checkpoint,
      orders: target.orders,
      nowMs: systemClock.now(),
      head: await headOf(context).catch(() => undefined),
      leases: (await readLeaseRecords(keys, name)).length,
      compared: await readCompared(keys, name),
      changes,
    },
    options.output,
  );
}

function unexpected(action: MirrorAction, detail: string): UsageError {
  return new UsageError([
    {
      message: { en: `mirror ${action} takes no "${detail}"`, zh: `mirror ${action} 不接受 "${detail}"` },
      remedy: { en: 'Leave it out.', zh: '请去掉它。' },
    },
  ]);
}

function unknownMirror(name: string): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: `The target has no mirror named ${name}`,
    facts: { ofMirror: 'unknown', name },
    remedy:
      'Check --to-endpoints, and --cluster-name or --mirror-name; `etcd-ops mirror` without an action begins one.',
  });
}
