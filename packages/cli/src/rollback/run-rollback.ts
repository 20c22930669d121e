import {
  applyRollback,
  assertAllowed,
  planRollback,
  readEncryptionConfig,
  rollbackOverNats,
  rollbackShortfall,
  TargetCluster,
  withUndoCommand,
  type RollbackProgress,
  type RollbackRequest,
  type RollbackResult,
} from '@etcd-ops/actions';
import { inEachLanguage, terminalLanguage } from '@etcd-ops/texts';
import { writerAccess } from '../daemon/writer-access.ts';
import { historyOfFlags } from '../moments/flag-sources.ts';
import { settleWords } from '../moments/selection-words.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { confirm } from '../output/confirm.ts';
import { askOtherCluster, canAsk, onProgress, requireWriter } from '../undelete/door-steps.ts';
import { backupsOfFlags } from '../undelete/flag-backups.ts';
import { natsDoor, planAndWrite, type Door, type Run } from '../undelete/write-door.ts';
import { reachFlagsOf } from './reach-flags.ts';
import { renderRollbackOutcome, renderRollbackPlan } from './report-rollback.ts';
import { ownDeletion, rollbackRequestOf, type RollbackCommandOptions } from './rollback-options.ts';
import { ROLLBACK_TEXTS } from './rollback-texts.ts';

type RollbackRun = Run<RollbackCommandOptions, RollbackRequest>;

/** Shows the plan, asks for confirmation, and reports the outcome with the command that undoes it. */
export async function runRollback(typed: RollbackCommandOptions, words: readonly string[]): Promise<void> {
  using cancel = cancelOnSignal();
  await using opened = new AsyncDisposableStack();
  const { signal } = cancel;
  const history = typed.nats === undefined ? historyOfFlags(typed, { opened, signal }) : undefined;
  const { options, keys } = await settleWords(typed, words, history);
  const request = rollbackRequestOf(options, keys);
  const run = { options, request, opened, signal };
  const door = await (options.nats === undefined ? localDoor(run) : natsDoor(run, rollbackOverNats));
  await planAndWrite(door, run, {
    renderPlan: renderRollbackPlan,
    hasWork: ({ changes, continues }) => changes.length > 0 || continues !== undefined,
    confirmed: (result) => confirmed(result, door.target, run),
    completed: (result) => withUndoCommand(result, request, reachFlagsOf(options)),
    renderOutcome: renderRollbackOutcome,
    shortfallOf: rollbackShortfall,
  });
}

/** Each kind of guarded deletion has a question of its own, which --yes does not answer. */
async function confirmed(
  result: RollbackResult,
  target: string,
  { options, request }: RollbackRun,
): Promise<RollbackRequest> {
  const { changes, confirm: guards = [] } = result;
  let allowed = await askOtherCluster(request, result, options);
  if (canAsk(options)) {
    assertAllowed({ request: { ...allowed, allowDelete: guards }, result });
    for (const guard of guards.filter((one) => request.allowDelete?.includes(one) !== true)) {
      const names = changes
        .filter((one) => one.guard === guard)
        .map(({ namespace, name = '' }) => (namespace === undefined ? name : `${namespace}/${name}`));
      const what = inEachLanguage((language) => {
        const texts = ROLLBACK_TEXTS[language];
        return texts.guardQuestion(texts.guarded[guard], names);
      });
      await confirm({ what, yes: false });
    }
    allowed = { ...allowed, allowDelete: guards };
  }
  assertAllowed({ request: allowed, result });
  if (options.nats === undefined) requireWriter(options);
  const deleted = changes.filter(({ action }) => action === 'delete').length;
  if (changes.length > 0) {
    const what = inEachLanguage((language) => ROLLBACK_TEXTS[language].question(changes.length, deleted, target));
    await confirm({ what, yes: options.yes });
  }
  return allowed;
}

async function localDoor({
  options,
  request,
  opened,
  signal,
}: RollbackRun): Promise<Door<RollbackRequest, RollbackResult>> {
  const texts = ROLLBACK_TEXTS[terminalLanguage()];
  const encryption = await readEncryptionConfig(options.encryptionConfig);
  const access = opened.use(await writerAccess(options)).value;
  const cluster = opened.use(new TargetCluster(access, signal));
  let undo: RollbackResult['undo'];
  const report = (progress: RollbackProgress): void => {
    if (progress.phase === 'pinned') ({ undo } = progress);
    else if (progress.phase === 'await-deletions') {
      process.stderr.write(`etcd-ops: ${texts.awaitDeletions(progress.keys)}\n`);
    } else onProgress(progress);
  };
  const { beforeDelete, ...others } = options;
  const source = beforeDelete === '' ? { ...others, ...ownDeletion(options, request.keys ?? []) } : options;
  const context = { backups: backupsOfFlags(source, opened, signal), cluster, encryption, signal, onProgress: report };
  return {
    target: access.endpoints.join(', '),
    plan: async () => {
      const plan = await planRollback(request, context);
      const apply = async (allowed: RollbackRequest): Promise<RollbackResult> => {
        try {
          return await applyRollback({ ...plan, request: allowed }, context);
        } catch (error) {
          const command =
            undo && withUndoCommand({ ...plan.result, undo }, request, reachFlagsOf(options)).undo.command;
          if (command !== undefined) process.stderr.write(`etcd-ops: ${texts.interrupted}\n  ${command}\n`);
          throw error;
        }
      };
      return { result: plan.result, apply };
    },
  };
}
