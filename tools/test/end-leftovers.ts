// node tools/test/end-leftovers.ts <mark> <folder>...
// Waits until standard input is closed, and then cleans up the processes, mounts and folders of a test run. The test runner holds the other
// end of the pipe, so the clean-up also happens if the runner is killed. The last input line is the process group that is still running.
import { spawnSync } from 'node:child_process';
import { realpathSync, rmSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { markedProcesses, readProc, signalIfAlive } from './run-processes.ts';

/**
 * Limits the kill attempts. Several are needed, because a process may fork before it is killed. One that is blocked on a dead mount never
 * exits.
 */
const KILLS_MAX = 100;
const KILL_PAUSE_MS = 50;

/** Ends the processes of a run, and detaches what is mounted in its folders. */
export async function endLeftovers(mark: number, group: number | undefined, folders: readonly string[]): Promise<void> {
  if (group !== undefined) signalIfAlive(-group, 'SIGKILL');
  for (let kills = 0; kills < KILLS_MAX; kills++) {
    const left = markedProcesses(mark);
    if (left.length === 0) break;
    for (const pid of left) signalIfAlive(pid, 'SIGKILL');
    await delay(KILL_PAUSE_MS);
  }
  for (const mount of folders.flatMap(mountsBelow).toReversed()) spawnSync('umount', ['-l', mount]);
}

/** Returns the mount points below a folder. The kernel escapes a space in a mount point as `\040`. */
function mountsBelow(folder: string): string[] {
  const prefix = `${realpathSync(folder)}/`;
  return readProc(process.pid, 'mounts')
    .split('\n')
    .map((line) =>
      (line.split(' ')[1] ?? '').replaceAll(/\\(\d{3})/g, (_, octal: string) =>
        String.fromCodePoint(Number.parseInt(octal, 8)),
      ),
    )
    .filter((mount) => mount.startsWith(prefix));
}

function remove(folder: string): void {
  // Do not delete a folder that still contains a mount, because the mounted files do not belong to the test run.
  const [mount] = mountsBelow(folder);
  if (mount !== undefined) return console.error(`${mount} cannot be unmounted, so ${folder} stays.`);
  // Restore the permissions first. An interrupted test of permissions can leave folders that their owner cannot empty.
  spawnSync('find', [folder, '-type', 'd', '!', '-perm', '-700', '-exec', 'chmod', 'u+rwx', '{}', ';']);
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
}

if (import.meta.main) {
  const [mark, ...folders] = process.argv.slice(2);
  const group = Number((await text(process.stdin)).split('\n').at(-2)) || undefined;
  await endLeftovers(Number(mark), group, folders);
  for (const folder of folders) remove(folder);
}
