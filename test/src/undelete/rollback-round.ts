import { isDeepStrictEqual } from 'node:util';
import type { RollbackResult } from '@etcd-ops/actions/rollback';
import type { Random } from '@etcd-ops/core';
import type { EtcdKeys } from '@etcd-ops/etcd-client';
import { killedAtFirstWrite, undoArguments, type RunRollback } from '../rollback/run-rollback.ts';
import type { Stored } from './accidents.ts';

export const ROLLBACK_STORIES = ['whole', 'killed', 'last change'] as const;
export type RollbackStory = (typeof ROLLBACK_STORIES)[number];

export interface RollbackWorld {
  keys: EtcdKeys;
  stateBelow: (root: string) => Promise<Map<string, Stored>>;
  /** The flags that name the backups and the cluster. */
  clusterFlags: readonly string[];
  run: RunRollback;
}

/** Enough for many transactions, so that a kill falls between them. */
const BULK_KEYS = 1_500;

/**
 * Changes the keys below a root at random, rolls one folder back, and undoes that with the printed command. The states are read from etcd
 * before and after, so the judge shares no code with the rollback.
 * @returns what is wrong.
 */
export async function rollbackRound(
  root: string,
  story: RollbackStory,
  random: Random,
  world: RollbackWorld,
): Promise<string[]> {
  const { keys, stateBelow, clusterFlags, run } = world;
  const folder = `${root}app/`;
  const write = async (names: readonly string[], value: string | undefined, lease = 0n): Promise<number> => {
    const writes = names.map((name) => ({
      key: Buffer.from(name),
      value: value === undefined ? value : Buffer.from(value),
      lease,
    }));
    for (let start = 0; start < writes.length; start += 100) await keys.write([], writes.slice(start, start + 100));
    return (await keys.readTogether([])).revision;
  };
  const mischief = async (name: string): Promise<void> => {
    const exists = (await keys.read([Buffer.from(name)])).length > 0;
    if (exists && random.fraction() < 0.4) await write([name], undefined);
    else {
      await write(
        [name],
        random.bytes(4).toString('hex'),
        random.fraction() < 0.2 ? await keys.grantLease(random.integer(600, 3_000)) : 0n,
      );
    }
  };
  const someName = (within: string): string => `${within}${random.integer(0, 11)}`;
  const bulk = story === 'killed' ? Array.from({ length: BULK_KEYS }, (_, index) => `${folder}bulk/${index}`) : [];
  const single = someName(folder);
  if (story === 'last change') await mischief(single);
  const revision = await write(bulk.slice(500), 'old');
  const then = await stateBelow(folder);

  if (story === 'last change') await mischief(single);
  else {
    for (let count = random.integer(3, 12); count > 0; count--) await mischief(someName(folder));
    await write([`${folder}new`, ...bulk.slice(0, 1_000)], 'new');
    await write(bulk.slice(1_000), undefined);
  }
  await mischief(someName(`${root}app-staging/`));
  const before = await stateBelow(root);
  const { revision: present } = await keys.readTogether([]);

  const words =
    story === 'last change' ? [single, '--last-change'] : ['--prefix', folder, '--revision', String(revision)];
  const findings: string[] = [];
  const judge = async (
    args: readonly string[],
    wanted: ReadonlyMap<string, Stored>,
  ): Promise<RollbackResult | undefined> => {
    const { exitCode, stdout, stderr } = await run(args);
    const state = await stateBelow(root);
    const wrong = [...new Set([...state.keys(), ...wanted.keys()])].filter(
      (key) => !isDeepStrictEqual(state.get(key), wanted.get(key)),
    );
    if (exitCode !== 0 || wrong.length > 0) {
      const lines = wrong
        .slice(0, 10)
        .map((key) => `${key} is ${JSON.stringify(state.get(key))}, not ${JSON.stringify(wanted.get(key))}`);
      findings.push([`${story}: rollback ${args.join(' ')}: exit ${exitCode} ${stderr}`, ...lines].join('\n  '));
    }
    return stdout === '' ? undefined : (JSON.parse(stdout) as RollbackResult);
  };
  const args = [...words, '--leased-keys', 'renew', ...clusterFlags];
  if (story === 'killed') await killedAtFirstWrite(args, { keys, prefix: folder, run });
  const result = await judge(args, new Map([...[...before].filter(([key]) => !key.startsWith(folder)), ...then]));
  for await (const page of keys.scan(Buffer.from(root), { keysOnly: true })) {
    const written = page.filter(({ key, modRevision }) => modRevision > present && !String(key).startsWith(folder));
    findings.push(...written.map(({ key }) => `${story}: ${String(key)} is not selected, and was written`));
  }
  // The kill may come after the end.
  if (story === 'killed' && result?.changes.length === 0 && result.undo === undefined) return findings;
  if (result?.undo === undefined) return [...findings, `${story}: no command undoes rollback ${args.join(' ')}`];
  await judge(undoArguments(result), before);
  return findings;
}
