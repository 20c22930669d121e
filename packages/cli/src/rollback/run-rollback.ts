import {
  applyRollback,
  assertAllowed,
  planRollback,
  readEncryptionConfig,
  rollbackOverNats,
  rollbackShortfall,
  TargetCluster,
  withoutTerminating,
  withUndoCommand,
  type RollbackProgress,
  type RollbackRequest,
  type RollbackResult,
} from '@etcd-ops/actions';
import { terminalLanguage } from '@etcd-ops/messages';
import { writerAccess } from '../daemon/writer-access.ts';
import { historyOfFlags } from '../moments/flag-sources.ts';
import { factsOf } from '../moments/remote-reads.ts';
import { settleWords } from '../moments/selection-words.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { confirm } from '../output/confirm.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { askOtherCluster, canAsk, onProgress, requireWriter, restorerDoor } from '../undelete/door-steps.ts';
import { backupsOfFlags } from '../undelete/flag-backups.ts';
import { reachFlagsOf } from './reach-flags.ts';
import { renderRollbackOutcome, renderRollbackPlan } from './report-rollback.ts';
import { ownDeletion, rollbackRequestOf, type RollbackCommandOptions } from './rollback-options.ts';
import { ROLLBACK_TEXTS } from './rollback-texts.ts';

/** A plan that this process or a restorer has made, and the way to have it written. */
interface Planned {
  result: RollbackResult;
  /** @param request The plan's, with what the user has confirmed since. */
  apply: (request: RollbackRequest) => Promise<RollbackResult>;
}

interface Door {
  /** Where keys are written, for the question. */
  target: string;
  plan: () => Promise<Planned>;
}

interface Run {
  options: RollbackCommandOptions;
  request: RollbackRequest;
  opened: AsyncDisposableStack;
  signal: AbortSignal;
}

/** Shows the plan, asks for confirmation, and reports the outcome with the command that undoes it. */
export async function runRollback(typed: RollbackCommandOptions, words: readonly string[]): Promise<void> {
  using cancel = cancelOnSignal();
  await using opened = new AsyncDisposableStack();
  const { signal } = cancel;
  const history = typed.nats === undefined ? historyOfFlags(typed, { opened, signal }) : undefined;
  const { options, keys } = await settleWords(typed, words, history);
  const request = rollbackRequestOf(options, keys);
  const run = { options, request, opened, signal };
  const door = await (options.nats === undefined ? localDoor : natsDoor)(run);
  const planned = await withoutTerminating(door.plan, { waitMs: options.plan ? 0 : options.wait, signal, onProgress });
  let { result } = planned;
  const style = { language: terminalLanguage(), showAll: options.showAll, nowMs: Date.now() };
  if (options.output === 'table') emitText(await renderRollbackPlan(result, style));
  const hasWork = result.changes.length > 0 || (result.terminating ?? result.continues) !== undefined;
  if (!options.plan && hasWork) {
    result = withUndoCommand(
      await planned.apply(await confirmed(result, door.target, run)),
      request,
      reachFlagsOf(options),
    );
    if (options.output === 'table') emitText(await renderRollbackOutcome(result, style));
  }
  if (options.output === 'json') emitJson(result);
  const shortfall = options.plan ? undefined : rollbackShortfall(result);
  if (shortfall !== undefined) throw shortfall;
}

/** Each kind of guarded deletion has a question of its own, which --yes does not answer. */
async function confirmed(result: RollbackResult, target: string, { options, request }: Run): Promise<RollbackRequest> {
  const texts = ROLLBACK_TEXTS[terminalLanguage()];
  const { changes, confirm: guards = [] } = result;
  let allowed = await askOtherCluster(request, result, options);
  if (canAsk(options)) {
    assertAllowed({ request: { ...allowed, allowDelete: guards }, result });
    for (const guard of guards.filter((one) => request.allowDelete?.includes(one) !== true)) {
      const names = changes
        .filter((one) => one.guard === guard)
        .map(({ namespace, name = '' }) => (namespace === undefined ? name : `${namespace}/${name}`));
      await confirm({ what: texts.guardQuestion(texts.guarded[guard], names), yes: false });
    }
    allowed = { ...allowed, allowDelete: guards };
  }
  assertAllowed({ request: allowed, result });
  if (options.nats === undefined) requireWriter(options);
  const deleted = changes.filter(({ action }) => action === 'delete').length;
  if (changes.length > 0) await confirm({ what: texts.question(changes.length, deleted, target), yes: options.yes });
  return allowed;
}

async function localDoor({ options, request, opened, signal }: Run): Promise<Door> {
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

async function natsDoor({ options, request, opened, signal }: Run): Promise<Door> {
  const ask = await restorerDoor(options, rollbackOverNats, { opened, signal, onProgress });
  return {
    target: options.clusterName,
    plan: async () => {
      const { moment, result, confirmation } = await ask(request);
      factsOf(moment);
      return { result, apply: async (allowed) => (await ask(allowed, confirmation)).result };
    },
  };
}
