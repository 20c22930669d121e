import { systemClock, type Clock } from '../../base/clock.ts';
import { isEtcdOpsError, type EtcdOpsError } from '../../base/errors.ts';
import type { LocalizedText } from '../../base/localized-text.ts';
import type { ObjectStore } from '../common/object-store.ts';
import { PART_BYTES_MIN } from '../common/store-spec.ts';
import { STORE_BEHAVIOURS, TRIAL_LOCK_MS, type BehaviourName } from './store-behaviours.ts';

/** The error codes that make a test inconclusive, because they say nothing about what the store supports. */
const INCONCLUSIVE = [
  'STORE_UNREACHABLE',
  'STORE_BUSY',
  'STORE_CREDENTIALS',
  'STORE_TLS',
  'STORE_CLOCK_SKEW',
  'DISK_FAILED',
];

/** Result of testing whether the store has one behaviour, such as conditional puts or ordered listings. */
export interface BehaviourResult {
  name: BehaviourName;
  answer: 'yes' | 'no' | 'unknown';
  /** For `no` and `unknown`: what the store did instead, or its error. */
  seen?: LocalizedText | EtcdOpsError;
  /** Set if the test was skipped because the test of a prerequisite did not pass. The value names the prerequisite. */
  lacks?: BehaviourName;
}

export interface ProbeOptions {
  /** The folder for all test objects. It ends in `/`, and must be empty. */
  prefix: string;
  /** The store's part size for multipart uploads, if it is not the default. */
  partBytes?: number | undefined;
  signal?: AbortSignal | undefined;
  clock?: Clock;
}

/** Tests every behaviour that etcd-ops relies on, and deletes the test objects even if it is cancelled. `isClean` means none is left. */
export async function probeStore(
  store: ObjectStore,
  options: ProbeOptions,
): Promise<{ results: BehaviourResult[]; isClean: boolean }> {
  const results: BehaviourResult[] = [];
  const written: string[] = [];
  const deleteTestObjects = async (): Promise<boolean> =>
    await store.delete(written).then(
      () => true,
      () => false,
    );
  const hasPassed = (name: BehaviourName): boolean => results.some((one) => one.name === name && one.answer === 'yes');
  try {
    for (const name of Object.keys(STORE_BEHAVIOURS) as BehaviourName[]) {
      // The first prerequisite that has not passed.
      const lacks = STORE_BEHAVIOURS[name].needs?.find((needed) => !hasPassed(needed));
      results.push(
        lacks === undefined ? await tryBehaviour(store, name, options, written) : { name, answer: 'unknown', lacks },
      );
    }
  } catch (error) {
    await deleteTestObjects();
    throw error;
  }
  if (await deleteTestObjects()) return { results, isClean: true };
  // Waiting can help only if the store deletes objects at all, and the lock test has locked one.
  if (!hasPassed('deletion') || !hasPassed('locks')) return { results, isClean: false };
  // Some test objects could not be deleted. The only expected cause is the test of object locks, which locks an object for a few seconds.
  // That test runs last, so wait for its lock to expire, and then delete the last key.
  await (options.clock ?? systemClock).sleep(TRIAL_LOCK_MS + 1000, options.signal);
  return {
    results,
    isClean: await store.delete(written.slice(-1)).then(
      () => true,
      () => false,
    ),
  };
}

/** Tests one behaviour of the store, and adds the object keys that the test may have written to `written`. */
export async function tryBehaviour(
  store: ObjectStore,
  name: BehaviourName,
  { prefix, partBytes = PART_BYTES_MIN, signal = new AbortController().signal }: ProbeOptions,
  written: string[] = [],
): Promise<BehaviourResult> {
  const behaviour = STORE_BEHAVIOURS[name];
  const folder = `${prefix}${name}/`;
  const keyOf = (object: string): string => {
    written.push(folder + object);
    return folder + object;
  };
  try {
    // A test returns undefined if it passes, and otherwise overrides `answer`.
    return { name, answer: 'yes', ...(await behaviour.run({ store, folder, keyOf, partBytes, signal })) };
  } catch (error) {
    if (!isEtcdOpsError(error) || error.code === 'CANCELLED') throw error;
    const isUnknown =
      INCONCLUSIVE.includes(error.code) || (behaviour.isOptional === true && error.code === 'STORE_DENIED');
    return { name, answer: isUnknown ? 'unknown' : 'no', seen: error };
  }
}
