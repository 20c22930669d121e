import { describeSalvage } from '@etcd-ops/actions/recover';
import { makeScratch, salvageDataDir, type PlainDatabase } from '@etcd-ops/core';
import { say } from '../output/say.ts';

/**
 * Rebuilds a temporary database from what is still intact in a damaged etcd data directory, so that its keys can be read. Prints what is
 * missing from it. Returns undefined if no consistent state can be recovered.
 */
export async function openSalvaged(
  dataDir: string,
  { tempDir, signal }: { tempDir: string | undefined; signal: AbortSignal },
): Promise<PlainDatabase | undefined> {
  await using opened = new AsyncDisposableStack();
  const { path: scratchDir } = opened.use(await makeScratch(tempDir));
  const salvage = await salvageDataDir({ dataDir, scratchDir, signal });
  if (salvage.state === undefined) return undefined;
  for (const note of describeSalvage(dataDir, salvage)) say(note);
  const kept = opened.move();
  return { path: salvage.state.path, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}
