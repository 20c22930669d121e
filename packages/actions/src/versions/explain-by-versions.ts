import { EtcdOpsError, isEtcdOpsError, readVersionsView, type ErrorCode, type ObjectStore } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { failureTexts } from '@etcd-ops/texts/failures';
import { describeChanges } from './describe-changes.ts';

/** The errors that a read can fail with when backup objects were deleted or replaced. */
const MISSING_OR_DAMAGED: ReadonlySet<ErrorCode> = new Set([
  'NO_BACKUP',
  'HOST_FILES_MISSING',
  'REVISION_NOT_RESTORABLE',
  'TIME_NOT_RESTORABLE',
  'NEWEST_NOT_RESTORABLE',
  'STORE_NOT_FOUND',
  'OBJECT_DAMAGED',
  'MANIFEST_DAMAGED',
  'DELTA_DAMAGED',
  'ROW_BLOCK_DAMAGED',
  'BOLT_DAMAGED',
  'MVCC_DAMAGED',
  'SNAPSHOT_HASH_MISMATCH',
]);

/**
 * Returns whether this error may be caused by backup files that were deleted or replaced in a versioned bucket. Returns false if the error
 * already includes that explanation.
 */
export function mayBeExplainedByVersions(error: unknown): error is EtcdOpsError {
  return isEtcdOpsError(error) && MISSING_OR_DAMAGED.has(error.code) && error.facts['versions'] === undefined;
}

export interface VersionsContext {
  store: ObjectStore;
  cluster: string;
  signal?: AbortSignal | undefined;
}

/**
 * Extends an error about missing or damaged backups if a versioned bucket still has older versions of the objects. The new message says
 * what was deleted or replaced, and which `--store-as-of` time reads it. The error code stays the same.
 */
export async function explainByVersions(error: unknown, { store, cluster, signal }: VersionsContext): Promise<unknown> {
  if (!mayBeExplainedByVersions(error)) return error;
  const view = await readVersionsView(store, { cluster, nowMs: Date.now(), signal });
  if (view.kind === 'unreadable' && view.versioning !== undefined) {
    const what = {
      en: `The bucket keeps old object versions, which may include the missing backups, but those versions cannot be listed: ${view.error.message}`,
      zh: '该 bucket 保留有版本，其中可能有缺失的备份，但无法列出这些版本',
    };
    return extendError(error, { what, remedy: ALLOW_VERSIONS, facts: { versions: 'unreadable' } });
  }
  const described = view.kind === 'read' ? describeChanges(view) : undefined;
  if (described === undefined) return error;
  const { what, remedy, asOf } = described;
  // If --store-as-of already selects a time before the files were deleted or replaced, those changes cannot have caused the error.
  const isBeforeChanges = (store.asOfMs ?? Infinity) <= Date.parse(asOf);
  // A time before the changes can still be too early for any backup, so NO_BACKUP gets the hint unless the time is the suggested one.
  if (store.asOfMs === Date.parse(asOf) || (isBeforeChanges && error.code !== 'NO_BACKUP')) return error;
  return extendError(error, {
    what: {
      en: `The bucket keeps old object versions, which show that ${what.en}`,
      zh: `该 bucket 的历史版本显示，${what.zh}`,
    },
    remedy,
    facts: { versions: 'changed', storeAsOf: asOf },
  });
}

export const ALLOW_VERSIONS: LocalizedText = {
  en: 'Use credentials with permission to list and read object versions (s3:ListBucketVersions and s3:GetObjectVersion, or the equivalent).',
  zh: '请使用有权列出和读取版本的凭证（s3:ListBucketVersions 与 s3:GetObjectVersion，或同类权限）。',
};

function extendError(
  error: EtcdOpsError,
  { what, remedy, facts }: { what: LocalizedText; remedy: LocalizedText; facts: EtcdOpsError['facts'] },
): EtcdOpsError {
  const zh = failureTexts(error).message.zh;
  return new EtcdOpsError(error.code, {
    message: { en: `${error.message.replace(/\.$/, '')}. ${what.en}`, zh: `${zh}。${what.zh}` },
    remedy,
    facts: { ...error.facts, ...facts, ofCluster: undefined },
    cause: error.cause,
  });
}
