// node tools/test/end-leftovers.ts <mark> <folder>...: waits for the end of its input, and then removes all that a run has left. The runner
// holds the other end, so this also happens when it is killed. The last line of the input names the process group that still runs.
import { spawnSync } from 'node:child_process';
import { realpathSync, rmSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { markedProcesses, readProc, signalIfAlive } from './run-processes.ts';

/** A process may start another one while it is found, and one that waits for a dead mount does not end at all. */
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

/** The kernel writes a space in the name of a mount as `\040`. */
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
  // The files below a mount belong to somebody else.
  const [mount] = mountsBelow(folder);
  if (mount !== undefined) return console.error(`${mount} cannot be unmounted, so ${folder} stays.`);
  // A test of permissions that was ended halfway leaves folders that their owner may not empty.
  spawnSync('find', [folder, '-type', 'd', '!', '-perm', '-700', '-exec', 'chmod', 'u+rwx', '{}', ';']);
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
}

if (import.meta.main) {
  const [mark, ...folders] = process.argv.slice(2);
  const group = Number((await text(process.stdin)).split('\n').at(-2)) || undefined;
  await endLeftovers(Number(mark), group, folders);
  for (const folder of folders) remove(folder);
}
