import { comparePasswords, hashPasswords } from '@etcd-ops/actions/restore';
import { isEtcdOpsError, parseObjectKey, readManifest, runAsPodJob, type PasswordMatch } from '@etcd-ops/core';
import { describeThrown } from '../control/conditions.ts';
import { taskCommand } from '../control/task-command.ts';
import type { TaskPlan } from '../resources/task-plan.ts';
import { TaskWaits, type TaskRun } from '../tasks/task-run.ts';
import { readIdentities, restoredRepository } from './source/restored-repository.ts';
import { openReadOnly } from './source/source-access.ts';
import { taskCredentials } from './source/task-credentials.ts';

/** Serialises the password comparisons. Each downloads a full snapshot, and the spool may have space for only one. */
let lastComparison: Promise<unknown> = Promise.resolve();

export interface PasswordCheck {
  /** The etcd users whose current passwords, as given in their Secrets, stay valid after the restore. */
  kept: string[];
  /** Why the restore would lock out the etcd users that the EtcdBackup names. */
  lockout?: string | undefined;
  /**
   * True if the task is refused, because it asks to keep an etcd password that cannot be kept. If the restore would lock out an etcd user
   * for any other reason, the task is not refused. Its author can still approve it, and then change the password in the Secret.
   */
  isRefused?: boolean;
  /** True if the restored data has all etcd users of the EtcdBackup, but a password there differs from the one in the Secret. */
  locksOut?: boolean;
  warnings: string[];
}

/**
 * Compares the passwords in the Secrets of the EtcdBackup with the etcd passwords in the state that is restored. A restore also brings back
 * etcd's old users and passwords, so a password that was rotated since the backup would stop working.
 * @param full The object key of the full snapshot that the restore begins with.
 */
export async function checkPasswords(run: TaskRun, full: string): Promise<PasswordCheck> {
  const hasBackup = run.task.spec.backupName !== undefined;
  const { auth, maintenanceAuth } = hasBackup ? run.cluster() : await taskCredentials(run);
  const namedIn = hasBackup ? 'the EtcdBackup' : 'restore.etcd';
  const usernames = [auth, maintenanceAuth].flatMap((user) => user?.username ?? []);
  if (usernames.length === 0) {
    const noEffectWarning = `restore.keepPassword has no effect, because ${namedIn} names no etcd user.`;
    return { kept: [], warnings: run.task.spec.restore!.keepPassword === true ? [noEffectWarning] : [] };
  }
  const comparison = lastComparison.then(() => runAsPodJob(() => compareWithFull(run, full), run.operator));
  lastComparison = comparison.catch(() => undefined);
  const { keepPassword } = run.task.spec.restore!;
  try {
    const { metadata, spec } = run.task;
    const keepPasswordCommand = taskCommand(
      { ...metadata, name: spec.backupName },
      { restore: { ...spec.restore!, keepPassword: true } },
    );
    return judgePasswords(await comparison, keepPassword, keepPasswordCommand, namedIn);
  } catch (error) {
    if (error instanceof TaskWaits || (isEtcdOpsError(error) && error.retriable) || run.operator.signal.aborted) {
      throw error;
    }
    // If the password check itself fails, only warn, because the restore may still succeed. Unlike the check, the restore may be able to
    // avoid a damaged full snapshot, and it needs no disk space in the operator's pod.
    const kept = keepPassword === true ? [...new Set(usernames)] : [];
    return {
      kept,
      warnings: [`The passwords in the restored state were not checked. ${describeThrown(error, run.surface)}`],
    };
  }
}

/** Returns advice for members that are not ready after the restore, if a restored etcd password may be the cause. */
export function plannedLockout({ locksOut }: Partial<TaskPlan> = {}): string {
  if (locksOut !== true) return '';
  return ' The plan found that the restored password differs from the Secret. Put the old password in the Secret, or replace this task with one that sets restore.keepPassword: true.';
}

/**
 * Decides whether the restore would lock out the etcd users that the EtcdBackup specifies, and which current passwords the restore keeps.
 * @param matches Undefined if authentication is off in the restored data.
 * @param keepPasswordCommand The command that creates the same task with `keepPassword` set.
 */
export function judgePasswords(
  matches: ReadonlyMap<string, PasswordMatch> | undefined,
  keepPassword: boolean | undefined,
  keepPasswordCommand: string,
  namedIn = 'the EtcdBackup',
): PasswordCheck {
  if (matches === undefined) {
    return {
      kept: [],
      warnings: ['Authentication is disabled in the restored state, so etcd will accept requests without a password.'],
    };
  }
  // `same` and `other` compare the restored password with the Secret. `absent` means no such user, and `unknown` means not compared.
  const usersWith = (...wanted: PasswordMatch[]): string[] =>
    [...matches].flatMap(([name, match]) => (wanted.includes(match) ? name : []));
  const kept = keepPassword === true ? usersWith('same', 'other', 'unknown') : [];
  const notKept = (match: PasswordMatch): string[] => usersWith(match).filter((name) => !kept.includes(name));
  const warnings = notKept('unknown').map((name) => `The password of ${name} in the restored state was not checked.`);
  const [absentUsers, usersWithOtherPassword] = [notKept('absent').join(' and '), notKept('other').join(' and ')];
  if (absentUsers === '' && usersWithOtherPassword === '') {
    return { kept, warnings };
  }
  const [cause, remedy] =
    absentUsers === ''
      ? [
          `The password of ${usersWithOtherPassword} in the restored state differs from the Secret, so probes and clients that use the Secret would be locked out.`,
          `To keep using the password that is in the Secret, set restore.keepPassword: ${keepPasswordCommand}.`,
        ]
      : [
          `The restored state has no user ${absentUsers} with a password.`,
          `In ${namedIn}, name a user that exists in the restored state, or choose a later point in time.`,
        ];
  const locksOut = absentUsers === '';
  // `keepPassword` has three states. False accepts the lockout, unset warns about it, and true refuses the task.
  if (keepPassword === false) {
    return {
      kept,
      locksOut,
      warnings: [`${cause} Correct the credentials while the restore has etcd stopped.`, ...warnings],
    };
  }
  const isRefused = keepPassword === true;
  const outcome = isRefused
    ? 'Otherwise, the task will fail when it is approved.'
    : 'If you approve this task instead, correct the credentials while the restore has etcd stopped.';
  const lockout = `${cause} ${remedy}`;
  return { kept, lockout, locksOut, isRefused, warnings: [`${lockout} ${outcome}`, ...warnings] };
}

/** The Jobs write these hashes into the restored data, so that the current etcd passwords stay valid after the restore. */
export async function hashKeptPasswords(run: TaskRun): Promise<Record<string, string> | undefined> {
  const kept = run.status.plan?.keptPasswords;
  return kept && (await hashPasswords((await fetchUsers(run)).filter(({ username }) => kept.includes(username))));
}

async function fetchUsers(run: TaskRun) {
  const { auth, maintenanceAuth } = await taskCredentials(run);
  return [auth, maintenanceAuth].filter((user) => user !== undefined);
}

/** Compares the task's passwords with those in a full snapshot. Returns undefined if authentication is off in the snapshot. */
export async function compareWithFull(run: TaskRun, key: string): Promise<Map<string, PasswordMatch> | undefined> {
  const { context, settings, signal } = run.operator;
  const repository = restoredRepository(run);
  const users = await fetchUsers(run);
  const store = await openReadOnly(repository.store, context);
  const [manifest, info] = await Promise.all([readManifest(store, key, { signal }), store.stat(key)]);
  const parsedKey = parseObjectKey(key);
  const full = parsedKey?.kind === 'full' && manifest && info ? { ...parsedKey, ...info, ...manifest } : undefined;
  // A snapshot that is gone, or too large for the operator's disk, cannot be compared.
  if (full === undefined || full.manifest.plainBytes > settings.operatorScratchBytesMax) {
    return new Map(users.map(({ username }) => [username, 'unknown']));
  }
  const identities = await readIdentities(run, repository);
  return await comparePasswords({ store, full, identities }, users, signal);
}
