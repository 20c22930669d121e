import { setTimeout as delay } from 'node:timers/promises';
import type { RollbackResult } from '@etcd-ops/actions/rollback';
import type { EtcdKeys } from '@etcd-ops/etcd-client';
import type { CliOptions, CliResult } from '../fixture/index.ts';

/** Runs `etcd-ops rollback` with these arguments and `--yes -o json`. */
export type RunRollback = (args: readonly string[], options?: Pick<CliOptions, 'onStarted'>) => Promise<CliResult>;

/** Returns the arguments of the printed command. Those of the tests need no quotes. */
export function undoArguments({ undo }: RollbackResult): string[] {
  return undo!.command!.split(' ').slice(2);
}

/**
 * Runs a rollback, and kills it when a key below the prefix is written or deleted.
 * @param counts Distinguishes the keys that the rollback writes from the keys that other clients write.
 */
export async function killedAtFirstWrite(
  args: readonly string[],
  {
    keys,
    prefix,
    run,
    counts = () => true,
  }: { keys: EtcdKeys; prefix: string; run: RunRollback; counts?: (key: string) => boolean },
): Promise<CliResult> {
  const readState = async (): Promise<string> => {
    const versions: string[] = [];
    for await (const page of keys.scan(Buffer.from(prefix), { keysOnly: true })) {
      versions.push(...page.filter(({ key }) => counts(String(key))).map(({ modRevision }) => String(modRevision)));
    }
    return versions.join();
  };
  const before = await readState();
  const child = { pid: 0, hasEnded: false };
  const running = run(args, { onStarted: (command) => (child.pid = command.child.pid!) }).finally(
    () => (child.hasEnded = true),
  );
  while (!child.hasEnded && (await readState()) === before) await delay(25);
  try {
    if (!child.hasEnded) process.kill(child.pid, 'SIGKILL');
  } catch {
    // It has ended by itself.
  }
  return await running;
}
