import { readsMoments, type SourceOptions } from '../moments/moment-uses.ts';
import type { Uses } from '../options/command-uses.ts';
import { isOn, when } from '../options/common-uses.ts';

type UndoOptions = SourceOptions & { kubeconfig?: unknown; output: string; plan: boolean };

/**
 * Returns the requirements of `undelete` and `rollback`, such as backups and a connection to etcd.
 * @param idleWithApi Additional options that have no effect with --kubeconfig.
 */
export function undoUses(options: UndoOptions, idleWithApi: readonly string[]): Uses {
  return { ...readsMoments(options, writerUses(options, idleWithApi)), findsApiServerKeys: true };
}

function writerUses(options: UndoOptions, idleWithApi: readonly string[]): Uses {
  if (options.output === 'yaml') {
    const because = { en: '-o yaml only prints manifests', zh: '-o yaml 只输出清单' };
    return { idle: [{ sections: ['etcd', 'write'], options: ['overwrite', 'yes', 'kubeconfig'], because }] };
  }
  if (isOn(options, 'kubeconfig')) {
    const because = {
      en: 'with --kubeconfig, objects are written through the API server',
      zh: '使用 --kubeconfig 时由 API server 写入',
    };
    return {
      writes: when(!options.plan, { options: ['kubeconfig'] }),
      idle: [{ sections: ['etcd', 'write'], options: ['accept', ...idleWithApi], because }],
    };
  }
  return {
    etcd: 'of-backups',
    checksCluster: true,
    writesAsUser: true,
    tunnelsToEtcd: true,
    writes: when(!options.plan, 'etcd'),
  };
}
