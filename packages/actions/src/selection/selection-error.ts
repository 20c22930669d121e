import { EtcdOpsError, renderOn, type Remedy } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';

/** The error for a selection that is invalid or matches nothing, with its message in each language. */
export class SelectionError extends EtcdOpsError {
  readonly said: { message: LocalizedText; remedy: LocalizedText };

  constructor(message: Remedy, remedy: Remedy) {
    super('USAGE', { message, remedy });
    this.said = { message: renderOn(message), remedy: renderOn(remedy) };
  }
}

export function didYouMean(nearest: string): LocalizedText {
  return { en: `Did you mean ${nearest}?`, zh: `是否想写 ${nearest}？` };
}
