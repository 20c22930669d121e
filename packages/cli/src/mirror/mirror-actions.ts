import {
  applyMirrorRequest,
  compareMirror,
  listMirrors,
  planMirrorRequest,
  readMirrorStatus,
  type MirrorContext,
} from '@etcd-ops/actions/mirror';
import { EtcdOpsError } from '@etcd-ops/core';
import { formatNumberOf, terminalLanguage } from '@etcd-ops/texts';
import type { MirrorAction } from '../options/mirror-options.ts';
import { DEFAULT_CLUSTER } from '../options/repository-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { sayWarnings } from '../output/own-warnings.ts';
import { ProgressLine } from '../output/progress-line.ts';
import { say, writeStderr } from '../output/say.ts';
import { describeChanges } from './client-changes.ts';
import { mirrorSource } from './mirror-source.ts';
import { openTarget } from './open-target.ts';
import { readMirrorRequest, refuseAmbiguousRevisions } from './read-request.ts';
import { refuseStrayFlags } from './refuse-stray-flags.ts';
import { forgetMirror } from './report-mirror.ts';
import { runMirror } from './run-mirror.ts';
import { emitComparison, emitMirror } from './show-mirror.ts';
import { currentCall } from '../options/call.ts';
import type { MirrorCommandOptions } from './mirror-flags.ts';

/**
 * Runs an action of `etcd-ops mirror`, which replicates a cluster into a second etcd (the target). `run` is the replication itself. Actions
 * such as `pause`, `skip` and `promote` store a request in the target, where the running mirror reads it. `words` are the arguments after
 * the action, and `keys` is the target's KV client.
 */
export async function runMirrorCommand(
  options: MirrorCommandOptions,
  action: MirrorAction,
  words: readonly string[],
): Promise<void> {
  refuseStrayFlags(options, action);
  // A --replace in a file or in the environment is meant for the running mirror, and is no request to give up the skipped keys.
  const replace =
    options.replace && (action !== 'compare' || currentCall()?.settings.get('replace')?.source === 'flag');
  const request = readMirrorRequest({ ...options, replace }, action, words);
  if (action === 'run') return await runMirror(options);
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  const { output } = options;
  const line = new ProgressLine(process.stderr, options.progress);
  await using opened = new AsyncDisposableStack();
  const { keys, endpoints } = opened.use(await openTarget(options, signal));
  const name = options.mirrorName ?? (await defaultMirrorName(options.clusterName, keys));
  const source = mirrorSource(options, { opened, line, signal });
  const context: MirrorContext = { name, keys, endpoints, source, waitMs: options.wait, signal, onProgress: say };
  // Only `status` and a `compare` without --repair have no request, because they change nothing.
  if (request !== undefined) {
    if (request.kind === 'skip') {
      await refuseAmbiguousRevisions(words, async () => (await readMirrorStatus(context)).revision);
    }
    const plan = await planMirrorRequest(request, context);
    if (plan.kind === 'promote') sayWarnings(plan.warnings ?? []);
    const { status, notes } = await applyMirrorRequest(plan, context);
    emitMirror(status, output);
    if (request.kind === 'promote') await forgetMirror(options, name);
    for (const note of notes) say(note);
    // `clients` says what the applications must change in order to use the promoted target.
    if (status.clients !== undefined) writeStderr(`${describeChanges(status.clients, terminalLanguage())}\n`);
    return;
  }
  if (action === 'status') return emitMirror(await readMirrorStatus(context), output);
  const comparison = await compareMirror(context);
  line.clear();
  emitComparison(comparison, output);
  if (comparison.differences.length > 0) throw targetDiffersError(comparison.differences.length);
}

/** Returns the name of the mirror to work on: the cluster's name, or the target's only mirror if the user specified no cluster. */
async function defaultMirrorName(cluster: string, keys: MirrorContext['keys']): Promise<string> {
  if (cluster !== DEFAULT_CLUSTER) return cluster;
  const [only = cluster, ...others] = await listMirrors(keys);
  if (only === cluster || others.length > 0) return cluster;
  say({ en: `Using the mirror ${only}, the only one at the target etcd`, zh: `使用镜像 ${only}（目标中唯一的镜像）` });
  return only;
}

function targetDiffersError(count: number): EtcdOpsError {
  return new EtcdOpsError('PROOF_FAILED', {
    message: `The target differs from the source in ${formatNumberOf(count, 'key')}`,
    facts: { ofMirror: 'differs', count },
    remedy:
      'Run `etcd-ops mirror compare --repair` to copy these keys again. It keeps the keys that `mirror skip` has saved, unless you add --replace.',
  });
}
