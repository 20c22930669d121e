import { setTimeout as delay } from 'node:timers/promises';
import { EtcdOpsError } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/messages';
import { findMember } from './find-member.ts';
import type { ClusterFacts, MemberFacts } from './member-facts.ts';

export interface AwaitNameOptions {
  read: () => Promise<ClusterFacts>;
  timeoutMs: number;
  signal: AbortSignal;
  onWaiting: (reason: LocalizedText) => void;
}

const PAUSE_MS = 250;
/** A member publishes its name once it has joined, some seconds after its start. */
const NAME_MS_MAX = 30_000;

/**
 * Reads the members; if `word` may be one that has just been started, until etcd knows its name. After the timeout, returns them as
 * they are.
 * @throws EtcdOpsError of `read`, CANCELLED.
 */
export async function awaitName(word: string, options: AwaitNameOptions): Promise<ClusterFacts> {
  const { read, timeoutMs, signal, onWaiting } = options;
  const deadline = performance.now() + Math.min(timeoutMs, NAME_MS_MAX);
  for (let isFirst = true; ; isFirst = false) {
    const facts = await read();
    if (!mayGetName(facts, word) || performance.now() > deadline) return facts;
    if (isFirst) {
      onWaiting({ en: `etcd does not know the name of ${word} yet`, zh: `etcd 尚未获知 ${word} 的名称` });
    }
    await delay(PAUSE_MS, undefined, { signal }).catch(() => {
      throw new EtcdOpsError('CANCELLED', { message: 'The membership change was cancelled before it began' });
    });
  }
}

function mayGetName({ members }: ClusterFacts, word: string): boolean {
  const found = findMember(members, word);
  const isStarting = ({ name, isLearner }: MemberFacts): boolean => name === '' && isLearner;
  return found === undefined ? members.some(isStarting) : isStarting(found);
}
