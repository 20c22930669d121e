import { type FailureFacts, PLAIN_SURFACE, type Surface } from '@etcd-ops/core';

/** A sentence, fixed or built from the facts of the failure. */
export type Sentence = string | ((facts: FailureFacts, say: Surface) => string);

/** Translation of an error code's description. */
export interface FailureSentences {
  what: Sentence;
  why: string;
  remedy: Sentence;
}

/** Returns `：x` for the first defined value, to be appended to a sentence. Returns an empty string if no value is defined. */
export function at(...values: FailureFacts[string][]): string {
  const known = values.find((value) => value !== undefined && value !== '');
  return known === undefined ? '' : `：${known}`;
}

export function renderSentence(sentence: Sentence, facts: FailureFacts, say = PLAIN_SURFACE): string {
  return typeof sentence === 'string' ? sentence : sentence(facts, say);
}
