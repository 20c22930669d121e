import { shortfallOf, undeleteOverNats, type UndeleteRequest } from '@etcd-ops/actions';
import type { TaskSpec } from '../resources/etcd-task.ts';
import type { LiveChange } from './live-change.ts';
import { momentFields } from './moments.ts';

/** Returns a selection as the fields of a request. */
export function selectionFields(selection: NonNullable<TaskSpec['undelete']>): UndeleteRequest {
  const { keys, prefix, namespaces: namespace, kinds: kind, names: objectName, registryPrefix } = selection;
  const fields = { keys, prefix, namespace, kind, objectName, registryPrefix: registryPrefix && [registryPrefix] };
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}

/** Returns why no plan can be written in this etcd, whatever is approved. */
export function obstacleOf({ otherCluster }: { otherCluster?: { backups: string; live: string } }): string | undefined {
  return (
    otherCluster && `The backups are of the cluster ${otherCluster.backups}, and this etcd is ${otherCluster.live}.`
  );
}

export const UNDELETE: LiveChange = {
  kind: 'undelete',
  async ask({ undelete = {} }, context) {
    const { from, overwrite = false } = undelete;
    const request = { ...selectionFields(undelete), ...momentFields(from), overwrite };
    const { moment, result, confirmation } = await undeleteOverNats(request, context);
    const { returns: changes, leftOut, written, terminating = [] } = result;
    return {
      confirmation,
      timeline: moment.timeline,
      revision: result.revision,
      changes,
      leftOut,
      warnings: [...moment.warnings, ...terminating.map((name) => `the namespace ${name} is still being deleted`)],
      obstacle: obstacleOf(result),
      shortfall: shortfallOf(result),
      written,
    };
  },
};
