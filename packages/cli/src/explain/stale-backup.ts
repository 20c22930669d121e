import { EtcdOpsError } from '@etcd-ops/core';
import { usesOfCall } from '../options/call.ts';
import { flagsOf } from '../options/flag-index.ts';
import type { FailedCall } from './failed-call.ts';

/** Offers --allow-stale if a single backup has failed because the cluster has no quorum. A repair should begin with a backup. */
export function offerStaleBackup(error: EtcdOpsError, call: FailedCall): EtcdOpsError {
  const { code, message, facts, cause } = error;
  if (code !== 'ETCD_NO_LEADER' && facts['quorum'] !== 'lost') return error;
  const hasFlag = flagsOf(call.command).some(({ name }) => name === 'allow-stale');
  if (!hasFlag || usesOfCall(call).isDaemon === true || call.args.includes('--allow-stale')) return error;
  const remedy = {
    en: 'The cluster has no quorum. Before you repair it (docs/operations/quorum-lost.md), back up a member that is still running. That backup may be missing writes that the cluster acknowledged.',
    zh: '集群没有法定人数。修复（docs/zh/operations/quorum-lost.md）之前，请先备份仍在运行的成员。该备份可能缺少集群已确认的写入。',
  };
  return EtcdOpsError.relayed(code, { message, remedy, facts: { ...facts, continueWith: '--allow-stale' }, cause });
}
