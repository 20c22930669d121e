import type { RollbackRequest as RollbackMessage } from '@etcd-ops/bus';
import type { ObjectApi } from '@etcd-ops/kubernetes/api';
import type { UndeleteOptions } from '@etcd-ops/undo/undelete';
import { SelectionError } from '../selection/selection-error.ts';
import type { ReadKeysContext } from '../undelete/read-saved-keys.ts';
import type { TargetCluster } from '../undelete/target-cluster.ts';
import type { UndeleteBackups } from '../undelete/undelete-backups.ts';
import { namesMoment } from '../undelete/undelete-request.ts';
import type { UndoContext } from '../undelete/undo-plan.ts';
import type { ServedTarget } from './api-server/served-target.ts';
import type { RollbackResult } from './rollback-result.ts';

/** A rollback request: which keys, to which point in time, and how. It is the bus's `rollbackRequestSchema` without the envelope. */
export type RollbackRequest = Omit<RollbackMessage, 'cluster' | 'write' | 'user'>;

/** The context of a rollback that runs in this process, with direct access to the backups and the cluster. */
export interface LocalRollbackContext extends UndoContext<RollbackResult> {
  backups: UndeleteBackups;
  cluster: TargetCluster | ServedTarget;
  /** The API server's keys for encryption at rest. */
  encryption?: UndeleteOptions['encryption'];
}

/** The context of a rollback that runs in this process, and writes through an API server instead of etcd. */
export type ApiRollbackContext = Omit<LocalRollbackContext, 'cluster'> & { api: ObjectApi };

/**
 * Returns the context for a search of the history. If the rollback goes through an API server, the search uses only the backups, because an
 * API server cannot provide the changes since the newest backup.
 */
export function searchContextOf(context: LocalRollbackContext): ReadKeysContext {
  return { ...context, cluster: 'served' in context.cluster ? undefined : context.cluster };
}

const SELECTION_FIELDS = ['keys', 'prefix', 'namespace', 'kind', 'objectName', 'selector', 'release'] as const;
const WAIT_SECONDS = 120;

export function waitMsOf({ waitSeconds = WAIT_SECONDS }: RollbackRequest): number {
  return waitSeconds * 1_000;
}

export function selectionFieldsOf(request: RollbackRequest): RollbackRequest {
  return Object.fromEntries(
    SELECTION_FIELDS.flatMap((name) => (request[name] === undefined ? [] : [[name, request[name]]])),
  );
}

/** @throws SelectionError unless the request uses exactly one kind of selection, and specifies exactly one point in time. */
export function checkRollbackRequest(request: RollbackRequest): void {
  const { keys, prefix, namespace, kind, objectName, selector, release, lastChange = false } = request;
  // A namespace, the options that narrow it, and a release together count as one kind of selection.
  const narrowing = kind ?? objectName ?? selector;
  if ([keys, prefix, namespace ?? narrowing ?? release].filter((way) => way !== undefined).length !== 1) {
    throw new SelectionError(
      {
        en: 'A rollback needs exactly one kind of selection: keys, a prefix, Kubernetes objects, or a Helm release',
        zh: '回滚需要且只能使用一种选择方式',
      },
      (say) => ({
        en: `Specify keys, or ${say.option('prefix')} P, or objects with ${say.option('namespace')}, ${say.option('kind')} and ${say.option('object-name')}, or a Helm release with ${say.option('release')}.`,
        zh: '请给出 key，或 --prefix P，或用 --namespace、--kind、--object-name 指定对象，或用 --release。',
      }),
    );
  }
  if (release !== undefined && (namespace?.length !== 1 || narrowing !== undefined)) {
    throw new SelectionError(
      {
        en: 'A Helm release is selected by its name and exactly one namespace',
        zh: 'Helm release 由名称和一个命名空间确定',
      },
      (say) => ({
        en: `Write ${say.option('release', release)} ${say.option('namespace')} NAME.`,
        zh: `请写 --release ${release} --namespace NAME。`,
      }),
    );
  }
  const hasNoneOrBoth = namesMoment(request) === lastChange;
  if (hasNoneOrBoth || (lastChange && request.timeline !== undefined)) {
    throw new SelectionError(
      { en: 'A rollback needs exactly one point in time to go back to', zh: '回滚需要指定且只能指定一个时间点' },
      (say) => ({
        en: `Specify the point in time with ${say.option('time')} or ${say.option('revision')}; \`etcd-ops history\` lists the changes. --last-change undoes the newest change of one key. To roll back to a named backup, pass its name with ${say.option('snapshot')}, in addition to the keys.`,
        zh: '请用 --time 或 --revision 指定；`etcd-ops history` 会列出各次变更。--last-change 撤销单个 key 的最近一次变更。备份的名称应写在 --snapshot 之后，并另外给出要回滚的 key。',
      }),
    );
  }
  const both = request.keep?.find((word) => request.allowDelete?.includes(word));
  if (both !== undefined) {
    throw new SelectionError(
      (say) => ({
        en: `${both} is listed in both ${say.option('keep')} and ${say.option('allow-delete')}`,
        zh: `--keep 与 --allow-delete 都指定了 ${both}`,
      }),
      { en: 'Remove that entry from one of the two options.', zh: '请从其中之一去掉它。' },
    );
  }
}
