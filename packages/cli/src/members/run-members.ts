import { setTimeout as delay } from 'node:timers/promises';
import { EtcdOpsError } from '@etcd-ops/core';
import { processEnvironment } from '@etcd-ops/service-kit';
import { orError } from '../check/or-error.ts';
import { languageOf } from '@etcd-ops/messages';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { describeMembers } from './describe-members.ts';
import { agreementOf, divergedMembers } from './judge-members.ts';
import { votersOf, type NamedCluster } from './member-facts.ts';
import { findTargets, type Target, type TargetOptions } from './members-targets.ts';
import { describeQuorum, quorumOf } from './quorum.ts';
import { readMembers, type HashMode } from './read-members.ts';
import { renderMembers } from './render-members.ts';

export interface MembersOptions extends TargetOptions {
  watch?: number;
  hash: HashMode;
  output: 'table' | 'json';
}

/** Clusters of a fleet that are queried in parallel. */
const CLUSTERS_MAX = 16;
const CLEAR_SCREEN = '\u001B[H\u001B[2J';

/**
 * Prints the members of one cluster, or of all clusters of a fleet; with --watch until it is interrupted.
 * @throws EtcdOpsError after printing, when a cluster does not answer, has no quorum, or its members hold different data.
 */
export async function runMembers(options: MembersOptions): Promise<void> {
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  await using found = await findTargets(options);
  const quotas = new Map<string, number | undefined>();
  // Hashing every few seconds would slow the members down.
  const hash = options.watch !== undefined && options.hash === 'auto' ? 'never' : options.hash;
  const read = async (): Promise<NamedCluster[]> =>
    await readAll(found.targets, async (target) => {
      const { cluster, access, problem } = target;
      const facts =
        access === undefined
          ? new EtcdOpsError('CONFIG_INVALID', { message: problem ?? 'Its configuration cannot be read' })
          : await orError(async () => await readMembers(access, { signal, hash, quotas }));
      const named = cluster === undefined ? {} : { cluster };
      return facts instanceof EtcdOpsError ? { ...named, failure: facts } : { ...named, facts };
    });
  if (options.watch !== undefined) return await repeat(read, options.watch, { options, signal });
  const clusters = await read();
  // A single cluster that does not answer has no table, only its error.
  if (clusters.length === 1 && clusters[0]?.failure !== undefined) throw clusters[0].failure;
  if (options.output === 'json') emitJson({ clusters: clusters.map(describeMembers) });
  else emitText(renderMembers(clusters, { language: languageOf(processEnvironment()) }));
  const troubles = clusters.flatMap((one) => troubleOf(one) ?? []);
  if (troubles.length > 0) throw troubles[0]!;
}

/** A cluster that does not answer takes seconds, so it holds up only one of the parallel readers. */
async function readAll<Read>(targets: readonly Target[], read: (target: Target) => Promise<Read>): Promise<Read[]> {
  const found: Read[] = [];
  const open = targets.entries();
  const reader = async (): Promise<void> => {
    for (const [index, target] of open) found[index] = await read(target);
  };
  await Promise.all(Array.from({ length: CLUSTERS_MAX }, reader));
  return found;
}

/** Repeats until a signal, which is the normal end and no failure. */
async function repeat(
  read: () => Promise<NamedCluster[]>,
  periodMs: number,
  { options, signal }: { options: MembersOptions; signal: AbortSignal },
): Promise<void> {
  const language = languageOf(processEnvironment());
  while (!signal.aborted) {
    try {
      const clusters = await read();
      const at = new Date().toISOString();
      if (options.output === 'json') {
        process.stdout.write(`${JSON.stringify({ at, clusters: clusters.map(describeMembers) })}\n`);
      } else {
        emitText(`${process.stdout.isTTY ? CLEAR_SCREEN : ''}${at}\n${renderMembers(clusters, { language })}\n`);
      }
      await delay(periodMs, undefined, { signal });
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }
}

export function troubleOf({ cluster, facts, failure }: NamedCluster): EtcdOpsError | undefined {
  const named = cluster === undefined ? {} : { ofCluster: cluster };
  if (facts === undefined) {
    if (cluster === undefined || failure === undefined) return failure;
    const { code, message, remedy, cause } = failure;
    return new EtcdOpsError(code, {
      message: `${cluster}: ${message}`,
      facts: { ...failure.facts, ...named },
      remedy,
      cause,
    });
  }
  const name = cluster === undefined ? 'The cluster' : `The cluster ${cluster}`;
  const voters = votersOf(facts.members);
  if (quorumOf(voters).mayFail < 0) {
    const message = `${name} has no quorum: ${describeQuorum(voters).en}`;
    return new EtcdOpsError('ETCD_NO_LEADER', { message, facts: named });
  }
  if (agreementOf(facts.members) !== 'different') return undefined;
  const names = divergedMembers(facts.members);
  return new EtcdOpsError('PROOF_FAILED', {
    message: `${name} has members with different data${names.length === 0 ? '' : `: ${names.join(', ')}`}`,
    facts: named,
    remedy:
      names[0] === undefined
        ? 'Start all members, so that a majority shows which one is damaged.'
        : `Replace it with \`etcd-ops recover member ${names[0]}\`, which first takes a full from a sound one.`,
  });
}
