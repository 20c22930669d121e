import { findEtcds, rehearseRecovery } from '@etcd-ops/actions';
import { EtcdOpsError, type Rehearsal } from '@etcd-ops/core';
import type { RestorerSettings } from './settings.ts';

/** A check that hangs must not block the proofs of other clusters. */
const CHECK_MS_MAX = 30 * 60_000;

/**
 * Returns the rehearsal for this restorer's proofs; undefined where no etcd is installed. The output of the check is discarded, because it
 * may hold values.
 * @throws EtcdOpsError BINARY_MISSING when an etcd or a check is configured and no etcd runs: the check must not seem to pass.
 */
export function scheduledRehearsal({ proofEtcd, proofCommand }: RestorerSettings): Rehearsal | undefined {
  const etcds = proofEtcd === 'none' ? [] : findEtcds(proofEtcd);
  const check = proofCommand === undefined ? undefined : { command: proofCommand, timeoutMs: CHECK_MS_MAX };
  if (etcds.length > 0) return rehearseRecovery({ etcds, isOpen: false, check });
  if (check === undefined) return undefined;
  throw new EtcdOpsError('BINARY_MISSING', {
    message: 'A check of restored clusters is configured, but there is no etcd to start',
    remedy: 'Install etcd, or name it in ETCD_OPS_PROOF_ETCD.',
  });
}
