import { isDeepStrictEqual } from 'node:util';
import { EtcdOpsError, isEtcdOpsError, keyText, latin1KeyText, type Moment } from '@etcd-ops/core';
import { hasDeletionTimestamp, locateIn } from '@etcd-ops/kubernetes/objects';
import { contentOf } from '@etcd-ops/undo/rollback';
import { openValue } from '@etcd-ops/undo/undelete';
import { SelectionError } from '../selection/selection-error.ts';
import { awaitBackups } from './await-backups.ts';
import { liveVersions, type KeyScope } from './key-scope.ts';
import type { LocalRollbackContext, RollbackRequest } from './rollback-request.ts';

/** The search for an object's most recent change skips writes that changed only its `.status`. At most this many writes are skipped. */
const WRITES_MAX = 20_000;

interface Version {
  value: Uint8Array;
  modRevision: number;
}

/**
 * Returns the revision before the newest change of the selected key. For a Kubernetes object, a write that changed only its status does not
 * count as a change. Returns undefined if the key does not exist, because its newest change is then a deletion.
 * @throws SelectionError unless exactly one key is selected.
 */
export async function beforeLastChange(
  scope: KeyScope,
  request: RollbackRequest,
  context: LocalRollbackContext,
): Promise<number | undefined> {
  const names = namesOneKey(request) ? [...(await liveVersions(context.cluster, scope)).keys()] : undefined;
  if (names === undefined || names.length > 1) throw notOneKey(names);
  const [name] = names;
  if (name === undefined) return undefined;
  const key = Buffer.from(name, 'latin1');
  const isSame = await contentComparerFor(key, scope, context);
  const versionAt = versionReader(key, request, context);
  // Walk back from the current version (revision 0), one write at a time, until the content differs.
  let version = await versionAt(0);
  for (let writes = 0; version !== undefined && writes < WRITES_MAX; writes++) {
    const revision = version.modRevision - 1;
    const before = await versionAt(revision);
    if (before === undefined || !isSame(before.value, version.value)) return revision;
    version = before;
  }
  if (version === undefined) return undefined;
  throw new EtcdOpsError('LIMIT_EXCEEDED', {
    message: {
      en: `None of the last ${WRITES_MAX} writes of ${keyText(key)} changed its content`,
      zh: `${keyText(key)} 最近的 ${WRITES_MAX} 次写入都没有改变其内容`,
    },
    remedy: (say) => ({
      en: `Specify the point in time with ${say.option('time')} or ${say.option('revision')}.`,
      zh: '请用 --time 或 --revision 指定时间点。',
    }),
  });
}

function namesOneKey({ keys, kind, objectName }: RollbackRequest): boolean {
  if (keys !== undefined) return keys.length === 1;
  // A kind such as `deploy/web` names one object too.
  return objectName === undefined ? kind?.length === 1 && kind[0]!.includes('/') : objectName.length === 1;
}

/** Returns a function that compares two values of a key. For a Kubernetes object, it ignores `.status`. */
async function contentComparerFor(
  key: Buffer,
  { registryPrefixes }: KeyScope,
  { encryption }: LocalRollbackContext,
): Promise<(left: Uint8Array, right: Uint8Array) => boolean> {
  const sameBytes = (left: Uint8Array, right: Uint8Array): boolean => Buffer.compare(left, right) === 0;
  if (locateIn(key.toString('latin1'), registryPrefixes) === undefined) return sameBytes;
  const meaningOf = (value: Uint8Array): unknown => {
    const { stored, decrypted } = openValue(key, Buffer.from(value), encryption);
    return 'object' in stored
      ? [contentOf(stored.object), hasDeletionTimestamp(decrypted?.plain ?? value)]
      : Buffer.from(value);
  };
  return (left, right) => isDeepStrictEqual(meaningOf(left), meaningOf(right));
}

/**
 * Returns a function that reads a key at a revision from the cluster, or from the backups if that revision is compacted. Revisions must be
 * requested in descending order, and 0 means the current revision.
 */
function versionReader(
  key: Buffer,
  request: RollbackRequest,
  context: LocalRollbackContext,
): (revision: number) => Promise<Version | undefined> {
  // Once the cluster has reported a compacted revision, `moment` is set, and all earlier revisions are read from the backups.
  let moment: Moment | undefined;
  return async (revision) => {
    try {
      if (moment === undefined) return (await context.cluster.keys.read([key], revision))[0];
    } catch (error) {
      if (!isEtcdOpsError(error, 'ETCD_COMPACTED')) throw error;
    }
    if (moment === undefined || revision < moment.facts.compactRevision) {
      const { timeline } = await awaitBackups(revision, request, context);
      moment = await context.backups.open({ revision, timeline });
    }
    return await moment.at(revision).get(key);
  };
}

function notOneKey(names: readonly string[] | undefined): SelectionError {
  const found = names?.slice(0, 2).map(latin1KeyText);
  return new SelectionError(
    {
      en: `--last-change takes one key or object${found === undefined ? '' : `, but the selection matches ${found.join(' and ')}`}`,
      zh: `--last-change 只适用于单个 key 或对象${found === undefined ? '' : `，而当前选中了 ${found.join(' 和 ')}`}`,
    },
    (say) => ({
      en: `Select only one key or object, such as deploy/web -n shop. To roll back several, specify a point in time with ${say.option('time')} or ${say.option('revision')}.`,
      zh: '请只指定一个，如 deploy/web -n shop。多个对象请用 --time 或 --revision 指定时间点。',
    }),
  );
}
