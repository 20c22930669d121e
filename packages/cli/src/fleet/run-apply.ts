import { withoutCredentials, type ClusterSpec } from '@etcd-ops/bus';
import {
  describeError,
  describeStoreSpec,
  isEtcdOpsError,
  isRetriable,
  orError,
  retry,
  type EtcdOpsError,
} from '@etcd-ops/core';
import { numberOf, ownText, shellLine, UsageError, type LocalizedText } from '@etcd-ops/texts';
import { describeFailure, failureLine } from '@etcd-ops/texts/failures';
import { emitJson, emitText } from '../output/emit.ts';
import { say } from '../output/say.ts';
import { fleetWarnings, reportCheck } from '../up/check-fleet.ts';
import {
  applyFleet,
  connectForApply,
  keepFleet,
  NatsCapacityError,
  natsOfFile,
  natsOptionsOf,
  readFleetFile,
  recordApplyFailure,
  type ClusterChanges,
  type ExplainedPlan,
  type Fleet,
  type PlanEntry,
} from '@etcd-ops/daemon';
import { optionsOfStore } from '../store/options-of-store.ts';
import { flagWords } from '../options/flag-words.ts';
import { natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { renderPlan } from './render-plan.ts';
import type { ApplyOptions } from './apply-flags.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';

/** The maximum number of configuration errors to report, because a notification must be short. */
const MISTAKES_MAX = 3;

const CHECK_OR_PLAN = {
  message: {
    en: '--check and --plan cannot be used together: --check reads only the file, and --plan compares the file with the fleet',
    zh: '--check 与 --plan 不能同时使用：--check 只读取文件，--plan 则与运行中的服务比较',
  },
  remedy: {
    en: 'Use only one of the two flags. Neither of them changes anything.',
    zh: '请只指定其中一个；两者都不会做任何更改。',
  },
};

const NOTIFICATIONS_UNUSED = {
  en: 'The `notifications` section of this file is used only by `etcd-ops up`. A scheduler that runs as a separate service sends alerts only if ETCD_OPS_SCHEDULER_NOTIFICATIONS is set.',
  zh: '只有 `up` 会读取该文件中的 `notifications`。独立运行的 scheduler 须设置 ETCD_OPS_SCHEDULER_NOTIFICATIONS 才会发出告警。',
};

/** Prints how a file differs from the running fleet, and applies it. */
export async function runApply(options: ApplyOptions): Promise<void> {
  if (options.check && options.plan) throw new UsageError([CHECK_OR_PLAN]);
  try {
    const { config, prune, preset, unattended } = options;
    // A file with no clusters only creates the NATS streams. With --prune, however, such a file would stop all backups. That is probably a
    // mistake, so it is refused.
    const read = () => readFleetFile(config, { mayBeEmpty: !prune, preset, refusesPlaceholder: unattended });
    if (options.check) await reportCheck(await read(), options.output);
    else if (options.whenEmpty && !options.plan) await applyWhenEmpty(options, read);
    else await applyFile(options, await read());
  } catch (error) {
    if (options.unattended && !options.check && !options.plan) {
      // If NATS is unreachable, saving the failure in NATS fails too. That second error must not hide the original error.
      await orError(() => recordApplyFailure(options, { file: options.config, message: describeMistakes(error) }));
    }
    throw error;
  }
}

function describeMistakes(error: unknown): LocalizedText {
  if (isEtcdOpsError(error)) return failureLine(error);
  if (!(error instanceof UsageError)) return { en: describeError(error), zh: describeError(error) };
  const texts = error.problems.slice(0, MISTAKES_MAX).map(({ message }) => message);
  return { en: texts.map(({ en }) => en).join('; '), zh: texts.map(({ zh }) => zh).join('；') };
}

/**
 * Applies the configuration file whenever NATS is empty, until a signal stops the process. The file is read again each time, because NATS
 * may lose its data months after this process started.
 */
async function applyWhenEmpty(options: ApplyOptions, read: () => Promise<Fleet>): Promise<void> {
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  let lastReason = '';
  const onFailure = (error: unknown): void => {
    const reason = describeMistakes(error);
    if (reason.en !== lastReason) say(reason);
    lastReason = reason.en;
  };
  const initialFleet = await read();
  await using bus = await retry(() => connectForApply(options, initialFleet), {
    signal,
    onRetry: ({ error }) => onFailure(error),
  });
  const setUp = async (addedClusters: readonly ClusterSpec[]): Promise<void> => {
    const fleet = await read();
    // Clusters that were added without the file, for example with `cluster add`, are registered again too.
    const notInFile = addedClusters.filter(({ name }) => !fleet.clusters.some((one) => one.name === name));
    // `wait: 0` turns off retries inside this call. `keepFleet` already retries after a failure, and can be stopped between attempts.
    await applyFile({ ...options, wait: 0 }, { ...fleet, clusters: [...fleet.clusters, ...notInFile] });
    say({
      en: 'NATS had no data for this fleet, so the file was applied to register its clusters.',
      zh: 'NATS 中没有此多集群部署的数据，现已应用该文件。',
    });
    lastReason = '';
  };
  say({
    en: 'The file will be applied whenever NATS has no data for this fleet.',
    zh: '每当 NATS 为空时都会应用该文件。',
  });
  await keepFleet(bus, { setUp, onFailure, signal });
}

async function applyFile(options: ApplyOptions, fleet: Fleet): Promise<void> {
  const warnings = new Set<string>();
  const warn = (warning: LocalizedText): void => {
    if (!warnings.has(warning.en)) say(warning);
    warnings.add(warning.en);
  };
  (await fleetWarnings(fleet)).forEach(warn);
  if (fleet.settings.notifications !== undefined) warn(NOTIFICATIONS_UNUSED);
  // Each retry computes the list of changes again, so an unfinished change may be listed twice. This map ensures that each is printed once.
  const entries = new Map<string, PlanEntry>();
  let unregistered: string[] = [];
  // Called with the plan of each attempt, before it is applied.
  const onPlan = (plan: ExplainedPlan): void => {
    const newEntries = plan.entries.filter((entry) => !entries.has(JSON.stringify(entry)));
    if (newEntries.length > 0 && options.output === 'table') {
      if (entries.size > 0) {
        emitText(
          ownText({
            en: 'The fleet has changed since the plan above was made. Continuing with these changes:',
            zh: '现状与上述计划不符，计划调整如下：',
          }),
        );
      }
      emitText(renderPlan(newEntries, process.stdout.columns || undefined));
    }
    for (const entry of newEntries) entries.set(JSON.stringify(entry), entry);
    [...plan.warnings, ...plan.unregistered.map((one) => describeUnregistered(one, options, fleet))].forEach(warn);
    unregistered = plan.unregistered.flatMap(({ clusters }) => clusters);
  };
  let lastReason = '';
  // Every step is idempotent, so the whole sequence is retried if a busy server does not respond to one step in time.
  const changes = await retry(() => applyFleet(options, fleet, onPlan), {
    shouldRetry: (error) => isRetriable(error) && !(error instanceof NatsCapacityError),
    deadlineMs: options.wait,
    onRetry: ({ error }) => {
      const { message, why, isWhyOmitted } = describeFailure(error as EtcdOpsError);
      const reason = isWhyOmitted ? message : `${message} (${why})`;
      if (reason === lastReason) return;
      lastReason = reason;
      const seconds = options.wait / 1000;
      say({
        en: `waiting for NATS, up to ${seconds} s: ${reason}`,
        zh: `正在等待 NATS，最多 ${seconds} 秒：${reason}`,
      });
    },
  });
  if (options.output === 'json') {
    const plan = [...entries.values()].map((entry) => ({
      ...entry,
      consequences: entry.consequences.map(({ en }) => en),
    }));
    return emitJson({ ...changes, applied: !options.plan, plan, unregistered, warnings: [...warnings] });
  }
  const added = fleet.clusters.filter(({ name }) => changes.added.includes(name));
  const folders = [...new Set(added.flatMap(({ store }) => (store.provider === 'Local' ? store.bucket : [])))];
  if (folders.length > 0) {
    say({
      en: `All services must see the same files in ${folders.join(', ')}. If the services run on several machines, use a shared mount or a bucket.`,
      zh: `所有服务必须在 ${folders.join('、')} 中看到相同的文件。有多台机器时，请使用共享挂载或 bucket。`,
    });
  }
  const summary = summarizeChanges(changes, fleet, [...entries.values()]);
  emitText(
    options.plan
      ? ownText({ en: `Plan only, not applied: ${summary}`, zh: `仅为计划，尚未执行：${summary}` })
      : summary,
  );
}

/** Returns the warning that a store has backups of unregistered clusters, with the `fleet rebuild` command that registers them. */
function describeUnregistered(
  { store, clusters }: ExplainedPlan['unregistered'][number],
  options: ApplyOptions,
  fleet: Fleet,
): LocalizedText {
  const location = describeStoreSpec(store);
  const natsFromFile = options.nats === undefined ? natsOfFile(fleet) : undefined;
  const nats = [natsFromFile?.url ?? options.nats ?? []].flat().map(withoutCredentials);
  const natsWords = flagWords(
    { ...options, ...(natsFromFile && natsOptionsOf(natsFromFile)), nats },
    { ...natsFlags, ...natsOpsFlags },
  );
  const command = shellLine([
    'etcd-ops',
    'fleet',
    'rebuild',
    ...flagWords(optionsOfStore(store), repositoryFlags),
    ...natsWords,
  ]);
  return {
    en: `${location} also contains backups of ${clusters.join(', ')}, which this fleet does NOT back up. To back them up, run:\n  ${command}`,
    zh: `${location} 中还有 ${clusters.join('、')} 的备份，但此多集群部署并未备份这些集群。如需备份，请执行：\n  ${command}`,
  };
}

function summarizeChanges(
  { added, changed, removed }: ClusterChanges,
  { clusters }: Fleet,
  entries: readonly PlanEntry[],
): string {
  // The streams of new clusters are not counted, because every new cluster has new streams.
  const streamEntries = entries.filter(
    ({ kind, action }) => kind === 'streams' && (action === 'change' || added.length === 0),
  );
  const streams = new Set(streamEntries.flatMap(({ names }) => names)).size;
  const parts = [
    added.length === 0 ? '' : ownText({ en: `new: ${added.join(', ')}`, zh: `新增：${added.join('、')}` }),
    changed.length === 0 ? '' : ownText({ en: `changed: ${changed.join(', ')}`, zh: `更改：${changed.join('、')}` }),
    removed.length === 0
      ? ''
      : ownText({ en: `no longer managed: ${removed.join(', ')}`, zh: `不再管理：${removed.join('、')}` }),
    streams === 0 ? '' : ownText({ en: `new or changed streams: ${streams}`, zh: `新增或更改的流：${streams} 个` }),
  ].filter((part) => part !== '');
  const count = ownText(numberOf(clusters.length, 'cluster'));
  if (parts.length === 0) return ownText({ en: `${count}, nothing to change`, zh: `${count}，无需更改` });
  return [count, ...parts].join(ownText({ en: '; ', zh: '；' }));
}
