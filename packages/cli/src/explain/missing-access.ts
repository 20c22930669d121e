import { EtcdOpsError, generalRemedy, listWriters, readWriters } from '@etcd-ops/core';
import { addressOf } from '@etcd-ops/core/addresses';
import { findMissingCredentials, judgeAccess, judgeLease, readRemoteFacts } from '@etcd-ops/health';
import { failureTexts } from '@etcd-ops/texts/failures';
import { usesOfCall } from '../options/call.ts';
import { ENDPOINTS_DEFAULT, hasEtcdCredentials } from '../options/etcd-spec.ts';
import { DEFAULT_CLUSTER } from '../options/repository-options.ts';
import { fromStore, type StoreHost } from '../store/stored-clusters.ts';
import type { FailedCall } from './failed-call.ts';

/** Replaces an error of etcd if its cause is that this machine has no certificates, no password or no route to etcd. */
export async function explainByAccess(error: EtcdOpsError, call: FailedCall, host: StoreHost): Promise<EtcdOpsError> {
  if (!isFromOwnConnection(error, call)) return error;
  const credentialsError = findMissingCredentials(error);
  const { target } = call;
  if (credentialsError !== undefined) {
    // "Borrowed" endpoints come from the repository or from a fleet, and were not named by the user.
    return target.areEndpointsBorrowed === true ? credentialsError : withRemedyOf(credentialsError, error);
  }
  // A command that has got as far as changing the cluster gives its own remedy, which must be kept.
  const mayReplaceRemedy = error.remedy === generalRemedy(error.code) || usesOfCall(call).etcd === 'alone';
  if (target.areEndpointsBorrowed !== true || !mayReplaceRemedy) return error;
  const cluster = target.clusterName ?? DEFAULT_CLUSTER;
  // Read what the active daemon reports. It shows whether etcd is down, or is only unreachable from this machine.
  const daemon = await fromStore(target, host, async (store) => {
    const writers = await readWriters(store, cluster, await listWriters(store, cluster));
    const { alertedOutage } = await readRemoteFacts(store, cluster, writers);
    const lease = judgeLease({ writers, standbys: [] }, Date.now());
    return { lease, hasReportedOutage: alertedOutage !== undefined };
  });
  const endpoints = (target.endpoints ?? ENDPOINTS_DEFAULT).map((endpoint) => ({ endpoint, failure: error }));
  const attempt = { endpoints, isBorrowed: true, hasCredentials: hasEtcdCredentials(target) };
  return judgeAccess(attempt, daemon ?? { lease: { state: 'unknown' }, hasReportedOutage: false })?.error ?? error;
}

/** Keeps the original message, because the user named the endpoints. The text of `credentialsError` becomes the remedy. */
function withRemedyOf(credentialsError: EtcdOpsError, { code, message, facts, cause }: EtcdOpsError): EtcdOpsError {
  const { message: what, remedy: advice } = failureTexts(credentialsError);
  const remedy = { en: `${what.en}. ${advice.en}`, zh: `${what.zh}。${advice.zh}` };
  return EtcdOpsError.relayed(code, { message, remedy, facts, cause });
}

/** Returns whether the command itself has connected to the cluster's etcd, and not a daemon, a mirror's target or a tunnel to a host. */
function isFromOwnConnection({ facts: { endpoint } }: EtcdOpsError, call: FailedCall): boolean {
  const { etcd, fleet, isDaemon } = usesOfCall(call);
  const { endpoints } = call.target;
  // A command with SSH hosts has tested its access to etcd before it began.
  if (call.target['sshUse'] !== undefined) return false;
  if (endpoint === undefined || etcd === undefined || isDaemon === true) return false;
  // Without endpoints, an `if-named` command has not connected to etcd. A command with a fleet has connected to the fleet's endpoints.
  if (endpoints === undefined && (etcd === 'if-named' || fleet !== undefined)) return etcd !== 'if-named';
  return (endpoints ?? ENDPOINTS_DEFAULT).map(addressOf).includes(addressOf(String(endpoint)));
}
