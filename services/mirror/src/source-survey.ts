import { keyText, prefixRange } from '@etcd-ops/core';
import { refusePattern, type KeyMapping, type ReadableState } from '@etcd-ops/etcd-client/mirror-records';
import type { Logger } from '@etcd-ops/service-kit';

/**
 * Matches encrypted Kubernetes values that cannot be decrypted if they are stored under another etcd key. Kubernetes passes the etcd key to
 * AES-GCM as authenticated data (`authenticatedDataString` in apiserver's etcd3 store). KMS v2 always uses AES-GCM, and KMS v1 does from
 * Kubernetes 1.25 on. aescbc and secretbox ignore the authenticated data.
 */
const BOUND_TO_KEY = /^k8s:enc:(aesgcm|kms:v[12]):/;
/** Matches the start of a Kubernetes object: protobuf or encrypted (`k8s`), JSON, or CBOR. */
const KUBERNETES_VALUE = /^(?:k8s|\{"(?:apiVersion|kind)"|\xd9\xd9\xf7)/;
const HEAD_BYTES = 16;
/** Before the initial copy, the source's keys are checked. That check stops after this many keys if it has found no Kubernetes object. */
const OTHER_KEYS_MAX = 1_000;

/** Warns if a mirror's prefix matches no key, or if `--to-prefix` would make values that Kubernetes encrypted unreadable. */
export class SourceSurvey {
  readonly #mapping: KeyMapping;
  readonly #logger: Logger;
  /** Whether values are checked against `BOUND_TO_KEY`. The check applies only to renamed keys, and ends after the first warning. */
  #checksEncryption: boolean;

  constructor(mapping: KeyMapping, logger: Logger) {
    this.#mapping = mapping;
    this.#logger = logger;
    this.#checksEncryption = !mapping.prefix.equals(mapping.toPrefix);
  }

  /** Checks the source's keys before the initial copy writes anything. Throws USAGE if a wildcard prefix matches no key. */
  async beforeFirstCopy(state: Pick<ReadableState, 'range'>): Promise<void> {
    const { prefix } = this.#mapping;
    let keysSeen = 0;
    let isKubernetes = false;
    for await (const { key, value } of state.range(prefixRange(prefix))) {
      isKubernetes ||= KUBERNETES_VALUE.test(headText(value));
      this.see(this.#mapping.toTarget(key), value);
      if (!this.#checksEncryption || (++keysSeen >= OTHER_KEYS_MAX && !isKubernetes)) return;
    }
    // Only a prefix that matches no key is reported. The likely cause is a wildcard, for which `refusePattern` throws.
    if (keysSeen > 0 || prefix.length === 0) return;
    refusePattern(keyText(prefix), '--prefix');
    this.#logger.warn('mirror-prefix-empty', { prefix: keyText(prefix) });
  }

  /** Checks one value before it is written to the target, because encryption may be turned on after the first copy. */
  see(key: Buffer | undefined, value: Uint8Array | undefined): void {
    // 0x6b is the `k` of `k8s:enc:`. Testing it first avoids converting most values to text.
    if (!this.#checksEncryption || key === undefined || value?.[0] !== 0x6b) return;
    const provider = BOUND_TO_KEY.exec(headText(value))?.[1];
    if (provider === undefined) return;
    this.#checksEncryption = false;
    this.#logger.warn('mirror-values-bound', { key: keyText(this.#mapping.toSource(key)), provider });
  }
}

function headText(value: Uint8Array): string {
  return Buffer.from(value.subarray(0, HEAD_BYTES)).toString('latin1');
}
