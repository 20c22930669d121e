import type { ErrorCode, EtcdOpsError } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import type { Assessment, Problem, WayOut } from './assessment.ts';
import { isAccessFailure, type Side } from './member-facts.ts';
import { splitAdvice } from './split-advice.ts';
import { describeVotes } from './votes.ts';
import { AdvisedError } from './way-out.ts';

/** Returns the remedy for the most urgent of these problems that the cluster has. */
export function wayOutOf({ advice }: Assessment, ...problems: Problem[]): WayOut {
  return advice.find(({ problem }) => problems.includes(problem)) ?? {};
}

/**
 * Builds the error with which all commands that change members refuse to run during a split brain. Only the user may choose which of the
 * separate clusters to keep.
 */
export function splitRefusal(sides: readonly Side[]): AdvisedError {
  const wayOut = splitAdvice(sides);
  const { en, zh } = wayOut.message;
  return new AdvisedError('ETCD_WRONG_CLUSTER', { message: { en: en.slice(0, -1), zh: zh.slice(0, -1) }, wayOut });
}

/** Returns the first TLS or authentication error of the endpoints, if there is one. */
export function accessFailureOf({ facts }: Assessment): EtcdOpsError | undefined {
  return facts.endpoints.map(({ failure }) => failure).find(isAccessFailure);
}

/**
 * Stops an action unless the cluster is confirmed to have a quorum and its member list is known.
 * @param what The start of the error message, such as `No member can be changed`.
 * @throws EtcdOpsError ETCD_TLS or ETCD_AUTH if that is the cause, and otherwise `code` with a remedy.
 */
export function requireQuorum(cluster: Assessment, code: ErrorCode, what: LocalizedText): void {
  const { quorum, listed, facts } = cluster;
  if (quorum.value !== 'yes') {
    const { en, zh } = describeVotes(cluster);
    const message = {
      en: `${what.en} without a quorum: ${en.replace(/\.$/, '')}`,
      zh: `没有法定人数时${what.zh}：${zh.replace(/。$/, '')}`,
    };
    const wayOut = wayOutOf(cluster, 'no-quorum', 'quorum-unknown');
    throw accessFailureOf(cluster) ?? new AdvisedError(code, { message, wayOut });
  }
  if (listed.value === 'yes') return;
  if (isAccessFailure(facts.listFailure)) throw facts.listFailure;
  const message = { en: `${what.en}: ${listed.reason.en}`, zh: `${what.zh}：${listed.reason.zh}` };
  throw new AdvisedError(code, { message, wayOut: wayOutOf(cluster, 'not-listed') });
}
