import type { ErrorCode } from './error-codes.ts';
import { describeError, EtcdOpsError, type FailureFacts, isEtcdOpsError, type SpecificCode } from './errors.ts';
import type { Remedy, Surface } from './remedy/remedy.ts';

/**
 * The error for a backup object that is damaged or missing. After this error, a restore can try again with other objects. The field `rule`
 * names the integrity check that failed.
 */
export class DamagedObjectError extends EtcdOpsError {
  readonly objectKey: string;
  readonly rule: string;

  constructor(
    code: ErrorCode,
    objectKey: string,
    details: { rule: string; cause?: unknown; remedy?: Remedy; facts?: FailureFacts },
  ) {
    const { rule, cause, remedy, facts } = details;
    // The cast is safe, because an error about damaged data never has the code USAGE or CONFIG_INVALID.
    super(code as SpecificCode, {
      message: `${objectKey}: ${rule}`,
      cause,
      facts: { key: objectKey, ...facts },
      ...(remedy === undefined ? {} : { remedy }),
    });
    this.rule = rule;
    this.objectKey = objectKey;
  }

  /** Returns a copy of this error whose remedy names the newest state that can be restored without the object. */
  withNewest({ revision, timeline }: { revision: number; timeline: number }): DamagedObjectError {
    const flags = (say: Surface): string => `${say.option('revision', revision)} ${say.option('timeline', timeline)}`;
    return new DamagedObjectError(this.code, this.objectKey, {
      rule: this.rule,
      cause: this.cause,
      facts: { newest: revision, timeline },
      remedy: (say) => ({
        en: `Without this backup file, revision ${revision} of timeline ${timeline} is the newest that can be restored. To restore that revision, use ${flags(say)}.`,
        zh: `不使用该对象时，最新可恢复到 revision ${revision}：加上 ${flags(say)}。`,
      }),
    });
  }
}

/**
 * Runs `work` in layered mode, and falls back to a normal restore if the snapshot turns out to be damaged. In layered mode, a local full
 * snapshot is read in place instead of being copied, so damage is noticed only when a damaged page is read. `work` is then run again on a
 * restored copy. A restore is more robust, because it checks the snapshot first and can fall back to other backups.
 */
export async function layeredIfSound<Result>(work: (isLayered: boolean) => Promise<Result>): Promise<Result> {
  try {
    return await work(true);
  } catch (error) {
    // Reading in place reports a plain OBJECT_DAMAGED. A `DamagedObjectError` has already been attributed to one object.
    if (!isEtcdOpsError(error, 'OBJECT_DAMAGED') || error instanceof DamagedObjectError) throw error;
    return await work(false);
  }
}

/** The error codes that mean that the bytes are damaged. Other errors (disk, store, cancellation) say nothing about the object. */
const DAMAGE_CODES: readonly ErrorCode[] = [
  'BOLT_DAMAGED',
  'MVCC_DAMAGED',
  'SNAPSHOT_HASH_MISMATCH',
  'DELTA_DAMAGED',
  'OBJECT_DAMAGED',
  'ROW_BLOCK_DAMAGED',
  'LIMIT_EXCEEDED',
  'STORE_NOT_FOUND',
];

/** Runs work that reads one backup object. If the work finds damage, the error is rethrown with the key of that object. */
export async function blaming<Result>(objectKey: string, work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    throw asDamageOf(objectKey, error);
  }
}

/**
 * Converts the error for a local object that could not be opened. A missing object counts as damaged, so that the restore is retried
 * without it. Other failures, such as a missing permission, do not count as damage. The object is then probably intact, and skipping it
 * would restore less data than the repository contains.
 */
export function asUnopened(objectKey: string, cause: unknown): EtcdOpsError {
  if (cause instanceof Error && 'code' in cause && cause.code === 'ENOENT') {
    return new DamagedObjectError('STORE_NOT_FOUND', objectKey, { rule: 'it does not exist', cause });
  }
  return new EtcdOpsError('STORE_FAILED', {
    message: `${objectKey} could not be opened`,
    facts: { key: objectKey },
    cause,
  });
}

/** Wraps an error that indicates damage in a `DamagedObjectError` for this object. Returns other errors unchanged. */
export function asDamageOf(objectKey: string, error: unknown): unknown {
  if (error instanceof DamagedObjectError || !isEtcdOpsError(error) || !DAMAGE_CODES.includes(error.code)) return error;
  return new DamagedObjectError(error.code, objectKey, { rule: describeError(error), cause: error });
}
