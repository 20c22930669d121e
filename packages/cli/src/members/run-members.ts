import { setTimeout as delay } from 'node:timers/promises';
import {
  accessFailureOf,
  assessCluster,
  describeVotes,
  healthResult,
  NO_ANSWER,
  readMembers,
  Refusal,
  wayOutOf,
  type HashMode,
} from '@etcd-ops/actions/health';
import { EtcdOpsError, orError } from '@etcd-ops/core';
import { processEnvironment } from '@etcd-ops/service-kit';
import { languageOf } from '@etcd-ops/texts';
import { failureTexts } from '@etcd-ops/texts/failures';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { findTargets, type Target, type TargetOptions } from './members-targets.ts';
import { reachFlags } from '../output/reach-flags.ts';
import { renderMembers, type NamedCluster } from './render-members.ts';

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
 * @throws EtcdOpsError after printing, when a cluster does not answer, has no proven quorum, or its members hold different data.
 */
export async function runMembers(options: MembersOptions): Promise<void> {
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  await using found = await findTargets(options);
  const quotas = new Map<string, number | undefined>();
  // Hashing every few seconds would slow the members down.
  const hash = options.watch !== undefined && options.hash === 'auto' ? 'never' : options.hash;
  const split = options.watch === undefined ? 'writes' : 'sides';
  const read = async (): Promise<NamedCluster[]> =>
    await readAll(found.targets, async (target) => {
      const { cluster, access, problem } = target;
      const facts =
        access === undefined
          ? new EtcdOpsError('CONFIG_INVALID', {
              message: { en: problem ?? 'Its configuration cannot be read', zh: '无法读取该集群的配置' },
            })
          : await orError(async () => await readMembers(access, { signal, hash, quotas, split }));
      const named = cluster === undefined ? {} : { cluster };
      const isNamed = cluster === undefined || options.clusterName !== undefined;
      const flags = [...reachFlags(), ...(isNamed ? [] : ['--cluster-name', cluster])];
      return facts instanceof EtcdOpsError
        ? { ...named, failure: facts }
        : { ...named, flags, assessment: assessCluster(facts) };
    });
  if (options.watch !== undefined) return await repeat(read, options.watch, { options, signal });
  const clusters = await read();
  // A single cluster that does not answer has no table, only its error.
  if (clusters.length === 1 && clusters[0]?.failure !== undefined) throw withWayOut(clusters[0].failure);
  if (options.output === 'json') emitJson({ clusters: clusters.map(describeMembers) });
  else emitText(renderMembers(clusters, { language: languageOf(processEnvironment()) }));
  const troubles = clusters.flatMap((one) => troubleOf(one, hash) ?? []);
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

/** Returns the facts for `-o json`. */
function describeMembers({ cluster, assessment, failure, flags = [] }: NamedCluster): object {
  const name = cluster === undefined ? {} : { cluster };
  if (assessment !== undefined) return { ...name, ...healthResult(assessment, { nowMs: Date.now(), flags }) };
  return { ...name, failure: { code: failure?.code, message: failure?.message }, members: [] };
}

function withWayOut(failure: EtcdOpsError): EtcdOpsError {
  if (failure.code !== 'ETCD_UNREACHABLE') return failure;
  const message = { en: failure.message, zh: failureTexts(failure).message.zh };
  return new Refusal(
    failure.code,
    { message, wayOut: NO_ANSWER, facts: failure.facts, cause: failure.cause },
    reachFlags(),
  );
}

export function troubleOf(
  { cluster, assessment, failure, flags }: NamedCluster,
  hash: HashMode,
): EtcdOpsError | undefined {
  const facts = cluster === undefined ? {} : { ofCluster: cluster };
  const named = (error: EtcdOpsError | undefined): EtcdOpsError | undefined => {
    if (cluster === undefined || error === undefined) return error;
    const { code, message, remedy, cause } = error;
    return EtcdOpsError.relayed(code, {
      message: `${cluster}: ${message}`,
      facts: { ...error.facts, ...facts },
      remedy,
      cause,
    });
  };
  if (assessment === undefined) return named(failure);
  const { sides } = assessment.facts;
  if (sides !== undefined) {
    const wayOut = wayOutOf(assessment, 'split');
    return named(new Refusal('ETCD_WRONG_CLUSTER', { message: assessment.equal.reason, wayOut, facts }, flags));
  }
  const refused = accessFailureOf(assessment);
  if (refused !== undefined) return named(refused);
  const { quorum, equal, members } = assessment;
  const name = cluster === undefined ? 'The cluster' : `The cluster ${cluster}`;
  if (quorum.value !== 'yes') {
    const votes = describeVotes(assessment).en;
    const message =
      quorum.value === 'no'
        ? { en: `${name} has no quorum: ${votes}`, zh: '集群没有 leader' }
        : { en: `${name} has no proven quorum: ${votes}`, zh: '无法确定集群是否达到法定人数' };
    const wayOut = wayOutOf(assessment, 'no-quorum', 'quorum-unknown');
    return new Refusal('ETCD_NO_LEADER', { message, wayOut, facts }, flags);
  }
  if (equal.value === 'no') {
    const words = members.flatMap(({ word, sound }) => (sound.value === 'no' ? [word] : []));
    const message = {
      en: `${name} has members with different data${words.length === 0 ? '' : `: ${words.join(', ')}`}`,
      zh: `各成员的数据不一致${words.length === 0 ? '' : `：${words.join('、')}`}`,
    };
    const wayOut = wayOutOf(assessment, 'member-differs', 'members-differ');
    return new Refusal('PROOF_FAILED', { message, wayOut, facts }, flags);
  }
  const unhashed = members.find(
    ({ hashFailure, state, isLearner }) => hashFailure && state === 'healthy' && !isLearner,
  );
  return hash === 'always' ? named(unhashed?.hashFailure) : undefined;
}
