import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, ServerStartError, toolsDirectory, type GuardedProcess } from '@etcd-ops/local-servers';

/** Returns the path of a file of a fetched or built program. `findBinary` cannot find the emulators, because they print no version. */
export function findBuiltFile(...path: string[]): string | undefined {
  const built = join(toolsDirectory(), 'built');
  const folders = existsSync(built) ? readdirSync(built).toSorted() : [];
  return folders.map((folder) => join(built, folder, ...path)).findLast((file) => existsSync(file));
}

/** Waits until `prepare` succeeds on a newly started server. Stops the server if `prepare` never succeeds. */
export async function whenPrepared(
  server: GuardedProcess,
  { prepare, stop }: { prepare: () => Promise<void>; stop: () => Promise<void> },
): Promise<void> {
  try {
    await eventually(
      async () => {
        if (!server.running) throw new Error(server.log());
        await prepare();
      },
      { timeoutMs: 180_000 },
    );
  } catch (cause) {
    await stop();
    throw new ServerStartError('The emulator did not start', { cause });
  }
}
