import { setTimeout as delay } from 'node:timers/promises';
import { QuotaCache } from '@etcd-ops/health/members';
import {
  adviseOnNoAnswer,
  listMembers,
  membersFailure,
  membersResult,
  type ListedCluster,
} from '@etcd-ops/actions/members';
import { processEnvironment } from '@etcd-ops/service-kit';
import { languageOf } from '@etcd-ops/texts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { findTargets } from './members-targets.ts';
import { reachFlags } from '../output/reach-flags.ts';
import { renderMembers } from './render-members.ts';
import type { MembersOptions } from './members-flags.ts';

const CLEAR_SCREEN = '\u001B[H\u001B[2J';

/**
 * Prints the members of one cluster, or of all clusters of a fleet. With --watch, it repeats until it is interrupted.
 * @throws EtcdOpsError after printing, if a cluster does not respond, its quorum cannot be confirmed, or its members have different data.
 */
export async function runMembers(options: MembersOptions): Promise<void> {
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  await using found = await findTargets(options);
  const quotas = new QuotaCache();
  // With --watch, the members' data is not compared by default, because hashing it every few seconds would slow the members down.
  const hash = options.watch !== undefined && options.hash === 'auto' ? 'never' : options.hash;
  // After a split brain, the mode `sides` shows only which members are in which group. The mode `writes` also reads what each group wrote,
  // which is too expensive to repeat with --watch.
  const split = options.watch === undefined ? 'writes' : 'sides';
  // `flags` are added to the commands that the output suggests, so that they reach the same cluster.
  const targets = found.targets.map((target) => {
    const { cluster } = target;
    const flagsSelectCluster = cluster === undefined || options.clusterName !== undefined;
    return {
      ...target,
      flags: [...reachFlags(['members']), ...(flagsSelectCluster ? [] : ['--cluster-name', cluster])],
    };
  });
  const read = async (): Promise<ListedCluster[]> => await listMembers(targets, { signal, hash, quotas, split });
  if (options.watch !== undefined) return await watchMembers(read, options.watch, { options, signal });
  const clusters = await read();
  // If the only cluster does not respond, its error is printed without a table.
  const [only] = clusters;
  if (clusters.length === 1 && only?.failure !== undefined) throw adviseOnNoAnswer(only.failure);
  if (options.output === 'json') emitJson(membersResult(clusters));
  else emitText(renderMembers(clusters, { language: languageOf(processEnvironment()) }));
  const failure = membersFailure(clusters, hash);
  if (failure !== undefined) throw failure;
}

/** Repeats until the process receives a signal, which is the normal way to stop and is not a failure. */
async function watchMembers(
  read: () => Promise<ListedCluster[]>,
  periodMs: number,
  { options, signal }: { options: MembersOptions; signal: AbortSignal },
): Promise<void> {
  const language = languageOf(processEnvironment());
  while (!signal.aborted) {
    try {
      const clusters = await read();
      const at = new Date().toISOString();
      if (options.output === 'json') {
        process.stdout.write(`${JSON.stringify({ at, ...membersResult(clusters) })}\n`);
      } else {
        if (process.stdout.isTTY) process.stdout.write(CLEAR_SCREEN);
        emitText(`${at}\n${renderMembers(clusters, { language })}\n`);
      }
      await delay(periodMs, undefined, { signal });
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }
}
